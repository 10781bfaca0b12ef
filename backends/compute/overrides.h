/*
 * Overrides: what scontrol has changed in the running slurmctld, and slurm.conf does not say.
 * slurmctld forgets them whenever it reads the file.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_OVERRIDES_H
#define NORIA_COMPUTE_OVERRIDES_H

#include "backends/compute/model/pool.h"
#include "backends/compute/slurm/state.h"
#include "base/text.h"

/** One difference. Its texts are borrowed from the state and from the present file. */
struct compute_override {
    enum {
        COMPUTE_SET,     /**< A setting has another value. */
        COMPUTE_ORDERED, /**< A partition of an included file has another state. */
        COMPUTE_CREATED, /**< The file lacks the node or partition. */
        COMPUTE_DELETED, /**< slurmctld lacks it. */
    } kind;
    const char *list, *name;     /**< "node" or "partition", and which. */
    const char *setting, *value; /**< NULL for what is created or deleted. */
    bool restricts;              /**< It keeps jobs out, and so must not lapse for a moment. */
    bool lost;                   /**< The next file replaces it. */
};

/** Differences. Zero-initialise it, and end it with compute_overrides_free(). */
struct compute_overrides {
    struct compute_override *items; /**< Owned. */
    size_t count, room;
    bool failed; /**< Memory has run out. */
};

/** The files that a state is compared with. Borrowed. */
struct compute_files {
    const struct conf_pool *present;
    /** The file before others edited it: slurmctld may just not have read their edit. Or NULL. */
    const struct conf_pool *loaded;
    /** The file that slurmctld is to read; NULL: there is no change, and the state has all nodes.
     */
    const struct conf_pool *next;
};

/** Fill a list anew with the differences between a state and the present file. */
void compute_overrides_find(const struct compute_files *files, const struct compute_state *state,
                            struct compute_overrides *overrides);

/** Append "the node n1 has Weight=7"; for a lost one "Weight=7 of the node n1". */
void compute_override_describe(const struct compute_override *override, struct text *text);

/** A line for each one that is lost, or that stays. @return To be freed; NULL: no memory. */
char *compute_overrides_lines(const struct compute_overrides *overrides, bool lost);

/** Append the scontrol commands that set them again. @param all Also the lost ones. */
void compute_overrides_commands(const struct compute_overrides *overrides, bool all,
                                struct text *commands);

/** Free what it owns, and empty it. */
void compute_overrides_free(struct compute_overrides *overrides);

#endif
