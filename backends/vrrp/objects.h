/*
 * The operational state of tracked scripts, files, processes and BFD sessions, as keepalived has
 * reported it.
 */
#ifndef NORIA_VRRP_OBJECTS_H
#define NORIA_VRRP_OBJECTS_H

#include "backends/vrrp/keepalived/states.h"

/**
 * Add the state of a tracked script, file, process or BFD session to `node`, the data node of a
 * read. Do nothing if `entry` configures anything else. The caller holds `states->lock`.
 */
enum outcome vrrp_objects_add(const struct vrrp_states *states, const struct entry *entry,
                              struct lyd_node *node, struct error *err);

#endif
