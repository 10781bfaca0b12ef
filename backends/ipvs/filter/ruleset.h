/*
 * The objects that one table is to have, and which of them the kernel has. Virtual servers share
 * objects, so each is counted by reference. A ruleset remembers which objects have come or gone, so
 * that a change costs what it changes.
 *
 * Plain values of their owner.
 */
#ifndef NORIA_IPVS_FILTER_RULESET_H
#define NORIA_IPVS_FILTER_RULESET_H

#include "backends/ipvs/filter/object.h"
#include "base/hash_table.h"

/** An object in a ruleset. */
struct filter_item {
    struct hash_link link;
    struct filter_object object;
    uint32_t users; /**< 0: it is to go. */
    bool held;      /**< The kernel has it. */
    bool touched;
    struct filter_item *next_touched;
};

/** A ruleset; {0} is empty. It owns its items. */
struct filter_ruleset {
    struct hash_table rules;     /**< Apart: a chain that changes needs all its rules. */
    struct hash_table others;    /**< Chains, sets and elements. */
    struct filter_item *touched; /**< Those that may have come or gone since the last settling. */
};

/** The items that one virtual server uses; {0}: none. */
struct filter_claim {
    struct filter_item **items; /**< Owned; the items are the ruleset's. */
    size_t count, room;
    bool failed; /**< Memory has run out. */
};

/** Use an object, which is added if nobody else does. */
void filter_claim_add(struct filter_claim *claim, struct filter_ruleset *ruleset,
                      const struct filter_object *object);

/** Use none of the items any more, and empty the claim. */
void filter_claim_release(struct filter_claim *claim, struct filter_ruleset *ruleset);

/** Whether an item is to be added or to be deleted. */
static inline bool filter_item_changes(const struct filter_item *item)
{
    return item->held != (item->users != 0);
}

/** Whether any item is to be added or deleted. */
bool filter_ruleset_changes(const struct filter_ruleset *ruleset);

/** Take what is wanted for held, and free the items that nobody uses. */
void filter_ruleset_settle(struct filter_ruleset *ruleset);

/** Free a ruleset of which all claims are released, and empty it. */
void filter_ruleset_clear(struct filter_ruleset *ruleset);

#endif
