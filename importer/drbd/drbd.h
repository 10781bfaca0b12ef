/*
 * What the files that map a drbd.conf(5) share.
 */
#ifndef NORIA_IMPORT_DRBD_H
#define NORIA_IMPORT_DRBD_H

#include "importer/drbd/drbd_read.h"

/** The most nodes that a resource of DRBD 9 can have. */
#define DRBD_NODES_MAX 32

/** A volume of a resource, or of one of its nodes; texts belong to the statements. */
struct drbd_volume {
    unsigned long number;
    struct place place;
    const char *minor; /**< As it is written, or NULL. */
    const char *disk;  /**< Or "none"; NULL: it is not said. */
    const char *meta_disk, *index;
    const struct drbd_statement *options; /**< Its own section 'disk', or NULL. */
};

/** Volumes, by number. */
struct drbd_volumes {
    struct drbd_volume *list; /**< Owned. */
    size_t count, room;
};

/** Where a node listens; a text is empty if the file does not say it. */
struct drbd_endpoint {
    char address[64], port[8];
};

/** A node of a resource. */
struct drbd_node {
    const struct drbd_statement *statement; /**< "on NAME { ... }" */
    struct place place;
    char *name;     /**< Owned. */
    const char *id; /**< As it is written, or NULL. */
    struct drbd_endpoint endpoint;
    struct drbd_volumes volumes;
};

/** A resource, as far as its nodes and volumes go. */
struct drbd_resource {
    struct import *import;
    const struct drbd_statement *statement; /**< "resource NAME { ... }" */
    struct drbd_volumes volumes;            /**< What holds where a node says nothing. */
    struct drbd_node *nodes;                /**< Owned. */
    size_t node_count, node_room;
    bool left; /**< Something that it cannot do without is wrong, which is noted. */
};

/** Whether a statement's keyword is this one. */
bool drbd_is(const struct drbd_statement *statement, const char *keyword);

/** The first statement with a keyword, from one on; NULL: there is none. */
const struct drbd_statement *drbd_find(const struct drbd_statement *first, const char *keyword);

/** Whether two statements have the same words. */
bool drbd_same_words(const struct drbd_statement *one, const struct drbd_statement *other);

/** The only value of a statement; NULL if it has none or several, which is noted. */
const char *drbd_value(struct import *import, const struct drbd_statement *statement);

/** Note why a resource is left out, once. */
void drbd_leave(struct drbd_resource *resource, struct place place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/** Find the nodes and the volumes of a resource; free them with drbd_resource_clear(). */
void drbd_resource_read(struct import *import, const struct drbd_statement *statement,
                        struct drbd_resource *resource);

/** Free what a resource owns. */
void drbd_resource_clear(struct drbd_resource *resource);

/** The node that drbdadm takes a host name for; NULL: there is none. */
const struct drbd_node *drbd_node_named(const struct drbd_resource *resource, const char *name);

/** The first node with an address and a port; NULL: there is none. */
const struct drbd_node *drbd_node_at(const struct drbd_resource *resource,
                                     const struct drbd_endpoint *endpoint);

/** Read an address and a port from a statement's word `from` on, or leave the resource out. */
void drbd_take_address(struct drbd_resource *resource, struct drbd_endpoint *endpoint,
                       const struct drbd_statement *statement, size_t from);

/**
 * Give the nodes the addresses that their connections use. The resource is left out unless all
 * nodes are connected to each other. It has at most DRBD_NODES_MAX nodes.
 */
void drbd_read_connections(struct drbd_resource *resource);

/** Take a statement about a volume: device, disk, meta-disk. @return false if it is another one. */
bool drbd_take_volume(struct drbd_resource *resource, struct drbd_volume *volume,
                      const struct drbd_statement *statement);

/** The volume with a number; it is made if there is none. */
struct drbd_volume *drbd_volume(struct drbd_volumes *volumes, struct place place,
                                unsigned long number);

/** Leave a resource out if a node lacks something of a volume, or has another minor. */
void drbd_check_volumes(struct drbd_resource *resource);

/** Is given the sections 'disk' of a volume in a node and in the resource; either may be NULL. */
typedef void (*drbd_disk_fn)(void *arg, const struct drbd_statement *own,
                             const struct drbd_statement *inherited);

/** Call a function for each volume on each node that has a disk. @return The number of volumes. */
size_t drbd_each_disk(const struct drbd_resource *resource, drbd_disk_fn each, void *arg);

/**
 * Make the volumes of a resource. The resource is left out if Noria refuses a minor or a disk.
 * @param node The entry of the resource.
 */
void drbd_make_volumes(struct drbd_resource *resource, struct lyd_node *node);

/**
 * Set an option, or list it.
 * @param section "net", "disk", "syncer" or "options".
 * @param node The entry of the resource.
 */
void drbd_option(struct import *import, const char *section, const struct drbd_statement *statement,
                 struct lyd_node *node);

/** Set the options that all nodes, volumes or connections share, and list the others. */
void drbd_part_options(const struct drbd_resource *resource, struct lyd_node *node);

/** Call it after the last option: it takes out a secret that has no algorithm, and lists it. */
void drbd_options_end(struct import *import, struct lyd_node *node);

#endif
