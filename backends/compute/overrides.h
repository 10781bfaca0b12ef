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
 * One difference between slurmctld and slurm.conf. Its strings are borrowed from slurmctld's polled
 * state and from the parsed slurm.conf.
 */
struct compute_override {
    enum {
        COMPUTE_SET,     /**< A setting has a different value. */
        COMPUTE_ORDERED, /**< A partition that an included file defines is in a different state. */
        COMPUTE_CREATED, /**< The file lacks the node or partition. */
        COMPUTE_DELETED, /**< slurmctld lacks the node or partition. */
    } kind;
    const char *list, *name;     /**< "node" or "partition", and its name. */
    const char *setting, *value; /**< Both are NULL for COMPUTE_CREATED and COMPUTE_DELETED. */
    /**
     * The setting keeps jobs out of a partition, so it must stay in effect even during a reload.
     */
    bool restricts;
    bool lost; /**< The new slurm.conf replaces this setting, so it will not be restored. */
};

/** A list of overrides. Zero-initialise it, and free it with compute_overrides_free(). */
struct compute_overrides {
    struct compute_override *items; /**< Owned. */
    size_t count, room;
};

/** The versions of slurm.conf that slurmctld's state is compared with. All are borrowed. */
struct compute_files {
    const struct conf_pool *present;
    /**
     * slurm.conf as it was before somebody edited it outside Noria, or NULL. slurmctld may still be
     * running with this version.
     */
    const struct conf_pool *loaded;
    /**
     * The slurm.conf that slurmctld is about to read, or NULL if no change is planned. If it is
     * NULL, the polled state that is compared must include all nodes.
     */
    const struct conf_pool *next;
};

/**
 * Replace the contents of `overrides` with the differences between slurmctld's state and the
 * current slurm.conf.
 */
void compute_overrides_find(const struct compute_files *files, const struct compute_state *state,
                            struct compute_overrides *overrides);

/**
 * Append a description of a setting made with scontrol. It reads "the node n1 has Weight=7", or
 * "Weight=7 of the node n1" if the `lost` flag is set.
 */
void compute_override_describe(const struct compute_override *override, struct text *text);

/**
 * Describe settings that were made with scontrol, one per line.
 * @param lost If true, describe those that the new slurm.conf replaces. Otherwise describe those
 *     that survive.
 * @return The text, which the caller frees.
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
