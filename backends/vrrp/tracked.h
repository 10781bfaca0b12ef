/*
 * Finds the failed objects among those that an instance tracks. With a weight, such an object only
 * lowers the priority, so the instance's state does not show it. Core thread.
 */
#ifndef NORIA_VRRP_TRACKED_H
#define NORIA_VRRP_TRACKED_H

#include <ifaddrs.h>

#include "backends/vrrp/keepalived/states.h"

/** A list for messages, such as "script proxy, interface eth1". It is "" if nothing has failed. */
struct vrrp_failures {
    char text[256];
};

/**
 * Add the failed scripts, files, processes, BFD sessions and interfaces of an instance or a sync
 * group to a list. An object on which keepalived has not reported yet is left out.
 * @param node The configuration of the instance or group. May be NULL.
 * @param links The node's interfaces, or NULL if they are unknown.
 */
void vrrp_tracked_add_failures(const struct vrrp_states *states, const struct ifaddrs *links,
                               const struct lyd_node *node, struct vrrp_failures *failures);

/**
 * List the scripts, files, processes and BFD sessions of an instance or a sync group as
 * alternatives, such as "script proxy or file load".
 * @param weightless Whether to list the objects without a weight, or those with one.
 */
void vrrp_tracked_add_names(const struct lyd_node *node, bool weightless,
                            struct vrrp_failures *names);

#endif
