/*
 * Parses haresources into groups, including the scripts that they run, so that changed groups can
 * be found. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_GROUPS_H
#define NORIA_CLUSTER_HEARTBEAT_GROUPS_H

#include "backends/cluster/heartbeat/files.h"
#include "distribution.h"

/** The folder of Heartbeat's files, and the folder of the resource scripts. */
#define HEARTBEAT_FOLDER "/etc/ha.d"
#define HEARTBEAT_SCRIPTS HEARTBEAT_FOLDER "/resource.d"

/** Heartbeat's program that starts and stops groups. */
#define HEARTBEAT_MANAGER NORIA_HEARTBEAT_SCRIPTS "/ResourceManager"

/** A resource group of haresources. It owns all its strings. */
struct heartbeat_group {
    char *node; /**< The group's preferred node. */
    char *key;  /**< The group's first resource, by which ResourceManager finds the group. */
    /** The names and script contents of all the group's resources, for comparing groups. */
    char *text;
};

/** A list of groups. A zeroed struct is empty. */
struct heartbeat_groups {
    struct heartbeat_group *groups;
    size_t count, room;
};

/**
 * Parse the groups of haresources.
 * @param haresources The text of the file, which is not modified. May be NULL.
 * @param files Supplies the scripts. If NULL, they are read from disk.
 * @return A list to free with heartbeat_groups_free().
 */
struct heartbeat_groups heartbeat_groups_read(const char *haresources,
                                              const struct heartbeat_files *files);

/** Return whether `groups` contains a group that is equal to `group`. */
bool heartbeat_groups_have(const struct heartbeat_groups *groups,
                           const struct heartbeat_group *group);

/** Return whether two lists contain the same groups. */
bool heartbeat_groups_equal(const struct heartbeat_groups *a, const struct heartbeat_groups *b);

/** Free a list of groups, and leave it empty. */
void heartbeat_groups_free(struct heartbeat_groups *groups);

/** Read a small file. Return its text, which the caller frees, or NULL if it cannot be read. */
char *heartbeat_read(const char *folder, const char *name);

#endif
