/*
 * A loose reference is a leafref with "require-instance false" in the configuration. It links a
 * setting that a device group shares to one that each member has for itself, or the reverse.
 *
 * Such a reference may dangle, so that no local setting keeps a member from the group's
 * configuration. Only the member that a client commits on refuses a new dangling reference.
 * The preview warns of those on the other members. For that, the leaf must be a child of its entry.
 *
 * Any thread.
 */
#ifndef NORIA_DATASTORE_LOOSE_REFERENCES_H
#define NORIA_DATASTORE_LOOSE_REFERENCES_H

#include "agent/datastore/snapshot.h"

/** A reference whose target is missing. All pointers are borrowed. */
struct dangling_reference {
    const struct entry *entry;   /**< The entry that holds the reference. */
    const struct lyd_node *leaf; /**< The reference; its value is the missing name. */
    const struct unit *target;   /**< The list that lacks the name. */
};

/** Call a function for each loose reference of a snapshot whose target is missing. */
void loose_references_find(const struct schema *schema, const struct snapshot *snapshot,
                           void (*found)(void *arg, const struct dangling_reference *reference),
                           void *arg);

/**
 * Refuse a change that makes a loose reference dangle. One that dangled before is accepted.
 * @param member This node's name. Both the shared values and this member's own are checked.
 * @return REFUSED with data-missing and instance-required, as for any other leafref.
 */
enum outcome loose_references_check(const struct schema *schema, const struct snapshot *before,
                                    const struct snapshot *after, const char *member,
                                    struct error *err);

#endif
