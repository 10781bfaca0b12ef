/*
 * Provides the revision history of running as state data, in the list of noria-history.
 */
#ifndef NORIA_TRANSACTION_HISTORY_STATE_H
#define NORIA_TRANSACTION_HISTORY_STATE_H

#include "agent/core/backend.h"

/** The backend that provides the history. */
extern const struct backend_ops history_backend;

#endif
