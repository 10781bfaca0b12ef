/*
 * haresources: what Heartbeat runs, and which node each group prefers.
 *
 * A line is a group: a node, then its resources in the order in which they are started. A resource
 * is a script with its arguments, as "Filesystem::/dev/drbd0::/srv", or an address. Any
 * thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_HARESOURCES_H
#define NORIA_CLUSTER_HEARTBEAT_HARESOURCES_H

#include <stdbool.h>

#define HARESOURCES "/etc/ha.d/haresources"

/** A resource of a group. Its texts are pieces of the file. */
struct haresource {
    const char *node;  /**< That its group prefers. */
    const char *name;  /**< As the file has it. */
    const char *group; /**< The first resource of its group, by which Heartbeat calls the group. */
    bool alone;        /**< Its group has no other one. */
};

/** The file of this node. @return To be freed; NULL if there is none. */
char *haresources_read(void);

/**
 * Go through the resources of a file, as Heartbeat's ResourceManager reads it.
 * @param text The file; it is cut into pieces.
 */
void haresources_each(char *text, void (*found)(void *arg, const struct haresource *resource),
                      void *arg);

#endif
