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

struct vrrp;

/** What the objects that an instance tracks amount to. Begin with {0}. */
struct vrrp_tracked {
    /** The objects that have failed, or that keepalived cannot track as configured. */
    struct vrrp_failures failures;
    uint64_t cause;              /**< A hash of the names of those objects. */
    struct vrrp_failures faults; /**< The failed objects that cause the fault state. */
    unsigned fault_count;        /**< The number of those objects. */
    int64_t weight;              /**< What the other objects add to the priority. */
};

/**
 * Add the scripts, files, processes, BFD sessions and interfaces of an instance or a sync group to
 * `tracked`. An object on which keepalived has not reported yet counts as working.
 * @param node The configuration of the instance or group. May be NULL.
 * @param links The node's interfaces, or NULL if they are unknown.
 */
void vrrp_tracked_add(const struct vrrp *vrrp, const struct ifaddrs *links,
                      const struct lyd_node *node, struct vrrp_tracked *tracked);

/**
 * List the scripts, files, processes and BFD sessions of an instance or a sync group as
 * alternatives, such as "script proxy or file load".
 * @param weightless Whether to list the objects without a weight, or those with one.
 */
void vrrp_tracked_add_names(const struct lyd_node *node, bool weightless,
                            struct vrrp_failures *names);

/** Whether an instance or a sync group tracks any object. */
bool vrrp_tracks_any(const struct lyd_node *node);

#endif
