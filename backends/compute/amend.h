/*
 * A slurm.conf with what has to stay beside the configuration: nodes and partitions that jobs need,
 * the name that Slurm's saved state has, and the states that orders have given to partitions.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_AMEND_H
#define NORIA_COMPUTE_AMEND_H

#include "backends/compute/model/impact.h"
#include "backends/compute/overrides.h"

/** What stays. Everything is borrowed. */
struct conf_amendment {
    const struct conf_impact *impact; /**< The pools, and what is kept for jobs. */
    const struct compute_state *live; /**< The partitions as slurmctld has them; or NULL. */
    const char *name;                 /**< Of the cluster; NULL: the wanted one. */
    bool orders; /**< Partitions keep their present state, unless the change sets another one. */
    /** Those that restrict a partition and are not lost go into its line; or NULL. */
    const struct compute_overrides *overrides;
};

/** The text of harm->wanted, amended. @return To be freed; NULL for want of memory. */
char *conf_amend(const struct conf_amendment *amendment);

#endif
