/*
 * The operational state: configuration with what the backends add to it.
 *
 * Any thread may read; a reader holds a snapshot of the configuration and never waits for a commit.
 */
#ifndef NORIA_DATASTORE_OPERATIONAL_H
#define NORIA_DATASTORE_OPERATIONAL_H

#include "agent/datastore/snapshot.h"

struct agent;

/** The operational state of a set of configuration entries. */
struct operational {
    struct snapshot *running; /**< The snapshot that was read; holds one reference. */
    size_t count;
    /** The array is owned; the entries are borrowed from 'running'. */
    const struct entry **entries;
    struct lyd_node **trees; /**< For each entry, its top-level container. Owned. */
    struct lyd_node **nodes; /**< For each entry, its list instance or container within its tree. */
};

/**
 * Read the operational state of the chosen configuration entries, all from one snapshot.
 * @param choices Which entries to read. The array has one element for each kind of entry (struct
 *     unit), indexed by the unit's `rank`.
 * @param[out] state Free it with operational_free().
 */
enum outcome operational_read(struct agent *agent, const struct entry_choice *choices,
                              struct operational *state, struct error *err);

/**
 * Like operational_read(), but cheaper. Default values that are stored once for all entries
 * (schema/defaults.h) are not added to the resulting trees.
 */
enum outcome operational_read_bare(struct agent *agent, const struct entry_choice *choices,
                                   struct operational *state, struct error *err);

/** A read of the state that hands over one entry at a time, and so holds few trees at once. */
struct operational_walk {
    const struct snapshot *running;
    const struct entry_choice *choices; /**< As for operational_read(). */
    bool bare;                          /**< As in operational_read_bare(). */
    /**
     * Called for each entry, in the order of the snapshot. An outcome other than DONE ends the
     * walk.
     * @param tree The entry's top-level container, with the state. To keep the tree, the function
     *     sets this to NULL.
     */
    enum outcome (*visit)(const struct entry *entry, struct lyd_node **tree, void *arg);
    void *arg;
};

/** Read the operational state of the chosen configuration entries, and visit each. */
enum outcome operational_each(struct agent *agent, const struct operational_walk *walk,
                              struct error *err);

/** Free the contents of a struct operational, and reset the struct. */
void operational_free(struct operational *state);

#endif
