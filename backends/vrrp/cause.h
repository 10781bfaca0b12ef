/*
 * Works out why a VRRP instance or sync group has changed its state, since keepalived does not say.
 * The cause is inferred from operators' orders (such as a fail-over), what the agent itself has
 * detected, the network interfaces and the configuration.
 *
 * Core thread.
 */
#ifndef NORIA_VRRP_CAUSE_H
#define NORIA_VRRP_CAUSE_H

#include "backends/vrrp/keepalived/states.h"

struct vrrp;

/** The cause of a state change. */
struct vrrp_cause {
    const char *name; /**< A value of the type 'cause' in yang/noria-vrrp.yang. A static string. */
    char detail[384]; /**< Human-readable details. May be empty. */
};

/**
 * Find out why an instance or group has entered its current state.
 * @param before The previous state.
 */
void vrrp_cause_find(const struct vrrp *vrrp, const struct vrrp_item *item, enum vrrp_state before,
                     struct vrrp_cause *cause);

#endif
