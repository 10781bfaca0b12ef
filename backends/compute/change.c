/*
 * The steps of a change of slurm.conf (see change.h).
 */
#include "backends/compute/change.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/command.h"
#include "agent/program/generated_file.h"
#include "backends/compute/survey.h"
#include "base/file.h"

#define TRIAL ".noria-trial"
#define TRIAL_MS 15000
#define LIMIT_MS 30000
#define OUTPUT_MAX ((size_t)1 << 28)
#define ERRORS_MAX 8192

/*
 * If all jobs that the change would affect are already terminating, wait for them: list the jobs
 * again up to SURVEYS_MAX times, with SURVEY_PAUSE_MS in between.
 */
#define SURVEYS_MAX 40
#define SURVEY_PAUSE_MS 250

/*
 * The maximum number of attempts to delete partitions. Slurm refuses to delete a partition that has
 * received a job or a reservation since the agent listed the jobs.
 */
#define DELETIONS_MAX 2

struct compute_change {
    struct compute_change *next; /* The next change in the queue. */
    struct compute *compute;
    struct compute_request request;
    struct compute_result result;
    struct compute_draft draft;
    struct compute_state *live; /* slurmctld's state, as read before the change, or NULL. */
    /* scontrol's output about the partitions, kept until the nodes have been read too. */
    char *partitions;
    struct compute_overrides overrides; /* The settings in 'live' that were made with scontrol. */
    char *text; /* The final text of the file, or NULL if nothing remains to be written. */
    /* The path of the temporary slurm.conf for scontrol's syntax check, while that file exists. */
    char *trial;
    bool touched; /* The file or a partition has been changed. */
    bool started; /* slurmctld was started only for the survey. */
    unsigned surveys, deletions;
    /* The change waits for one of these three: a program, a reload or a timer. */
    struct program *program;
    struct reloading *reloading;
    uv_timer_t timer;
    char fault[COMPUTE_REASON_SIZE];
};

static void start(struct compute_change *change);
static void survey(struct compute_change *change);
static void carry_out(struct compute_change *change);

static bool is_dry(const struct compute_change *change)
{
    return change->request.way == COMPUTE_TRY || change->request.way == COMPUTE_PREVIEW;
}

static void remove_trial(struct compute_change *change)
{
    if (change->trial)
        generated_text_put(GENERATED_SYSTEM, change->trial, NULL);
    free(change->trial);
    change->trial = NULL;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static void finish(struct compute_change *change, enum outcome outcome)
{
    struct compute *compute = change->compute;
    struct compute_change *next = change->next;
    struct compute_result *result = &change->result;
    remove_trial(change);
    result->outcome = outcome;
    compute->change = next;
    if (outcome == DONE && !is_dry(change))
        compute_drift_accept(compute, result->name);
    if (outcome == DONE && !is_dry(change) && !change->request.earlier)
        compute_keep(compute, result->kept, &change->draft.impact.nodes, &change->draft.wanted);
    if (!is_dry(change))
        compute->changed = uv_hrtime();
    change->request.done(change->request.arg, result);
    error_clear(&result->error);
    free(result->name);
    free(result->before);
    free(result->stays);
    free(result->lost);
    free(change->text);
    free(change->partitions);
    compute_overrides_free(&change->overrides);
    compute_state_unref(change->live);
    compute_draft_free(&change->draft);
    uv_close((uv_handle_t *)&change->timer, on_closed);
    if (next)
        start(next);
}

/*
 * Fail the change if the agent is shutting down.
 * @return Whether the change has been finished here.
 */
static bool ends_with_agent(struct compute_change *change)
{
    if (!change->compute->ending)
        return false;
    finish(change, fail(&change->result.error, TAG_OPERATION_FAILED, NULL, "The agent ends."));
    return true;
}

static void run(struct compute_change *change, struct program_options options)
{
    const struct program_variable variables[] = {
        {"SLURM_CONF", change->trial ? change->trial : change->result.name}, {0}};
    options.variables = variables;
    options.errors_max = ERRORS_MAX;
    options.limit_ms = change->trial ? TRIAL_MS : LIMIT_MS;
    options.arg = change;
    command_start(change->compute->backend->loop, options, &change->program);
}

/*
 * Run a Slurm command that queries something.
 * @param line Called for each line of output. If NULL, done() gets the whole output.
 */
static void ask(struct compute_change *change, char *const *arguments,
                void (*line)(void *arg, const char *line),
                void (*done)(void *arg, const struct program_result *result))
{
    run(change, (struct program_options){
                    .arguments = arguments, .output_max = OUTPUT_MAX, .line = line, .done = done});
}

static void run_commands(struct compute_change *change, const struct text *commands,
                         void (*done)(void *arg, const struct program_result *result))
{
    run(change, (struct program_options){.arguments = (char *[]){"scontrol", NULL},
                                         .input = commands->data,
                                         .input_size = commands->length,
                                         .done = done});
}

static void reload(struct compute_change *change, enum compute_demand demand,
                   void (*done)(void *arg, const char *fault))
{
    struct reloading *reloading =
        compute_reload(change->compute, change->result.name, demand, done, change);
    /*
     * Do not store NULL: it means that done() has already run, and done() may have started and
     * stored another reload.
     */
    if (reloading)
        change->reloading = reloading;
}

/*
 * Return the text of the new slurm.conf. With `orders`, the text also has the partition states and
 * restrictions that operators have set at run time.
 *
 * A reload makes slurmctld forget those states, so it would start the partitions' jobs at once. To
 * prevent that, slurmctld first loads the text with `orders`, and the file is then replaced with
 * the text without them.
 */
static char *amend(const struct compute_change *change, const struct conf_impact *impact,
                   bool orders)
{
    return compute_amend((struct conf_amendment){impact, change->live, .orders = orders,
                                                 .overrides = orders ? &change->overrides : NULL});
}

static void on_set_again(void *arg, const struct program_result *result)
{
    struct compute_change *change = arg;
    change->program = NULL;
    if (result->fault || result->status || *result->errors.text)
        compute_note_unsure(&change->result, "set again", result);
    finish(change, change->result.outcome);
}

/*
 * Reapply the settings that had been made with scontrol, since slurmctld has forgotten them in the
 * reload. Then finish the change.
 */
static void set_again(struct compute_change *change, enum outcome outcome)
{
    CLEANUP(text_free) struct text commands = {0};
    compute_overrides_commands(&change->overrides, outcome != DONE, &commands);
    change->result.outcome = outcome;
    if (commands.length)
        run_commands(change, &commands, on_set_again);
    else
        finish(change, outcome);
}

/* Rolling back after a failure. */

static void on_undone(void *arg, const char *fault)
{
    struct compute_change *change = arg;
    struct error *err = &change->result.error, cause = {0};
    change->reloading = NULL;
    if (ends_with_agent(change))
        return;
    if (change->text && !compute_put_file(change->result.name, change->text) && !fault)
        fault = "the file cannot be put back";
    if (fault) {
        log_error(AREA_COMPUTE, "slurmctld does not obey the former slurm.conf: %s", fault);
        change->compute->reload_failed = true;
        error_move(&cause, err);
        fail(err, TAG_ROLLBACK_FAILED, COMPUTE_TOP,
             "%s Slurm does not take the former configuration: %s.", error_message(&cause), fault);
        error_clear(&cause);
        compute_overrides_free(&change->overrides);
    }
    set_again(change, FAILED);
}

/* Restore the previous file, and stop slurmctld if it was not running before. */
static void undo(struct compute_change *change)
{
    const struct compute_result *result = &change->result;
    const struct conf_impact none = {.disk = &change->draft.disk, .wanted = &change->draft.disk};
    bool obeys = result->ran && result->before;
    AUTO_FREE char *ordered =
        obeys ? compute_draft_former(&change->draft, change->live, &change->overrides) : NULL;
    free(change->text);
    change->text = obeys ? amend(change, &none, false) : NULL;
    if (change->touched && !compute_put_file(result->name, ordered ? ordered : result->before))
        on_undone(change, "the file cannot be put back");
    else if (obeys || !result->ran)
        reload(change, obeys ? result->demand : COMPUTE_END, on_undone);
    else
        on_undone(change, NULL);
}

/*
 * End the change with the error that is already in its result, after rolling back what was done. A
 * change that is itself a revert is not rolled back.
 */
static void give_up(struct compute_change *change, enum outcome outcome)
{
    if ((change->touched || change->started) && !change->request.earlier)
        undo(change);
    else
        finish(change, outcome);
}

/* Writing the file, and making slurmctld load it. */

static enum outcome cannot_write(struct compute_change *change, const char *path)
{
    return fail(&change->result.error, TAG_OPERATION_FAILED, COMPUTE_TOP "/configuration-file",
                "Cannot write %s: %s%s.", path, strerror(errno),
                errno == EPERM ? " (name the file slurm.conf)" : file_advice(errno));
}

static void on_reloaded(void *arg, const char *fault)
{
    struct compute_change *change = arg;
    change->reloading = NULL;
    if (ends_with_agent(change))
        return;
    if (fault)
        give_up(change, fail(&change->result.error, TAG_OPERATION_FAILED, COMPUTE_TOP,
                             "Slurm does not take the configuration: %s.", fault));
    else if (change->text && !compute_put_file(change->result.name, change->text))
        give_up(change, cannot_write(change, change->result.name));
    else
        set_again(change, DONE);
}

static void write_and_reload(struct compute_change *change)
{
    AUTO_FREE char *ordered = amend(change, &change->draft.impact, true);
    enum outcome outcome = !ordered ? fail_memory(&change->result.error)
                           : compute_put_file(change->result.name, ordered)
                               ? DONE
                               : cannot_write(change, change->result.name);
    if (ordered && !strcmp(ordered, change->text)) {
        free(change->text);
        change->text = NULL;
    }
    if (outcome != DONE) {
        give_up(change, outcome);
        return;
    }
    change->touched = true;
    reload(change, change->result.demand, on_reloaded);
}

static void on_deleted(void *arg, const struct program_result *result)
{
    struct compute_change *change = arg;
    change->program = NULL;
    if ((result->status || *result->errors.text) && ++change->deletions < DELETIONS_MAX)
        survey(change);
    else
        write_and_reload(change);
}

/*
 * Delete the removed partitions with scontrol before the new file is written. This has two
 * advantages. Slurm refuses the deletion if a job has arrived since the jobs were listed. And a
 * running job that was submitted to several partitions only loses the deleted partition, whereas
 * loading the new file would kill that job.
 */
static void delete_partitions(struct compute_change *change)
{
    CLEANUP(text_free) struct text commands = {0};
    for (size_t i = 0; change->live && i < change->live->partition_count; i++) {
        const char *name = change->live->partitions[i].name;
        if (!conf_partition_find(&change->draft.wanted, name) &&
            !host_names_has(&change->draft.impact.partitions, name))
            text_printf(&commands, "delete partitionname=%s\n", name);
    }
    change->touched = change->touched || commands.length;
    if (commands.length)
        run_commands(change, &commands, on_deleted);
    else
        write_and_reload(change);
}

/*
 * Generate the file's text from what is known about the jobs so far.
 * @return false if the change has finished, because it has failed or there is nothing to do.
 */
static bool plan(struct compute_change *change)
{
    const struct compute_draft *draft = &change->draft;
    struct compute_result *result = &change->result;
    compute_survey_kept(&draft->impact, draft->saved_name, result->kept, sizeof(result->kept));
    free(change->text);
    change->text = amend(change, &draft->impact, false);
    if (!change->text) {
        give_up(change, fail_memory(&result->error));
        return false;
    }
    result->differs = !result->before || strcmp(result->before, change->text) != 0;
    if (!result->differs && !change->request.force && !change->touched) {
        finish(change, DONE);
        return false;
    }
    return true;
}

static void on_nodes(void *arg, const struct program_result *result)
{
    struct compute_change *change = arg;
    const bool read = !result->fault && !result->status && !result->output.cut;
    char *nodes = strdup(read ? result->output.text : "");
    struct compute_state *state =
        nodes ? compute_state_parse(nodes, change->partitions, NULL) : NULL;
    change->program = NULL;
    if (!nodes)
        free(change->partitions);
    change->partitions = NULL;
    if (!read || !state)
        compute_note_unsure(&change->result, "read", result);
    if (state) {
        compute_state_unref(change->live);
        change->live = state;
    }
    carry_out(change);
}

static void carry_out(struct compute_change *change)
{
    struct compute_result *result = &change->result;
    struct conf_pool next = {0};
    if (!plan(change))
        return;
    if (change->partitions && change->request.way != COMPUTE_TRY) {
        ask(change, (char *[]){"scontrol", "--all", "show", "node", NULL}, NULL, on_nodes);
        return;
    }
    enum outcome outcome = conf_pool_load(result->name, change->text, &next, &result->error);
    const struct compute_files files = {&change->draft.disk, &change->compute->drift.loaded, &next};
    if (outcome == DONE && change->live)
        compute_note_overrides(&files, change->live, &change->overrides, result);
    result->demand =
        conf_needs_restart(&change->draft.disk, &next) ? COMPUTE_RESTART : COMPUTE_READ;
    if (!change->draft.disk.node_count)
        result->demand = COMPUTE_BEGIN;
    conf_pool_free(&next);
    if (outcome != DONE || is_dry(change))
        give_up(change, outcome);
    else
        delete_partitions(change);
}

/* The survey, which finds the jobs and reservations that the change would affect. */

static void fail_survey(struct compute_change *change, const char *fault)
{
    conf_impact_free(&change->draft.impact);
    if (!conf_can_end_jobs(&change->draft.disk, &change->draft.wanted)) {
        carry_out(change);
        return;
    }
    give_up(change,
            fail(&change->result.error, TAG_OPERATION_FAILED, COMPUTE_TOP,
                 "This change can end jobs, and the jobs of the pool cannot be read: %s.", fault));
}

/*
 * Check the result of one of the commands that list partitions, reservations and jobs.
 * @return false if the command has failed. This function has then either failed the change, or
 *     continued it without the list of jobs.
 */
static bool has_answered(struct compute_change *change, const char *program,
                         const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    const char *error_text = compute_error_text(result->errors.text);
    change->program = NULL;
    if (!result->fault && !result->status && !result->output.cut)
        return true;
    snprintf(change->fault, sizeof(change->fault), "%s %s: %.*s", program,
             program_ending(result, ending), error_text ? (int)strcspn(error_text, "\n") : 0,
             error_text ? error_text : "");
    if (!change->live)
        compute_note_unsure(&change->result, "read", result);
    fail_survey(change, change->fault);
    return false;
}

static void on_job(void *arg, const char *line)
{
    struct compute_change *change = arg;
    compute_survey_job(&change->draft.impact, line);
}

static void on_reservation(void *arg, const char *line)
{
    struct compute_change *change = arg;
    compute_survey_reservation(&change->draft.impact, line);
}

static void on_pause_over(uv_timer_t *timer)
{
    survey(timer->data);
}

static void on_jobs(void *arg, const struct program_result *result)
{
    struct compute_change *change = arg;
    struct conf_impact *impact = &change->draft.impact;
    const struct conf_jobs *ended = &impact->ended;
    if (!has_answered(change, "squeue", result))
        return;
    conf_impact_end(impact);
    if (ended->count && ended->ending == ended->count && ++change->surveys < SURVEYS_MAX)
        uv_timer_start(&change->timer, on_pause_over, SURVEY_PAUSE_MS, 0);
    else if (compute_survey_judge(impact, &change->result.error) == DONE)
        carry_out(change);
    else
        give_up(change, REFUSED);
}

static void on_reservations(void *arg, const struct program_result *result)
{
    char *arguments[] = {"squeue", "--noheader", "--all", "--format", COMPUTE_JOB_FORMAT, NULL};
    if (has_answered(arg, "scontrol", result))
        ask(arg, arguments, on_job, on_jobs);
}

static void on_partitions(void *arg, const struct program_result *result)
{
    struct compute_change *change = arg;
    char *arguments[] = {"scontrol", "--oneliner", "show", "reservation", NULL};
    if (!has_answered(change, "scontrol", result))
        return;
    free(change->partitions);
    change->partitions = strdup(result->output.text);
    char *partitions = change->partitions ? strdup(result->output.text) : NULL;
    compute_overrides_free(&change->overrides);
    compute_state_unref(change->live);
    change->live = partitions ? compute_state_parse(xstrdup(""), partitions, NULL) : NULL;
    conf_impact_free(&change->draft.impact);
    if (change->live)
        ask(change, arguments, on_reservation, on_reservations);
    else
        fail_survey(change, "the agent has no memory for them");
}

static void survey(struct compute_change *change)
{
    ask(change, (char *[]){"scontrol", "--all", "show", "partition", NULL}, NULL, on_partitions);
}

static void on_started(void *arg, const char *fault)
{
    struct compute_change *change = arg;
    change->reloading = NULL;
    if (ends_with_agent(change))
        return;
    if (fault)
        fail_survey(change, fault);
    else
        survey(change);
}

/*
 * List the jobs that the change would affect, if necessary, and otherwise continue with the change.
 * Jobs keep running while slurmctld is stopped. If the change could kill any, a stopped slurmctld
 * is therefore first started with its current file, to list them. The same is done if only that
 * file still has the orders for partitions.
 */
static void look(struct compute_change *change)
{
    struct compute_result *result = &change->result;
    bool harms = conf_can_end_jobs(&change->draft.disk, &change->draft.wanted);
    result->ran = compute_has_controller(result->name);
    const bool has_orders = result->before && strstr(result->before, CONF_CONFIGURED);
    change->started = !result->ran && (harms || has_orders) && !is_dry(change) &&
                      compute_has_saved_jobs(&change->draft.disk);
    if (result->ran && !result->before)
        finish(change,
               refuse(&result->error, TAG_DATA_MISSING, COMPUTE_TOP "/configuration-file",
                      "slurmctld runs, and %s is missing. A new file would lack its settings "
                      "and lose its jobs: copy the file that it has read there.",
                      result->name));
    else if (change->started)
        reload(change, COMPUTE_BEGIN, on_started);
    else if (result->ran && (harms || change->request.way != COMPUTE_TRY))
        survey(change);
    else
        carry_out(change);
}

/*
 * Handle the result of the syntax check of the new file. The check runs 'scontrol show hostnames',
 * which parses the file without contacting slurmctld.
 */

static void on_tried(void *arg, const struct program_result *result)
{
    struct compute_change *change = arg;
    enum outcome outcome = compute_draft_judge(&change->draft, result, &change->result.error);
    change->program = NULL;
    remove_trial(change);
    if (outcome == DONE)
        look(change);
    else
        finish(change, outcome);
}

static void try(struct compute_change *change)
{
    change->trial = xformat("%s" TRIAL, change->result.name);
    if (!compute_put_file(change->trial, change->text))
        finish(change, cannot_write(change, change->trial));
    else
        run(change, (struct program_options){
                        .arguments = (char *[]){"scontrol", "show", "hostnames", "n", NULL},
                        .done = on_tried});
}

/* Starting a change. */

/*
 * Revert a change by just restoring the file. This is only used if no controller was running or no
 * file existed before, so no job can be killed.
 */
static void take_back(struct compute_change *change)
{
    const struct compute_result *earlier = change->request.earlier;
    if (!compute_put_file(earlier->name, earlier->before))
        finish(change, cannot_write(change, earlier->name));
    else if (earlier->ran)
        finish(change, DONE);
    else
        reload(change, COMPUTE_END, on_reloaded);
}

static void start(struct compute_change *change)
{
    const struct compute_request *request = &change->request;
    if (ends_with_agent(change))
        return;
    enum outcome outcome = compute_draft_make(change->compute->backend->schema, request,
                                              &change->draft, &change->result);
    if (outcome != DONE || !change->result.name)
        finish(change, outcome);
    else if (request->earlier && !(request->earlier->ran && request->earlier->before))
        take_back(change);
    else if (plan(change))
        (request->way == COMPUTE_TRIED ? look : try)(change);
}

void compute_change(struct compute *compute, const struct compute_request *request)
{
    struct compute_change *change = xcalloc(1, sizeof(*change)), **last = &compute->change;
    change->compute = compute;
    change->request = *request;
    uv_timer_init(compute->backend->loop, &change->timer);
    change->timer.data = change;
    while (*last)
        last = &(*last)->next;
    *last = change;
    if (compute->change == change)
        start(change);
}

void compute_changes_end(struct compute *compute)
{
    struct compute_change *change = compute->change;
    if (change && change->reloading) {
        compute_reload_cancel(change->reloading);
    } else if (change) {
        program_cancel(change->program);
        ends_with_agent(change);
    }
}
