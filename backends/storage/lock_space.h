/*
 * Checks the two names by which dlm knows a shared volume group: the group's and the cluster's.
 */
#ifndef NORIA_STORAGE_LOCK_SPACE_H
#define NORIA_STORAGE_LOCK_SPACE_H

#include "backends/storage/storage.h"

/**
 * Return whether no node of the cluster has the locks of a volume group with this name. Otherwise,
 * or if that is unknown, `text` says so. Worker thread.
 */
bool storage_lockspace_is_free(struct storage *storage, const char *group, char text[512]);

/** Return whether a change names the cluster anew while it has groups under dlm. Any thread. */
bool storage_renames_cluster(const struct change_set *changes, const struct schema *schema);

/** Refuse a cluster's name with which a group under dlm would not start. Worker thread. */
enum outcome storage_check_cluster_name(struct storage *storage, const struct snapshot *after,
                                        struct error *err);

#endif
