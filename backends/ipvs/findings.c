#include "backends/ipvs/findings.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/datastore/lookup.h"
#include "agent/event/findings.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/announce/state.h"
#include "backends/ipvs/capacity.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/kernel/cache.h"
#include "backends/ipvs/kernel/reach.h"
#include "backends/ipvs/wanted/desired.h"
#include "backends/ipvs/wanted/explain.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define INSTANCES "/noria-vrrp:vrrp/instance"

/*
 * The kernel's table is read for at most this many virtual servers. A larger configuration is
 * judged by steering, unless its real servers can be full; the alarm 'drift' then reports changes
 * by other programs.
 */
#define READ_MOST 200

/* How old the shared reading of a whole table may be, in nanoseconds. */
#define READING_AGE UINT64_C(2000000000)

/* The addresses of VRRP instances that are enabled; sorted. */
struct moving {
    struct ipvs_prefixes all;
    struct ipvs_prefixes dropped; /* keepalived's packet filter drops what is sent to them */
};

/* What is known of one director while its virtual servers are judged. */
struct survey {
    struct findings *findings;
    struct ipvs_engine *engine;
    const struct moving *moving;
    struct ipvs_reach reach;
    struct ipvs_lease lease;
    size_t reads_left;            /* of single services */
    bool reads_all;               /* else only services whose real servers have limits are read */
    struct ipvs_reading *reading; /* of the whole table, once no reads are left */
    int error;                    /* of the last reading of the table */
};

/* What keeps clients from a real server, or its replies from them. */
enum obstacle {
    OBSTACLE_NONE,
    OBSTACLE_FORWARDING,
    OBSTACLE_ROUTE,
    OBSTACLE_LINK,
    OBSTACLE_ROUTER
};

/* The real servers of a virtual server that are to take new connections. */
struct tally {
    size_t serving;
    size_t limited;         /* those of them with an upper threshold */
    size_t obstructed;      /* those with an obstacle */
    enum obstacle obstacle; /* of the first of these, as the next two */
    const char *address;
    struct ipvs_route route;
    int error; /* of a look-up of a route */
};

/* Real servers. */

static bool takes_clients(const struct survey *survey, struct steering_key *key,
                          const struct lyd_node *real)
{
    if (!ipvs_desired_enabled(real))
        return false;
    key->address = leaf_value(real, "address");
    key->port = (uint16_t)leaf_number(real, "port");
    struct steering_sum sum = steering_sum_of(survey->engine->backend->agent, key);
    return sum.present &&
           (sum.weight == STEERING_WEIGHT_CONFIGURED ? leaf_number_or(real, "weight", 1) > 0
                                                     : sum.weight > 0);
}

static enum obstacle find_obstacle(const struct ipvs_route *route, const char *method)
{
    if (route->kind == IPVS_ROUTE_LOCAL)
        return OBSTACLE_NONE;
    if (!route->forwards && !strcmp(method, "nat"))
        return OBSTACLE_FORWARDING;
    if (route->kind == IPVS_ROUTE_NONE)
        return OBSTACLE_ROUTE;
    if (route->kind == IPVS_ROUTE_UNLINKED)
        return OBSTACLE_LINK;
    return route->kind == IPVS_ROUTE_GATEWAY && !strcmp(method, "dr") ? OBSTACLE_ROUTER
                                                                      : OBSTACLE_NONE;
}

static struct tally count_reals(struct survey *survey, const struct lyd_node *server)
{
    struct steering_key key = {.virtual_server = leaf_value(server, "name")};
    const char *method = leaf_value_or(server, "forwarding-method", "nat");
    struct tally tally = {0};
    CHILDREN(server, "real-server", real) {
        struct ipvs_prefix address;
        struct ipvs_route route;
        if (!takes_clients(survey, &key, real))
            continue;
        tally.serving++;
        tally.limited += leaf_number(real, "upper-threshold") > 0;
        if (tally.error || !ipvs_prefix_parse(key.address, &address) ||
            (tally.error = ipvs_reach_route(&survey->reach, &address, &route)))
            continue;
        const enum obstacle obstacle =
            find_obstacle(&route, leaf_value_or(real, "forwarding-method", method));
        if (obstacle && !tally.obstructed++) {
            tally.obstacle = obstacle;
            tally.address = key.address;
            tally.route = route;
        }
    }
    return tally;
}

/* The table. */

static enum ipvs_capacity read_capacity(struct survey *survey, const struct ipvs_service_id *id)
{
    if (!survey->reads_left) {
        if (!survey->reading)
            survey->error = ipvs_cache_read(survey->engine->cache, READING_AGE, &survey->reading);
        return ipvs_capacity_of(survey->error ? NULL
                                              : ipvs_index_find(&survey->reading->index, id));
    }
    struct ipvs_table table = {0};
    survey->reads_left--;
    survey->error = ipvs_read_some(survey->lease.sock, id, 1, &table);
    if (!survey->error && table.count)
        survey->error = ipvs_read_destinations(survey->lease.sock, table.services);
    const enum ipvs_capacity capacity = ipvs_capacity_of(table.count ? table.services : NULL);
    ipvs_table_clear(&table);
    return capacity;
}

/* Whether it takes the kernel's counts of connections to know that clients are served. */
static bool can_fill_up(const struct lyd_node *server, const struct tally *tally)
{
    if (tally->serving && tally->limited == tally->serving)
        return true;
    const char *scheduler = leaf_value_or(server, "scheduler", ":wlc");
    return strstr(scheduler, ":ovf") || (tally->limited && strstr(scheduler, ":dh"));
}

/* @return Whether no client is served. */
static bool judge_table(struct survey *survey, const struct lyd_node *server,
                        const struct ipvs_service_id *id, const struct tally *tally)
{
    static const struct {
        enum node_status status;
        const char *kind, *text;
    } findings[] = {
        [IPVS_CAPACITY_SOME] = {NODE_WARNING, "partly-full",
                                "The scheduler refuses the clients of a real server that is full, "
                                "or has weight 0."},
        [IPVS_CAPACITY_DOUBTFUL] = {NODE_WARNING, "nearly-full",
                                    "No real server is below its lower threshold: those that have "
                                    "been full still refuse new connections."},
        [IPVS_CAPACITY_FULL] = {NODE_CRITICAL, "full",
                                "All real servers are at their limit of connections: new ones are "
                                "refused."},
        [IPVS_CAPACITY_NONE] = {NODE_CRITICAL, "no-real-server",
                                "No real server takes new connections."},
        [IPVS_CAPACITY_ABSENT] = {NODE_CRITICAL, "absent",
                                  "The kernel's table lacks the virtual server."},
    };
    enum ipvs_capacity capacity = tally->serving ? IPVS_CAPACITY_ROOM : IPVS_CAPACITY_NONE;
    if (!survey->error && (survey->reads_all || can_fill_up(server, tally)))
        capacity = read_capacity(survey, id);
    if (survey->error) {
        findings_add(survey->findings, NODE_CRITICAL, server, "unknown",
                     "The kernel's table cannot be read: %s.", ipvs_explain_down(survey->error));
        return true;
    }
    if (capacity == IPVS_CAPACITY_ABSENT || capacity == IPVS_CAPACITY_NONE)
        ipvs_announcer_seen(survey->engine->announcer, leaf_value(server, "name"), false);
    if (steering_quorum_lost(survey->engine->backend->agent, leaf_value(server, "name"))) {
        findings_add(survey->findings, NODE_CRITICAL, server, "quorum-lost",
                     "Too few of its real servers are up.");
        return true;
    }
    if (capacity != IPVS_CAPACITY_ROOM)
        findings_add(survey->findings, findings[capacity].status, server, findings[capacity].kind,
                     "%s", findings[capacity].text);
    return findings[capacity].status == NODE_CRITICAL;
}

/* The way of packets. */

/* The first address of a virtual server for which a test holds, or NULL. Of a range, its first. */
static const char *find_address(const struct survey *survey, const struct lyd_node *server,
                                bool (*test)(const struct survey *survey,
                                             const struct ipvs_prefix *address))
{
    const struct lyd_node *node =
        child_node(server, "address") ? server : child_node(server, "member");
    for (; node; node = node == server ? NULL : next_of_name(node)) {
        const char *text = leaf_value(node, "address");
        struct ipvs_prefix address;
        if (text && ipvs_prefix_parse(text, &address) && test(survey, &address))
            return text;
    }
    return NULL;
}

static bool is_local(const struct survey *survey, const struct ipvs_prefix *address)
{
    return ipvs_reach_is_local(&survey->reach, address);
}

static bool is_elsewhere(const struct survey *survey, const struct ipvs_prefix *address)
{
    return !is_local(survey, address);
}

/* VRRP works in the agent's own namespace alone. */
static bool is_absent(const struct survey *survey, const struct ipvs_prefix *address)
{
    return !is_local(survey, address) &&
           (survey->engine->path || !ipvs_prefixes_have(&survey->moving->all, address));
}

static bool is_unlinked(const struct survey *survey, const struct ipvs_prefix *address)
{
    return ipvs_prefixes_have(&survey->reach.unlinked, address) &&
           !ipvs_prefixes_have(&survey->reach.local, address);
}

static bool is_dropped(const struct survey *survey, const struct ipvs_prefix *address)
{
    return !survey->engine->path && ipvs_prefixes_have(&survey->moving->dropped, address);
}

static bool is_cut_off(const struct survey *survey, const struct ipvs_prefix *address)
{
    return is_unlinked(survey, address) && !ipvs_prefixes_have(&survey->reach.parked, address);
}

static bool judge_address(const struct survey *survey, const struct lyd_node *server)
{
    const char *address = find_address(survey, server, is_absent);
    if (!address || leaf_is(server, "floating-address", "true"))
        return false;
    const char *interface = leaf_value(server, "bind-address/interface");
    if (interface)
        findings_add(survey->findings, NODE_CRITICAL, server, "address-absent",
                     "%s could not be placed on the interface %s.", address, interface);
    else if (survey->engine->path)
        findings_add(survey->findings, NODE_CRITICAL, server, "address-absent",
                     "%s is on no interface of the director %s.", address, survey->engine->name);
    else
        findings_add(survey->findings, NODE_CRITICAL, server, "address-absent",
                     "%s is on no interface of this node, and in no VRRP instance.", address);
    return true;
}

/* Packets for an address on a dummy interface come by other interfaces, also while it is down. */
static void judge_link(const struct survey *survey, const struct lyd_node *server)
{
    if (!survey->reach.unlinked.count)
        return;
    const char *cut_off = find_address(survey, server, is_cut_off);
    const char *address = cut_off ? cut_off : find_address(survey, server, is_unlinked);
    if (address)
        findings_add(survey->findings, cut_off ? NODE_CRITICAL : NODE_WARNING, server, "link-down",
                     "The interface that has %s is down, or has no carrier.", address);
}

static void report_forwarding(const struct survey *survey, const struct lyd_node *server,
                              const struct tally *tally, enum node_status status)
{
    char setting[64] = "net.ipv4.ip_forward";
    if (strchr(tally->address, ':'))
        snprintf(setting, sizeof setting, "net.ipv6.conf.all.forwarding");
    else if (survey->reach.some_forward_ipv4)
        snprintf(setting, sizeof setting, "net.ipv4.conf.%s.forwarding", tally->route.interface);
    findings_add(survey->findings, status, server, "forwarding-off",
                 "With nat, no reply of %s reaches a client while %s is 0%s%s.", tally->address,
                 setting, survey->engine->path ? " in the director " : "",
                 survey->engine->path ? survey->engine->name : "");
}

static bool is_standby(const struct survey *survey, const struct lyd_node *server)
{
    return !find_address(survey, server, is_local) && find_address(survey, server, is_elsewhere);
}

static void judge_accept_mode(const struct survey *survey, const struct lyd_node *server)
{
    const char *address =
        survey->moving->dropped.count ? find_address(survey, server, is_dropped) : NULL;
    if (address)
        findings_add(survey->findings, is_standby(survey, server) ? NODE_WARNING : NODE_CRITICAL,
                     server, "not-accepted",
                     "VRRP drops the packets for %s, as its instance has accept-mode false.",
                     address);
}

/*
 * A router may pass the packets of dr on to the real server, and a standby may get its routes with
 * the address: both are warnings.
 * @param suspended The node is a standby whose checks rest, so it need not reach real servers.
 */
static void judge_reals(const struct survey *survey, const struct lyd_node *server,
                        const struct tally *tally, bool suspended)
{
    struct findings *findings = survey->findings;
    if (tally->error)
        findings_add(findings, NODE_WARNING, server, "unknown",
                     "The routes to its real servers cannot be read: %s.", strerror(tally->error));
    if (!tally->obstructed)
        return;
    enum node_status status = tally->obstructed == tally->serving ? NODE_CRITICAL : NODE_WARNING;
    if (tally->obstacle == OBSTACLE_FORWARDING) {
        report_forwarding(survey, server, tally, status);
        return;
    }
    if (suspended)
        return;
    if (is_standby(survey, server))
        status = NODE_WARNING;
    if (tally->obstacle == OBSTACLE_ROUTE)
        findings_add(findings, status, server, "no-route",
                     "There is no route to the real server %s.", tally->address);
    else if (tally->obstacle == OBSTACLE_LINK)
        findings_add(findings, status, server, "no-route",
                     "The route to the real server %s leads through %s, which has no carrier.",
                     tally->address, tally->route.interface);
    else
        findings_add(findings, NODE_WARNING, server, "not-on-link",
                     "The route to the real server %s leads through a router; dr needs it on the "
                     "link.",
                     tally->address);
}

/* Directors. */

static bool is_judged(const struct ipvs_engine *engine, const struct lyd_node *server)
{
    return ipvs_engine_serves(engine, server);
}

/* On a standby whose checks rest, the table shows how the real servers were. */
static bool is_suspended(const struct survey *survey, const struct lyd_node *server)
{
    return leaf_is(server, "health/ha-suspend", "true") && !find_address(survey, server, is_local);
}

static void judge_server(struct survey *survey, const struct lyd_node *server, int down)
{
    struct ipvs_service_id id;
    if (down) {
        findings_add(survey->findings, NODE_CRITICAL, server, "unknown",
                     "Its director %s is down, or cannot be read.", survey->engine->name);
        return;
    }
    const struct ipvs_prefixes *moving = survey->engine->path ? NULL : &survey->moving->all;
    if (!ipvs_desired_service_id(server, &id)) {
        ipvs_announce_judge(survey->engine, server, moving, survey->findings);
        return;
    }
    const struct tally tally = count_reals(survey, server);
    const bool suspended = is_suspended(survey, server);
    if ((!suspended && judge_table(survey, server, &id, &tally)) || judge_address(survey, server))
        return;
    if (!suspended)
        ipvs_announce_judge(survey->engine, server, moving, survey->findings);
    judge_reals(survey, server, &tally, suspended);
    judge_link(survey, server);
    judge_accept_mode(survey, server);
}

/* A director that is down is not asked: that would try to load a module each time. */
static void judge_director(struct survey *survey, struct entry *const *servers, size_t count)
{
    struct ipvs_engine *engine = survey->engine;
    size_t at = 0;
    while (at < count && !is_judged(engine, servers[at]->node))
        at++;
    if (at == count)
        return;
    int down = ipvs_engine_is_up(engine) ? ipvs_reach_read(engine->path, &survey->reach) : ENOTCONN;
    const bool leased = !down && !(down = ipvs_pool_take(engine->pool, &survey->lease));
    survey->reads_left = READ_MOST;
    survey->reads_all = count <= READ_MOST;
    for (; at < count; at++)
        if (is_judged(engine, servers[at]->node))
            judge_server(survey, servers[at]->node, down);
    if (leased)
        ipvs_pool_give(engine->pool, &survey->lease, survey->error);
    ipvs_reading_unref(survey->reading);
    ipvs_reach_clear(&survey->reach);
}

/* The owner of the addresses, with priority 255, accepts packets whatever its mode. */
static bool add_addresses(struct moving *moving, const struct lyd_node *instance, const char *list)
{
    const bool drops =
        leaf_is(instance, "accept-mode", "false") && !leaf_is(instance, "priority", "255");
    struct ipvs_prefix prefix;
    CHILDREN(instance, list, entry)
        if (ipvs_prefix_parse(leaf_value(entry, "address"), &prefix) &&
            (!ipvs_prefixes_add(&moving->all, &prefix) ||
             (drops && !ipvs_prefixes_add(&moving->dropped, &prefix))))
            return false;
    return true;
}

/* @return Whether there was memory. */
static bool find_moving(const struct schema *schema, const struct snapshot *running,
                        struct moving *moving)
{
    EACH_ENTRY(schema, running, INSTANCES, entry) {
        const struct lyd_node *instance = entry->node;
        if (!leaf_is(instance, "enabled", "false") &&
            !(add_addresses(moving, instance, "virtual-address") &&
              add_addresses(moving, instance, "excluded-address")))
            return false;
    }
    ipvs_prefixes_sort(&moving->all);
    ipvs_prefixes_sort(&moving->dropped);
    return true;
}

void ipvs_findings(struct backend *backend, const struct snapshot *running,
                   struct findings *findings)
{
    struct moving moving = {0};
    size_t count, engine_count;
    size_t first = snapshot_range(running, schema_unit_find(backend->schema, SERVERS), &count);
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &engine_count);
    if (!engines || !find_moving(backend->schema, running, &moving))
        findings->failed = true;
    for (size_t i = 0; !findings->failed && i < engine_count; i++) {
        struct survey survey = {.findings = findings, .engine = engines[i], .moving = &moving};
        judge_director(&survey, &running->entries[first], count);
        ipvs_announce_findings(engines[i], findings);
    }
    ipvs_directors_give(engines, engine_count);
    ipvs_prefixes_clear(&moving.all);
    ipvs_prefixes_clear(&moving.dropped);
}
