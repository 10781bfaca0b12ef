/*
 * Declarations shared by the source files that import drbd.conf(5).
 */
#ifndef NORIA_IMPORT_DRBD_H
#define NORIA_IMPORT_DRBD_H

#include "importer/drbd/drbd_read.h"

/** The maximum number of nodes of a DRBD 9 resource. */
#define DRBD_NODES_MAX 32

/**
 * A volume, as defined either for a whole resource or for one of its nodes. The strings point into
 * the parsed statements.
 */
struct drbd_volume {
    unsigned long number;
    struct place place;
    const char *minor; /**< The minor number as the file writes it, or NULL. */
    const char *disk;  /**< The backing disk, or "none". NULL if the file does not give one. */
    const char *meta_disk, *index;
    const struct drbd_statement *options; /**< The volume's own 'disk' section, or NULL. */
};

/** A list of volumes, looked up by their numbers. */
struct drbd_volumes {
    struct drbd_volume *list; /**< Owned by this struct. */
    size_t count, room;
};

/** The address and port on which a node listens. Each is empty if the file does not give it. */
struct drbd_endpoint {
    char address[64], port[8];
};

/** A node of a resource. */
struct drbd_node {
    const struct drbd_statement *statement; /**< The node's statement, "on NAME { ... }". */
    struct place place;
    char *name;     /**< Owned by this struct. */
    const char *id; /**< The node-id as the file writes it, or NULL. */
    struct drbd_endpoint endpoint;
    struct drbd_volumes volumes;
};

/** The nodes and volumes of a resource. Its options are handled separately. */
struct drbd_resource {
    struct import *import;
    /** The resource's statement, "resource NAME { ... }". */
    const struct drbd_statement *statement;
    struct drbd_volumes volumes; /**< The defaults for whatever a node does not set for a volume. */
    struct drbd_node *nodes;     /**< Owned by this struct. */
    size_t node_count, node_room;
    /**
     * The resource is left out of the import, because something essential is wrong. The reason has
     * been reported.
     */
    bool left;
};

/** Return whether a statement begins with this keyword. */
bool drbd_is(const struct drbd_statement *statement, const char *keyword);

/**
 * Search the list of statements that begins at `first`, and return the first statement with this
 * keyword, or NULL.
 */
const struct drbd_statement *drbd_find(const struct drbd_statement *first, const char *keyword);

/** Whether two statements have the same words. */
bool drbd_same_words(const struct drbd_statement *one, const struct drbd_statement *other);

/** Return a statement's single value. If it has none or several, report that and return NULL. */
const char *drbd_value(struct import *import, const struct drbd_statement *statement);

/** Leave a resource out of the import, and report why. Only the first reason is reported. */
void drbd_leave(struct drbd_resource *resource, struct place place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/**
 * Read the nodes and the volumes of a resource statement. Free the result with
 * drbd_resource_clear().
 */
void drbd_resource_read(struct import *import, const struct drbd_statement *statement,
                        struct drbd_resource *resource);

/** Free what a resource owns. */
void drbd_resource_clear(struct drbd_resource *resource);

/**
 * Return the node that a host name refers to, by drbdadm's rules for matching names, or NULL if
 * there is none.
 */
const struct drbd_node *drbd_node_named(const struct drbd_resource *resource, const char *name);

/** Return the first node with this address and port, or NULL if there is none. */
const struct drbd_node *drbd_node_at(const struct drbd_resource *resource,
                                     const struct drbd_endpoint *endpoint);

/**
 * Parse an address and a port from a statement, starting at the word with the index `from`. If they
 * are invalid, leave the resource out of the import.
 */
void drbd_take_address(struct drbd_resource *resource, struct drbd_endpoint *endpoint,
                       const struct drbd_statement *statement, size_t from);

/**
 * Give each node the address that its connections use. Leave the resource out of the import unless
 * every node is connected to every other. The resource must have at most DRBD_NODES_MAX nodes.
 */
void drbd_read_connections(struct drbd_resource *resource);

/**
 * Read a 'device', 'disk' or 'meta-disk' statement into a volume. Return false for any other
 * statement.
 */
bool drbd_take_volume(struct drbd_resource *resource, struct drbd_volume *volume,
                      const struct drbd_statement *statement);

/** Return the volume with this number, and create it if it does not exist. */
struct drbd_volume *drbd_volume(struct drbd_volumes *volumes, struct place place,
                                unsigned long number);

/**
 * Leave a resource out of the import if a node lacks part of a volume's definition, or if the nodes
 * give a volume different minor numbers.
 */
void drbd_check_volumes(struct drbd_resource *resource);

/**
 * The callback of drbd_each_disk(). `own` is the volume's 'disk' section inside the node's
 * definition, and `inherited` is that at the resource level. Either may be NULL.
 */
typedef void (*drbd_disk_fn)(void *arg, const struct drbd_statement *own,
                             const struct drbd_statement *inherited);

/**
 * Call a function for each volume on each node that has a disk for it.
 * @return The number of volumes.
 */
size_t drbd_each_disk(const struct drbd_resource *resource, drbd_disk_fn each, void *arg);

/**
 * Add a resource's volumes to the imported tree. The resource is left out if Noria refuses a minor
 * number or a disk.
 * @param node The resource's list entry in the imported tree.
 */
void drbd_make_volumes(struct drbd_resource *resource, struct lyd_node *node);

/**
 * Import one option, or report that it cannot be imported.
 * @param section The section that the option is in: "net", "disk", "syncer" or "options".
 * @param node The resource's list entry in the imported tree.
 */
void drbd_option(struct import *import, const char *section, const struct drbd_statement *statement,
                 struct lyd_node *node);

/**
 * Import the options that all nodes, all volumes or all connections of a resource have in common,
 * and report the others as left out.
 */
void drbd_part_options(const struct drbd_resource *resource, struct lyd_node *node);

/**
 * Remove and report a shared-secret that has no cram-hmac-alg. Call this after a resource's last
 * option.
 */
void drbd_options_end(struct import *import, struct lyd_node *node);

#endif
