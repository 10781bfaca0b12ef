/*
 * A report lists the sender's unfinished drains with their connections:
 *
 *     {"reals": {TARGET: N}, "hosts": {ADDRESS: N}, "question": N, "answers": {MEMBER: N}}
 *
 * Its "cut" and "moved", each {TARGET: N}, have what drains and removals have lost. stays.h adds
 * two more objects.
 *
 * A drain that a report lacks has either ended, or not begun yet. So each drain that begins raises
 * the sender's question, and a report counts for that drain only if it answers the question. The
 * order itself has reached the other member by then, because the ring keeps the order of messages.
 */
#include "agent/steering/progress.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/orders/term.h"
#include "agent/readiness/assess.h"
#include "agent/steering/connection_sync.h"
#include "agent/steering/internal.h"
#include "agent/steering/stays.h"

#define INSTANCES "/noria-vrrp:vrrp/instance"

/* How often the connections and the members are looked at, while there is any drain. */
#define LOOK_MS 1000

/* How long after its start a member counts on the reports of the others. */
constexpr uint64_t FIRST_REPORT_NS = 30'000'000'000;

static const char *const keys[] = {[ORDER_ON_HOST] = "hosts", [ORDER_ON_REAL] = "reals"};

void progress_soon(struct steering *steering)
{
    steering->progress.due = true;
    steering_soon(steering);
}

int64_t progress_ask(struct steering *steering)
{
    progress_soon(steering);
    return ++steering->progress.question;
}

void progress_meet(struct steering *steering)
{
    json_decref(steering->progress.sent);
    steering->progress.sent = NULL;
    progress_soon(steering);
}

static struct progress_peer *find_peer(struct group_progress *progress, uint32_t id)
{
    for (size_t i = 0; i < progress->peer_count; i++)
        if (progress->peers[i].member.id == id)
            return &progress->peers[i];
    return NULL;
}

static void forget_reports(struct group_progress *progress)
{
    for (size_t i = 0; i < progress->peer_count; i++)
        json_decref(progress->peers[i].report);
    progress->peer_count = 0;
}

static void follow_members(struct steering *steering)
{
    struct group_progress *progress = &steering->progress;
    struct group *group = steering->agent->group;
    struct group_member members[GROUP_MEMBERS_MAX];
    struct progress_peer peers[GROUP_MEMBERS_MAX];
    const size_t all = group ? group_members(group, members) : 0;
    const char *self = "";
    size_t count = 0;
    for (const struct group_member *member = members; member < members + all; member++) {
        const struct progress_peer *known = find_peer(progress, member->id);
        const bool silent = !member->present || group_member_hangs(group, member->id);
        if (member->id == group_self(group))
            self = member->name;
        else
            peers[count++] =
                (struct progress_peer){.member = *member,
                                       .heard = !silent,
                                       .may_forward = silent && group_has_unheard_master(group),
                                       .report = known ? json_incref(known->report) : NULL,
                                       .answered = known ? known->answered : 0};
    }
    uv_mutex_lock(&steering->lock);
    forget_reports(progress);
    memcpy(progress->peers, peers, count * sizeof(*peers));
    progress->peer_count = count;
    snprintf(progress->self, sizeof(progress->self), "%s", self);
    uv_mutex_unlock(&steering->lock);
}

/* Reporting. */

static void add_loss(json_t *report, const char *target, struct steering_loss loss)
{
    if (loss.cut)
        json_object_set_new(json_object_get(report, "cut"), target,
                            json_integer((json_int_t)loss.cut));
    if (loss.moved)
        json_object_set_new(json_object_get(report, "moved"), target,
                            json_integer((json_int_t)loss.moved));
}

/* Add the real servers that drain. Return whether any has a drain, even a finished one. */
static bool list_reals(const struct steering *steering, json_t *report)
{
    char target[ORDER_TARGET_SIZE];
    bool any = false;
    EACH_ORDERED(&steering->table, record) {
        const struct steering_order *order = record->order;
        const bool drains = order->kind == STEERING_ORDER_DRAIN && !order->drained;
        any |= order->kind == STEERING_ORDER_DRAIN;
        if (!drains && !order->loss.cut && !order->loss.moved)
            continue;
        const struct steering_key key = steering_record_key(record);
        steering_target_of_key(&key, target);
        if (drains)
            json_object_set_new(json_object_get(report, keys[ORDER_ON_REAL]), target,
                                json_integer(record->connections));
        add_loss(report, target, order->loss);
    }
    return any;
}

/* Add the hosts that drain. Return whether any has a drain, even a finished one. */
static bool list_hosts(const struct steering *steering, json_t *report)
{
    for (const struct steering_selector *host = NULL; (host = hosts_next_drain(steering, host));) {
        const struct drain_progress own = hosts_own_progress(steering, host).sum;
        if (!own.drained)
            json_object_set_new(json_object_get(report, keys[ORDER_ON_HOST]), host->word,
                                json_integer(own.connections));
        if (host->loss.cut || host->loss.moved)
            add_loss(report, host->word, own.loss);
    }
    return hosts_next_drain(steering, NULL);
}

static json_t *list_answers(const struct group_progress *progress)
{
    json_t *answers = json_object();
    for (size_t i = 0; i < progress->peer_count; i++)
        json_object_set(answers, progress->peers[i].member.name,
                        json_object_get(progress->peers[i].report, "question"));
    return answers;
}

static void on_timer(uv_timer_t *timer)
{
    progress_soon(timer->data);
}

json_t *progress_turn(struct steering *steering)
{
    struct group_progress *progress = &steering->progress;
    if (!progress->due)
        return NULL;
    progress->due = false;
    follow_members(steering);
    if (!progress->peer_count)
        return NULL;
    const bool has_adopted = stays_adopt(steering);
    json_t *report = json_pack("{s{} s{} s{} s{} sI so}", "cut", "moved", keys[ORDER_ON_REAL],
                               keys[ORDER_ON_HOST], "question", (json_int_t)progress->question,
                               "answers", list_answers(progress));
    const bool has_reals = list_reals(steering, report), has_hosts = list_hosts(steering, report);
    if (stays_report(steering, report) || has_reals || has_hosts || has_adopted)
        uv_timer_start(steering->look, on_timer, LOOK_MS, 0);
    const bool same = json_equal(report, progress->sent);
    json_decref(progress->sent);
    progress->sent = report;
    return same ? NULL : report;
}

static void raise_to(uint64_t *count, const json_t *counts, const char *target)
{
    const json_int_t other = json_integer_value(json_object_get(counts, target));
    if (other > 0 && (uint64_t)other > *count)
        *count = (uint64_t)other;
}

static void raise_loss(struct steering_loss *loss, const json_t *report, const char *target)
{
    raise_to(&loss->cut, json_object_get(report, "cut"), target);
    raise_to(&loss->moved, json_object_get(report, "moved"), target);
}

/* The other member may forget a removed server before this one has finished with it. */
static void keep_losses(struct steering *steering, const json_t *report)
{
    char target[ORDER_TARGET_SIZE];
    if (!json_object_size(json_object_get(report, "cut")) &&
        !json_object_size(json_object_get(report, "moved")))
        return;
    EACH_ORDERED(&steering->table, record) {
        const struct steering_key key = steering_record_key(record);
        if (!record->order->leaves)
            continue;
        steering_target_of_key(&key, target);
        raise_loss(&record->order->loss, report, target);
    }
}

void progress_take(struct steering *steering, uint32_t sender, json_t *report)
{
    struct group_progress *progress = &steering->progress;
    follow_members(steering);
    struct progress_peer *peer = find_peer(progress, sender);
    const int64_t answered =
        json_integer_value(json_object_get(json_object_get(report, "answers"), progress->self));
    if (!peer)
        return;
    uv_mutex_lock(&steering->lock);
    keep_losses(steering, report);
    json_decref(peer->report);
    peer->report = json_incref(report);
    peer->answered = answered > peer->answered ? answered : peer->answered;
    uv_mutex_unlock(&steering->lock);
    progress_soon(steering);
}

void progress_clear(struct group_progress *progress)
{
    forget_reports(progress);
    json_decref(progress->sent);
}

/* Reading. */

static bool has_finished(const struct progress_peer *peer, enum order_scope scope,
                         const char *target, int64_t question)
{
    return peer->answered && peer->answered >= question &&
           !json_object_get(json_object_get(peer->report, keys[scope]), target);
}

/* Return the other member that is an instance's master, or NULL. `instance` may be NULL. */
static const struct progress_peer *find_master(const struct steering *steering,
                                               const char *instance)
{
    if (!instance ||
        standing_get(steering->agent, STANDING_INSTANCE, instance, 0) == STANDING_MASTER)
        return NULL;
    for (size_t i = 0; i < steering->progress.peer_count; i++) {
        const struct progress_peer *peer = &steering->progress.peers[i];
        if (peer->heard &&
            group_member_holds(steering->agent->group, peer->member.id, GROUP_MASTER, instance))
            return peer;
    }
    return NULL;
}

/* @param record If NULL, only say whether there is a master. */
static enum master_progress ask_master(const struct steering *steering, const char *instance,
                                       const struct steering_record *record)
{
    const struct progress_peer *master = find_master(steering, instance);
    if (!record)
        return master ? MASTER_DRAINS : MASTER_NONE;
    const struct steering_key key = steering_record_key(record);
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(&key, target);
    if (master)
        return has_finished(master, ORDER_ON_REAL, target, record->question) ? MASTER_DRAINED
                                                                             : MASTER_DRAINS;
    if (!instance || record->question ||
        standing_get(steering->agent, STANDING_INSTANCE, instance, 0) == STANDING_MASTER)
        return MASTER_NONE;
    /* After a boot, the kernel has no copies yet, and the master may not have reported. */
    for (size_t i = 0; i < steering->progress.peer_count; i++)
        if (!group_member_version(steering->agent->group, steering->progress.peers[i].member.id))
            return MASTER_DRAINS;
    return MASTER_NONE;
}

/*
 * `listener` is a virtual server or one of its members. A firewall mark may match any address, so
 * only the instance that the sync daemons follow counts for a mark.
 */
static const char *find_instance(const struct agent *agent, const struct lyd_node *listener)
{
    if (child_node(listener, "firewall-mark"))
        return connection_sync_setup(agent->schema, agent->running, "main").followed;
    EACH_ENTRY(agent->schema, agent->running, INSTANCES, instance)
        if (leaf_flag(instance->node, "enabled") && assess_is_reached_by(listener, instance->node))
            return leaf_value(instance->node, "name");
    return NULL;
}

static enum master_progress ask_masters(const struct steering *steering,
                                        const struct lyd_node *server,
                                        const struct steering_record *record)
{
    const struct agent *agent = steering->agent;
    enum master_progress least = MASTER_DRAINED;
    /* A VRRP backup may serve in another namespace, by a route, or on a bound address. */
    if (!server || strcmp(leaf_value_or(server, "director", "main"), "main") != 0 ||
        assess_kind_of_server(server) != SERVICE_KINDS)
        return MASTER_NONE;
    if (!child_node(server, "member") || child_node(server, "address") ||
        child_node(server, "firewall-mark"))
        least = ask_master(steering, find_instance(agent, server), record);
    CHILDREN(server, "member", member) {
        const enum master_progress one = ask_master(steering, find_instance(agent, member), record);
        least = one < least ? one : least;
    }
    return least;
}

enum master_progress progress_of_master(const struct steering *steering,
                                        const struct steering_key *key)
{
    const struct steering_record *record = steering_table_find(&steering->table, key);
    return record->order->kind == STEERING_ORDER_DRAIN && !record->order->leaves
               ? ask_masters(steering, steering_find_virtual(steering->agent, key->virtual_server),
                             record)
               : MASTER_NONE;
}

bool progress_is_standby(const struct steering *steering, const struct lyd_node *server)
{
    return ask_masters(steering, server, NULL) != MASTER_NONE;
}

bool progress_follows_master(const struct steering *steering, const struct steering_key *key)
{
    return !shared_orders_find_older(steering) &&
           progress_is_standby(steering,
                               steering_find_virtual(steering->agent, key->virtual_server));
}

bool progress_has_company(const struct steering *steering)
{
    return steering->progress.peer_count;
}

bool progress_awaits_reports(const struct steering *steering)
{
    const struct group_progress *progress = &steering->progress;
    for (size_t i = 0; i < progress->peer_count; i++)
        if (!progress->peers[i].report)
            return uv_hrtime() - progress->started < FIRST_REPORT_NS;
    return false;
}

int64_t progress_count_elsewhere(const struct steering *steering, const struct steering_key *key)
{
    char target[ORDER_TARGET_SIZE];
    uint64_t most = 0;
    steering_target_of_key(key, target);
    for (size_t i = 0; i < steering->progress.peer_count; i++) {
        const struct progress_peer *peer = &steering->progress.peers[i];
        if (!peer->heard)
            continue;
        raise_to(&most, json_object_get(peer->report, keys[ORDER_ON_REAL]), target);
        raise_to(&most, json_object_get(peer->report, "stays"), target);
    }
    return (int64_t)most;
}

void progress_of_group(const struct steering *steering, enum order_scope scope, const char *target,
                       int64_t question, bool overdue, struct drain_progress *progress)
{
    progress->draining_here = !progress->drained && steering->progress.peer_count;
    for (size_t i = 0; i < steering->progress.peer_count; i++) {
        const struct progress_peer *peer = &steering->progress.peers[i];
        const json_t *left = json_object_get(json_object_get(peer->report, keys[scope]), target);
        if (peer->answered >= question)
            raise_loss(&progress->loss, peer->report, target);
        if (has_finished(peer, scope, target, question))
            continue;
        *(peer->heard ? &progress->draining : &progress->unheard) |= UINT32_C(1) << i;
        if (peer->heard || (peer->may_forward && !overdue))
            progress->drained = false;
        /* A sum would count the copies of a connection that the sync daemon has made. */
        if (peer->heard && left && json_integer_value(left) > progress->connections)
            progress->connections = json_integer_value(left);
    }
}

struct drain_progress progress_of_real(const struct steering *steering,
                                       const struct steering_record *record)
{
    const struct steering_key key = steering_record_key(record);
    const struct steering_order *order = record->order;
    const bool drains = steering_drains(order);
    struct drain_progress progress = {!drains, .connections = drains ? record->connections : -1,
                                      .loss = order->loss};
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(&key, target);
    if (order->kind == STEERING_ORDER_DRAIN)
        progress_of_group(steering, ORDER_ON_REAL, target, record->question,
                          !term_rest(order->since, order->until), &progress);
    progress.has_timed_out =
        (progress.loss.cut || progress.loss.moved) && !term_rest(order->since, order->until);
    const int64_t elsewhere = order->leaves ? progress_count_elsewhere(steering, &key) : 0;
    if (elsewhere) {
        progress.drained = false;
        progress.connections = MAX(progress.connections, elsewhere);
    }
    return progress;
}

void progress_add_members(const struct steering *steering, const struct drain_progress *progress,
                          struct lyd_node *parent)
{
    if (progress->loss.cut)
        state_add_number(parent, "connections-cut", progress->loss.cut);
    if (progress->loss.moved)
        state_add_number(parent, "flows-moved", progress->loss.moved);
    if (progress->has_timed_out)
        state_add_flag(parent, "timed-out", true);
    if (progress->draining_here)
        state_add(parent, "draining-member", steering->progress.self);
    for (size_t i = 0; i < steering->progress.peer_count; i++)
        if ((progress->draining | progress->unheard) >> i & 1)
            state_add(parent, progress->unheard >> i & 1 ? "unheard-member" : "draining-member",
                      steering->progress.peers[i].member.name);
}
