/*
 * Make VRRP instances follow the node's readiness (hold.h) and its maintenance mode.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/node/neighbour_table.h"
#include "agent/readiness/evidence.h"
#include "agent/replica/peers.h"
#include "agent/steering/standing.h"
#include "backends/vrrp/hold.h"
#include "backends/vrrp/judge.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/model/sync.h"
#include "backends/vrrp/moves.h"
#include "backends/vrrp/vrrp.h"
#include "base/milliseconds.h"

#define AGAIN_MS 200

/*
 * Return the newer of the backend's and the agent's running configuration. The backend's copy is
 * newer while a commit that changes VRRP is in progress. It is older after a commit that changed
 * only IPVS directors.
 */
static const struct snapshot *newest(const struct vrrp *vrrp)
{
    const struct snapshot *stored = vrrp->backend->agent->running;
    return atomic_load(&vrrp->backend->changed) == INT64_MAX ? vrrp->running : stored;
}

static struct vrrp_hold_facts gather(const struct vrrp *vrrp, const struct vrrp_item *item,
                                     struct heard_links *links)
{
    const struct vrrp_isolation *isolation = &item->hold.isolation;
    struct agent *agent = vrrp->backend->agent;
    const struct lyd_node *node = item->node;
    const enum connection_table_progress table = connection_table_get_progress(agent);
    const bool is_interrupted =
        table == CONNECTION_TABLE_BEHIND || table == CONNECTION_TABLE_SILENT;
    struct vrrp_hold_facts facts = {
        .allowed = true,
        .priority = item->settings.priority,
        .preempts = item->settings.preempts,
        .tracks = item->settings.tracks_readiness,
        .preempt_ms = item->settings.preempt_ms,
        .interval_ms = item->settings.interval_ms,
        .learning_ms = item->hold.learning || isolation->active || is_interrupted
                           ? vrrp_sync_learning_ms(agent->schema, newest(vrrp))
                           : 0,
        .table = item->hold.learning_since || is_interrupted ? table : CONNECTION_TABLE_UNANSWERED,
        .has_standby = connection_table_has_standby(agent),
        .has_volume = isolation->active && vrrp_has_volume(agent->schema, newest(vrrp), item->name),
        .link_works = isolation->since && !isolation->link_since &&
                      heard_links_have(links, leaf_value_or(node, "interface", "")),
        .now = uv_now(&agent->loop)};
    if (!replica_in_group(agent))
        return facts;
    facts.allowed = readiness_allows(agent, SERVICE_INSTANCE, item->name, facts.tracks);
    facts.readiness = readiness_get(agent, SERVICE_INSTANCE, item->name).binding;
    facts.peers = readiness_peers(agent, SERVICE_INSTANCE, item->name);
    return facts;
}

static void tell_hold(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    const char *reason = readiness_get(vrrp->backend->agent, SERVICE_INSTANCE, item->name).reason;
    log_notice(AREA_VRRP, "instance %s %s, as this node is not ready: %s", item->name,
               item->hold.steps_down ? "gives its addresses away" : "does not preempt", reason);
}

/*
 * Decide again whether an instance is held at the lowest priority. Return whether the decision may
 * change merely because time passes.
 */
static bool update(struct vrrp *vrrp, struct vrrp_item *item, struct heard_links *links)
{
    const struct vrrp_hold before = item->hold;
    const struct vrrp_hold_facts facts = gather(vrrp, item, links);
    const bool unsettled = vrrp_hold_update(item, &facts);
    if (item->hold.learning_since && item->hold.learning_since != before.learning_since)
        connection_table_ask(vrrp->backend->agent);
    item->due |= before.learning != item->hold.learning || before.stranger != item->hold.stranger ||
                 before.has_part != item->hold.has_part || before.is_behind != item->hold.is_behind;
    if (item->hold.barred && !before.barred && facts.readiness == READINESS_NOT &&
        item->order.kind != VRRP_ORDER_FAIL_OVER)
        tell_hold(vrrp, item);
    return unsettled;
}

static void on_changed(void *arg)
{
    struct vrrp *vrrp = arg;
    bool due = false;
    /* The checks of a move may have taken so long that new connections no longer follow. */
    if (readiness_off_duty(vrrp->backend->agent) && !vrrp->off_duty_since)
        connection_table_send(vrrp->backend->agent, NULL, NULL);
    vrrp_orders_follow_duty(vrrp);
    vrrp_holds_write(vrrp);
    for (size_t i = 0; i < vrrp->states.count; i++)
        due |= vrrp->states.items[i].due;
    if (!due)
        return;
    vrrp_observe(vrrp);
    readiness_review(vrrp->backend->agent);
}

static void on_again(uv_timer_t *timer)
{
    vrrp_listener_read(timer->data);
    on_changed(timer->data);
}

static bool exchanges_tables(const struct vrrp *vrrp)
{
    return connection_table_get_progress(vrrp->backend->agent) != CONNECTION_TABLE_UNUSED;
}

/* Publish whether an instance is about to preempt, so that the master sends its connections. */
static void publish_preemption(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    const int priority =
        item->order.kind == VRRP_ORDER_PRIORITY ? item->order.value : item->settings.priority;
    const bool preempts = item->state == VRRP_BACKUP && !item->hold.held &&
                          item->order.kind != VRRP_ORDER_FAIL_OVER &&
                          item->heard_priority < priority && item->settings.preempts;
    standing_set(vrrp->backend->agent, STANDING_PREEMPTS, item->name,
                 preempts ? (int)item->settings.preempt_ms : -1);
}

void vrrp_holds_write(struct vrrp *vrrp)
{
    const bool in_group = replica_in_group(vrrp->backend->agent);
    struct heard_links links = {0};
    bool unsettled = false;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (!item->group && !item->disabled &&
            (in_group || item->hold.held || item->hold.learning || item->hold.isolation.active ||
             exchanges_tables(vrrp)))
            unsettled |= update(vrrp, item, &links);
        if (!item->group && in_group)
            vrrp_reclaim_clients(vrrp, item);
        if (!item->group && exchanges_tables(vrrp))
            publish_preemption(vrrp, item);
    }
    free(links.indices);
    vrrp_orders_write(vrrp);
    if (unsettled && !uv_is_active((uv_handle_t *)&vrrp->holds))
        uv_timer_start(&vrrp->holds, on_again, AGAIN_MS, 0);
}

void vrrp_holds_review(struct vrrp *vrrp)
{
    uv_timer_start(&vrrp->holds, on_again, 0, 0);
}

void vrrp_holds_begin(struct vrrp *vrrp)
{
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        vrrp_hold_begin_learning(item);
        item->hold.stranger = !item->group;
        item->hold.stranger_heard = 0;
        item->hold.isolation = (struct vrrp_isolation){.active = !item->group};
    }
    vrrp_holds_write(vrrp);
}

void vrrp_hold_note_state(struct vrrp *vrrp, struct vrrp_item *item, enum vrrp_state before,
                          const char *cause)
{
    const struct schema *schema = vrrp->backend->schema;
    const bool lost_link = !item->group && item->state == VRRP_FAULT && !strcmp(cause, "interface");
    const char *link = lost_link ? vrrp_sync_interface(schema, newest(vrrp), item->name) : NULL;
    item->changed_at = milliseconds_now();
    if (lost_link)
        item->hold.isolation = (struct vrrp_isolation){
            .active = true, .lost_link = true, .was_master = before == VRRP_MASTER};
    if (link && leaf_is(item->node, "interface", link))
        vrrp_hold_begin_learning(item);
    readiness_review(vrrp->backend->agent);
    if (lost_link || item->hold.learning || item->hold.held || item->hold.inherited ||
        exchanges_tables(vrrp))
        vrrp_holds_review(vrrp);
}

/* Only a state dump shows a failed script of an instance whose priority cannot change. */
static bool refresh(void *arg, const struct readiness_question *question)
{
    vrrp_listener_read(arg);
    vrrp_observe_hearing(arg);
    return vrrp_account_since(arg, question->since);
}

static bool is_master_silent(void *arg, const char *instance)
{
    struct vrrp *vrrp = arg;
    return standing_get(vrrp->backend->agent, STANDING_MASTER_SILENT, instance, 0) ||
           vrrp_hears_no_master(vrrp, instance);
}

/* A master that has just heard another master does not know yet whether that one gives way. */
static void add_evidence(void *arg, json_t *findings)
{
    const struct vrrp *vrrp = arg;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        const struct vrrp_item *item = &vrrp->states.items[i];
        const bool is_lasting = *item->rival && item->rival_heard >= item->rival_brief_until;
        if (item->state != VRRP_MASTER || is_lasting ||
            uv_now(vrrp->backend->loop) > item->rival_expires)
            continue;
        AUTO_FREE char *path = xformat(VRRP_INSTANCE "[name='%s']", item->name);
        evidence_add(findings, "rival",
                     (struct evidence_finding){EVIDENCE_AWAITED, path, "Another master was heard.",
                                               END_BY_ENGINE});
    }
}

void vrrp_holds_open(struct vrrp *vrrp)
{
    uv_timer_init(vrrp->backend->loop, &vrrp->holds);
    vrrp->holds.data = vrrp;
    vrrp->readiness = (struct readiness_follower){.changed = on_changed,
                                                  .refresh = refresh,
                                                  .is_master_silent = is_master_silent,
                                                  .add_evidence = add_evidence,
                                                  .arg = vrrp};
    readiness_follow(vrrp->backend->agent, &vrrp->readiness);
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        const bool held =
            !item->group &&
            vrrp_file_has(vrrp->folder, *item->member_of ? VRRP_GROUP_ORDER : VRRP_ORDER,
                          *item->member_of ? item->member_of : item->name, VRRP_ORDER_HELD);
        item->hold = (struct vrrp_hold){.inherited = !item->group,
                                        .held = held,
                                        .barred = held,
                                        .learning = held,
                                        .stranger = held,
                                        .isolation.active = held};
    }
}
