/*
 * The operational state of tracked scripts, files, processes and BFD sessions, as keepalived has
 * reported it.
 */
#ifndef NORIA_VRRP_OBJECTS_H
#define NORIA_VRRP_OBJECTS_H

#include "backends/vrrp/keepalived/states.h"

/**
 * Add a tracked object's state to a reader's node. Entries of other kinds are ignored. The caller
 * holds states->lock.
 */
enum outcome vrrp_objects_add(const struct vrrp_states *states, const struct entry *entry,
                              struct lyd_node *node, struct error *err);

#endif
