/*
 * Provides the revision history of the running configuration as state data of the YANG module
 * noria-history.
 */
#ifndef NORIA_TRANSACTION_HISTORY_STATE_H
#define NORIA_TRANSACTION_HISTORY_STATE_H

#include "agent/core/backend.h"

/** The backend that provides the history. */
extern const struct backend_ops history_backend;

/** The container with the setting that makes watching the default. */
#define COMMIT_POLICY "/noria-history:commit-policy"

#endif
