/*
 * The one way in which slurm.conf changes: for a commit, its preview and its undo, a rollback, and
 * the agent's start.
 *
 *     draft ──► trial ──► survey ──► write ──► reload ──► set the overrides again
 *
 * No job ends on this way. What a person asks for is refused while jobs need it; everything else
 * that jobs need is kept in the file. One change is at work at a time. Core thread.
 */
#ifndef NORIA_COMPUTE_CHANGE_H
#define NORIA_COMPUTE_CHANGE_H

#include "backends/compute/amend.h"
#include "backends/compute/compute.h"

/** Room for the sentences about what is kept. */
#define COMPUTE_KEPT_SIZE 1024

/** The result of a change. done() may take owned members, and sets them to NULL then. */
struct compute_result {
    enum outcome outcome;
    struct error error;
    char *name;                   /**< Path of the file; NULL: there is no pool. Owned. */
    char *before;                 /**< The file's former text; NULL: no file. Owned. */
    bool differs;                 /**< slurmctld gets, or would get, another file. */
    bool ran;                     /**< slurmctld ran before. */
    enum compute_demand demand;   /**< What it needs for that file. */
    char kept[COMPUTE_KEPT_SIZE]; /**< What stays beside the configuration, and why; or "". */
    char *stays, *lost;           /**< Overrides (overrides.h), a line for each; or NULL. Owned. */
    char unsure[2 * COMPUTE_REASON_SIZE]; /**< Why more of them may be lost; or "". */
};

/** A change. Everything is borrowed until done() is called. */
struct compute_request {
    /** The configuration that is wanted; NULL: the file is to be as it was before another change.
     */
    const struct snapshot *running;
    const struct snapshot *former; /**< The configuration before a user's commit; else NULL. */
    const struct compute_result *earlier; /**< That other change. */
    enum {
        COMPUTE_TRY,     /**< Change nothing; look at the jobs if some could be in the way. */
        COMPUTE_PREVIEW, /**< Change nothing; look at the jobs in any case. */
        COMPUTE_TRIED,   /**< Carry out what has passed its trial. */
        COMPUTE_WHOLE,   /**< Try, and carry out. */
    } way;
    bool force; /**< slurmctld reads the file even if it is the same. */
    /** Called once, at once or from the loop. */
    void (*done)(void *arg, struct compute_result *result);
    void *arg;
};

/** Begin a change, after the earlier changes have ended. */
void compute_change(struct compute *compute, const struct compute_request *request);

/** End all changes where they are: the agent ends. Their done() is called. */
void compute_changes_end(struct compute *compute);

/* plan.c: the texts of a change, and their check by Slurm's parser. */

/** The present and the wanted file. Zero-initialise it; everything is owned. */
struct compute_draft {
    struct conf_pool disk, wanted, former;
    struct conf_impact impact;
    char saved_name[COMPUTE_REASON_SIZE]; /**< In Slurm's state, if it is not the wanted one. */
};

/** Read the file, and make and check the wanted one. Sets name and before of the result. */
enum outcome compute_draft_make(const struct schema *schema, const struct compute_request *request,
                                struct compute_draft *draft, struct compute_result *result);

/** Free what a draft owns. */
void compute_draft_free(struct compute_draft *draft);

/** The name of the cluster in Slurm's saved state, if the pool has another one; else "". */
void compute_saved_name(const struct conf_pool *pool, char name[COMPUTE_REASON_SIZE]);

/** Whether slurmctld may have saved jobs. */
bool compute_has_saved_jobs(const struct conf_pool *pool);

/** conf_amend() with the name that Slurm's saved state has. */
char *compute_amend(struct conf_amendment amendment);

/**
 * The file on disk as slurmctld is to read it after a failure: with orders and restrictions, and
 * with the partitions of others that have jobs. @return To be freed; NULL for want of memory.
 */
char *compute_draft_former(const struct compute_draft *draft, const struct compute_state *live,
                           const struct compute_overrides *overrides);

/** Write the file, or remove it for NULL. A symbolic link stays. @return false with errno. */
bool compute_put_file(const char *name, const char *text);

/** Find the overrides of a state, and list them in the result. */
enum outcome compute_note_overrides(const struct compute_files *files,
                                    const struct compute_state *state,
                                    struct compute_overrides *overrides,
                                    struct compute_result *result);

/** Say in the result and in the log that overrides may be lost. @param verb "read". */
void compute_note_unsure(struct compute_result *result, const char *verb,
                         const struct program_result *scontrol);

/** Judge the end of the scontrol that has parsed the wanted file. */
enum outcome compute_draft_judge(const struct compute_draft *draft,
                                 const struct program_result *trial, struct error *err);

#endif
