/*
 * Transactions: slurm.conf is made and tried by Slurm's own parser, then put in place and obeyed.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "backends/compute/compute.h"
#include "base/file.h"
#include "privilege/privilege.h"

#define FILE_MAX ((size_t)1 << 26)
#define TRIAL_MS 15000
#define ERRORS_MAX 8192
#define TRIAL ".noria-trial"

/* What is to be done in a transaction. */
struct plan {
    struct compute *compute;
    struct backend_step *step; /* the one at work; NULL: it is the agent's start */
    char *file;                /* its path; NULL: there is no pool */
    char *before, *after;      /* its text; before is NULL where there is none */
    bool tried;                /* the file of the trial is there, and this plan's */
    bool ran;                  /* slurmctld did, before it was applied */
    bool undoing;              /* what was applied is taken back */
    char fault[COMPUTE_REASON_SIZE];
};

static void plan_free(struct plan *plan)
{
    if (!plan)
        return;
    free(plan->file);
    free(plan->before);
    free(plan->after);
    free(plan);
}

static bool differs(const struct plan *plan)
{
    return plan->file && plan->after && (!plan->before || strcmp(plan->before, plan->after) != 0);
}

/* @return false with errno. */
static bool write_file(const char *path, const char *text)
{
    return !privilege_write_file(path, text, strlen(text));
}

static char *trial_path(const struct plan *plan)
{
    char *path;
    return asprintf(&path, "%s" TRIAL, plan->file) < 0 ? NULL : path;
}

/* Where the file is: controllers may share it by a symbolic link, which stays. */
static char *path_of(const char *name)
{
    char *path = realpath(name, NULL);
    return path ? path : strdup(name);
}

static enum outcome make(struct plan *plan, const struct schema *schema,
                         const struct snapshot *running, struct error *err)
{
    const struct lyd_node *top = compute_top(schema, running);
    struct conf_file file = {0};
    if (leaf_value(top, "cluster-name") &&
        !(plan->file = path_of(leaf_value(top, "configuration-file"))))
        return fail_memory(err);
    if (plan->file && !(plan->before = file_read_at(AT_FDCWD, plan->file, FILE_MAX, NULL)) &&
        errno != ENOENT)
        return fail(err, TAG_OPERATION_FAILED, COMPUTE_TOP "/configuration-file",
                    "Cannot read %s: %s%s.", plan->file, strerror(errno), file_advice(errno));
    enum outcome outcome =
        conf_file_read(plan->file, plan->before ? plan->before : conf_new, &file, err);
    if (outcome == DONE)
        outcome = conf_check(schema, running, &file, err);
    if (outcome == DONE && plan->file && !(plan->after = conf_make(schema, running, &file)))
        outcome = fail_memory(err);
    conf_file_free(&file);
    return outcome;
}

/* The trial. */

/*
 * The line of the file on disk that Slurm complains of; 0: it is of the agent's own block.
 * @param rest What Slurm quotes of the line; "": nothing.
 */
static unsigned find_line(const struct plan *plan, const char *complaint, const char *rest)
{
    struct conf_file file = {0};
    unsigned line = 0;
    if (plan->before)
        conf_file_read(plan->file, plan->before, &file, NULL);
    for (size_t i = 0; i < file.count && !line; i++) {
        const struct conf_statement *statement = &file.statements[i];
        const char *at = statement->pairs;
        struct conf_pair pair;
        if (statement->ours || !conf_next_pair(&at, &pair))
            continue;
        if (*rest ? strstr(statement->pairs, rest) != NULL
                  : memmem(complaint, strlen(complaint), pair.name, pair.name_length) != NULL)
            line = statement->line;
    }
    conf_file_free(&file);
    return line;
}

/*
 * Slurm says "error: _parse_next_key: Parsing error at unrecognized key: Nonsense", and of some
 * lines besides: Parse error in file PATH line 4: " the rest of the line". That line is one of the
 * trial, so it is looked for.
 */
static enum outcome explain(const struct plan *plan, const char *errors, struct error *err)
{
    static const char function[] = "_parse_next_key: ";
    char complaint[COMPUTE_REASON_SIZE] = "", rest[COMPUTE_REASON_SIZE] = "";
    const char *at = compute_complaint(errors), *quote = strstr(errors, ": \" ");
    if (at && !strncmp(at, function, strlen(function)))
        at += strlen(function);
    if (at)
        snprintf(complaint, sizeof(complaint), "%.*s", (int)strcspn(at, "\n"), at);
    if (quote)
        snprintf(rest, sizeof(rest), "%.*s", (int)strcspn(quote + 4, "\"\n"), quote + 4);
    unsigned line = find_line(plan, complaint, rest);
    if (line)
        return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP "/configuration-file",
                      "Slurm refuses line %u of %s: %s. Correct or remove the line.", line,
                      plan->file, complaint);
    return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP, "Slurm refuses this configuration: %s%s%s.",
                  complaint, *rest ? ", at " : "", rest);
}

static void on_tried(void *arg, const struct program_result *result)
{
    struct plan *plan = arg;
    struct error *err = &plan->step->error;
    char ending[PROGRAM_ENDING_SIZE];
    enum outcome outcome = DONE;
    if (result->fault == PROGRAM_NO_FILE)
        outcome = fail(err, TAG_OPERATION_FAILED, COMPUTE_TOP,
                       "Slurm's scontrol is missing: install the packages slurmctld and "
                       "slurm-client.");
    else if (result->fault || result->late || result->status < 0)
        outcome = fail(err, TAG_OPERATION_FAILED, COMPUTE_TOP,
                       "Cannot try slurm.conf: scontrol %s.", program_ending(result, ending));
    else if (result->status)
        outcome = explain(plan, result->errors.text, err);
    step_done(plan->step, outcome);
}

/* scontrol parses the file and prints a host name, without asking slurmctld. */
static enum outcome try(struct plan *plan, struct error *err)
{
    char *path = trial_path(plan);
    char *arguments[] = {"scontrol", "show", "hostnames", "n", NULL};
    const struct program_variable variables[] = {{"SLURM_CONF", path}, {0}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .errors_max = ERRORS_MAX,
                                            .limit_ms = TRIAL_MS,
                                            .done = on_tried,
                                            .arg = plan};
    enum outcome outcome = DONE;
    if (path && !write_file(path, plan->after))
        outcome = fail(err, TAG_OPERATION_FAILED, COMPUTE_TOP "/configuration-file",
                       "Cannot write %s: %s%s.", path, strerror(errno),
                       errno == EPERM ? " (name the file slurm.conf)" : file_advice(errno));
    else if (!(plan->tried = path) || !program_start(plan->compute->backend->loop, &options))
        outcome = fail_memory(err);
    free(path);
    return outcome;
}

void compute_prepare(struct backend *backend, struct backend_step *step)
{
    struct compute *compute = backend->data;
    if (compute->reconciling) {
        compute->held = step;
        return;
    }
    struct plan *plan = calloc(1, sizeof(*plan));
    step->plan = plan;
    if (!plan) {
        step_done(step, fail_memory(&step->error));
        return;
    }
    compute->plans++;
    *plan = (struct plan){.compute = compute, .step = step};
    enum outcome outcome = make(plan, backend->schema, step->changes->after, &step->error);
    bool other = outcome == DONE && differs(plan);
    if (other)
        outcome = try(plan, &step->error);
    if (!other || outcome != DONE)
        step_done(step, outcome);
}

/* Apply and revert. */

static void on_undone(void *arg, const char *fault)
{
    struct plan *plan = arg;
    if (fault) {
        log_error(AREA_COMPUTE, "slurmctld does not obey the former slurm.conf: %s", fault);
        plan->compute->amiss = true;
    }
    if (plan->undoing) {
        step_done(plan->step, fault ? fail(&plan->step->error, TAG_ROLLBACK_FAILED, COMPUTE_TOP,
                                           "slurmctld does not obey: %s.", fault)
                                    : DONE);
        return;
    }
    step_done(plan->step,
              fail(&plan->step->error, fault ? TAG_ROLLBACK_FAILED : TAG_OPERATION_FAILED,
                   COMPUTE_TOP, "Slurm does not take the configuration: %s%s%s.", plan->fault,
                   fault ? ". Nor does it take the former one: " : "", fault ? fault : ""));
}

/* What slurmctld needs to obey another text than before. */
static enum compute_demand demand_of(const char *before, const char *after)
{
    return !before || conf_needs_restart(before, after) ? COMPUTE_RESTART : COMPUTE_READ;
}

/* Put the file back that was there, and end a slurmctld that did not run before. */
static void undo(struct plan *plan)
{
    if (plan->before ? !write_file(plan->file, plan->before) : privilege_remove_file(plan->file))
        on_undone(plan, "the file cannot be put back");
    else if (!plan->ran)
        compute_obey(plan->compute, plan->file, COMPUTE_END, on_undone, plan);
    else if (plan->before)
        compute_obey(plan->compute, plan->file, demand_of(plan->after, plan->before), on_undone,
                     plan);
    else
        on_undone(plan, NULL);
}

/* The file is as configured, and obeyed. */
static void settle(struct compute *compute)
{
    compute->amiss = false;
    backend_report_up(compute->backend);
}

static void on_obeyed(void *arg, const char *fault)
{
    struct plan *plan = arg;
    if (!fault) {
        settle(plan->compute);
        compute_watch(plan->compute, plan->step->changes->after);
        step_done(plan->step, DONE);
        return;
    }
    snprintf(plan->fault, sizeof(plan->fault), "%s", fault);
    undo(plan);
}

void compute_apply(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    plan->step = step;
    if (!differs(plan)) {
        if (!plan->file)
            settle(plan->compute);
        compute_watch(plan->compute, step->changes->after);
        step_done(step, DONE);
        return;
    }
    plan->ran = compute_has_controller(plan->compute, plan->file);
    char *path = trial_path(plan);
    if (path && !privilege_rename_file(path, plan->file)) {
        plan->tried = false;
        compute_obey(plan->compute, plan->file, demand_of(plan->before, plan->after), on_obeyed,
                     plan);
    } else {
        step_done(step, fail(&step->error, TAG_OPERATION_FAILED, COMPUTE_TOP "/configuration-file",
                             "Cannot put %s in place: %s.", plan->file, strerror(errno)));
    }
    free(path);
}

void compute_revert(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    plan->step = step;
    plan->undoing = true;
    compute_watch(plan->compute, step->changes->before);
    if (differs(plan))
        undo(plan);
    else
        step_done(step, DONE);
}

void compute_release(struct backend *backend, void *data)
{
    struct plan *plan = data;
    char *path = plan && plan->tried ? trial_path(plan) : NULL;
    if (path) /* else there may be one of the next transaction, which is tried meanwhile */
        privilege_remove_file(path);
    free(path);
    if (plan)
        plan->compute->plans--;
    plan_free(plan);
}

/* The start. */

static void on_reconciled(void *arg, const char *fault)
{
    struct plan *plan = arg;
    struct compute *compute = plan->compute;
    struct backend_step *held = compute->held;
    compute->reconciling = NULL;
    compute->held = NULL;
    plan_free(plan);
    if (compute->ending)
        return;
    if (fault) {
        compute->amiss = true;
        backend_report_down(compute->backend, "slurmctld does not obey slurm.conf: %s.", fault);
    } else {
        settle(compute);
    }
    if (held)
        compute_prepare(compute->backend, held);
}

void compute_reconcile(struct compute *compute, const struct snapshot *running)
{
    struct error err = {0};
    struct plan *plan = calloc(1, sizeof(*plan));
    if (!plan)
        return;
    plan->compute = compute;
    enum outcome outcome = make(plan, compute->backend->schema, running, &err);
    bool other = outcome == DONE && differs(plan);
    if (other)
        log_notice(AREA_COMPUTE, "%s is not as configured, and is written anew", plan->file);
    if (other && !write_file(plan->file, plan->after))
        outcome = fail(&err, TAG_OPERATION_FAILED, NULL, "Cannot write %s: %s.", plan->file,
                       strerror(errno));
    if (outcome == DONE && plan->file && (other || compute->amiss)) {
        compute->reconciling = compute_obey(
            compute, plan->file, demand_of(plan->before, plan->after), on_reconciled, plan);
        return;
    }
    if (outcome != DONE)
        backend_report_down(compute->backend, "%s", error_message(&err));
    compute->amiss = outcome != DONE;
    error_clear(&err);
    plan_free(plan);
}

void compute_reconcile_again(struct compute *compute)
{
    if (compute->amiss && !compute->reconciling && !compute->plans)
        compute_reconcile(compute, compute->backend->agent->running);
}
