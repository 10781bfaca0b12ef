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

/** Free the tree of one entry early, before operational_free() frees the rest. */
void operational_drop(struct operational *state, size_t index);

/** Free the contents of a struct operational, and reset the struct. */
void operational_free(struct operational *state);

#endif
