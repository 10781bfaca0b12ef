/*
 * Reconciling: what a member has to change to hold all that another member has committed, too.
 *
 * The other member sends a package: the versions that this one lacks or, if their checkpoints
 * differ, its whole log and all shared entries. An entry that one side has changed takes that
 * change. An entry that both have changed is merged against their last common version.
 *
 * Entries are named texts here. Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_RECONCILE_H
#define NORIA_REPLICA_RECONCILE_H

#include "agent/replica/protocol/versions.h"

/** What the two sides have at the first place where they disagree. All owned; NULL: nothing. */
struct disagreement {
    char *path;
    char *values[2]; /**< Ours, theirs. */
};

/** Free what a disagreement owns, and empty it. */
void disagreement_clear(struct disagreement *where);

/** The shared entries of this member, without a commit on trial. */
struct entry_store {
    /** The text of an entry, or NULL. Borrowed until the entries change. */
    const char *(*text)(void *arg, const char *name);
    /** Call a function for each entry. @return false for want of memory. */
    bool (*each)(void *arg, void (*function)(void *context, const char *name, const char *text),
                 void *context);
    /**
     * The three-way merge of one entry; each text may be NULL.
     * @param[out] merged To be freed; has ours where the sides conflict.
     * @param[out] conflict Filled if they do.
     * @return false if a text cannot be read, or for want of memory.
     */
    bool (*merge)(void *arg, const char *name, const char *base, const char *ours,
                  const char *theirs, char **merged, struct disagreement *conflict);
    /** Whether two texts of an entry mean the same; if not, and where is not NULL, fill it. */
    bool (*same)(void *arg, const char *name, const char *ours, const char *theirs,
                 struct disagreement *where);
    void *arg;
};

/** Whose version of an entry a person wants. */
enum side { SIDE_OURS, SIDE_THEIRS, SIDE_UNDECIDED };

/** What is known of an entry beside its versions. */
struct ruling {
    struct hash_link link;
    enum side winner;
    bool whole; /**< It makes the merge invalid: one side's version is taken whole. */
    char name[];
};

/** The ruling on an entry, which is made if there is none. NULL for want of memory. */
struct ruling *ruling_for(struct hash_table *rulings, const char *name);

/** Free all rulings of a table. */
void rulings_clear(struct hash_table *rulings);

/** An entry that waits for a person. */
struct conflict {
    char *name; /**< Owned. */
    struct disagreement where;
    char *notes[2]; /**< Of the two versions, or NULL. Owned. */
};

/** Conflicts; {0} is none. */
struct conflicts {
    struct conflict *list; /**< Owned. */
    size_t count, room;
};

/** Add an empty conflict. @return NULL for want of memory. */
struct conflict *conflicts_add(struct conflicts *conflicts);

/** Free them, and empty the list. */
void conflicts_clear(struct conflicts *conflicts);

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
    const struct hash_table *rulings;
    struct commit_id id; /**< An unused one, for merged versions. */
    const char *note;    /**< For those versions. */
    bool unrelated;      /**< Equal vectors have lied: entries that differ are conflicts. */

    /* The results; begin with {0}, and end with reconciliation_clear(). */
    struct text changes; /**< Names, each with its new text, as wire.h has strings. */
    struct text deltas;  /**< For the log, when the changes are stored. */
    struct text touched; /**< The names of the entries in which the sides differ, likewise. */
    struct conflicts conflicts; /**< If there is one, changes and deltas are of no use. */
    bool failed;                /**< A text cannot be read, or memory is wanting. */
};

/** Fill the results. */
void reconcile(struct reconciliation *work);

/** Free the results. */
void reconciliation_clear(struct reconciliation *work);

#endif
