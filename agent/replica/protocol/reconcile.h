/*
 * Reconciling: what a member has to change to hold all that another member has committed, too.
 *
 * The other member sends a package: the versions that this one lacks or, if their checkpoints
 * differ, its whole log and all shared entries. A member without commits of its own takes them.
 * Any other first makes a plan (plan.h), against the last common version of each entry.
 *
 * Entries are named texts here. Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_RECONCILE_H
#define NORIA_REPLICA_RECONCILE_H

#include "agent/replica/protocol/plan.h"
#include "agent/replica/protocol/versions.h"

/** A package that was read; end it with package_close(). */
struct package {
    struct wire_reader reader;
    const char *delta;
    struct version_log log; /**< The sender's vector, and the versions of the delta. */
    bool whole;
    struct packed_entry {
        struct hash_link link;
        const char *text;
    } *entries; /**< Of a whole package. Owned. */
    size_t entry_count;
    struct hash_table names; /**< Of the entries. */
};

/** Write a package. @param known The receiver's vector; NULL: a whole package. */
void package_write(struct text *out, const struct version_log *log, const struct entry_store *store,
                   const struct vector *known);

/** Read a package. @return false if it cannot be read; it is to be closed all the same. */
bool package_open(struct package *package, const char *data, size_t size);

/** The text of an entry in a whole package, or NULL. Borrowed. */
const char *package_text(const struct package *package, const char *name);

/** Free what a package owns. */
void package_close(struct package *package);

/** What is to be reconciled, and what comes of it. */
struct reconciliation {
    const struct version_log *log;
    const struct entry_store *store;
    const struct package *package;
    const struct merge_plan *plan; /**< Of a merge; NULL: their entries are taken. */
    struct commit_id id;           /**< An unused one, for merged versions. */
    const char *note;              /**< For those versions. */
    bool unrelated; /**< Equal vectors have lied: entries that differ are conflicts. */

    /* The results; begin with {0}, and end with reconciliation_clear(). */
    struct text changes; /**< Names, each with its new text, as wire.h has strings. */
    struct text deltas;  /**< For the log, when the changes are stored. */
    bool failed;         /**< A text cannot be read, or memory is wanting. */
};

/** Fill an empty plan with the entries in which the sides differ. The results stay empty. */
void reconcile_plan(struct reconciliation *work, struct merge_plan *plan);

/** Fill the results. */
void reconcile(struct reconciliation *work);

/** Free the results. */
void reconciliation_clear(struct reconciliation *work);

#endif
