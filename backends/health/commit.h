/*
 * The transaction steps (backend_ops) of the health check backend. Core thread.
 */
#ifndef NORIA_HEALTH_COMMIT_H
#define NORIA_HEALTH_COMMIT_H

#include "agent/core/backend.h"

/** Build the new services beside the old ones, and reject checks that cannot work. */
void health_prepare(struct backend *backend, struct backend_step *step);

/** Activate the new services. Cannot fail. */
void health_apply(struct backend *backend, struct backend_step *step);

/** Reactivate the old services. Cannot fail. */
void health_revert(struct backend *backend, struct backend_step *step);

/**
 * Free a transaction's data from health_prepare(), including the services that are not active.
 * `data` may be NULL.
 */
void health_release(struct backend *backend, void *data);

/**
 * Pass the range of firewall marks that checks may use to agent/steering.
 * @param settings The configuration of the YANG container health-engine, or NULL for the default
 *     range.
 */
void health_set_marks(const struct backend *backend, const struct lyd_node *settings);

#endif
