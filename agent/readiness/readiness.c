/*
 * The functions with which backends query readiness and report what they serve.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/gate.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/outage.h"
#include "base/milliseconds.h"

/* Time that the members need after a rename to report on the service under its new name. */
#define RENAME_MS 3000

/*
 * The failover state of one service, which decides whether this node may serve it (gate.h). It is
 * created when the service is first not ready, or is renamed.
 */
struct named_gate {
    struct hash_link link;
    struct gate gate;
    /*
     * After a rename, the last decision on whether to serve stays in force until this time, by
     * milliseconds_now().
     */
    int64_t renamed_until;
    char *former; /* The name before a rename, or NULL. Owned. */
    char name[];
};

/*
 * Return the failover state of a service that is being renamed or has just been renamed. Otherwise
 * return NULL.
 */
static struct named_gate *find_renamed(const struct services *services, enum service_kind kind,
                                       const char *name)
{
    struct named_gate *named = hash_table_find_text(&services->gates[kind], name);
    return named && named->former && milliseconds_now() < named->renamed_until ? named : NULL;
}

static struct service_state or_not_yet(struct service_state state)
{
    if (state.readiness == READINESS_UNKNOWN) {
        state.readiness = state.binding = READINESS_NOT_YET;
        state.reason = "The agent has not assessed it yet.";
    }
    return state;
}

struct service_state readiness_get(struct agent *agent, enum service_kind kind, const char *name)
{
    struct services *services = agent->services;
    if (!services)
        return (struct service_state){.readiness = READINESS_UNKNOWN, .reason = ""};
    if (!services->assessor.wanted) {
        services->assessor.wanted = true;
        services_schedule(services);
    }
    return or_not_yet(report_state(services->own, kind, name));
}

/* An agent that has just started tells its roles in its status summary before it sends a report. */
static unsigned count_silent_servers(const struct services *services, enum service_kind kind,
                                     const char *name)
{
    struct group *group = services->agent->group;
    const bool has_role = group && (kind == SERVICE_INSTANCE || kind == SERVICE_VOLUME);
    unsigned count = 0;
    for (size_t i = 0; has_role && i < services->peer_count; i++)
        count += !services->peers[i].report &&
                 group_member_holds(group, services->peers[i].member.id,
                                    kind == SERVICE_VOLUME ? GROUP_PRIMARY : GROUP_MASTER, name);
    return count;
}

struct service_peers readiness_peers(struct agent *agent, enum service_kind kind, const char *name)
{
    const struct services *services = agent->services;
    if (!services)
        return (struct service_peers){0};
    struct service_peers peers = reports_count_peers(&services->reports, kind, name);
    const struct named_gate *renamed = find_renamed(services, kind, name);
    if (renamed && !peers.ready_serving) {
        const struct service_peers former =
            reports_count_peers(&services->reports, kind, renamed->former);
        peers = former.ready_serving ? former : peers;
    }
    peers.serving += count_silent_servers(services, kind, name);
    return peers;
}

bool readiness_has_gateway(const struct agent *agent, const char *server)
{
    return agent->services && report_has_gateway(agent->services->own, server);
}

bool readiness_knows_gateways(const struct agent *agent)
{
    for (size_t i = 0; agent->services && i < agent->services->reports.count; i++) {
        const struct report *report = agent->services->reports.members[i].report;
        if (report && report->has_gateways)
            return true;
    }
    return false;
}

/* Failover state: whether this node may serve a service (gate.h). */

static struct named_gate *find_named(struct hash_table *gates, const char *name, bool make)
{
    struct named_gate *named = hash_table_find_text(gates, name);
    if (named || !make)
        return named;
    named = xcalloc(1, sizeof(*named) + strlen(name) + 1);
    memcpy(named->name, name, strlen(name) + 1);
    hash_table_add_text(gates, &named->link, named->name);
    return named;
}

static struct gate *find_gate(struct hash_table *gates, const char *name, bool make)
{
    struct named_gate *named = find_named(gates, name, make);
    return named ? &named->gate : NULL;
}

static void rename_gate(struct services *services, enum service_kind kind,
                        const struct rename *rename)
{
    struct hash_table *gates = &services->gates[kind];
    struct named_gate *named = find_named(gates, rename->to, rename->phase == RENAME_APPLIES);
    if (!named)
        return;
    if (rename->phase == RENAME_APPLIES) {
        const struct gate *former = find_gate(gates, rename->from, false);
        named->gate = former ? *former : (struct gate){0};
        named->renamed_until = INT64_MAX;
        free(named->former);
        named->former = xstrdup(rename->from);
    } else if (rename->phase != RENAME_PLANNED) {
        named->renamed_until = milliseconds_now() + RENAME_MS;
        services_wake_at(services, named->renamed_until);
    }
}

void services_renamed(void *arg, const struct rename *rename)
{
    struct services *services = arg;
    if (services->self && !strcmp(rename->unit->path, RENAMES_INSTANCE))
        rename_gate(services, SERVICE_INSTANCE, rename);
    if (!services->self || strcmp(rename->unit->path, RENAMES_SERVER) != 0)
        return;
    rename_gate(services, SERVICE_ROUTE, rename);
    rename_gate(services, SERVICE_ADDRESS, rename);
}

void services_drop_gates(struct services *services, bool all)
{
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        struct hash_table *gates = &services->gates[kind];
        for (struct named_gate *next, *named = hash_table_next(gates, NULL); named; named = next) {
            next = hash_table_next(gates, named);
            if (!all &&
                (report_fitness(services->own, kind, named->name).readiness != READINESS_UNKNOWN ||
                 find_renamed(services, kind, named->name)))
                continue;
            hash_table_remove(gates, &named->link);
            free(named->former);
            free(named);
        }
        if (all)
            hash_table_clear(gates);
    }
}

bool readiness_allows(struct agent *agent, enum service_kind kind, const char *name, bool yields)
{
    struct services *services = agent->services;
    if (services && duty_withholds(services->duty.kind, kind))
        return false;
    if (!services || !services->self)
        return true;
    const struct named_gate *renamed = find_renamed(services, kind, name);
    if (renamed && renamed->renamed_until != INT64_MAX)
        services_wake_at(services, renamed->renamed_until);
    if (renamed && !renamed->gate.forced)
        return !renamed->gate.closed;
    struct service_state own = or_not_yet(report_fitness(services->own, kind, name));
    own.readiness = own.binding;
    struct gate *gate = find_gate(&services->gates[kind], name, own.readiness != READINESS_READY);
    if (!gate)
        return true;
    struct gate_facts facts = {kind,
                               own,
                               readiness_peers(agent, kind, name),
                               yields,
                               milliseconds_now(),
                               gate->question && services_have_answered(services, gate->question)};
    if (kind == SERVICE_INSTANCE)
        reports_excuse_shared_faults(&services->reports, name, &facts.own, &facts.peers);
    if (kind == SERVICE_INSTANCE && own.serves && reports_excuse_master(&services->reports, name))
        facts.own.readiness = READINESS_READY;
    const bool allows = gate_allows(gate, &facts);
    if (gate->doubts && !gate->question)
        gate->question = services_ask(services);
    if (gate->due > facts.now)
        services_wake_at(services, gate->due);
    return allows;
}

void readiness_override(struct agent *agent, enum service_kind kind, const char *name)
{
    if (!agent->services)
        return;
    find_named(&agent->services->gates[kind], name, true)->gate.forced = true;
    services_wake_at(agent->services, milliseconds_now());
}

/* Checks before an operator moves a service. */

enum outcome readiness_check_giving(struct agent *agent, enum service_kind kind, const char *name,
                                    struct error *err)
{
    struct service_peers peers = readiness_peers(agent, kind, name);
    if (peers.ready || peers.unknown || !peers.unready ||
        !reports_rely_on_node(&agent->services->reports, kind, name))
        return DONE;
    struct service_state own = report_fitness(agent->services->own, kind, name);
    const bool compared =
        kind == SERVICE_INSTANCE &&
        reports_excuse_shared_faults(&agent->services->reports, name, &own, &peers);
    const bool shared =
        kind != SERVICE_VOLUME && reports_share_fault(&agent->services->reports, kind, name);
    if (peers.ready || (shared && !compared))
        return DONE;
    /*
     * The peer's reason names the fault that both members have, which is not why the move is
     * refused. Replace it.
     */
    if (shared) {
        peers.reason =
            "Beside a fault of both members, it still learns or checks, or has another fault.";
        peers.not_ready = 0;
    }
    refuse(err, TAG_OPERATION_FAILED, NULL,
           "%s is not ready%s for %s %s: %s Nothing was moved; --force overrides this.",
           peers.member, peers.not_ready ? "" : " yet", service_nouns[kind], name, peers.reason);
    error_set_app_tag(err, peers.not_ready == peers.unready ? "not-ready" : "not-ready-yet");
    return REFUSED;
}

struct faults services_copy_names(struct pool *pool, const json_t *names)
{
    const size_t count = json_array_size(names);
    const char **copies = (const char **)pool_take(pool, count, sizeof(*copies));
    for (size_t i = 0; i < count; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        copies[i] = pool_keep(pool, xstrdup(name ? name : ""));
    }
    return faults_of(copies, count);
}

struct faults services_find_spare_servers(const struct services *services, struct pool *pool)
{
    json_auto_t *names = json_array();
    for (const struct readiness_follower *one = services->followers; one; one = one->next)
        if (one->list_spare_servers)
            one->list_spare_servers(one->arg, names);
    return services_copy_names(pool, names);
}

bool services_are_own_servers_down(const struct services *services)
{
    for (const struct readiness_follower *one = services->followers; one; one = one->next)
        if (one->are_own_servers_down && one->are_own_servers_down(one->arg))
            return true;
    return false;
}

bool services_hear_no_master(const struct services *services, const char *instance)
{
    for (const struct readiness_follower *one = services->followers; one; one = one->next)
        if (one->is_master_silent)
            return one->is_master_silent(one->arg, instance);
    return false;
}

enum outcome readiness_check_taking(struct agent *agent, enum service_kind kind, const char *name,
                                    bool served, struct error *err)
{
    struct services *services = agent->services;
    const struct gate *gate = services ? find_gate(&services->gates[kind], name, false) : NULL;
    if (!services || (gate && gate->forced))
        return DONE;
    const struct service_peers peers = readiness_peers(agent, kind, name);
    const struct service_state own = report_fitness(services->own, kind, name);
    /* A member that is away may be master without its agent, but then it advertises. */
    const bool silent = kind == SERVICE_INSTANCE && services_hear_no_master(services, name);
    served = served || peers.serving || (peers.away && !silent) || peers.unknown;
    if (own.readiness != READINESS_NOT || own.serves || !served ||
        (!peers.ready_serving && reports_share_fault(&services->reports, kind, name)))
        return DONE;
    /* The end of a maintenance also ends the drain of this member's real servers. */
    CLEANUP(pool_clear) struct pool pool = {0};
    if (own.binding == READINESS_NOT &&
        !faults_any(move_find_prospect(&pool, report_service(services->own, kind, name), kind, true,
                                       services_find_spare_servers(services, &pool))))
        return DONE;
    refuse(err, TAG_OPERATION_FAILED, NULL,
           "%s is not ready for %s %s: %s Nothing was moved; --force overrides this.",
           services->self ? services->reports.members->name : "This node", service_nouns[kind],
           name, own.reason);
    error_set_app_tag(err, "not-ready");
    return REFUSED;
}

/* What backends report. */

bool services_tell(struct services *services, struct report_place place, json_t *value)
{
    uv_mutex_lock(&services->lock);
    const bool is_new = report_put(services->own, place, value);
    uv_mutex_unlock(&services->lock);
    if (is_new)
        services_changed(services);
    return is_new;
}

void services_put(struct services *services, struct report_place place, json_t *value)
{
    if (!services)
        json_decref(value);
    else if (services_tell(services, place, value))
        readiness_review(services->agent);
}

void readiness_set_serving(struct agent *agent, enum service_kind kind, const char *name,
                           bool serves)
{
    services_put(agent->services, REPORT_AT(REPORT_SERVING, service_keys[kind], name),
                 serves ? json_true() : NULL);
}

void readiness_set_sights(struct agent *agent, enum service_kind kind, json_t *sights)
{
    services_put(agent->services, REPORT_AT(REPORT_SIGHTS, service_keys[kind]), sights);
}

void readiness_set_cluster(struct agent *agent, json_t *parts)
{
    services_put(agent->services, REPORT_AT(REPORT_CLUSTER), parts);
}

void readiness_set_remaining(struct agent *agent, const char *engine, const char *what)
{
    services_put(agent->services, REPORT_AT(REPORT_REMAINING, engine), json_string(what));
}

void readiness_follow(struct agent *agent, struct readiness_follower *follower)
{
    if (!agent->services)
        return;
    follower->next = agent->services->followers;
    agent->services->followers = follower;
}

void readiness_unfollow(struct agent *agent, struct readiness_follower *follower)
{
    if (!agent->services)
        return;
    struct readiness_follower **at = &agent->services->followers;
    while (*at && *at != follower)
        at = &(*at)->next;
    if (*at)
        *at = follower->next;
}

void readiness_set_ordered_entries(struct agent *agent, uint64_t bits)
{
    services_put(agent->services, REPORT_AT(REPORT_ORDERED),
                 bits ? json_integer((json_int_t)bits) : NULL);
}

uint64_t readiness_ordered_entries(const struct agent *agent)
{
    struct services *services = agent->services;
    uint64_t bits = 0;
    if (!services)
        return 0;
    uv_mutex_lock(&services->lock);
    for (size_t i = 0; i < services->reports.count; i++)
        bits |=
            services->reports.members[i].report ? services->reports.members[i].report->ordered : 0;
    uv_mutex_unlock(&services->lock);
    return bits;
}

bool readiness_may_serve(uint64_t ordered, const struct lyd_node *entry)
{
    if (!leaf_is(entry, "enabled", "false"))
        return true;
    AUTO_FREE char *path = ordered ? allocated(lyd_path(entry, LYD_PATH_STD, NULL, 0)) : NULL;
    return path && !(faults_hash(path) & ~ordered);
}
