/*
 * The first half of a transaction: what keepalived will be told is generated and tried.
 *
 * The part that changes, if there is one, is tried while all of it is generated: keepalived takes
 * longer to begin than everything else does together.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/generated_file.h"
#include "agent/replica/peers.h"
#include "backends/vrrp/keepalived/trial.h"
#include "backends/vrrp/keepalived/version.h"
#include "backends/vrrp/model/long_lines.h"
#include "backends/vrrp/model/password.h"
#include "backends/vrrp/script_trial.h"
#include "backends/vrrp/vrrp.h"

/* A commit waits five seconds for a keepalived that is stopped or hangs. */
#define WAIT_MS 100
#define WAITS_MAX 50

/* A reload of many instances may keep keepalived busy for so long. */
#define RELOAD_MS 15000

static bool is_stuck(const struct vrrp *vrrp)
{
    const bool may_reload = uv_now(vrrp->backend->loop) < vrrp->process.settled + RELOAD_MS;
    return (vrrp_hangs(vrrp) && !may_reload) || vrrp_process_is_stopped(&vrrp->process);
}

enum outcome vrrp_check_working(const struct vrrp *vrrp, struct error *err)
{
    if (!is_stuck(vrrp))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "keepalived (process %d) is stopped or hangs, so it cannot take the change. Let it "
                "continue, or kill its processes: noriad starts it again.",
                (int)vrrp->process.pid);
}

/* A rollback must not fail, and an operator can always turn VRRP off. */
static void await_keepalived(uv_timer_t *timer)
{
    struct vrrp_plan *plan = timer->data;
    struct backend_step *step = plan->step;
    plan->stuck = is_stuck(plan->vrrp);
    if (!plan->stuck || step->rollback || !plan->text.needed)
        step_done(step, DONE);
    else if (plan->waits++ < WAITS_MAX)
        uv_timer_start(timer, await_keepalived, WAIT_MS, 0);
    else
        step_done(step, vrrp_check_working(plan->vrrp, &step->error));
}

static void end_step(struct backend_step *step, enum outcome outcome)
{
    struct vrrp *vrrp = step->backend->data;
    vrrp->patience.data = step->plan;
    if (outcome == DONE)
        await_keepalived(&vrrp->patience);
    else
        step_done(step, outcome);
}

/* What is wrong with all of it is said rather than what keepalived says of a part. */
static void end_trial(struct vrrp_plan *plan, enum outcome outcome)
{
    struct backend_step *step = plan->step;
    unlink(plan->tried);
    if (plan->outcome != DONE) {
        outcome = plan->outcome;
        error_clear(&step->error);
        error_move(&step->error, &plan->error);
    }
    end_step(step, outcome);
}

static void on_tried(void *arg, const struct program_result *result)
{
    struct vrrp_plan *plan = arg;
    end_trial(plan, vrrp_trial_judge(result, plan->trial.text, &plan->step->error));
}

static void on_version(void *arg, const struct program_result *result)
{
    struct vrrp_plan *plan = arg;
    char *complaint = vrrp_version_judge(result);
    if (complaint) /* the commit is stored; the backend is down, and says why */
        end_trial(plan, DONE);
    else
        vrrp_trial_start(plan->vrrp->backend->loop, plan->tried, on_tried, plan);
    free(complaint);
}

/* One that runs is known to be new enough. @return DONE: end_trial() will be called. */
static enum outcome try(struct vrrp_plan *plan, struct error *err)
{
    struct vrrp *vrrp = plan->vrrp;
    plan->tried = xformat("%s/trial.%u", vrrp->folder, ++vrrp->trials);
    if (!generated_file_put(GENERATED_RUN, plan->tried, plan->trial.text, plan->trial.length))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot write %s: %s.", plan->tried,
                    strerror(errno));
    if (vrrp->process.pid)
        vrrp_trial_start(vrrp->backend->loop, plan->tried, on_tried, plan);
    else
        vrrp_version_ask(vrrp->backend->loop, on_version, plan);
    return DONE;
}

/* Refuse only the long lines that this commit brings: an earlier version may have stored some. */
static enum outcome check_lines(const struct vrrp_plan *plan, struct error *err)
{
    const struct backend_step *step = plan->step;
    CLEANUP(error_clear) struct error ignored = {0};
    CLEANUP(vrrp_text_clear) struct vrrp_text former = {0};
    if (step->rollback || replica_catches_up(step->backend->agent) ||
        vrrp_long_lines_check(plan->text.text, NULL, &ignored) == DONE)
        return DONE;
    error_clear(&ignored);
    vrrp_text_make(plan->vrrp, step->changes->before, &former, &ignored);
    return vrrp_long_lines_check(plan->text.text, former.text, err);
}

static enum outcome generate(struct vrrp_plan *plan, struct error *err)
{
    const enum outcome outcome =
        vrrp_text_make(plan->vrrp, plan->step->changes->after, &plan->text, err);
    return outcome == DONE ? check_lines(plan, err) : outcome;
}

/* The part that changes. @return false: there is none. */
static bool generate_part(const struct vrrp_plan *plan, struct vrrp_text *part)
{
    const struct schema *schema = plan->vrrp->backend->schema;
    const struct change_set *changes = plan->step->changes;
    struct vrrp_slice slice;
    struct error error = {0};
    bool found = vrrp_slice_of(schema, changes, &slice) &&
                 vrrp_generate_slice(schema, changes->after, plan->vrrp->folder, &slice, part,
                                     &error) == DONE &&
                 part->instances;
    error_clear(&error); /* generate() finds it again */
    vrrp_slice_clear(&slice);
    return found;
}

static enum outcome try_part(struct vrrp_plan *plan, struct error *err)
{
    enum outcome outcome = try(plan, err);
    if (outcome == DONE)
        plan->outcome = generate(plan, &plan->error);
    return outcome;
}

/* All of it; if keepalived need not run, nothing is tried. */
static enum outcome try_all(struct vrrp_plan *plan, bool *begun, struct error *err)
{
    vrrp_text_clear(&plan->trial);
    enum outcome outcome = generate(plan, err);
    *begun = outcome == DONE && plan->text.needed;
    if (!*begun)
        return outcome;
    outcome = vrrp_generate_slice(plan->vrrp->backend->schema, plan->step->changes->after,
                                  plan->vrrp->folder, NULL, &plan->trial, err);
    if (outcome == DONE)
        outcome = try(plan, err);
    return outcome;
}

static void make_plan(struct backend_step *step)
{
    struct backend *backend = step->backend;
    struct vrrp_plan *plan = step->plan = xmalloc(sizeof(*plan));
    bool begun = true;
    *plan = (struct vrrp_plan){.vrrp = backend->data, .step = step};
    enum outcome outcome =
        notify_fifos_plan(backend, &vrrp_fifo_list, step->changes, &plan->copies, &step->error);
    if (outcome == DONE)
        outcome = generate_part(plan, &plan->trial) ? try_part(plan, &step->error)
                                                    : try_all(plan, &begun, &step->error);
    if (outcome != DONE || !begun)
        end_step(step, outcome);
}

void vrrp_prepare(struct backend *backend, struct backend_step *step)
{
    if (!step->rollback && (vrrp_passwords_check(step->changes, &step->error) != DONE ||
                            vrrp_check_new_owner(step) != DONE)) {
        step_done(step, REFUSED);
        return;
    }
    vrrp_try_scripts(step, make_plan);
}

void vrrp_release(struct backend *backend, void *data)
{
    struct vrrp_plan *plan = data;
    if (!plan)
        return;
    vrrp_text_clear(&plan->text);
    vrrp_text_clear(&plan->trial);
    error_clear(&plan->error);
    notify_fifos_free(plan->copies);
    free(plan->tried);
    free(plan);
}
