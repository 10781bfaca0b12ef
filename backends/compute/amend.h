/*
 * Amends a generated slurm.conf with things that must stay although they are not in the
 * configuration: nodes and partitions that jobs still need, the cluster name in Slurm's saved
 * state, and the partition states that operators have ordered.
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_COMPUTE_AMEND_H
#define NORIA_COMPUTE_AMEND_H

#include "backends/compute/model/impact.h"
#include "backends/compute/overrides.h"

/** What has to be preserved in the new slurm.conf. All pointers are borrowed. */
struct conf_amendment {
    /** The old and the new file, and the nodes and partitions that are kept for jobs. */
    const struct conf_impact *impact;
    const struct compute_state *live; /**< The partitions as slurmctld reports them, or NULL. */
    const char *name; /**< The cluster name to write, or NULL for the configured name. */
    /** Partitions keep their current state, unless the change sets a different one. */
    bool orders;
    /**
     * The settings that were made with scontrol, or NULL. Those that restrict a partition, and that
     * the change does not replace, are written into the partition's line.
     */
    const struct compute_overrides *overrides;
};

/**
 * Return the text of the new file (impact->wanted) with the amendments applied.
 * @return A string that the caller frees, or NULL if out of memory.
 */
char *conf_amend(const struct conf_amendment *amendment);

#endif
