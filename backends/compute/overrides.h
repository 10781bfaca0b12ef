/*
 * Overrides are settings that somebody has changed with scontrol in the running slurmctld, and that
 * slurm.conf does not contain. slurmctld forgets them whenever it reads the file.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_COMPUTE_OVERRIDES_H
#define NORIA_COMPUTE_OVERRIDES_H

#include "backends/compute/model/pool.h"
#include "backends/compute/slurm/state.h"
#include "base/text.h"

/**
 * One difference between slurmctld and slurm.conf. Its strings are borrowed from the polled state
 * and from the present file.
 */
struct compute_override {
    enum {
        COMPUTE_SET,     /**< A setting has a different value. */
        COMPUTE_ORDERED, /**< A partition of an included file is in a different state. */
        COMPUTE_CREATED, /**< The file lacks the node or partition. */
        COMPUTE_DELETED, /**< slurmctld lacks the node or partition. */
    } kind;
    const char *list, *name;     /**< "node" or "partition", and its name. */
    const char *setting, *value; /**< Both are NULL for COMPUTE_CREATED and COMPUTE_DELETED. */
    bool restricts; /**< The setting keeps jobs out, so it must not lapse even briefly. */
    bool lost;      /**< The next slurm.conf replaces this override. */
};

/** A list of overrides. Zero-initialise it, and free it with compute_overrides_free(). */
struct compute_overrides {
    struct compute_override *items; /**< Owned. */
    size_t count, room;
    bool failed; /**< An allocation has failed. */
};

/** The versions of slurm.conf that slurmctld's state is compared with. All are borrowed. */
struct compute_files {
    const struct conf_pool *present;
    /**
     * The file before somebody else edited it, or NULL. slurmctld may still run with this version.
     */
    const struct conf_pool *loaded;
    /**
     * The file that slurmctld is about to read. NULL means that no change is planned, and that the
     * state contains all nodes.
     */
    const struct conf_pool *next;
};

/** Replace the list's contents with the differences between a state and the present file. */
void compute_overrides_find(const struct compute_files *files, const struct compute_state *state,
                            struct compute_overrides *overrides);

/** Append a description: "the node n1 has Weight=7", or "Weight=7 of the node n1" if it is lost. */
void compute_override_describe(const struct compute_override *override, struct text *text);

/**
 * Describe the overrides that are lost (if `lost`) or else those that are kept, one per line.
 * @return The text, which the caller frees, or NULL if out of memory.
 */
char *compute_overrides_lines(const struct compute_overrides *overrides, bool lost);

/**
 * Append the scontrol commands that restore the overrides.
 * @param all Also restore the overrides that are marked as lost.
 */
void compute_overrides_commands(const struct compute_overrides *overrides, bool all,
                                struct text *commands);

/** Free the list's items, and leave the list empty. */
void compute_overrides_free(struct compute_overrides *overrides);

#endif
