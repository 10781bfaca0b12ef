/* The part of the agent that offers previews, and notes settings without effect in the status. */
#ifndef NORIA_PREVIEW_BACKEND_H
#define NORIA_PREVIEW_BACKEND_H

#include "agent/core/backend.h"

/** The built-in backend for the module noria-preview (agent/parts.c). */
extern const struct backend_ops preview_backend;

#endif
