/*
 * The ring channel RING_SUMMARY. Each member sends a summary of its status to the others, whenever
 * it changes and every few seconds. Any member can therefore show the whole group without querying
 * it. A summary looks like this:
 *
 *     {"time": NANOSECONDS, "version": "0.9.0", "verdict": "well", "summary": "All is well",
 *      "alarms": 0, "virtual-servers": 1, "masters": {"web": true}, "primaries": {},
 *      "standbys": {"mail": "192.0.2.12"}, "addresses": {"192.0.2.80": true}}
 *
 * interfaces.h describes the key "interfaces", and list_references() the key "references".
 */

#include "agent/core/sharing.h"
#include "agent/datastore/lookup.h"
#include "agent/event/alarm_list.h"
#include "agent/event/verdict.h"
#include "agent/group/interfaces.h"
#include "agent/group/judge.h"
#include "agent/group/token.h"
#include "agent/transaction/effective.h"
#include "agent/transaction/gate.h"
#include "base/clock.h"
#include "base/milliseconds.h"
#include "base/processor_time.h"
#include "base/string_match.h"

/*
 * The status message is repeated after this many seconds (timer ticks), even if nothing has
 * changed.
 */
#define REPEAT_TICKS 5

/*
 * Computing the status of a large node is slow, so that work is limited to 1/SHARE of one
 * processor's time.
 */
#define SHARE 100

/*
 * corosync is restarted if it has not delivered this node's own status message back for this many
 * seconds (timer ticks).
 */
#define STUCK_TICKS 30

const char *const group_role_keys[] = {
    [GROUP_MASTER] = "masters", [GROUP_PRIMARY] = "primaries", [GROUP_STANDBY] = "standbys"};

/* Computing this node's own status, on a helper thread. */

static json_int_t count_alarms(struct agent *agent)
{
    size_t count = 0;
    int64_t changed;
    json_int_t active = 0;
    struct alarm **alarms = alarms_take(agent->alarms, &count, &changed);
    for (size_t i = 0; i < count; i++)
        active += !alarms[i]->cleared;
    alarms_give_back(alarms, count);
    return active;
}

/*
 * Return a new object with this node's local ends of the loose references. Its keys are the paths
 * of the target lists. A local list maps the name of each of its entries to true. A shared list
 * maps each name that a local entry refers to, to that entry's kind, such as "user".
 */
static json_t *list_references(const struct schema *schema, const struct sharing *sharing,
                               const struct snapshot *snapshot)
{
    json_t *lists = json_object();
    for (const struct unit *unit = schema->units; unit < schema->units + schema->unit_count; unit++)
        for (size_t i = 0; i < schema->rules[unit->rank].loose_count; i++) {
            const struct reference_rule *rule = &schema->rules[unit->rank].loose[i];
            const bool is_local = sharing->rules[rule->target->rank]->local;
            if (!json_object_get(lists, rule->target->path))
                json_object_set_new(lists, rule->target->path, json_object());
            json_t *names = json_object_get(lists, rule->target->path);
            EACH_ENTRY(schema, snapshot, is_local ? rule->target->path : unit->path, entry) {
                const char *name = is_local ? lyd_get_value(lyd_child(entry->node))
                                            : leaf_value(entry->node, rule->leaf->name);
                if (name)
                    json_object_set_new(
                        names, name, is_local ? json_true() : json_string(LYD_NAME(entry->node)));
            }
        }
    return lists;
}

static json_t *judge_node(struct agent *agent)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const size_t servers = lookup_list(agent->schema, running, GROUP_SERVERS).count;
    const struct sharing *sharing = transactions_view(agent->transactions)->sharing;
    struct verdict verdict;
    verdict_read(agent, &verdict);
    return json_pack("{ss ss sI sI so* so* so*}", "verdict", verdict_status_name(verdict.status),
                     "summary", verdict.summary, "alarms", count_alarms(agent), "virtual-servers",
                     (json_int_t)servers, GROUP_ADDRESSES,
                     group_bound_addresses(agent->schema, running), GROUP_INTERFACES,
                     group_read_interfaces(), GROUP_REFERENCES,
                     list_references(agent->schema, sharing, running));
}

static void judge(uv_work_t *work)
{
    struct group *group = work->data;
    struct group_summaries *summaries = &group->summaries;
    const int64_t began = milliseconds_now(), used = processor_ms();
    uv_mutex_lock(&summaries->judging);
    summaries->judged = summaries->ended ? NULL : judge_node(group->agent);
    uv_mutex_unlock(&summaries->judging);
    summaries->judge_ms = began + (processor_ms() - used) * SHARE;
}

void group_end_summaries(struct agent *agent)
{
    if (!agent->group)
        return;
    uv_mutex_lock(&agent->group->summaries.judging);
    agent->group->summaries.ended = true;
    uv_mutex_unlock(&agent->group->summaries.judging);
}

/* Sending and receiving. */

static void keep(struct group *group, struct group_peer *peer, json_t *summary)
{
    uv_mutex_lock(&group->lock);
    json_decref(peer->summary);
    peer->summary = json_incref(summary);
    peer->heard = clock_now();
    peer->heard_ms = milliseconds_now();
    uv_mutex_unlock(&group->lock);
}

static void send_summary(struct group *group)
{
    struct group_summaries *summaries = &group->summaries;
    struct group_peer *self = group_peer(group, group->membership.self);
    if (!self)
        return;
    json_t *message = allocated(json_deep_copy(summaries->own));
    json_object_set_new(message, "time", json_integer(clock_now()));
    keep(group, self, message);
    group_send_json(group, RING_SUMMARY, message);
    summaries->changed = false;
    summaries->unsent_ticks = 0;
}

static void on_judged(uv_work_t *work, int status)
{
    struct group *group = work->data;
    struct group_summaries *summaries = &group->summaries;
    const char *name;
    json_t *value;
    summaries->working = false;
    json_object_foreach(summaries->judged, name, value)
    {
        summaries->changed |= !json_equal(value, json_object_get(summaries->own, name));
        json_object_set(summaries->own, name, value);
    }
    json_decref(summaries->judged);
    summaries->judged = NULL;
    if (summaries->changed && !group->stopping)
        send_summary(group);
    group_release(group);
}

/* A member that is too old may misread this node, so its own verdict is not trusted. */
static void doubt_old_member(json_t *summary)
{
    if (!group_is_too_old(json_string_value(json_object_get(summary, "version"))))
        return;
    if (!same_string(json_string_value(json_object_get(summary, "verdict")), "critical"))
        json_object_set_new(summary, "verdict", json_string("warning"));
    json_object_set_new(summary, "summary",
                        json_string("Too old: upgrade it to " GROUP_OLDEST_VERSION " first."));
}

static void on_message(void *arg, uint32_t sender, const void *data, size_t size)
{
    struct group *group = arg;
    struct group_peer *peer = group_peer(group, sender);
    json_auto_t *summary = json_loadb(data, size, 0, NULL);
    const json_int_t time = json_integer_value(json_object_get(summary, "time"));
    peer->silent_ticks = 0;
    if (time > 0 && sender != group->membership.self) {
        doubt_old_member(summary);
        keep(group, peer, summary);
        group_note_clock(peer, time - clock_now(), milliseconds_now());
        group_observe(group);
    }
}

static void on_changed(void *arg, const uint32_t *present, size_t count)
{
    send_summary(arg);
}

void group_summaries_tick(struct group *group)
{
    struct group_summaries *summaries = &group->summaries;
    struct group_peer *self = group_peer(group, group->membership.self);
    if (!self)
        return;
    for (struct group_peer *peer = group->peers; peer < group->peers + group->peer_count; peer++)
        peer->silent_ticks = peer->present && group->up ? peer->silent_ticks + 1 : 0;
    if (self->silent_ticks > STUCK_TICKS + 3 * group->timeout_ms / 1000) {
        group_set_fault(group, "corosync delivers no messages, and is started anew.");
        group_restart_ring(group);
    }
    if (summaries->changed || ++summaries->unsent_ticks >= REPEAT_TICKS)
        send_summary(group);
    if (summaries->working || milliseconds_now() < summaries->judge_ms)
        return;
    summaries->work.data = group;
    summaries->working = !uv_queue_work(&group->agent->loop, &summaries->work, judge, on_judged);
    group->holders += summaries->working;
}

/* @param value A new reference, or NULL to end the role. */
static void set_role(struct group *group, enum group_role role, const char *name, json_t *value)
{
    json_t *names = group ? json_object_get(group->summaries.own, group_role_keys[role]) : NULL;
    const json_t *before = json_object_get(names, name);
    if (names && value != before && !json_equal(value, before)) {
        group->summaries.changed = true;
        if (value)
            json_object_set(names, name, value);
        else
            json_object_del(names, name);
    }
    json_decref(value);
}

void group_set_role(struct group *group, enum group_role role, const char *name, bool holds)
{
    set_role(group, role, name, holds ? json_true() : NULL);
}

void group_set_standby(struct group *group, const char *instance, const char *master)
{
    set_role(group, GROUP_STANDBY, instance, json_string(master));
}

json_t *group_summary_of(const struct group_peer *peer)
{
    const bool fresh = peer->heard_ms >= peer->since_ms &&
                       milliseconds_now() - peer->heard_ms < GROUP_SILENT_SECONDS * INT64_C(1000);
    return peer->present && fresh ? peer->summary : NULL;
}

json_t *group_roles(const struct group_peer *peer, enum group_role role)
{
    return json_object_get(group_summary_of(peer), group_role_keys[role]);
}

bool group_member_holds(struct group *group, uint32_t member, enum group_role role,
                        const char *name)
{
    const struct group_peer *peer = group_peer(group, member);
    return peer && json_object_get(group_roles(peer, role), name);
}

const char *group_member_version(struct group *group, uint32_t member)
{
    const struct group_peer *peer = group_peer(group, member);
    return peer ? json_string_value(json_object_get(group_summary_of(peer), "version")) : NULL;
}

const char *group_member_last_version(struct group *group, uint32_t member)
{
    const struct group_peer *peer = group_peer(group, member);
    return peer ? json_string_value(json_object_get(peer->summary, "version")) : nullptr;
}

enum outcome group_check_versions(const struct group *group, struct error *err)
{
    for (const struct group_peer *peer = group->peers; peer < group->peers + group->peer_count;
         peer++) {
        const char *version = json_string_value(json_object_get(group_summary_of(peer), "version"));
        if (group_is_too_old(version))
            return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL, GROUP_TOO_OLD, peer->name,
                          version);
    }
    return DONE;
}

struct group_master group_find_master(struct group *group, const char *instance)
{
    const struct membership *membership = &group->membership;
    struct group_master master = {0};
    for (size_t i = 0; i < membership->invitation_count; i++)
        master.may_be_silent |= !*membership->invitations[i].used_by &&
                                group_invitation_rest(&membership->invitations[i]) > 0;
    for (const struct group_peer *at = group->peers; at < group->peers + group->peer_count; at++) {
        const json_t *summary =
            at->id == membership->self ? group->summaries.own : group_summary_of(at);
        const json_t *heard =
            json_object_get(json_object_get(summary, group_role_keys[GROUP_STANDBY]), instance);
        master.may_be_silent |= !summary && at->duty != GROUP_IN_MAINTENANCE;
        master.heard = master.heard || heard;
        if (json_string_length(heard) &&
            !roster_find_address(&membership->roster, json_string_value(heard)))
            master.foreign = json_string_value(heard);
    }
    return master;
}

bool group_has_unheard_master(struct group *group)
{
    const char *instance;
    json_t *master;
    json_object_foreach(json_object_get(group->summaries.own, group_role_keys[GROUP_STANDBY]),
                        instance, master)
    {
        bool heard = false;
        for (size_t i = 0; i < group->peer_count; i++)
            heard = heard || json_object_get(group_roles(&group->peers[i], GROUP_MASTER), instance);
        if (!heard)
            return true;
    }
    return false;
}

void group_summaries_open(struct group *group)
{
    struct group_summaries *summaries = &group->summaries;
    uv_mutex_init(&summaries->judging);
    summaries->own = allocated(
        json_pack("{ss s{} s{} s{}}", "version", NORIA_VERSION, group_role_keys[GROUP_MASTER],
                  group_role_keys[GROUP_PRIMARY], group_role_keys[GROUP_STANDBY]));
    group_listen(group, RING_SUMMARY, &(struct ring_listener){on_message, on_changed, group});
}

void group_summaries_free(struct group *group)
{
    for (size_t i = 0; i < group->peer_count; i++)
        json_decref(group->peers[i].summary);
    json_decref(group->summaries.own);
    uv_mutex_destroy(&group->summaries.judging);
}
