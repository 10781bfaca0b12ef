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
void vrrp_objects_add(const struct vrrp_states *states, const struct entry *entry,
                      struct lyd_node *node);

/**
 * Return a tracked object as keepalived last reported it, or NULL. Call it with the lock held, or
 * on the core thread.
 */
struct vrrp_object *vrrp_object_find(const struct vrrp_states *states, enum vrrp_kind kind,
                                     const char *name);

/** Return whether a script succeeds, a process has its quorum, or a BFD session is up. */
bool vrrp_object_works(const struct vrrp_object *object);

#endif
