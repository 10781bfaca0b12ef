/*
 * Watches the kernel's IPVS module being loaded and unloaded. The generic netlink controller
 * reports that on a multicast group (CTRL_CMD_NEWFAMILY, CTRL_CMD_DELFAMILY).
 *
 * Core thread.
 */
#ifndef NORIA_IPVS_FAMILY_H
#define NORIA_IPVS_FAMILY_H

#include <uv.h>

/** What has happened to the generic netlink family "IPVS". */
enum ipvs_family_event {
    IPVS_FAMILY_GONE,   /**< The module was unloaded, and all tables are gone. */
    IPVS_FAMILY_CAME,   /**< The module was loaded, and the tables are empty. */
    IPVS_FAMILY_MISSED, /**< Notifications may have been lost. */
};

/** The callback for an event. Core thread. */
typedef void (*ipvs_family_fn)(void *arg, enum ipvs_family_event event);

/** A subscription to the events of the IPVS module. */
struct ipvs_family_watch;

/**
 * Start watching the IPVS module.
 * @param told Called from the event loop with `arg` for every event.
 * @return To be ended with ipvs_family_unwatch(). NULL if the kernel's notifications are not
 *     available. That is logged, and the next drift check then finds any change.
 */
struct ipvs_family_watch *ipvs_family_watch(uv_loop_t *loop, ipvs_family_fn told, void *arg);

/** Stop watching. The event loop frees the watch later. `watch` may be NULL. */
void ipvs_family_unwatch(struct ipvs_family_watch *watch);

#endif
