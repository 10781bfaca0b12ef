/*
 * The code that begins and ends every action on a DRBD resource.
 */
#include "backends/volume/action.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"

const char *action_input(const struct action *action, const char *leaf)
{
    return leaf_value(action->call->request, leaf);
}

void action_end(struct action *action, enum outcome outcome)
{
    struct backend_call *call = action->call;
    volume_turn_end(&action->turn);
    snapshot_unref(action->running);
    free(action);
    call_done(call, outcome);
}

void action_refuse(struct action *action, enum error_tag tag, const char *format, ...)
{
    char text[2 * VOLUME_FAULT_SIZE];
    va_list values;
    va_start(values, format);
    vsnprintf(text, sizeof(text), format, values);
    va_end(values);
    action_end(action, refuse(&action->call->error, tag, NULL, "%s", text));
}

void action_answer(void *arg, const char *name, const char *fault)
{
    struct action *action = arg;
    if (fault)
        fail(&action->call->error, TAG_OPERATION_FAILED, NULL, "%s: %s", action->target, fault);
    action_end(action, fault ? FAILED : DONE);
}

void action_look(struct action *action)
{
    action->runtime = volume_runtime_find(action->volume, action->name);
    action->resource = drbd_resource_find(&action->volume->table, action->name);
    action->device = action->resource && action->place
                         ? drbd_device_find(action->resource, action->number)
                         : NULL;
}

uint64_t action_read_size(const struct lyd_node *place)
{
    char device[32];
    snprintf(device, sizeof(device), "/dev/drbd%s", leaf_value(place, "minor"));
    return drbd_disk_size(device);
}

bool action_is_up(struct action *action)
{
    if (action->resource && (!action->place || action->device))
        return true;
    action_refuse(action, TAG_OPERATION_FAILED,
                  "%s is down on this node. Call the action up, or see its leaf fault.",
                  action->target);
    return false;
}

static void on_turn(void *arg)
{
    struct action *action = arg;
    const struct lyd_node *parent = lyd_parent(action->call->request);
    const bool of_volume = !strcmp(LYD_NAME(parent), "volume");
    action->running = snapshot_ref(action->volume->running);
    action->node = volume_node_of(action->volume, action->name);
    action->number = leaf_number(parent, "number");
    action->place = of_volume ? volume_place_of(action->node, action->number) : NULL;
    snprintf(action->target, sizeof(action->target), "%s%s%s", action->name, of_volume ? "/" : "",
             of_volume ? leaf_value(parent, "number") : "");
    action_look(action);
    if (!action->node || !action->runtime || (of_volume && !action->place))
        action_refuse(action, TAG_DATA_MISSING, "There is no %s any more.", action->target);
    else if (!action->volume->table.complete)
        action_end(action, fail(&action->call->error, TAG_OPERATION_FAILED, NULL,
                                "The state of DRBD is not known: look at the backend volume."));
    else
        action->run(action);
}

void action_begin(struct backend *backend, struct backend_call *call,
                  void (*run)(struct action *action))
{
    const struct lyd_node *parent = lyd_parent(call->request);
    const char *name =
        leaf_value(strcmp(LYD_NAME(parent), "volume") ? parent : lyd_parent(parent), "name");
    struct action *action = xcalloc(1, sizeof(*action));

    volume_turn_add(&action->turn, name);
    action->volume = backend->data;
    action->call = call;
    action->run = run;
    action->reconciled = action_answer;
    action->name = name;
    volume_turn_take(action->volume, &action->turn, on_turn, action);
}

/* Commands. */

static void on_fresh(struct volume_waiter *waiter)
{
    struct action *action = (struct action *)waiter;
    action_look(action);
    if (*action->fault)
        action_end(action, fail(&action->call->error, TAG_OPERATION_FAILED, NULL,
                                "DRBD does not do it for %s: %s", action->target, action->fault));
    else if (action->run)
        action->run(action);
    else
        action_end(action, DONE);
}

static void on_run(void *arg, const struct command_fault *fault)
{
    struct action *action = arg;
    if (fault)
        volume_fail(action->fault, "%s", fault->text);
    action->waiter.fresh = on_fresh;
    volume_refresh(action->volume, &action->waiter);
}

void action_run(struct action *action, struct command_queue *commands,
                void (*then)(struct action *action))
{
    const struct command_callbacks callbacks = {.done = on_run, .arg = action};
    action->run = then;
    command_queue_run(&action->volume->runner, commands, &callbacks);
}

void action_reconcile(struct action *action)
{
    volume_reconcile(&action->turn,
                     &(struct volume_callback){.done = action->reconciled, .arg = action});
}

/* Waiting for the effect of an action. */

#define POLL_MS 100

/*
 * The state of action_await(). The sleep between two polls runs as a worker job, not as a timer.
 * The agent's shutdown waits for such jobs, and thus for the action to end.
 */
struct wait {
    struct volume_job job; /* Must be first, for the cast from a job. */
    struct action *action;
    bool (*shown)(struct action *action);
    uint64_t until; /* The deadline, by uv_now(). */
};

static void pause_briefly(struct volume_job *job)
{
    uv_sleep(POLL_MS);
}

static void look_for_effect(struct volume_job *job)
{
    struct wait *wait = (struct wait *)job;
    struct action *action = wait->action;
    action_look(action);
    const bool shown = wait->shown(action);
    if (!shown && job->ran && uv_now(action->volume->backend->loop) < wait->until) {
        volume_job_start(action->volume, job);
        return;
    }
    free(wait);
    action_answer(action, action->name, shown || !*action->fault ? NULL : action->fault);
}

void action_await(struct action *action, unsigned seconds, bool (*shown)(struct action *action))
{
    struct wait *wait = xmalloc(sizeof(*wait));

    *wait =
        (struct wait){.job = {.run = pause_briefly, .done = look_for_effect},
                      .action = action,
                      .shown = shown,
                      .until = uv_now(action->volume->backend->loop) + seconds * UINT64_C(1000)};
    volume_job_start(action->volume, &wait->job);
}

/* Giving and cancelling operators' orders, such as "down" or "disconnect". */

static void on_given(void *arg, enum outcome outcome, struct error *err)
{
    struct action *action = arg;
    if (outcome == DONE) {
        action_reconcile(action);
        return;
    }
    if (err)
        error_move(&action->call->error, err);
    action_end(action, outcome);
}

void action_give(struct action *action, enum volume_order kind)
{
    struct order order;
    if (order_of_call(action->call, kind, &order) == DONE)
        orders_give(action->volume->orders, action->name, &order, on_given, action);
    else
        action_end(action, REFUSED);
}

void action_take_back(struct action *action, enum volume_order kind,
                      void (*otherwise)(struct action *action))
{
    if (action->runtime->order.kind == kind)
        action_give(action, VOLUME_ORDER_NONE);
    else
        otherwise(action);
}
