/*
 * The kernel's DRBD state, built from the lines of `drbdsetup events2`.
 *
 * A table's owner lets one thread at a time use it. States have DRBD's own names, as in the model.
 * An unknown keyword, as from a newer DRBD, affects only its field: a state or an answer is then
 * DRBD_UNKNOWN, a reason is DRBD_OTHER, and a figure keeps its value and has its bit in `unknown`.
 */
#ifndef NORIA_VOLUME_TABLE_H
#define NORIA_VOLUME_TABLE_H

#include <limits.h>
#include <stdint.h>

#include "backends/volume/drbd/event.h"

/** Room for the name of a resource or a node. */
#define DRBD_NAME_SIZE 65

/** Why reads and writes, or a synchronisation, wait: bits. */
enum drbd_reason {
    DRBD_USER = 1,
    DRBD_NO_DATA = 2,
    DRBD_FENCING = 4,
    DRBD_QUORUM = 8,
    DRBD_PEER = 16,
    DRBD_DEPENDENCY = 32,
    DRBD_OTHER = 64, /**< A reason that the agent does not know. */
};

/** The figures of devices, connections and peers' devices: bits. */
enum drbd_figure {
    DRBD_SIZE = 1 << 0,
    DRBD_READ = 1 << 1,
    DRBD_WRITTEN = 1 << 2,
    DRBD_AL_WRITES = 1 << 3,
    DRBD_BM_WRITES = 1 << 4,
    DRBD_UPPER_PENDING = 1 << 5,
    DRBD_LOWER_PENDING = 1 << 6,
    DRBD_IN_FLIGHT = 1 << 7,
    DRBD_SYNC_FLIGHT = 1 << 8,
    DRBD_RECEIVED = 1 << 9,
    DRBD_SENT = 1 << 10,
    DRBD_OUT_OF_SYNC = 1 << 11,
    DRBD_PENDING = 1 << 12,
    DRBD_UNACKED = 1 << 13,
};

/** The minor of a device for which DRBD has printed no number. */
#define DRBD_NO_MINOR UINT_MAX

/** A volume on another node. */
struct drbd_peer_device {
    unsigned volume;
    const char *replication, *disk;       /**< "Off", "DUnknown"; never NULL. */
    const char *reported, *reported_disk; /**< The last states that were not transient. */
    const char *client;                   /**< "true", "false"; NULL: the module does not say. */
    unsigned suspended;                   /**< enum drbd_reason. */
    uint64_t received, sent, out_of_sync, pending, unacked;
    unsigned unknown; /**< enum drbd_figure: those that were no numbers. */
    double done;      /**< Per cent as the module says it, or -1. */

    /* Of the synchronisation or verification in progress: */

    uint64_t first;     /**< KiB out of sync at its beginning. */
    uint64_t sample;    /**< out_of_sync at the time sampled. */
    int64_t sampled;    /**< Nanoseconds since 1970 UTC; 0: never. */
    int64_t progressed; /**< The last progress, or the first sighting. */
    bool gets_on;       /**< There was progress since the first sighting. */
    uint64_t rate;      /**< KiB a second; 0: not known. */
};

/** The connection to another node. */
struct drbd_connection {
    char name[DRBD_NAME_SIZE]; /**< As DRBD has it; DRBD 8.4 calls each "peer". */
    const char *state, *role;
    const char *reported; /**< The last state that was not transient. */
    const char *congested;
    bool reached;  /**< DRBD 9: a network path to the peer is established. */
    bool refused;  /**< DRBD 9: the last attempt has reached the peer, and was given up. */
    unsigned peer; /**< Node-id of the other node; 0 with DRBD 8.4. */
    uint64_t in_flight, sync_flight; /**< Sectors of requests, and of a synchronisation. */
    unsigned unknown;                /**< enum drbd_figure: those that were no numbers. */
    int64_t changed;                 /**< When the state changed; 0: not while the agent watched. */
    struct drbd_peer_device *devices;
    size_t count, room;
};

/** A volume on this node. */
struct drbd_device {
    unsigned volume, minor;
    const char *disk;
    const char *reported;        /**< The last state that was not transient. */
    const char *client, *quorum; /**< Or NULL. */
    uint64_t size, read, written, al_writes, bm_writes, upper_pending, lower_pending;
    unsigned unknown; /**< enum drbd_figure: those that were no numbers. */
    const char *al_suspended, *blocked;
    int64_t diskless, outdated; /**< Since when diskless, or without current data; 0: not. */
    int64_t unusable;           /**< Since when its file system cannot be used; 0: not. */
};

/** A resource. */
struct drbd_resource {
    char name[DRBD_NAME_SIZE];
    const char *role;
    unsigned suspended; /**< enum drbd_reason. */
    const char *write_ordering;
    const char *may_promote, *force_io_failures; /**< Or NULL. */
    int64_t promotion_score;                     /**< Or -1. */
    int64_t changed;                             /**< Of the role; as above. */
    struct drbd_device *devices;
    size_t device_count, device_room;
    struct drbd_connection *connections;
    size_t connection_count, connection_room;
};

/** All resources; zero-initialise before use. */
struct drbd_table {
    struct drbd_resource *resources;
    size_t count, room;
    bool complete; /**< "exists -" has come. */
};

/** The kind of a change. */
enum drbd_news {
    DRBD_NEWS_ROLE,
    DRBD_NEWS_SUSPENDED,
    DRBD_NEWS_CONNECTION,
    DRBD_NEWS_DISK,
    DRBD_NEWS_PEER_DISK,
    DRBD_NEWS_REPLICATION,
};

/** A change between two states that are not transient. Borrowed for the call. */
struct drbd_change {
    enum drbd_news news;
    const struct drbd_resource *resource;
    const struct drbd_connection *connection; /**< Or NULL. */
    unsigned volume;
    const char *before, *after; /**< NULL of DRBD_NEWS_SUSPENDED. */
};

/** The receiver of changes. The initial state is not reported. */
struct drbd_watcher {
    void (*changed)(void *arg, const struct drbd_change *change);
    void *arg;
};

/**
 * Take a line in.
 * @param now Nanoseconds since 1970 UTC.
 * @param watcher May be NULL.
 * @return false: the line does not fit what was said before, or there is no memory. The table is
 *         to be read anew. A line whose object cannot be identified is skipped.
 */
bool drbd_table_take(struct drbd_table *table, const struct drbd_event *event, int64_t now,
                     const struct drbd_watcher *watcher);

/** Take only the figures of a line, of an object that is there. */
void drbd_table_count(struct drbd_table *table, const struct drbd_event *event, int64_t now);

/** Free a table's content, and empty it. */
void drbd_table_clear(struct drbd_table *table);

/** Find a resource, a device or a peer's device. @return NULL if the table has none such. */
struct drbd_resource *drbd_resource_find(const struct drbd_table *table, const char *name);
struct drbd_device *drbd_device_find(const struct drbd_resource *resource, unsigned volume);
struct drbd_peer_device *drbd_peer_device_find(const struct drbd_connection *connection,
                                               unsigned volume);

/** The connection that a line is about, or NULL. */
struct drbd_connection *drbd_connection_of(const struct drbd_resource *resource,
                                           const struct drbd_event *event);

/** Whether a resource is primary on this node. @param resource NULL: it is down. */
bool drbd_is_primary(const struct drbd_resource *resource);

/** Whether a connection is established. */
bool drbd_is_connected(const struct drbd_connection *connection);

/** Whether data go to or come from a peer. Peers connect first, and compare their data then. */
bool drbd_replicates(const struct drbd_connection *connection);

/** Whether a peer is connected and has current data of a volume. */
bool drbd_peer_is_current(const struct drbd_connection *connection, unsigned volume);

/** The first peer of which that is true, or NULL. */
const struct drbd_connection *drbd_current_peer(const struct drbd_resource *resource,
                                                unsigned volume);

/** Whether this node or a connected peer has current data of a volume. */
bool drbd_has_current(const struct drbd_resource *resource, const struct drbd_device *device);

/** Whether a connected peer is primary. */
bool drbd_has_primary_peer(const struct drbd_resource *resource);

/** Whether a state of replication is that of a synchronisation, or of a verification. */
bool drbd_is_syncing(const char *replication);
bool drbd_is_verifying(const char *replication);

/** Per cent of a synchronisation that are done; -1: none is running, or the figure is unknown. */
double drbd_done(const struct drbd_peer_device *device);

#endif
