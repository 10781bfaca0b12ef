/*
 * Rules that say which configuration entries the members of a device group share.
 *
 * By default every kind of entry (struct unit) is replicated, and all members apply it to their
 * engines. A backend lists the exceptions in its struct backend_ops. A struct sharing is constant
 * once it is initialised, so any thread may read it.
 */
#ifndef NORIA_CORE_SHARING_H
#define NORIA_CORE_SHARING_H

#include "agent/datastore/snapshot.h"

/** How one kind of configuration entry (struct unit) is shared in a device group. */
struct sharing_rule {
    /**
     * The schema path of the container or list that the rule is for. A container's rule also covers
     * the lists in it that have no rule of their own.
     */
    const char *path;
    bool local; /**< Each member has its own entries, which are never replicated. */
    /** Whether one entry is shared, where that depends on its content. May be NULL. */
    bool (*is_shared)(const struct entry *entry);
    /**
     * Restricts an entry to certain hosts. It names a YANG list whose keys are host names, and only
     * these hosts apply the entry to their engines. Give either the name of a list directly below
     * `path`, or the absolute path of a list in the same top-level container. If this field is NULL
     * or the list is empty, all members apply the entry.
     */
    const char *among;
    /**
     * Non-zero if the nodes share the engine's state, so that members must apply a change one after
     * the other (see `peer_before` and `peer_after` in struct backend_step). The value is a single
     * bit that identifies the engine, and must be unique (tests/unit/sharing.c). It must never
     * change, because it is part of the messages between members.
     */
    uint32_t common;
    /**
     * Return whether a change destroys data. Such a change is allowed only while all members of the
     * group are present. The callback may be NULL.
     */
    bool (*destroys)(const struct change *change);
    /**
     * Check whether an entry must be different on every member of the group. If so, return the
     * reason as a static string. Otherwise return NULL. The callback may be NULL.
     */
    const char *(*exclusive)(const struct entry *entry);
};

/** The sharing rule of every kind of configuration entry (struct unit). */
struct sharing {
    /**
     * Indexed by the `rank` field of struct unit. No element is NULL. The struct owns the array.
     */
    const struct sharing_rule **rules;
};

/**
 * Collect the sharing rules of all backends. Free them with sharing_clear().
 * @return FAILED if a rule's path names no kind of configuration entry (struct unit).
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
 * Whether the host `node` must apply a configuration entry to its engines. The entry's sharing rule
 * can restrict the entry to a list of hosts (see `among` in struct sharing_rule).
 */
bool sharing_concerns(const struct sharing *sharing, const struct schema *schema,
                      const struct snapshot *snapshot, const struct entry *entry, const char *node);

#endif
