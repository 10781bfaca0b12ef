/*
 * The duty of a resource: the file systems that the agent has mounted for it, and the services that
 * it has started. What is stopped and unmounted later is taken from here, as the configuration may
 * say something else by then. A file in the run folder keeps the duty for the next agent; a boot
 * ends both the duty and the file.
 *
 * One thread at a time changes a duty: the one that has the resource's turn. Others only call the
 * functions that say "any thread".
 */
#ifndef NORIA_VOLUME_LEDGER_H
#define NORIA_VOLUME_LEDGER_H

#include <libyang/libyang.h>
#include <uv.h>

#include "backends/volume/drbd/table.h"
#include "backends/volume/drbd/tool.h"

/** States of a service, in the order of the model. */
enum service_state {
    SERVICE_STOPPED,
    SERVICE_STARTING,
    SERVICE_RUNNING,
    SERVICE_STOPPING,
    SERVICE_FAILED,
};

/** A service. Texts that are not configured are "". A plain value. */
struct duty_service {
    char name[65], unit[256], start[1025], stop[1025], status[1025], user[33];
    unsigned start_seconds, stop_seconds;
    enum service_state state;
    char fault[VOLUME_FAULT_SIZE]; /**< Why it has failed. */
};

/** A file system. A plain value. */
struct duty_mount {
    unsigned minor;
    char type[16], point[256], options[256];
};

/** A duty. */
struct duty {
    char resource[DRBD_NAME_SIZE];
    char *file;                    /**< Owned. */
    const atomic_bool *hurry;      /**< For the programs that are run. */
    uv_mutex_t lock;               /**< Held while the services change. */
    struct duty_service *services; /**< In the order of their start. Owned. */
    size_t service_count, service_room;
    struct duty_mount *mounts; /**< Owned. */
    size_t mount_count, mount_room;
};

/**
 * Begin with what an earlier agent has noted.
 * @param folder The backend's in the run folder.
 * @return To be freed with duty_free(); NULL for want of memory.
 */
struct duty *duty_open(const char *folder, const char *resource, const atomic_bool *hurry);

/** Free it; its file stays. NULL is legal. */
void duty_free(struct duty *duty);

/** Whether nothing is mounted or started. */
bool duty_is_empty(const struct duty *duty);

/** Read the configuration of a service, and of a volume with a file system. */
void duty_service_read(const struct lyd_node *node, struct duty_service *service);
void duty_mount_read(const struct lyd_node *place, struct duty_mount *mount);

/**
 * Note a service, in place of one or behind the last one.
 * @return false for want of memory.
 */
bool duty_service_put(struct duty *duty, size_t index, const struct duty_service *service);

/** Forget the last service. */
void duty_service_drop(struct duty *duty);

/** Copy what is noted of a service. Any thread. @return false: it is not started. */
bool duty_service_get(struct duty *duty, const char *name, struct duty_service *service);

/** What is noted as mounted of a device, or NULL. */
const struct duty_mount *duty_mount_find(const struct duty *duty, unsigned minor);

/** Note what is mounted of a device. @param mount NULL: nothing is. */
void duty_mount_put(struct duty *duty, unsigned minor, const struct duty_mount *mount);

/** The name of a state in the model. Any thread. */
const char *duty_state_name(enum service_state state);

#endif
