/*
 * Transactions of the health checks: the steps of backend_ops. Core thread.
 */
#ifndef NORIA_HEALTH_COMMIT_H
#define NORIA_HEALTH_COMMIT_H

#include "agent/core/backend.h"

/** Build the new services beside the old ones; refuse checks that cannot work. */
void health_prepare(struct backend *backend, struct backend_step *step);

/** Put the new services to work. Cannot fail. */
void health_apply(struct backend *backend, struct backend_step *step);

/** Put the old services back to work. Cannot fail. */
void health_revert(struct backend *backend, struct backend_step *step);

/** Free a plan, with the services that are not at work. NULL is legal. */
void health_release(struct backend *backend, void *data);

/** Tell steering which firewall marks checks may have. @param entry health-engine, or NULL. */
void health_set_marks(const struct backend *backend, const struct entry *entry);

#endif
