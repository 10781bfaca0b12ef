/*
 * Queries on the IPVS connection sync daemons that follow VRRP instances. The answers come from the
 * directors' configuration. Any thread.
 */
#ifndef NORIA_VRRP_SYNC_H
#define NORIA_VRRP_SYNC_H

#include "agent/core/agent.h"
#include "agent/core/backend.h"

/** Add the sync daemons' interface to the state of each instance in a read request. */
void vrrp_sync_add(struct agent *agent, const struct state_request *request);

/**
 * Return the interface of the sync daemons that follow an instance, or NULL if none do. The string
 * is borrowed.
 */
const char *vrrp_sync_interface(const struct schema *schema, const struct snapshot *running,
                                const char *instance);

/**
 * Return how long a backup takes to receive a master's IPVS connections, or 0 if connections are
 * not synchronised.
 */
uint64_t vrrp_sync_learning_ms(const struct schema *schema, const struct snapshot *running);

#endif
