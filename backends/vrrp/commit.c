/*
 * The apply and revert steps of a transaction, which pass the configuration to keepalived. The
 * agent's startup uses the same code.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/program/generated_file.h"
#include "agent/transaction/renames.h"
#include "backends/vrrp/hold.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/moves.h"
#include "backends/vrrp/own.h"
#include "backends/vrrp/static_routes.h"
#include "backends/vrrp/tracked.h"
#include "backends/vrrp/vrrp.h"
#include "base/file.h"

/* Passing the configuration to keepalived. */

/*
 * Write keepalived's configuration file. The file need not reach stable storage, because the agent
 * always writes it before it makes keepalived read it.
 */
static bool write_configuration(const struct vrrp *vrrp, const struct vrrp_text *text)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" VRRP_CONFIGURATION, vrrp->folder);
    return generated_file_put(GENERATED_RUN, path, text->text ? text->text : "", text->length);
}

static bool is_written(const struct vrrp *vrrp, const struct vrrp_text *text)
{
    char path[PATH_MAX];
    size_t size;
    snprintf(path, sizeof(path), "%s/" VRRP_CONFIGURATION, vrrp->folder);
    AUTO_FREE char *data = file_read_at(AT_FDCWD, path, text->length, &size);
    return data && size == text->length && !memcmp(data, text->text, size);
}

static void note_groups(struct vrrp *vrrp)
{
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, VRRP_GROUP, entry)
        CHILDREN(entry->node, "member", member) {
            struct vrrp_item *item =
                vrrp_states_find(&vrrp->states, false, lyd_get_value(member), false);
            if (item)
                snprintf(item->member_of, sizeof(item->member_of), "%s",
                         leaf_value(entry->node, "name"));
        }
    vrrp_states_link(&vrrp->states);
}

/* Copy the configured multicast group addresses into vrrp->states. */
static void note_addresses(struct vrrp *vrrp)
{
    const struct lyd_node *top = lookup_container(vrrp->backend->schema, vrrp->running, VRRP_TOP);
    static const char *const leaves[] = {"multicast-group", "multicast-group-ipv6"};
    for (size_t i = 0; i < 2; i++)
        snprintf(vrrp->states.groups[i], sizeof(vrrp->states.groups[i]), "%s",
                 leaf_value_or(top, leaves[i], ""));
}

static struct vrrp_settings read_settings(const struct lyd_node *node)
{
    return (struct vrrp_settings){.priority = (int)leaf_number(node, "priority"),
                                  .preempts = leaf_flag(node, "preempt/enabled"),
                                  .tracks_readiness = leaf_flag(node, "track-readiness"),
                                  .has_header = leaf_is(node, "authentication/type", "header"),
                                  .tracks = vrrp_tracks_any(node),
                                  .tracks_program = child_node(node, "track-script") ||
                                                    child_node(node, "track-process"),
                                  .preempt_ms = vrrp_microseconds(node, "preempt/hold-time") / 1000,
                                  .interval_ms = vrrp_interval_ms(node),
                                  .down_ms = vrrp_down_ms(node)};
}

/* Give each item its entry of vrrp->running. */
static void note_nodes(struct vrrp *vrrp)
{
    const struct lyd_node *top = lookup_container(vrrp->backend->schema, vrrp->running, VRRP_TOP);
    const bool has_fifo = leaf_value(top, "notify-fifo") || child_node(top, "further-fifo");
    vrrp->has_unicast = false;
    for (size_t i = vrrp->states.count; i-- > 0;) { /* backwards: each group before its members */
        struct vrrp_item *item = &vrrp->states.items[i];
        item->node = lookup_node(vrrp->backend->schema, vrrp->running,
                                 item->group ? VRRP_GROUP : VRRP_INSTANCE, item->name);
        item->settings = read_settings(item->node);
        vrrp->has_unicast |= child_node(item->node, "unicast-peer") != NULL;
        item->notifies = has_fifo || leaf_value(item->node, "notify-master") ||
                         leaf_value(item->node, "notify-any");
        item[item->to_group].notifies |= item->notifies;
    }
    vrrp_listener_forget(vrrp);
}

void vrrp_note_configured(struct vrrp *vrrp)
{
    static const char *const lists[] = {VRRP_INSTANCE, VRRP_GROUP};
    uv_mutex_lock(&vrrp->states.lock);
    for (size_t i = 0; i < vrrp->states.count; i++)
        vrrp->states.items[i].configured = false;
    for (size_t list = 0; list < 2; list++) {
        EACH_ENTRY(vrrp->backend->schema, vrrp->running, lists[list], entry) {
            const char *name = leaf_value(entry->node, "name");
            struct vrrp_item *item = vrrp_states_find(&vrrp->states, list == 1, name, true);
            /*
             * Reload the operator's order, because a rollback may have restored a removed instance.
             */
            if (!list && vrrp->orders)
                item->order = vrrp_order_in_force(vrrp, name);
            item->configured = item->due = true;
            *item->member_of = '\0';
        }
    }
    note_groups(vrrp);
    note_addresses(vrrp);
    uv_mutex_unlock(&vrrp->states.lock);
    note_nodes(vrrp);
    for (size_t i = 0; i < vrrp->states.count; i++) {
        const struct vrrp_item *item = &vrrp->states.items[i];
        if (item->configured)
            continue;
        vrrp_file_remove(vrrp->folder, item->group ? VRRP_GROUP_ORDER : VRRP_ORDER, item->name);
        vrrp_tell_gone(vrrp, item);
    }
    vrrp_states_tidy(&vrrp->states);
    vrrp->sights_told = false;
    vrrp_listener_forget(vrrp);
    vrrp_listener_wake(vrrp);
    vrrp_heartbeat_wake(vrrp);
}

/*
 * Record whether an instance is enabled. The agent resets the state of a disabled instance itself,
 * because keepalived reports nothing for an instance that has left its configuration.
 */
static void note_enabled(struct vrrp *vrrp, const struct lyd_node *instance)
{
    struct vrrp_item *item =
        vrrp_states_find(&vrrp->states, false, leaf_value(instance, "name"), false);
    enum vrrp_state before;
    if (!item)
        return;
    uv_mutex_lock(&vrrp->states.lock);
    item->disabled = !leaf_flag(instance, "enabled");
    item->due = true;
    uv_mutex_unlock(&vrrp->states.lock);
    vrrp->sights_told = false;
    if (item->disabled && vrrp_states_reset(&vrrp->states, item, &before))
        vrrp_tell(vrrp, item, before);
    if (item->disabled)
        item->hold = (struct vrrp_hold){0};
    else if (item->state == VRRP_INITIALIZE && !item->hold.inherited)
        vrrp_hold_begin_learning(item);
}

/*
 * Call note_enabled() for each added or changed instance, or for all instances if `changes` is
 * NULL.
 */
static void note_all_enabled(struct vrrp *vrrp, const struct change_set *changes)
{
    const struct unit *unit = schema_unit_find(vrrp->backend->schema, VRRP_INSTANCE);
    if (!changes)
        EACH_ENTRY(vrrp->backend->schema, vrrp->running, VRRP_INSTANCE, entry)
            note_enabled(vrrp, entry->node);
    for (size_t i = 0; changes && i < changes->count; i++)
        if (changes->changes[i].unit == unit && changes->changes[i].after)
            note_enabled(vrrp, changes->changes[i].after->node);
}

static void set_running(struct vrrp *vrrp, const struct snapshot *running)
{
    struct snapshot *before = vrrp->running;
    vrrp->running = snapshot_ref(running);
    note_nodes(vrrp);
    snapshot_unref(before);
}

/*
 * Return whether the changes may add or remove instances or sync groups. That is assumed unless all
 * of them only edit existing instances.
 */
static bool is_about_which(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (!change->before || !change->after || strcmp(change->unit->path, VRRP_INSTANCE) != 0)
            return true;
    }
    return false;
}

bool vrrp_obey(struct vrrp *vrrp, const struct snapshot *running, const struct vrrp_text *text,
               const struct change_set *changes)
{
    bool news = !is_written(vrrp, text);
    if (news && !write_configuration(vrrp, text))
        return false;
    if (news || !text->needed)
        vrrp_static_routes_withdraw(vrrp, text->needed ? running : NULL);
    set_running(vrrp, running);
    if (!changes || is_about_which(changes))
        vrrp_note_configured(vrrp);
    note_all_enabled(vrrp, changes);
    vrrp_holds_write(vrrp);
    vrrp_own_write(vrrp, changes);
    vrrp->no_instances = !text->instances;
    if (!text->needed) {
        vrrp_process_end(&vrrp->process);
        /* If keepalived still runs, it may hang, so backend.c reports "up" only after its exit. */
        if (!vrrp->process.pid)
            backend_report_up(vrrp->backend);
    } else {
        if (vrrp_process_want(&vrrp->process) && news)
            vrrp_process_reload(&vrrp->process);
        vrrp_process_account(&vrrp->process);
    }
    vrrp->look_due = 0;
    vrrp->interfaces_changed = true; /* The text may be as old as the commit's dry run. */
    vrrp_observe(vrrp);
    vrrp->rewritten |= news && !changes; /* A link may have returned while no agent ran. */
    return true;
}

void vrrp_rewrite(struct vrrp *vrrp, const struct vrrp_text *text)
{
    if (!text->needed || (is_written(vrrp, text) && !vrrp->interface_deleted))
        return;
    if (!write_configuration(vrrp, text)) {
        log_error(AREA_VRRP, "cannot write %s/" VRRP_CONFIGURATION ": %s", vrrp->folder,
                  strerror(errno));
        return;
    }
    log_notice(AREA_VRRP, "reloading keepalived, as an interface or its address has changed");
    vrrp->rewritten = true;
    vrrp_process_reload(&vrrp->process);
    vrrp_process_account(&vrrp->process);
}

/*
 * Renames of instances and sync groups. keepalived identifies an instance by its interface and
 * router ID, so a renamed instance keeps its state.
 */

/*
 * Move the state of an instance or sync group to its new name. The track_file with the old name is
 * not deleted, because keepalived would then act as if an operator's order (such as a fail-over)
 * had ended.
 */
static void rename_item(struct vrrp *vrrp, const struct entry *from, const struct entry *to)
{
    const bool group = !strcmp(from->unit->path, RENAMES_SYNC_GROUP);
    struct vrrp_states *states = &vrrp->states;
    uv_mutex_lock(&states->lock);
    struct vrrp_item *new = vrrp_states_find(states, group, leaf_value(to->node, "name"), true);
    struct vrrp_item *old = vrrp_states_find(states, group, leaf_value(from->node, "name"), false);
    struct vrrp_item gone = {0};
    if (old) {
        gone = *new = *old;
        snprintf(new->name, sizeof(new->name), "%s", leaf_value(to->node, "name"));
        new->filed = old->configured = false;
    } else {
        new->configured = true;
    }
    uv_mutex_unlock(&states->lock);
    vrrp_states_tidy(states);
    vrrp_listener_forget(vrrp);
    if (!*gone.name)
        return;
    vrrp_tell_renamed(vrrp, &gone);
    /*
     * Publish the role under the new name again. It may have changed since the other backends
     * copied it from the old name.
     */
    if ((new = vrrp_states_find(states, group, leaf_value(to->node, "name"), false)))
        vrrp_tell_deposed(vrrp, new, new->deposed);
}

/*
 * Move the state of all instances and sync groups that the changes rename.
 * @param back Move the state back to the names from before the changes.
 */
static void rename_items(struct vrrp *vrrp, const struct change_set *changes, bool back)
{
    struct change_set joined;
    renames_join(changes, &joined);
    for (size_t i = 0; i < joined.count; i++) {
        const struct change *change = &joined.changes[i];
        if (change_is_rename(change) && strcmp(change->unit->path, RENAMES_SERVER) != 0)
            rename_item(vrrp, back ? change->after : change->before,
                        back ? change->before : change->after);
    }
    change_set_free(&joined);
}

/* The steps of a transaction. */

void vrrp_apply(struct backend *backend, struct backend_step *step)
{
    struct vrrp *vrrp = backend->data;
    struct vrrp_plan *plan = step->plan;
    enum outcome outcome = DONE;
    if (plan->stuck)
        step->notes =
            xstrdup("keepalived is stopped or hangs, and has not taken the change yet.\n");
    rename_items(vrrp, step->changes, false);
    if (!vrrp_obey(vrrp, step->changes->after, &plan->text, step->changes)) {
        outcome = fail(&step->error, TAG_OPERATION_FAILED, NULL, "Cannot write %s/%s: %s.",
                       vrrp->folder, VRRP_CONFIGURATION, strerror(errno));
        rename_items(vrrp, step->changes, true);
        vrrp_note_configured(vrrp);
    } else {
        notify_fifos_swap(&vrrp->copies, &plan->copies);
    }
    step_done(step, outcome);
}

void vrrp_revert(struct backend *backend, struct backend_step *step)
{
    struct vrrp *vrrp = backend->data;
    struct vrrp_plan *plan = step->plan;
    struct vrrp_text text;
    notify_fifos_swap(&vrrp->copies, &plan->copies);
    enum outcome outcome = vrrp_text_make(vrrp, step->changes->before, &text, &step->error);
    if (outcome == DONE)
        rename_items(vrrp, step->changes, true);
    if (outcome == DONE && !vrrp_obey(vrrp, step->changes->before, &text, NULL))
        outcome = fail(&step->error, TAG_OPERATION_FAILED, NULL, "Cannot write %s/%s: %s.",
                       vrrp->folder, VRRP_CONFIGURATION, strerror(errno));
    vrrp_text_clear(&text);
    step_done(step, outcome);
}
