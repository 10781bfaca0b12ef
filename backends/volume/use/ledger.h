/*
 * A resource's ledger records the file systems that the agent has mounted for it, and the services
 * that it has started. The agent stops and unmounts according to the ledger, because the
 * configuration may have changed by then. A file in the run folder preserves the ledger across a
 * restart of the agent, until a reboot.
 *
 * Only the thread that holds the resource's turn (its lock, see turn.h) may change a ledger. Other
 * threads may call only the functions marked "Any thread".
 */
#ifndef NORIA_VOLUME_LEDGER_H
#define NORIA_VOLUME_LEDGER_H

#include <libyang/libyang.h>
#include <uv.h>

#include "backends/volume/drbd/commands.h"
#include "backends/volume/drbd/table.h"

/** The states of a service, in the same order as in the YANG model. */
enum ledger_state {
    SERVICE_STOPPED,
    SERVICE_STARTING,
    SERVICE_RUNNING,
    SERVICE_STOPPING,
    SERVICE_FAILED,
};

/**
 * A service's configuration and state. The struct has no pointers, so it can be copied. Strings
 * that are not configured are "".
 */
struct ledger_service {
    char name[65], unit[256], start[1025], stop[1025], status[1025], user[33];
    unsigned start_seconds, stop_seconds;
    enum ledger_state state;
    char fault[VOLUME_FAULT_SIZE]; /**< Why the service has failed. */
};

/** A mounted file system, as a plain value. */
struct ledger_mount {
    unsigned minor;
    char type[16], point[256], options[256];
};

/** The record of what the agent has mounted and started for one resource. */
struct ledger {
    char resource[DRBD_NAME_SIZE];
    char *file;               /**< Owned. */
    const atomic_bool *hurry; /**< When the flag becomes true, running programs are aborted. */
    uv_mutex_t lock;          /**< Held while the services change. */
    struct ledger_service *services; /**< In the order in which they were started. Owned. */
    size_t service_count, service_room;
    struct ledger_mount *mounts; /**< Owned. */
    size_t mount_count, mount_room;
};

/**
 * Open the record of a resource's mounts and services (its ledger), and load what an earlier run of
 * the agent has stored in it.
 * @param folder The volume backend's subfolder of the run folder.
 * @return A ledger to free with ledger_free().
 */
struct ledger *ledger_open(const char *folder, const char *resource, const atomic_bool *hurry);

/** Free a ledger, which may be NULL. Its file is not deleted. */
void ledger_free(struct ledger *ledger);

/** Whether nothing is mounted or started. */
bool ledger_is_empty(const struct ledger *ledger);

/**
 * ledger_service_read() reads the configuration of a service, and ledger_mount_read() that of a
 * volume's file system.
 */
void ledger_service_read(const struct lyd_node *node, struct ledger_service *service);
void ledger_mount_read(const struct lyd_node *place, struct ledger_mount *mount);

/**
 * Record a service at `index` in `ledger->services`. An index equal to `service_count` appends the
 * service.
 */
void ledger_service_put(struct ledger *ledger, size_t index, const struct ledger_service *service);

/** Whether the agent can find out that a service has ended. Any thread. */
bool ledger_service_has_check(const struct ledger_service *service);

/** Return the first service that has failed, or NULL. */
const struct ledger_service *ledger_find_failed(const struct ledger *ledger);

/** Remove the last service from `ledger->services`. */
void ledger_service_drop(struct ledger *ledger);

/** Copy the record of the named service. Return false if the service is not started. Any thread. */
bool ledger_service_get(struct ledger *ledger, const char *name, struct ledger_service *service);

/** The recorded mount of a device, or NULL. */
const struct ledger_mount *ledger_mount_find(const struct ledger *ledger, unsigned minor);

/** Record the mount of a device, or remove the record if mount is NULL. */
void ledger_mount_put(struct ledger *ledger, unsigned minor, const struct ledger_mount *mount);

/** Return the name of a service state in the YANG model. Any thread. */
const char *ledger_state_name(enum ledger_state state);

#endif
