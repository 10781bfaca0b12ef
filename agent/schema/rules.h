/*
 * Finds the constraints of the YANG modules that involve more than one entry of the datastore.
 *
 * Most constraints concern a single entry, and are checked on that entry alone. Three kinds of the
 * others are checked with indexes: "unique", references to the key of another entry, and the number
 * of entries. Units with any other such constraint are gathered into one tree for validation,
 * together with all data that those constraints may read.
 *
 * The result is computed once with the schema and never changes, so any thread may read it.
 */
#ifndef NORIA_DATASTORE_RULES_H
#define NORIA_DATASTORE_RULES_H

#include <libyang/libyang.h>
#include <stdbool.h>

#include "base/outcome.h"

struct schema;
struct unit;

/** A leafref whose target is the key of an entry. */
struct reference_rule {
    const struct lysc_node *leaf; /**< A leaf or leaf-list somewhere in the unit. */
    const struct unit *target; /**< The unit that the leaf refers to. It is a list with one key. */
};

/** The constraints of a unit that involve more than one entry. */
struct unit_rules {
    struct reference_rule *references; /**< Owned. */
    size_t reference_count;
    /**
     * A change of this unit must be validated in one tree with all units that have `gathered` set.
     */
    bool whole;
    /**
     * The unit belongs in the common validation tree: it has `whole` set, or a constraint of such a
     * unit may read it.
     */
    bool gathered;
};

/**
 * Find the constraints of all units.
 * @param[out] rules An array indexed by the units' rank. Free it with rules_free().
 */
enum outcome rules_find(const struct schema *schema, struct unit_rules **rules, struct error *err);

/** Free an array of `count` unit_rules. The array may be NULL. */
void rules_free(struct unit_rules *rules, size_t count);

#endif
