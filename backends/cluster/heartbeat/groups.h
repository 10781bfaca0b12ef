/*
 * The groups of a haresources with all that they run, to see which ones differ. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_GROUPS_H
#define NORIA_CLUSTER_HEARTBEAT_GROUPS_H

#include "backends/cluster/heartbeat/files.h"
#include "distribution.h"

/** Where Heartbeat's files are, and the scripts of resources. */
#define HEARTBEAT_FOLDER "/etc/ha.d"
#define HEARTBEAT_SCRIPTS HEARTBEAT_FOLDER "/resource.d"

/** Heartbeat's program that starts and stops groups. */
#define HEARTBEAT_MANAGER NORIA_HEARTBEAT_SCRIPTS "/ResourceManager"

/** A group. All is owned. */
struct heartbeat_group {
    char *node; /**< That it prefers. */
    char *key;  /**< Its first resource, by which ResourceManager finds it. */
    char *text; /**< Its line, and its scripts. */
};

/** Some groups; zeroed: none. */
struct heartbeat_groups {
    struct heartbeat_group *groups;
    size_t count, room;
    bool failed; /**< There was no memory. */
};

/**
 * Read groups.
 * @param haresources The file, or NULL; it stays as it is.
 * @param files Where the scripts are; NULL: on the disk.
 * @param[out] groups To be freed in any case.
 * @return false for want of memory.
 */
bool heartbeat_groups_read(const char *haresources, const struct heartbeat_files *files,
                           struct heartbeat_groups *groups);

/** Whether there is an equal group. */
bool heartbeat_groups_have(const struct heartbeat_groups *groups,
                           const struct heartbeat_group *group);

/** Whether both have the same groups. */
bool heartbeat_groups_equal(const struct heartbeat_groups *a, const struct heartbeat_groups *b);

/** Free what it owns. */
void heartbeat_groups_free(struct heartbeat_groups *groups);

/** Read a small file. @return To be freed; NULL if there is none. */
char *heartbeat_read(const char *folder, const char *name);

#endif
