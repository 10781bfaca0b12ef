/*
 * The judge of a compute pool: from the configuration and Slurm's state to conditions.
 *
 * Pure functions; any thread. Conditions of controllers, nodes and partitions have their path below
 * /compute-pool/status, also if Slurm lacks the configured object.
 */
#ifndef NORIA_COMPUTE_JUDGE_H
#define NORIA_COMPUTE_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/compute/compute.h"

/** All kinds of conditions of a pool. Each judgement below has this table. */
extern const struct condition_table compute_conditions;

/** The lists whose entries compute_judge() covers: backend_ops.objects. */
extern const char *const compute_objects[];

/** What the judge is given. All pointers are borrowed. */
struct compute_facts {
    const struct schema *schema;
    const struct snapshot *configuration;
    const struct host_names *nodes; /**< The configured nodes, sorted. */
    const struct compute_view *view;
    const char *slurm_user; /**< SlurmUser of slurm.conf, or "". */
    const char *key;        /**< The file of munge's key. */
    int key_error;          /**< The errno of stat(2) for that file, or 0. */
    unsigned key_mode;
    bool changing; /**< A change is under way, or is newer than the view. */
};

/** Judge the whole pool. */
void compute_judge(const struct compute_facts *facts, struct judgement *judgement);

/**
 * Judge a comparison of slurm.conf and slurmctld with the configuration. Sets the topic.
 * @param difference The differences as sentences; "" if nothing differs.
 * @param unreadable Slurm could not read the file.
 */
void compute_judge_drift(const char *difference, bool unreadable, struct judgement *judgement);

/** Judge what slurm.conf keeps for jobs. Sets the topic. @param kept Sentences; "": nothing. */
void compute_judge_kept(const char *kept, struct judgement *judgement);

#endif
