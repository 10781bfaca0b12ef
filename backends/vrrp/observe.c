/*
 * Gathers the observed VRRP state, has vrrp_judge() derive the conditions (such as faults), and
 * publishes them.
 *
 * An instance or group is evaluated when its flag `due` is set, which happens after it has changed
 * and after each state dump of keepalived. While it has a condition that may end without an event,
 * a timer repeats the evaluation.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/conditions.h"
#include "agent/group/group.h"
#include "agent/readiness/outage.h"
#include "backends/vrrp/judge.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/moves.h"
#include "backends/vrrp/vrrp.h"
#include "base/milliseconds.h"

#define AGAIN_MS 1000

/* The states count as current for this long after keepalived's last answer. */
#define FRESH_MS 30000

/*
 * How long the alarm about a second master lasts. Two masters that hear each other resolve the
 * conflict at once, but the alarm should stay long enough to be noticed.
 */
#define RIVAL_MS 10000

/*
 * After a fail-over, the new master counts as lost if it has sent no advertisement for this time
 * plus four advertisement intervals.
 */
#define SUCCESSOR_MS 10000

static enum vrrp_engine find_engine(const struct vrrp *vrrp)
{
    if (vrrp->unanswered >= VRRP_UNANSWERED_MAX)
        return VRRP_ENGINE_SILENT;
    if (!vrrp->process.wanted)
        return VRRP_ENGINE_UNUSED;
    /* Without instances, no condition of an instance shows that keepalived has not begun. */
    if (vrrp->process.pid && (vrrp->has_answered || !vrrp->no_instances))
        return VRRP_ENGINE_RUNNING;
    return vrrp->failed ? VRRP_ENGINE_DOWN : VRRP_ENGINE_STARTING;
}

/*
 * Add to `seen` what follows from the item's sync group. The members move together, so an
 * operator's fail-over order on one member applies to all.
 */
static void observe_group(const struct vrrp_item *item, struct vrrp_observation *seen)
{
    bool enabled = false;
    EACH_IN_SYNC_GROUP(item, member) {
        if (member->group)
            continue;
        enabled = enabled || !member->disabled;
        if (!seen->fail_over && member->order.kind == VRRP_ORDER_FAIL_OVER)
            seen->fail_over = &member->order;
    }
    seen->disabled = seen->disabled || !enabled;
}

/*
 * Derive the conditions (such as faults) from the observed state, and publish them.
 * @return Whether a condition may end without an event, so that the evaluation must be repeated.
 */
static bool publish(struct vrrp *vrrp, const char *scope, const struct vrrp_observation *seen,
                    struct judgement *judgement)
{
    bool unsettled = false;
    vrrp_judge(seen, judgement);
    for (size_t i = 0; i < judgement->count; i++)
        unsettled = unsettled || judgement->conditions[i].delay;
    conditions_publish(vrrp->backend->agent, scope, judgement);
    return unsettled;
}

/* Return an instance's mask of enum sight. A working backup hears a master. */
static unsigned find_sight(const struct vrrp_observation *seen, uint64_t now)
{
    const struct vrrp_item *item = seen->item;
    if (item->state != VRRP_FAULT && !vrrp_is_stuck(item))
        return item->state == VRRP_MASTER || item->state == VRRP_BACKUP ? SIGHT_SERVED : 0;
    const uint64_t limit = AGAIN_MS + 2 * item->settings.interval_ms;
    if (seen->fail_over)
        return SIGHT_IDLE | (*item->successor && now - item->heard_at >= limit ? SIGHT_DOWN : 0);
    const unsigned unable = item->fault_may_pass || item->deposed ? 0 : SIGHT_UNABLE;
    if (item->overheard_at && now - item->overheard_at < limit)
        return SIGHT_SERVED | unable;
    if (vrrp_is_stuck(item))
        return SIGHT_DOWN | SIGHT_UNABLE;
    return (item->link_failed ? SIGHT_DOUBT : SIGHT_DOWN) | unable;
}

/*
 * Evaluate the health of one instance or group, and publish its conditions.
 * @param seen The observed state that is common to all instances and groups.
 */
static void publish_item(struct vrrp *vrrp, struct vrrp_item *item, struct vrrp_observation seen)
{
    const uint64_t now = uv_now(vrrp->backend->loop);
    if (item->fail_over_ended)
        vrrp_note_fault(vrrp, item, true);
    item->fail_over_ended = false;
    seen.item = item;
    seen.node = item->node;
    seen.disabled = item->disabled;
    seen.fail_over = item->order.kind == VRRP_ORDER_FAIL_OVER ? &item->order : NULL;
    seen.rivals_unknown = now - vrrp->started < RIVAL_MS;
    const bool succeeded = seen.fail_over && *item->successor;
    seen.successor_silent =
        succeeded && now - item->heard_at > SUCCESSOR_MS + 4 * item->settings.interval_ms;
    if (seen.successor_silent)
        vrrp_tell_master_silent(vrrp, item, true);
    if (item->group || *item->member_of)
        observe_group(item, &seen);
    if (!item->group) {
        const struct ifaddrs *links = seen.links ? seen.links->list : NULL;
        if (item->settings.tracks)
            vrrp_tracked_add(vrrp, links, seen.node, &seen.tracked);
        vrrp_tracked_add(vrrp, links, vrrp_sync_group_node(item), &seen.tracked);
        item->has_tracked_failure = *seen.tracked.failures.text;
        item->has_tracked_fault = seen.tracked.fault_count;
    }
    if (*item->rival && now - item->rival_heard >= RIVAL_MS) {
        *item->rival = '\0';
        item->rival_since = 0;
    }
    const char *successor = succeeded && !seen.successor_silent ? item->successor : NULL;
    if (!item->group)
        group_set_standby(vrrp->backend->agent->group, item->name,
                          item->state == VRRP_BACKUP && !vrrp_is_stuck(item) ? item->master
                                                                             : successor);
    const unsigned sight = find_sight(&seen, now);
    vrrp->sights_told &= item->sight == sight;
    item->sight = sight;
    item->due = false;
    item->unsettled =
        seen.node && (publish(vrrp, vrrp_item_path(item).text, &seen,
                              &(struct judgement){.table = &vrrp_conditions}) ||
                      *item->rival || seen.rivals_unknown || succeeded || vrrp_is_stuck(item) ||
                      (item->state == VRRP_FAULT && !item->link_failed));
}

static void tell_sights(struct vrrp *vrrp)
{
    json_t *sights = json_object();
    for (size_t i = 0; i < vrrp->states.count; i++) {
        const struct vrrp_item *item = &vrrp->states.items[i];
        if (!item->group && !item->disabled)
            json_object_set_new(sights, item->name, json_integer(item->sight));
    }
    vrrp->sights_told = true;
    readiness_set_sights(vrrp->backend->agent, SERVICE_INSTANCE, sights);
}

static void on_again(uv_timer_t *timer)
{
    struct vrrp *vrrp = timer->data;
    for (size_t i = 0; i < vrrp->states.count; i++)
        vrrp->states.items[i].due |= vrrp->states.items[i].unsettled;
    vrrp_observe(vrrp);
}

void vrrp_observe(struct vrrp *vrrp)
{
    const struct schema *schema = vrrp->backend->schema;
    const struct lyd_node *top = lookup_container(schema, vrrp->running, VRRP_TOP);
    struct vrrp_observation seen = {
        .engine = find_engine(vrrp),
        .late = vrrp_hangs(vrrp) ||
                (vrrp->awaited && milliseconds_now() - vrrp->awaited > VRRP_LATE_MS),
        .foreign = vrrp_process_foreign(&vrrp->process),
        .startup_delay = leaf_number(top, "startup-delay"),
        .statics = lookup_list(schema, vrrp->running, VRRP_STATIC)};
    CLEANUP(node_addresses_clear) struct node_addresses links = {0};
    bool any = seen.statics.count;
    for (size_t i = 0; i < vrrp->states.count; i++)
        any = any || vrrp->states.items[i].due;
    if (any && node_addresses_read(&links))
        seen.links = &links;
    struct judgement engine = {
        .table = &vrrp_conditions,
        .topic = VRRP_TOPIC_ENGINE,
        .fresh_until = seen.engine == VRRP_ENGINE_RUNNING ? vrrp->answered + FRESH_MS : 0};
    bool unsettled = publish(vrrp, VRRP_TOP, &seen, &engine) || vrrp->awaited;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (item->due)
            publish_item(vrrp, item, seen);
        unsettled = unsettled || item->unsettled;
    }
    if (!vrrp->sights_told)
        tell_sights(vrrp);
    if (unsettled && !uv_is_active((uv_handle_t *)&vrrp->again))
        uv_timer_start(&vrrp->again, on_again, AGAIN_MS, 0);
}

void vrrp_observe_all(struct vrrp *vrrp)
{
    for (size_t i = 0; i < vrrp->states.count; i++)
        vrrp->states.items[i].due = true;
    vrrp_observe(vrrp);
}

void vrrp_observe_hearing(struct vrrp *vrrp)
{
    bool changed = false;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (item->group || item->cut_off == vrrp_is_cut_off(vrrp, item))
            continue;
        item->cut_off = !item->cut_off;
        item->due = changed = true;
    }
    if (!changed)
        return;
    vrrp_observe(vrrp);
    readiness_review(vrrp->backend->agent);
}

void vrrp_observe_open(struct vrrp *vrrp)
{
    uv_timer_init(vrrp->backend->loop, &vrrp->again);
    vrrp->again.data = vrrp;
    uv_update_time(vrrp->backend->loop);
    vrrp->started = uv_now(vrrp->backend->loop);
}

void vrrp_rival_heard(struct vrrp *vrrp, struct vrrp_item *item, const char *text)
{
    const bool news = !*item->rival;
    item->rival_heard = uv_now(vrrp->backend->loop);
    if (news)
        item->rival_brief_until = item->rival_heard + VRRP_SETTLED_MS;
    if (news && !item->deposed && vrrp_hangs(vrrp))
        vrrp_leftovers_remove(vrrp);
    if (item->deposed)
        return;
    snprintf(item->rival, sizeof(item->rival), "%s", text);
    if (!news)
        return;
    log_warning(AREA_VRRP, "instance %s: another node is master, too", item->name);
    item->due = true;
    vrrp_observe(vrrp);
}
