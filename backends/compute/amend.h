/*
 * Amends a generated slurm.conf with things that must stay although they are not in the
 * configuration: nodes and partitions that jobs still need, the cluster name in Slurm's saved
 * state, and the partition states that operators have set temporarily, such as "drain".
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_COMPUTE_AMEND_H
#define NORIA_COMPUTE_AMEND_H

#include "backends/compute/model/impact.h"
#include "backends/compute/overrides.h"

/** Follows a partition's line that has orders, and precedes the same line without them. */
#define CONF_CONFIGURED " # only for noriad's reload, in place of: "

/** What has to be preserved in the new slurm.conf. All pointers are borrowed. */
struct conf_amendment {
    /**
     * The old and the new slurm.conf, and the nodes and partitions that must stay because jobs need
     * them.
     */
    const struct conf_impact *impact;
    const struct compute_state *live; /**< The partitions as slurmctld reports them, or NULL. */
    const char *name; /**< The cluster name to write, or NULL for the configured name. */
    /**
     * Preserve the state that an operator has given a partition, such as "drain", unless the change
     * configures a different state.
     */
    bool orders;
    /**
     * The settings that were changed with scontrol, or NULL. A setting is written into its
     * partition's line if it restricts the partition and the change does not replace it.
     */
    const struct compute_overrides *overrides;
};

/**
 * Return the text of the new file (impact->wanted) with the amendments applied.
 * @return A string that the caller frees, or NULL if out of memory.
 */
char *conf_amend(const struct conf_amendment *amendment);

/**
 * Take the orders and restrictions of partitions out of a text of conf_amend(), in place. They stay
 * in the file if the agent is killed during a reload, and would then pass for configured settings.
 */
void conf_drop_orders(char *text);

#endif
