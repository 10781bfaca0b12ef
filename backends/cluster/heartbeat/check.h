/*
 * Checks that a change can be expressed in Heartbeat's files, and that the agent may overwrite
 * those files. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_CHECK_H
#define NORIA_CLUSTER_HEARTBEAT_CHECK_H

#include "backends/cluster/heartbeat/watch.h"

/** Check a change for Heartbeat. This is a callback of struct cluster_engine. */
enum outcome heartbeat_check(const struct schema *schema, const struct change_set *changes,
                             struct error *err);

/** The files in Heartbeat's folder that the agent writes, in the order of writing. */
enum { HEARTBEAT_AUTHKEYS, HEARTBEAT_HARESOURCES, HEARTBEAT_HA_CF, HEARTBEAT_FILES };

/** The names of the files that the agent writes in Heartbeat's folder. */
extern const char *const heartbeat_file_names[HEARTBEAT_FILES];

/** Return whether a change touches the cluster's configuration. */
bool heartbeat_is_concerned(const struct change_set *changes);

/** Return whether a file exists and was not written by the agent. */
bool heartbeat_is_foreign(const char *folder, const char *name);

#endif
