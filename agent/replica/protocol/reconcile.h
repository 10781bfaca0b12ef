/*
 * Reconciling works out what a member must change so that it also has everything that another
 * member has committed.
 *
 * The other member sends a package. It holds the versions that this member lacks or, if their
 * checkpoints differ, the whole log and all shared entries. A member without commits of its own
 * simply takes them. Otherwise it first makes a merge plan (plan.h), against the last common
 * version of each entry.
 *
 * Entries are named texts here. The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_RECONCILE_H
#define NORIA_REPLICA_RECONCILE_H

#include "agent/replica/protocol/plan.h"
#include "agent/replica/protocol/versions.h"

/** A parsed package. Free it with package_close(). */
struct package {
    struct wire_reader reader;
    const char *delta;
    struct version_log log; /**< The sender's version vector, and the versions in the delta. */
    bool whole;
    struct packed_entry {
        struct hash_link link;
        const char *text;
    } *entries; /**< All shared entries, if the package is whole. Owned. */
    size_t entry_count;
    struct hash_table names; /**< An index of the entries by name. */
};

/**
 * Serialise a package.
 * @param known The receiver's version vector, or NULL to write a whole package.
 */
void package_write(struct text *out, const struct version_log *log, const struct entry_store *store,
                   const struct vector *known);

/** Parse a package, and return false if that fails. Call package_close() in either case. */
bool package_open(struct package *package, const char *data, size_t size);

/** The text of an entry in a whole package, or NULL. Borrowed. */
const char *package_text(const struct package *package, const char *name);

/** Free what a package owns. */
void package_close(struct package *package);

/** The inputs and results of a reconciliation. */
struct reconciliation {
    const struct version_log *log;
    const struct entry_store *store;
    const struct package *package;
    /** The plan of a merge. If NULL, the other side's entries are taken. */
    const struct merge_plan *plan;
    struct commit_id id; /**< An unused commit id for the merged versions. */
    const char *note;    /**< The note for the merged versions. */
    /**
     * The vectors are equal but the contents are not, so every entry that differs is a conflict.
     */
    bool unrelated;

    /* The results. Initialise them to zero, and free them with reconciliation_clear(). */
    /** Pairs of an entry's name and its new text, encoded as wire.h strings. */
    struct text changes;
    struct text deltas; /**< The deltas to apply to the log once the changes are stored. */
    bool failed;        /**< A text could not be parsed, or memory ran out. */
};

/**
 * Fill an empty plan with the entries in which the sides differ. The results in work stay empty.
 */
void reconcile_plan(struct reconciliation *work, struct merge_plan *plan);

/** Compute work->changes and work->deltas. */
void reconcile(struct reconciliation *work);

/** Free the results of a reconciliation. */
void reconciliation_clear(struct reconciliation *work);

#endif
