/*
 * Reconciling works out what a member must change so that it also has everything that another
 * member has committed.
 *
 * The other member sends a package. It holds the versions of the configuration entries that this
 * member lacks. If the two commit logs begin at different checkpoints, it holds the whole log and
 * all shared entries instead. A member without commits of its own simply takes the received
 * versions. Otherwise it first makes a merge plan (plan.h), against the last common version of each
 * entry.
 *
 * Here an entry is only a name and an opaque string. The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_RECONCILE_H
#define NORIA_REPLICA_RECONCILE_H

#include "agent/replica/protocol/plan.h"
#include "agent/replica/protocol/versions.h"

/**
 * A parsed package: the commits and configuration entries that another member has sent so that this
 * member can catch up. Free it with package_close().
 */
struct package {
    struct wire_reader reader;
    const char *delta;
    /** The sender's version vector, and the entry versions that it has sent. */
    struct version_log log;
    bool whole;
    struct packed_entry {
        struct hash_link link;
        const char *text;
    } *entries; /**< All shared configuration entries if `whole` is set. Owned. */
    size_t entry_count;
    struct hash_table names; /**< An index of the entries by name. */
};

/**
 * Serialise the commits that another member needs to catch up.
 * @param known The receiver's version vector. With NULL, write the whole commit log and all shared
 *     configuration entries.
 */
void package_write(struct text *out, const struct version_log *log, const struct entry_store *store,
                   const struct vector *known);

/**
 * Parse what package_write() has written, and return false if that fails. Call package_close() in
 * either case.
 */
bool package_open(struct package *package, const char *data, size_t size);

/**
 * Return the XML of the configuration entry `name`, or NULL if the package lacks it. Only a package
 * with `whole` set has entries. The string is borrowed.
 */
const char *package_text(const struct package *package, const char *name);

/** Free what a package owns. */
void package_close(struct package *package);

/**
 * The inputs and results of reconcile(), which combines another member's commits with this
 * member's.
 */
struct reconciliation {
    const struct version_log *log;
    const struct entry_store *store;
    const struct package *package;
    /** The decisions of a merge. If NULL, the other member's entries are taken. */
    const struct merge_plan *plan;
    struct commit_id id; /**< An unused commit id for the merged versions. */
    const char *note; /**< The description to record in the commit log with the merged versions. */
    /**
     * True if both members have equal version vectors but different configurations. Every entry
     * that differs is then a conflict.
     */
    bool unrelated;

    /* The results. Initialise them to zero, and free them with reconciliation_clear(). */
    /** Pairs of a configuration entry's name and its new XML, encoded as wire.h strings. */
    struct text changes;
    struct text deltas; /**< The updates to apply to the commit log once `changes` are stored. */
    bool failed;        /**< An entry's XML could not be parsed, or memory ran out. */
};

/**
 * Fill an empty merge plan with the configuration entries in which the two members differ. The
 * result fields of `work` stay empty.
 */
void reconcile_plan(struct reconciliation *work, struct merge_plan *plan);

/**
 * Compute the changes to this member's configuration (work->changes) and to its commit log
 * (work->deltas) that bring in another member's commits.
 */
void reconcile(struct reconciliation *work);

/** Free the results of a reconciliation. */
void reconciliation_clear(struct reconciliation *work);

#endif
