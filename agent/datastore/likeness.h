/*
 * Likeness: how far the values of an entry may differ from those of a valid one, its model, for the
 * rules of the schema to come to the same result in both.
 *
 * Both have the same nodes. A leaf that no rule looks at may have any value of its type. A number
 * that rules only test for equality may have any value that leaves all those tests as they are: if
 * ports 80 and 80 are valid, so are 443 and 443. All other leaves must have the model's value.
 *
 * Constant once made; any thread.
 */
#ifndef NORIA_DATASTORE_LIKENESS_H
#define NORIA_DATASTORE_LIKENESS_H

#include "agent/datastore/entry.h"
#include "agent/datastore/span.h"

struct likeness;

/** Which rules have to come to the same result. */
enum likeness_rules {
    LIKENESS_VALID,   /**< All: the like entry is valid because the model is. */
    LIKENESS_DEFAULTS /**< Those that decide on defaults: the like entry is known to be valid. */
};

/**
 * Find what the rules demand.
 * @param model A valid entry of a list whose rules stay inside the entry; outlives the result.
 * @param leaves The model's leaves whose values may differ.
 * @return To be freed with likeness_free(). NULL if more than expressions judge the model, as a
 *         reference or "unique" does, or for want of memory.
 */
struct likeness *likeness_new(const struct entry *model, enum likeness_rules rules,
                              const struct lyd_node *const *leaves, size_t count);

/** NULL is legal. */
void likeness_free(struct likeness *likeness);

/**
 * Whether the rules come to the model's result.
 * @param values For each of the leaves its value; without a text it has the model's.
 */
bool likeness_holds(const struct likeness *likeness, const struct span *values);

#endif
