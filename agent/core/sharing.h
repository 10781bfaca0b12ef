/*
 * Rules that say which configuration entries the members of a device group share.
 *
 * By default a unit is shared, and the engines of all members apply it. A backend lists the
 * exceptions in its struct backend_ops. A struct sharing is constant once it is initialised, so any
 * thread may read it.
 */
#ifndef NORIA_CORE_SHARING_H
#define NORIA_CORE_SHARING_H

#include "agent/datastore/snapshot.h"

/** How the entries of a unit are shared. */
struct sharing_rule {
    /**
     * The path of the unit. The rule of a container also covers those of its lists that have no
     * rule of their own.
     */
    const char *path;
    bool local; /**< Each member has its own entries, which are never replicated. */
    /** Whether one entry is shared, where that depends on its content. May be NULL. */
    bool (*is_shared)(const struct entry *entry);
    /**
     * Names a YANG list whose keys are node names: only those nodes apply an entry to their
     * engines. Give either the list's name within the rule's unit, or the path of a unit in the
     * same container. If this is NULL or the list is empty, all members apply the entry.
     */
    const char *among;
    /**
     * Non-zero if the nodes share the engine's state, so that members must apply a change one after
     * the other (see peer_before and peer_after in struct backend_step). The value is a bit that no
     * other engine uses (tests/unit/sharing.c). Members send it to each other, so it must never
     * change.
     */
    uint32_t common;
    /** Whether a change destroys data. No member may be absent for such a change. May be NULL. */
    bool (*destroys)(const struct change *change);
    /**
     * If one member's version of an entry must not be identical on any other member, return the
     * reason as a static string. Otherwise return NULL. The callback may be NULL.
     */
    const char *(*exclusive)(const struct entry *entry);
};

/** The rules of all units. */
struct sharing {
    /** Indexed by the unit's rank; no element is NULL. Owned. */
    const struct sharing_rule **rules;
};

/**
 * Collect the sharing rules of all backends. Free them with sharing_clear(). @return FAILED if a
 * rule's path is not a unit.
 */
enum outcome sharing_init(struct sharing *sharing, const struct schema *schema, struct error *err);

/** Free what sharing_init() has allocated. */
void sharing_clear(struct sharing *sharing);

/** Return the entry if the group shares it, and NULL otherwise. The entry may be NULL. */
const struct entry *sharing_shared(const struct sharing *sharing, const struct entry *entry);

/**
 * Whether two host names mean the same node: they are equal, or one is the other without its
 * domain.
 */
bool sharing_same_node(const char *one, const char *other);

/**
 * Whether a node must apply an entry to its engines, according to the list of nodes that the
 * entry's rule names in 'among'.
 */
bool sharing_concerns(const struct sharing *sharing, const struct schema *schema,
                      const struct snapshot *snapshot, const struct entry *entry, const char *node);

#endif
