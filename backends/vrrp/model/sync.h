/*
 * The synchronisation daemons of IPVS that follow instances, as the configuration of directors has
 * them. Any thread.
 */
#ifndef NORIA_VRRP_SYNC_H
#define NORIA_VRRP_SYNC_H

#include "agent/core/agent.h"
#include "agent/core/backend.h"

/** Add their interface to the instances of a reader's request. */
enum outcome vrrp_sync_add(struct agent *agent, const struct state_request *request,
                           struct error *err);

/** The interface of the daemons that follow an instance. Borrowed; NULL: none do. */
const char *vrrp_sync_interface(const struct schema *schema, const struct snapshot *running,
                                const char *instance);

/** How long a backup takes to learn a master's connections; 0: they are not synchronised. */
uint64_t vrrp_sync_learning_ms(const struct schema *schema, const struct snapshot *running);

#endif
