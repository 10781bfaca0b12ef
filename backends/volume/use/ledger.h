/*
 * The ledger of a resource: the file systems that the agent has mounted for it, and the services
 * that it has started. The agent stops and unmounts by the ledger, since the configuration may have
 * changed by then. A file in the run folder keeps the ledger for the next agent, until a boot.
 *
 * Only the thread that has the resource's turn changes a ledger. Other threads call only the
 * functions that say "any thread".
 */
#ifndef NORIA_VOLUME_LEDGER_H
#define NORIA_VOLUME_LEDGER_H

#include <libyang/libyang.h>
#include <uv.h>

#include "backends/volume/drbd/commands.h"
#include "backends/volume/drbd/table.h"

/** States of a service, in the order of the model. */
enum ledger_state {
    SERVICE_STOPPED,
    SERVICE_STARTING,
    SERVICE_RUNNING,
    SERVICE_STOPPING,
    SERVICE_FAILED,
};

/** A service. Texts that are not configured are "". A plain value. */
struct ledger_service {
    char name[65], unit[256], start[1025], stop[1025], status[1025], user[33];
    unsigned start_seconds, stop_seconds;
    enum ledger_state state;
    char fault[VOLUME_FAULT_SIZE]; /**< Why it has failed. */
};

/** A file system. A plain value. */
struct ledger_mount {
    unsigned minor;
    char type[16], point[256], options[256];
};

/** A ledger. */
struct ledger {
    char resource[DRBD_NAME_SIZE];
    char *file;                      /**< Owned. */
    const atomic_bool *hurry;        /**< For the programs that are run. */
    uv_mutex_t lock;                 /**< Held while the services change. */
    struct ledger_service *services; /**< In the order of their start. Owned. */
    size_t service_count, service_room;
    struct ledger_mount *mounts; /**< Owned. */
    size_t mount_count, mount_room;
};

/**
 * Open a ledger, with the entries that an earlier agent has stored.
 * @param folder The backend's in the run folder.
 * @return To be freed with ledger_free(); NULL for want of memory.
 */
struct ledger *ledger_open(const char *folder, const char *resource, const atomic_bool *hurry);

/** Free a ledger; its file stays. NULL is legal. */
void ledger_free(struct ledger *ledger);

/** Whether nothing is mounted or started. */
bool ledger_is_empty(const struct ledger *ledger);

/** Read the configuration of a service, and of a volume with a file system. */
void ledger_service_read(const struct lyd_node *node, struct ledger_service *service);
void ledger_mount_read(const struct lyd_node *place, struct ledger_mount *mount);

/** Record a service at an index, or append it. @return false for want of memory. */
bool ledger_service_put(struct ledger *ledger, size_t index, const struct ledger_service *service);

/** Forget the last service. */
void ledger_service_drop(struct ledger *ledger);

/** Copy a service's record. Any thread. @return false: the service is not started. */
bool ledger_service_get(struct ledger *ledger, const char *name, struct ledger_service *service);

/** The recorded mount of a device, or NULL. */
const struct ledger_mount *ledger_mount_find(const struct ledger *ledger, unsigned minor);

/** Record the mount of a device. @param mount NULL: the device is not mounted. */
void ledger_mount_put(struct ledger *ledger, unsigned minor, const struct ledger_mount *mount);

/** The name of a state in the model. Any thread. */
const char *ledger_state_name(enum ledger_state state);

#endif
