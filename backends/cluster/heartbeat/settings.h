/*
 * Refusing settings that Heartbeat's files cannot carry. A table lists what the files carry, so a
 * setting that is new in the model is refused until the table has it. Any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_SETTINGS_H
#define NORIA_CLUSTER_HEARTBEAT_SETTINGS_H

#include "agent/datastore/snapshot.h"

/**
 * Check the entries that a commit changes, or that it gives to Heartbeat for the first time. Other
 * entries may hold what an earlier version has accepted.
 * @return REFUSED with the path of the first setting that Heartbeat cannot have.
 */
enum outcome heartbeat_check_settings(const struct schema *schema, const struct change_set *changes,
                                      struct error *err);

#endif
