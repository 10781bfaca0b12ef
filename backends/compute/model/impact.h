/*
 * Determines how a new slurm.conf affects the controller and the pool's jobs.
 *
 * Slurm kills a job if its partition is gone, if it uses or names a node that is gone, or if its
 * node is down or has changed its cores or generic resources (see _sync_jobs_to_conf() in
 * src/slurmctld/read_config.c). Pure functions. Any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_IMPACT_H
#define NORIA_COMPUTE_MODEL_IMPACT_H

#include "backends/compute/model/pool.h"

/** The buffer size for the reason why a job is affected, and for a list of job IDs. */
#define CONF_CAUSE_SIZE 200

/** A pending or running job. All strings are borrowed. */
struct conf_job {
    const char *id;
    const char *partitions; /**< The job's partitions, separated by commas. */
    const char *nodes;      /**< The nodes that are allocated to the job. */
    const char *named;      /**< The nodes that the job requests or excludes. */
    bool ending;            /**< The job's processes are being terminated. */
};

/** A summary of the jobs, or the reservations, that a change affects. */
struct conf_jobs {
    size_t count, ending;
    /** The ID of the first affected job, or the name of the first affected reservation. */
    char first[CONF_CAUSE_SIZE];
    /** The IDs or names, as in "12, 13". The text ends with "..." if it is truncated. */
    char ids[CONF_CAUSE_SIZE];
    bool truncated; /**< `ids` has no room for more. */
    /**
     * Why the job or reservation in `first` is affected, such as "the partition short is removed".
     */
    char cause[CONF_CAUSE_SIZE];
};

/**
 * The jobs that a change of slurm.conf would kill. To initialise the struct, set `disk`, `wanted`
 * and `former`, and zero the rest. Free it with conf_impact_free().
 */
struct conf_impact {
    const struct conf_pool *disk, *wanted;
    /**
     * For a user's commit, the pool as it was configured before the commit. Any difference between
     * this and `wanted` was requested by the user. NULL if the change is not a user's commit.
     */
    const struct conf_pool *former;
    /**
     * The jobs that the change would kill. Either the user has requested the harmful change, or
     * preserving lines of the current slurm.conf would not save them.
     */
    struct conf_jobs ended;
    /**
     * The affected jobs that can be saved. They survive if the nodes and partitions in the fields
     * `nodes` and `partitions` stay in slurm.conf unchanged.
     */
    struct conf_jobs kept;
    /**
     * Like 'ended' and 'kept', but for reservations. Slurm deletes a reservation if its partition
     * or any of its nodes is gone.
     */
    struct conf_jobs ended_reservations, kept_reservations;
    struct host_names nodes, partitions;
};

/** Determine how the change affects a job, and record the result. */
void conf_impact_add(struct conf_impact *impact, const struct conf_job *job);

/**
 * Determine how the change affects a reservation, and record the result.
 * @param partition, nodes Each is "" if the reservation has none.
 */
void conf_impact_add_reservation(struct conf_impact *impact, const char *name,
                                 const char *partition, const char *nodes);

/**
 * Sort the names in impact->nodes and impact->partitions, and remove duplicates. Call it after the
 * last conf_impact_add().
 */
void conf_impact_end(struct conf_impact *impact);

/** Free the struct's contents, and reset its counts. The pointers to the pools are kept. */
void conf_impact_free(struct conf_impact *impact);

/** Return whether a change could kill a job, assuming that every node and partition has jobs. */
bool conf_can_end_jobs(const struct conf_pool *from, const struct conf_pool *to);

/**
 * Return whether a change requires a restart of slurmctld, which reads some settings only when it
 * starts.
 */
bool conf_needs_restart(const struct conf_pool *from, const struct conf_pool *to);

#endif
