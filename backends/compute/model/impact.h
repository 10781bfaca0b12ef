/*
 * The impact of a new slurm.conf on the controller and on the jobs of the pool.
 *
 * Slurm ends a job whose partition is gone, a job that has or names a node that is gone, and a job
 * whose node has other cores or generic resources, or is down (_sync_jobs_to_conf() in
 * src/slurmctld/read_config.c). Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_IMPACT_H
#define NORIA_COMPUTE_MODEL_IMPACT_H

#include "backends/compute/model/pool.h"

/** Room for the cause of a harm, and for the numbers of some jobs. */
#define CONF_CAUSE_SIZE 200

/** A job that waits or runs. Everything is borrowed. */
struct conf_job {
    const char *id;
    const char *partitions; /**< With commas between them. */
    const char *nodes;      /**< Those that it has. */
    const char *named;      /**< Those that it asks for, or excludes. */
    bool ending;            /**< Its processes are being ended. */
};

/** Some jobs, or some reservations. */
struct conf_jobs {
    size_t count, ending;
    char first[CONF_CAUSE_SIZE]; /**< The number or name of the first one. */
    char ids[CONF_CAUSE_SIZE];   /**< "12, 13", and "..." when there is no more room. */
    char cause[CONF_CAUSE_SIZE]; /**< Of the first one: "the partition short is removed". */
};

/**
 * The jobs that a change would end. Set the pools and zero the rest; end it with
 * conf_impact_free().
 */
struct conf_impact {
    const struct conf_pool *disk, *wanted;
    /** The file before a person's commit: what differs from it is asked for. NULL: nothing is. */
    const struct conf_pool *former;
    /** Jobs that end by what is asked for, or by what the file on disk cannot prevent. */
    struct conf_jobs ended;
    /** The others; they go on if these nodes and partitions are kept as they are. */
    struct conf_jobs kept;
    /** The same for reservations: Slurm deletes one whose partition or any node is gone. */
    struct conf_jobs ended_reservations, kept_reservations;
    struct host_names nodes, partitions;
    bool failed; /**< Memory has run out. */
};

/** Count a job. */
void conf_impact_add(struct conf_impact *impact, const struct conf_job *job);

/** Count a reservation. @param partition, nodes "" if it has none. */
void conf_impact_add_reservation(struct conf_impact *impact, const char *name,
                                 const char *partition, const char *nodes);

/** Put the names in order, after the last job. */
void conf_impact_end(struct conf_impact *impact);

/** Free what it owns, and forget the jobs. The pools stay. */
void conf_impact_free(struct conf_impact *impact);

/** Whether a change would end some job, if the pool had jobs everywhere. */
bool conf_can_end_jobs(const struct conf_pool *from, const struct conf_pool *to);

/** Whether slurmctld has to be started anew: it reads some settings at its start alone. */
bool conf_needs_restart(const struct conf_pool *from, const struct conf_pool *to);

#endif
