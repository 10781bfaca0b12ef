/*
 * Sharing: which entries the members of a device group have in common.
 *
 * A backend names the exceptions in its struct backend_ops. A unit without a rule is shared, and
 * all members' engines get it. Constant once it is made; any thread.
 */
#ifndef NORIA_CORE_SHARING_H
#define NORIA_CORE_SHARING_H

#include "agent/datastore/snapshot.h"

/** How the entries of a unit are shared. */
struct sharing_rule {
    /** Of a unit. That of a container also holds for its lists that have no rule of their own. */
    const char *path;
    bool local; /**< Each member has entries of its own, which never travel. */
    /** Whether one entry is shared, where that depends on its content. May be NULL. */
    bool (*is_shared)(const struct entry *entry);
    /**
     * A list whose keys name the only nodes whose engines get an entry: its name within the unit of
     * the rule, or the path of a unit in the same container. NULL, or an empty list: all members.
     */
    const char *among;
    /**
     * The nodes share the engine's state, so members apply one after the other (peer_before and
     * peer_after of a step). A bit that no other engine has (tests/unit/sharing.c). Members
     * exchange it, so it never changes.
     */
    uint32_t common;
    /** Whether a change destroys data, so that no member may be away. May be NULL. */
    bool (*destroys)(const struct change *change);
    /**
     * Why an entry, as one member has it, can be so on no second member; or NULL. A static string.
     * The function may be NULL.
     */
    const char *(*exclusive)(const struct entry *entry);
};

/** The rules of all units. */
struct sharing {
    const struct sharing_rule **rules; /**< By the units' rank; none is NULL. Owned. */
};

/** Find the rules. @return FAILED if one names no unit. End them with sharing_clear(). */
enum outcome sharing_init(struct sharing *sharing, const struct schema *schema, struct error *err);

/** Free what they own. */
void sharing_clear(struct sharing *sharing);

/** The entry if it is shared, else NULL. It may be NULL. */
const struct entry *sharing_shared(const struct sharing *sharing, const struct entry *entry);

/** Whether two names are those of one node: equal, or one is the other without its domain. */
bool sharing_same_node(const char *one, const char *other);

/** Whether a node's engines get an entry of a snapshot, by the rule's list of nodes. */
bool sharing_concerns(const struct sharing *sharing, const struct schema *schema,
                      const struct snapshot *snapshot, const struct entry *entry, const char *node);

#endif
