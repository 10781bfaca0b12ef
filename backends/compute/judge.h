/*
 * Evaluates the health of a compute pool. It derives conditions, such as "node down", from the
 * configuration and Slurm's state.
 *
 * Pure functions. Any thread. The conditions of controllers, nodes and partitions have paths under
 * /compute-pool/status, even if Slurm does not know the configured object.
 */
#ifndef NORIA_COMPUTE_JUDGE_H
#define NORIA_COMPUTE_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/compute/compute.h"

/**
 * The table of all kinds of health condition that a pool can have. Every struct judgement that is
 * passed to the functions below must have this as its `table`.
 */
extern const struct condition_table compute_conditions;

/** The paths of the YANG lists whose objects compute_judge() evaluates, for backend_ops.objects. */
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
    bool changing; /**< slurm.conf is being changed, or was changed after `view` was read. */
};

/** Evaluate the health of the whole pool, and add the resulting conditions to `judgement`. */
void compute_judge(const struct compute_facts *facts, struct judgement *judgement);

/**
 * Add the conditions that result from comparing slurm.conf and slurmctld with the configuration.
 * This also sets judgement->topic.
 * @param difference A description of the differences, or "" if nothing differs.
 * @param unreadable Slurm could not read the file.
 */
void compute_judge_drift(const char *difference, bool unreadable, struct judgement *judgement);

/**
 * Add the conditions of a member that is a compute node, but no controller. This also sets
 * judgement->topic.
 */
void compute_judge_member(bool lacks_controller, bool lacks_tools, struct judgement *judgement);

/**
 * Add a condition if slurm.conf still has things that are not configured, because jobs need them.
 * This also sets judgement->topic.
 * @param kept A description of those things, or "" if there are none.
 */
void compute_judge_kept(const char *kept, struct judgement *judgement);

#endif
