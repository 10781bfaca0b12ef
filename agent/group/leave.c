/*
 * The rpcs leave and remove-member. Both mark a member as removed in the member list. A node that
 * finds itself removed stops its corosync, keeps the shared configuration as its local
 * configuration, and forgets the group.
 */
#include <stdio.h>

#include "agent/group/internal.h"
#include "agent/transaction/gate.h"

static void end_leaving(struct group *group)
{
    group->stability = (struct group_stability){0};
    group->unreadable = false;
    group_stop_asking(group);
    group_set_fault(group, "");
    log_notice(AREA_GROUP, "the node has left its device group");
    group_notify_listeners(group);
    group_observe(group);
    group_task_end(group, DONE);
}

static void on_left(struct group *group, enum outcome outcome)
{
    struct error *err = group_task_error(group);
    char fault[sizeof(group->fault)];
    if (outcome == DONE)
        outcome = group_store(group, &(struct membership){0}, err);
    if (outcome == DONE) {
        end_leaving(group);
        return;
    }
    snprintf(fault, sizeof(fault),
             "This node is no longer a member, but cannot finish leaving. %.500s",
             error_message(err));
    group_set_fault(group, fault);
    group_task_end(group, outcome);
}

/*
 * Schedule corosync to stop: for a node that is leaving, group_restart_ring() does not start it
 * again. The rpc leave stays pending until group_finish_leaving() completes it.
 */
static void wait_for_end(struct group *group)
{
    group_restart_ring(group);
}

void group_finish_leaving(struct group *group)
{
    struct group_task *task = &group->task;
    const bool asked = task->then == wait_for_end && !task->announced && !task->stepping;
    if (!group_is_leaving(group) || group->transport || (!asked && !group_task_begin(group, NULL)))
        return;
    task->step.dry_run = false;
    group_task_step(group, GROUP_LEAVE, group_peer(group, group->membership.self)->name, on_left);
}

static void on_allowed(struct group *group, enum outcome outcome)
{
    char away[GROUP_NAMES_SIZE];
    struct text *lines = &group->task.step.lines;
    if (outcome != DONE) {
        group_task_end(group, outcome);
        return;
    }
    text_free(lines);
    if (group->is_copy)
        text_printf(lines,
                    "The other members do not know that this node has left. If this node is a "
                    "copy, there is nothing more to do. If it is the original, run 'noria group "
                    "remove %s' on a member.\n",
                    group->task.step.name);
    else if (group_present_count(group) == 1 && group_away_names(group, away))
        text_printf(lines,
                    "No other member is present, so none knows that this node has left. Run 'noria "
                    "group remove %s' on one of: %s. Skip that if this node was removed there "
                    "already: its name may now belong to its replacement.\n",
                    group->task.step.name, away);
    else if (group_away_names(group, away))
        text_printf(lines,
                    "These members are away, and do not know yet that this node has left: %s. The "
                    "other members tell them when they return.\n",
                    away);
    if (!group->is_copy && group_answering_count(group) < group->peer_count)
        text_add_string(lines,
                        "A member that is away or hangs still counts this node. Until it learns of "
                        "the leave, it may refuse commits because too few members are present.\n");
    roster_remove(&group->task.next.roster, group->membership.self);
    group_announce(group, wait_for_end);
}

static void on_left_unreadable(struct group *group, enum outcome outcome)
{
    if (outcome == DONE)
        outcome = group_store(group, &(struct membership){0}, group_task_error(group));
    if (outcome != DONE) {
        group_task_end(group, outcome);
        return;
    }
    text_printf(&group->task.step.lines,
                "The other members do not know that this node has left. Run 'noria group remove "
                "%s' on a member.\n",
                group->task.step.name);
    end_leaving(group);
}

void group_leave(struct backend *backend, struct backend_call *call)
{
    struct group *group = backend->data;
    const struct membership *next = &group->task.next;
    if (!group_task_begin(group, call))
        return;
    if (group->unreadable) {
        group_task_step(group, GROUP_LEAVE, transactions_view(group->agent->transactions)->member,
                        on_left_unreadable);
        return;
    }
    if (!group->membership.self) {
        group_task_end(group, group_refuse_without_group(&call->error));
        return;
    }
    group->task.step.dry_run = true;
    group_task_step(group, GROUP_LEAVE, roster_find(&next->roster, next->self)->name, on_allowed);
}

static void on_removed(struct group *group)
{
    group_task_end(group, DONE);
}

void group_remove_member(struct backend *backend, struct backend_call *call)
{
    struct group *group = backend->data;
    const char *name = leaf_value(call->request, "name");
    const struct roster_member *member = roster_find_name(&group->membership.roster, name);
    if (!group_task_begin(group, call))
        return;
    if (!group->membership.self) {
        group_task_end(group, group_refuse_without_group(&call->error));
    } else if (!member) {
        group_task_end(group, refuse(&call->error, TAG_DATA_MISSING, NULL,
                                     "The group has no member %s: see 'noria group'.", name));
    } else if (member->id == group->membership.self) {
        group_task_end(group, refuse(&call->error, TAG_INVALID_VALUE, NULL,
                                     "%s is this node: use 'noria group leave'.", name));
    } else if (group_has_too_few(group) && !leaf_is(call->request, "alone", "true")) {
        group_task_end(group, refuse(&call->error, TAG_IN_USE, NULL,
                                     "Only %zu of %zu members can take part, which is too few for "
                                     "a removal: the others may still be working as a group. If %s "
                                     "will not return, run 'noria group remove %s --alone'.",
                                     group_answering_count(group), group->peer_count, name, name));
    } else {
        roster_remove(&group->task.next.roster, member->id);
        group_announce(group, on_removed);
    }
}
