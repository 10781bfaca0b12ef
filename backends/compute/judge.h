/*
 * The judge of a compute pool, which derives conditions from the configuration and Slurm's state.
 *
 * Pure functions. Any thread. The conditions of controllers, nodes and partitions have paths under
 * /compute-pool/status, even if Slurm does not know the configured object.
 */
#ifndef NORIA_COMPUTE_JUDGE_H
#define NORIA_COMPUTE_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/compute/compute.h"

/**
 * The table of all kinds of conditions of a pool. Every judgement that is passed to the functions
 * below must use it.
 */
extern const struct condition_table compute_conditions;

/** The paths of the lists whose entries compute_judge() covers, for backend_ops.objects. */
extern const char *const compute_objects[];

/** The input of compute_judge(). All pointers are borrowed. */
struct compute_facts {
    const struct schema *schema;
    const struct snapshot *configuration;
    const struct host_names *nodes; /**< The configured nodes, sorted. */
    const struct compute_view *view;
    const char *slurm_user; /**< The value of SlurmUser in slurm.conf, or "". */
    const char *key;        /**< The path of munge's key file. */
    int key_error;          /**< The errno from stat(2) on the key file, or 0. */
    unsigned key_mode;
    bool changing; /**< A change is in progress, or has finished after 'view' was read. */
};

/** Add the conditions of the whole pool to a judgement. */
void compute_judge(const struct compute_facts *facts, struct judgement *judgement);

/**
 * Add the conditions that result from comparing slurm.conf and slurmctld with the configuration.
 * This also sets judgement->topic.
 * @param difference A description of the differences, or "" if nothing differs.
 * @param unreadable Slurm could not read the file.
 */
void compute_judge_drift(const char *difference, bool unreadable, struct judgement *judgement);

/**
 * Add the condition about what slurm.conf keeps for jobs. This also sets judgement->topic.
 * @param kept A description of what is kept, or "" if nothing is.
 */
void compute_judge_kept(const char *kept, struct judgement *judgement);

#endif
