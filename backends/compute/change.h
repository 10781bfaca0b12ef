/*
 * The single code path that changes slurm.conf. It is used for a commit, a preview, a revert, a
 * rollback, and at the agent's start.
 *
 *     draft --> trial --> survey --> write --> reload --> set the overrides again
 *
 * The draft is the new file's text. The trial has scontrol parse it. The survey finds the jobs that
 * the change would affect. The overrides are the settings made with scontrol, which a reload
 * discards.
 *
 * No job is ever killed. A user's change is rejected if it removes something that jobs need.
 * Anything else that jobs need stays in the file. Only one change runs at a time. Core thread.
 */
#ifndef NORIA_COMPUTE_CHANGE_H
#define NORIA_COMPUTE_CHANGE_H

#include "backends/compute/amend.h"
#include "backends/compute/compute.h"

/** The buffer size for the message that lists what stays in slurm.conf because jobs need it. */
#define COMPUTE_KEPT_SIZE 1024

/**
 * The result of a change of slurm.conf. The done() callback may take ownership of an allocated
 * field, and must then set that field to NULL.
 */
struct compute_result {
    enum outcome outcome;
    struct error error;
    char *name; /**< The path of slurm.conf, or NULL if there is no pool. The struct owns it. */
    /** The file's previous text, or NULL if there was no file. The struct owns it. */
    char *before;
    bool differs; /**< The new file differs from the old one. */
    bool ran;     /**< slurmctld was running before the change. */
    /** What slurmctld needs to load the new file, such as a restart. */
    enum compute_demand demand;
    /** What stays in the file although it is not configured, and why. May be "". */
    char kept[COMPUTE_KEPT_SIZE];
    /**
     * Lists of the settings that were made with scontrol (overrides.h), with one setting on each
     * line. `stays` has those that survive the change, and `lost` has the rest. Either may be NULL.
     * The struct owns both.
     */
    char *stays, *lost;
    /** A warning that other settings made with scontrol may be lost too, or "". */
    char unsure[2 * COMPUTE_REASON_SIZE];
};

/**
 * A request to change slurm.conf. Everything that it points to is borrowed until done() is called.
 */
struct compute_request {
    /** The configuration to apply. If NULL, revert the change that `earlier` describes. */
    const struct snapshot *running;
    /** For a user's commit, the previous configuration. Otherwise NULL. */
    const struct snapshot *former;
    const struct compute_result *earlier; /**< The result of the change to revert. */
    enum {
        COMPUTE_TRY, /**< A dry run, which checks the jobs only if the change could affect them. */
        COMPUTE_PREVIEW, /**< A dry run, which always checks the jobs. */
        COMPUTE_TRIED,   /**< Apply a change that has already passed a dry run. */
        COMPUTE_WHOLE,   /**< Check the new file with scontrol, and then apply it. */
    } way;
    bool force; /**< Make slurmctld reload the file even if it is unchanged. */
    /** Called once, either immediately or from the event loop. */
    void (*done)(void *arg, struct compute_result *result);
    void *arg;
};

/** Queue a change. It starts when all earlier changes have finished. */
void compute_change(struct compute *compute, const struct compute_request *request);

/** Abort all changes because the agent is shutting down. Their done() callbacks are called. */
void compute_changes_end(struct compute *compute);

/*
 * The following declarations are implemented in plan.c. They generate the text of slurm.conf, and
 * check it with Slurm's parser.
 */

/**
 * The current and the new slurm.conf, in parsed form. Zero-initialise the struct. It owns all its
 * contents.
 */
struct compute_draft {
    struct conf_pool disk, wanted, former;
    struct conf_impact impact;
    /** The cluster name in Slurm's saved state, if it differs from the configured one. */
    char saved_name[COMPUTE_REASON_SIZE];
};

/**
 * Read the current slurm.conf, and generate and check the new one. This sets result->name and
 * result->before.
 */
enum outcome compute_draft_make(const struct schema *schema, const struct compute_request *request,
                                struct compute_draft *draft, struct compute_result *result);

/** Free the contents of a draft. */
void compute_draft_free(struct compute_draft *draft);

/**
 * Get the cluster name from Slurm's saved state if it differs from the pool's name, and ""
 * otherwise.
 */
void compute_saved_name(const struct conf_pool *pool, char name[COMPUTE_REASON_SIZE]);

/** Return whether slurmctld's saved state may contain jobs. */
bool compute_has_saved_jobs(const struct conf_pool *pool);

/** Call conf_amend() with the cluster name from Slurm's saved state. */
char *compute_amend(struct conf_amendment amendment);

/**
 * Generate the slurm.conf that slurmctld should load after a failed change. It is the previous file
 * with two additions: the partition states and restrictions that operators have set at run time,
 * and any partition that was created outside Noria and has jobs.
 * @return A string that the caller frees, or NULL if out of memory.
 */
char *compute_draft_former(const struct compute_draft *draft, const struct compute_state *live,
                           const struct compute_overrides *overrides);

/**
 * Write the file, or remove it if text is NULL. A symbolic link is preserved.
 * @return false on failure, with errno set.
 */
bool compute_put_file(const char *name, const char *text);

/**
 * Find the settings in slurmctld's state that were made with scontrol (overrides), and list them in
 * the result.
 */
void compute_note_overrides(const struct compute_files *files, const struct compute_state *state,
                            struct compute_overrides *overrides, struct compute_result *result);

/**
 * Record in the result and in the log that settings made with scontrol may be lost.
 * @param verb What could not be done with them, such as "read".
 */
void compute_note_unsure(struct compute_result *result, const char *verb,
                         const struct program_result *scontrol);

/** Evaluate the result of the scontrol process that has parsed the new file. */
enum outcome compute_draft_judge(const struct compute_draft *draft,
                                 const struct program_result *trial, struct error *err);

#endif
