/*
 * Whether Heartbeat's files can take a change, and are the agent's to write. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_CHECK_H
#define NORIA_CLUSTER_HEARTBEAT_CHECK_H

#include "backends/cluster/heartbeat/watch.h"

/** Check a change, as struct cluster_engine has it. */
enum outcome heartbeat_check(const struct schema *schema, const struct change_set *changes,
                             struct error *err);

/** The files of Heartbeat's folder that the agent writes, in this order. */
enum { HEARTBEAT_AUTHKEYS, HEARTBEAT_HARESOURCES, HEARTBEAT_HA_CF, HEARTBEAT_FILES };

/** Their names. */
extern const char *const heartbeat_file_names[HEARTBEAT_FILES];

/** Whether a change has anything of the cluster. */
bool heartbeat_is_concerned(const struct change_set *changes);

/** Whether a file is there that somebody else has written. */
bool heartbeat_is_foreign(const char *folder, const char *name);

#endif
