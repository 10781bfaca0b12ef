/*
 * A ruleset holds the objects that one nftables table should have, and records which of them the
 * kernel has. Virtual servers share objects, so each is reference-counted. The ruleset also lists
 * the objects that were added or dropped, so that the cost of an update depends only on the size of
 * the change.
 *
 * There is no locking. Only the owner of a ruleset may use it.
 */
#ifndef NORIA_IPVS_FILTER_RULESET_H
#define NORIA_IPVS_FILTER_RULESET_H

#include "backends/ipvs/filter/object.h"
#include "base/hash_table.h"

/** An object in a ruleset. */
struct filter_item {
    struct hash_link link;
    struct filter_object object;
    uint32_t users; /**< The reference count. At 0, the object must be deleted. */
    bool held;      /**< The kernel has the object. */
    bool touched;
    struct filter_item *next_touched;
};

/** A ruleset, which owns its items. {0} is empty. */
struct filter_ruleset {
    /** Rules have their own table, since a changed chain is rewritten with all its rules. */
    struct hash_table rules;
    struct hash_table others; /**< Chains, sets and elements. */
    /** The items that may have been added or dropped since the last filter_ruleset_settle(). */
    struct filter_item *touched;
};

/** The references that one virtual server holds to objects of a ruleset. {0} is empty. */
struct filter_claim {
    struct filter_item **items; /**< The array is owned. The items belong to the ruleset. */
    size_t count, room;
};

/**
 * Take a reference to `object`, and record the reference in `claim`. The object is added to the
 * ruleset if it is new.
 */
void filter_claim_add(struct filter_claim *claim, struct filter_ruleset *ruleset,
                      const struct filter_object *object);

/** Release all references that are recorded in `claim`, and leave it empty. */
void filter_claim_release(struct filter_claim *claim, struct filter_ruleset *ruleset);

/** Return whether an item must be added to the kernel or deleted from it. */
static inline bool filter_item_changes(const struct filter_item *item)
{
    return item->held != (item->users != 0);
}

/** Return whether any item must be added to the kernel or deleted from it. */
bool filter_ruleset_changes(const struct filter_ruleset *ruleset);

/** Record that the kernel has all wanted items, and free the unused ones. */
void filter_ruleset_settle(struct filter_ruleset *ruleset);

/**
 * Free a ruleset's contents, and leave it empty. All references to its objects (struct
 * filter_claim) must have been released.
 */
void filter_ruleset_clear(struct filter_ruleset *ruleset);

#endif
