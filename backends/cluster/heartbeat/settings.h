/*
 * Refuses settings that Heartbeat's files cannot express. A table lists the supported settings, so
 * a setting that is new in the YANG model is refused until it is added there. Any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_SETTINGS_H
#define NORIA_CLUSTER_HEARTBEAT_SETTINGS_H

#include "agent/datastore/snapshot.h"

/**
 * Check the configuration entries that a commit changes. If the commit configures Heartbeat for the
 * first time, check all entries. Unchanged entries are otherwise skipped, because they may hold
 * settings that an earlier version of the agent has accepted.
 * @return REFUSED, with the path of the first setting that Heartbeat does not support.
 */
enum outcome heartbeat_check_settings(const struct schema *schema, const struct change_set *changes,
                                      struct error *err);

#endif
