/*
 * The callers that change slurm.conf: transactions, their preview, and the reconciliation when the
 * agent starts.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/transaction/private_candidates.h"
#include "agent/transaction/transaction.h"
#include "backends/compute/change.h"

/* The backend's state for one transaction. */
struct plan {
    struct compute *compute;
    struct backend_step *step; /* The step that is in progress. */
    /*
     * The result of the apply step. This struct owns the strings `applied.name` and
     * `applied.before`.
     */
    struct compute_result applied;
};

/*
 * Clear the backend's failure reports. Call it when slurmctld has loaded slurm.conf, and the file
 * matches the configuration, apart from nodes and partitions that stay for their jobs.
 */
static void settle(struct compute *compute)
{
    if (compute->reload_failed)
        backend_report_restored(compute->backend);
    compute->reload_failed = false;
    backend_report_up(compute->backend);
}

static void on_prepared(void *arg, struct compute_result *result)
{
    struct backend_step *step = arg;
    error_move(&step->error, &result->error);
    step_done(step, result->outcome);
}

/*
 * The prepare step must not reject a rollback. A rollback's slurm.conf is therefore not checked
 * here, but in the apply step.
 */
void compute_prepare(struct backend *backend, struct backend_step *step)
{
    struct compute *compute = backend->data;
    struct plan *plan = xcalloc(1, sizeof(*plan));
    step->plan = plan;
    compute->plans++;
    plan->compute = compute;
    if (step->rollback)
        step_done(step, DONE);
    else
        compute_change(compute, &(struct compute_request){.running = step->changes->after,
                                                          .former = step->changes->before,
                                                          .way = COMPUTE_TRY,
                                                          .done = on_prepared,
                                                          .arg = step});
}

/* Append a sentence that lists the lost scontrol settings (overrides), if there are any. */
static void describe_lost(const struct compute_result *result, struct text *text)
{
    for (const char *line = result->lost; line && *line; line += strcspn(line, "\n") + 1)
        text_printf(text, "%s%.*s",
                    line == result->lost ? "Changes made with scontrol are lost: " : "; ",
                    (int)strcspn(line, "\n"), line);
    if (result->lost && *result->lost)
        text_add_string(text, ".\n");
}

static void add_line(struct text *text, const char *line)
{
    text_add_string(text, line);
    text_add_string(text, *line ? "\n" : "");
}

static void note(struct backend_step *step, const struct compute_result *result)
{
    const struct lyd_node *top = compute_top(step->backend->schema, step->changes->before);
    CLEANUP(text_free) struct text notes = {0};
    if (step->rollback)
        add_line(&notes, !result->name && leaf_value(top, "cluster-name")
                             ? "The pool is not watched any more. slurmctld and its jobs go on."
                             : result->kept);
    describe_lost(result, &notes);
    add_line(&notes, result->unsure);
    if (notes.length && !step->notes)
        step->notes = text_take(&notes);
}

static void on_applied(void *arg, struct compute_result *result)
{
    struct plan *plan = arg;
    struct backend_step *step = plan->step;
    error_move(&step->error, &result->error);
    if (result->outcome != DONE && !step->rollback) {
        step_done(step, FAILED);
        return;
    }
    if (result->outcome == DONE) {
        note(step, result);
        if (result->differs || !result->name)
            settle(plan->compute);
        plan->applied = *result;
        plan->applied.stays = plan->applied.lost = result->name = result->before = NULL;
    } else {
        plan->compute->reload_failed = true;
    }
    compute_watch(plan->compute, step->changes->after);
    step_done(step, DONE);
}

void compute_apply(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    plan->step = step;
    /*
     * Force a reload if another member of the device group has applied the change first. The
     * controllers may share slurm.conf, so the file may already be up to date although the local
     * slurmctld has not reloaded it.
     */
    compute_change(plan->compute, &(struct compute_request){
                                      .running = step->changes->after,
                                      .force = step->peer_before,
                                      .former = step->rollback ? NULL : step->changes->before,
                                      .way = step->rollback ? COMPUTE_WHOLE : COMPUTE_TRIED,
                                      .done = on_applied,
                                      .arg = plan});
}

static void on_reverted(void *arg, struct compute_result *result)
{
    struct plan *plan = arg;
    struct compute *compute = plan->compute;
    /* Request a reconciliation, which works out what must stay in slurm.conf for jobs. */
    compute->waits = true;
    compute_look(compute);
    if (result->outcome == DONE) {
        step_done(plan->step, DONE);
        return;
    }
    compute->reload_failed = true;
    step_done(plan->step, fail(&plan->step->error, TAG_ROLLBACK_FAILED, COMPUTE_TOP, "%s",
                               error_message(&result->error)));
}

void compute_revert(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    plan->step = step;
    compute_watch(plan->compute, step->changes->before);
    if (plan->applied.differs)
        compute_change(plan->compute, &(struct compute_request){.earlier = &plan->applied,
                                                                .way = COMPUTE_TRIED,
                                                                .done = on_reverted,
                                                                .arg = plan});
    else
        step_done(step, DONE);
}

void compute_release(struct backend *backend, void *data)
{
    struct plan *plan = data;
    if (!plan)
        return;
    plan->compute->plans--;
    compute_observe(plan->compute);
    free(plan->applied.name);
    free(plan->applied.before);
    free(plan);
}

/* Reconciling slurm.conf with the configuration, as at the agent's start. */

static void on_reconciled(void *arg, struct compute_result *result)
{
    struct compute *compute = arg;
    snapshot_unref(compute->reconciling);
    compute->reconciling = NULL;
    if (compute->ending)
        return;
    if (result->outcome != DONE) {
        compute->reload_failed = true;
        backend_report_down(compute->backend, "%s", error_message(&result->error));
        return;
    }
    if (result->differs)
        log_notice(AREA_COMPUTE, "%s was not as configured, and is written anew", result->name);
    CLEANUP(text_free) struct text lost = {0};
    describe_lost(result, &lost);
    if (lost.length)
        log_notice(AREA_COMPUTE, "%.*s", (int)lost.length - 1, lost.data);
    settle(compute);
    compute_look(compute);
}

void compute_reconcile(struct compute *compute, const struct snapshot *running)
{
    compute->reconciling = snapshot_ref(running);
    compute_change(compute, &(struct compute_request){.running = running,
                                                      .way = COMPUTE_WHOLE,
                                                      .force = compute->reload_failed,
                                                      .done = on_reconciled,
                                                      .arg = compute});
}

void compute_reconcile_again(struct compute *compute)
{
    if (!compute->change && !compute->plans)
        compute_reconcile(compute, compute->backend->agent->running);
}

/* The rpc preview-pool. */

/* A pending preview-pool call. */
struct preview {
    struct compute *compute;
    struct backend_call *call;
    struct snapshot *running, *valid;
};

static void end_preview(struct preview *preview, enum outcome outcome)
{
    struct backend_call *call = preview->call;
    snapshot_unref(preview->running);
    snapshot_unref(preview->valid);
    free(preview);
    call_done(call, outcome);
}

/*
 * Add each line of a text to a leaf-list in the reply.
 * @param lines The text, which is split in place. May be NULL.
 */
static void add_values(struct lyd_node *reply, const char *leaf, char *lines)
{
    for (const char *line; (line = strsep(&lines, "\n"));)
        if (*line)
            state_add(reply, leaf, line);
}

/*
 * List all settings that were made with scontrol in the reply's leaf-list "stays". This is for a
 * commit that leaves slurm.conf unchanged: slurmctld then does not reload, so they all remain in
 * effect.
 */
static void add_drift(const struct compute *compute, struct lyd_node *reply)
{
    CLEANUP(compute_overrides_free) struct compute_overrides overrides = {0};
    if (compute->view.state && compute->drift.block && !compute->drift.unreadable)
        compute_overrides_find(&(struct compute_files){.present = &compute->drift.pool},
                               compute->view.state, &overrides);
    AUTO_FREE char *lines = compute_overrides_lines(&overrides, false);
    add_values(reply, "stays", lines);
}

static void on_previewed(void *arg, struct compute_result *result)
{
    struct preview *preview = arg;
    struct backend_call *call = preview->call;
    const char *action = !result->differs                 ? "none"
                         : !result->ran                   ? "start"
                         : result->demand != COMPUTE_READ ? "restart"
                                                          : "reconfigure";
    error_move(&call->error, &result->error);
    if (result->outcome == DONE) {
        state_add(call->reply, "controller", action);
        state_add(call->reply, "kept", *result->kept ? result->kept : NULL);
        if (result->differs) {
            add_values(call->reply, "stays", result->stays);
            add_values(call->reply, "lost", result->lost);
            add_values(call->reply, "lost", result->unsure);
        } else {
            add_drift(preview->compute, call->reply);
        }
    }
    end_preview(preview, result->outcome);
}

/*
 * Return whether the pool's configuration differs between two snapshots. If it does not, a commit
 * would not reach this backend.
 */
static bool changes_pool(const struct schema *schema, const struct snapshot *a,
                         const struct snapshot *b)
{
    static const char *const units[] = {COMPUTE_TOP, COMPUTE_TOP "/node", COMPUTE_TOP "/partition"};
    for (size_t i = 0; i < COUNT(units); i++) {
        const struct entry_list one = lookup_list(schema, a, units[i]);
        const struct entry_list other = lookup_list(schema, b, units[i]);
        if (one.count != other.count)
            return true;
        for (size_t j = 0; j < one.count; j++)
            if (!entry_same(one.entries[j], other.entries[j]))
                return true;
    }
    return false;
}

void compute_preview(struct backend *backend, struct backend_call *call)
{
    struct agent *agent = backend->agent;
    struct preview *preview = xmalloc(sizeof(*preview));
    struct snapshot *candidate = candidate_preview(call, NULL);
    *preview =
        (struct preview){.compute = backend->data, .call = call, .running = agent_running(agent)};
    enum outcome outcome = transaction_validate(agent->schema, preview->running, candidate,
                                                &preview->valid, &call->error);
    snapshot_unref(candidate);
    if (outcome != DONE)
        end_preview(preview, outcome);
    else if (!changes_pool(agent->schema, preview->running, preview->valid))
        on_previewed(preview, &(struct compute_result){.outcome = DONE});
    else
        compute_change(backend->data, &(struct compute_request){.running = preview->valid,
                                                                .former = preview->running,
                                                                .way = COMPUTE_PREVIEW,
                                                                .done = on_previewed,
                                                                .arg = preview});
}
