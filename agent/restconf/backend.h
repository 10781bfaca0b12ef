/*
 * RESTCONF as a part of the agent: it follows /noria-restconf:restconf. While that is not enabled,
 * there is no socket, process, thread or timer. Core thread.
 */
#ifndef NORIA_RESTCONF_BACKEND_H
#define NORIA_RESTCONF_BACKEND_H

#include "agent/core/backend.h"

/** The part. */
extern const struct backend_ops restconf_backend;

/** Begin to serve, when all else has started. A failure is reported, and tried again. */
void restconf_start(struct agent *agent);

/**
 * Stop serving, before all else. Also legal without a start.
 * @return false: a request goes on, so what it reads must not be freed.
 */
bool restconf_stop(struct agent *agent);

#endif
