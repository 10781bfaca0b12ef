/*
 * Tasks: the machinery shared by the operations that change the group's membership.
 */
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "agent/group/internal.h"
#include "agent/transaction/gate.h"

bool group_task_begin(struct group *group, struct backend_call *call)
{
    if (group->task.busy || (call && group_is_leaving(group))) {
        if (call)
            call_done(
                call,
                refuse(&call->error, TAG_IN_USE, NULL,
                       "Another change of the group's members or links is under way: try again "
                       "in a moment. 'noria group' shows the members, and what keeps a "
                       "node from leaving."));
        return false;
    }
    if (call && group->unreadable && strcmp(LYD_NAME(call->request), "leave") != 0) {
        call_done(call, refuse(&call->error, TAG_OPERATION_FAILED, NULL, "%s", group->fault));
        return false;
    }
    group->task = (struct group_task){.busy = true, .call = call, .next = group->membership};
    return true;
}

enum outcome group_refuse_without_group(struct error *err)
{
    return refuse(err, TAG_DATA_MISSING, NULL,
                  "This node is in no group. 'noria group invite' founds one.");
}

struct error *group_task_error(struct group *group)
{
    return group->task.call ? &group->task.call->error : &group->task.step.error;
}

enum outcome group_task_output(struct group *group, const char *name, const char *value)
{
    struct backend_call *call = group->task.call;
    if (value && !lyd_new_term(call->reply, NULL, name, value, 1, NULL))
        return DONE;
    return fail_memory(&call->error);
}

static enum outcome output_lines(struct group *group)
{
    struct text *lines = &group->task.step.lines;
    enum outcome outcome = lines->failed ? fail_memory(group_task_error(group)) : DONE;
    char *rest = NULL, *line = lines->length ? strtok_r(lines->data, "\n", &rest) : NULL;
    for (; line && outcome == DONE; line = strtok_r(NULL, "\n", &rest))
        outcome = group_task_output(group, "line", line);
    if (outcome == DONE && group->task.step.only_adds)
        outcome = group_task_output(group, "only-adds", "true");
    return outcome;
}

void group_task_end(struct group *group, enum outcome outcome)
{
    struct group_task *task = &group->task;
    struct backend_call *call = task->call;
    if (call && outcome == DONE)
        outcome = output_lines(group);
    program_cancel(task->check);
    free(task->step.configuration);
    text_free(&task->step.lines);
    error_clear(&task->step.error);
    *task = (struct group_task){0};
    if (call)
        call_done(call, outcome);
}

static void on_checked(void *arg, const struct program_result *result)
{
    struct group *group = arg;
    group->task.check = NULL;
    const enum outcome outcome = transport_check_result(result, group_task_error(group));
    if (outcome == DONE)
        group->task.then(group);
    else
        group_task_end(group, outcome);
}

enum outcome group_task_check_addresses(struct group *group)
{
    const struct membership *next = &group->task.next;
    const struct roster_member *self = roster_find(&next->roster, next->self);
    json_auto_t *moving = group_moving_addresses(group->agent->running);
    ROSTER_EACH_LINK(&next->roster, link)
        if (json_object_get(moving, self->addresses[link]))
            return refuse(group_task_error(group), TAG_INVALID_VALUE, NULL,
                          "%s is a virtual address, which moves between nodes. Name this "
                          "node's own address by --address.",
                          self->addresses[link]);
    return DONE;
}

void group_task_check(struct group *group, void (*then)(struct group *group))
{
    const struct membership *next = &group->task.next;
    const char *name = roster_find(&next->roster, next->self)->name;
    const char *former = transactions_view(group->agent->transactions)->member;
    /*
     * Take up a new host name. If the node has per-member overrides, only a start of the agent
     * applies those of the new name.
     */
    if (strcmp(name, former) != 0 && !transactions_rename(group->agent->transactions, name)) {
        group_task_end(group,
                       refuse(group_task_error(group), TAG_OPERATION_FAILED, NULL,
                              "The host name was %s at the agent's start, and is %s now. Run "
                              "'systemctl restart noriad', and try again.",
                              former, name));
        return;
    }
    group->task.then = then;
    group->task.check =
        transport_check(&group->agent->loop, next, next->roster.link_mask, on_checked, group);
}

static void on_stepped(struct group_step *step, enum outcome outcome)
{
    struct group *group = (struct group *)((char *)step - offsetof(struct group, task.step));
    group->task.stepping = false;
    if (outcome != DONE && group->task.call)
        error_move(&group->task.call->error, &step->error);
    group->task.stepped(group, outcome);
}

void group_task_step(struct group *group, enum group_step_kind kind, const char *name,
                     void (*stepped)(struct group *group, enum outcome result))
{
    struct group_task *task = &group->task;
    task->stepped = stepped;
    task->stepping = true;
    task->step.kind = kind;
    task->step.name = name;
    task->step.origin = task->call ? task->call->origin : NULL;
    task->step.done = on_stepped;
    if (group->run_step)
        group->run_step(group->step_arg, &task->step);
    else
        on_stepped(&task->step, DONE);
}

void group_on_step(struct group *group, void (*run)(void *arg, struct group_step *step), void *arg)
{
    group->run_step = run;
    group->step_arg = arg;
}
