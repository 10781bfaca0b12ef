#include "backends/ipvs/findings.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/event/findings.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/kernel/rtnetlink.h"
#include "backends/ipvs/wanted/desired.h"
#include "backends/ipvs/wanted/explain.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define INSTANCES "/noria-vrrp:vrrp/instance"

/*
 * The kernel's table is read for at most this many virtual servers. A larger configuration is
 * judged by steering; the alarm 'drift' then reports changes by other programs.
 */
#define READ_MOST 200

/* What is known of one director while its virtual servers are judged. */
struct survey {
    struct findings *findings;
    struct ipvs_engine *engine;
    const struct ipvs_prefixes *moving; /* addresses of VRRP instances */
    struct ipvs_reach reach;
    struct ipvs_lease lease; /* without a socket, the table is not read */
    int error;               /* of the last reading of the table */
};

/* The table. */

static bool has_serving_real(const struct survey *survey, const struct lyd_node *server)
{
    struct steering_key key = {.virtual_server = leaf_value(server, "name")};
    CHILDREN(server, "real-server", real) {
        if (!ipvs_desired_enabled(real))
            continue;
        key.address = leaf_value(real, "address");
        key.port = (uint16_t)ipvs_number_or(real, "port", 0);
        struct steering_sum sum = steering_sum_of(survey->engine->backend->agent, &key);
        if (sum.present &&
            (sum.weight == STEERING_WEIGHT_CONFIGURED ? ipvs_number_or(real, "weight", 1) > 0
                                                      : sum.weight > 0))
            return true;
    }
    return false;
}

/* What the kernel holds of a service. */
enum held { HELD_SERVING, HELD_IDLE, HELD_NOT };

static enum held read_service(struct survey *survey, const struct ipvs_service_id *id)
{
    struct ipvs_table table = {0};
    survey->error = ipvs_read_some(survey->lease.sock, id, 1, &table);
    enum held held = table.count ? HELD_IDLE : HELD_NOT;
    if (!survey->error && table.count)
        survey->error = ipvs_read_destinations(survey->lease.sock, table.services);
    for (size_t i = 0; table.count && i < table.services->count; i++)
        if (table.services->destinations[i].weight)
            held = HELD_SERVING;
    ipvs_table_clear(&table);
    return held;
}

/* @return Whether there is a finding. */
static bool judge_table(struct survey *survey, const struct lyd_node *server,
                        const struct ipvs_service_id *id)
{
    enum held held = HELD_SERVING;
    if (survey->lease.sock && !survey->error)
        held = read_service(survey, id);
    else if (!has_serving_real(survey, server))
        held = HELD_IDLE;
    if (survey->error)
        findings_add(survey->findings, NODE_CRITICAL, server, "unknown",
                     "The kernel's table cannot be read: %s.", ipvs_explain_down(survey->error));
    else if (steering_quorum_lost(survey->engine->backend->agent, leaf_value(server, "name")))
        findings_add(survey->findings, NODE_CRITICAL, server, "quorum-lost",
                     "Too few of its real servers are up.");
    else if (held == HELD_NOT)
        findings_add(survey->findings, NODE_CRITICAL, server, "absent",
                     "The kernel's table lacks the virtual server.");
    else if (held == HELD_IDLE)
        findings_add(survey->findings, NODE_CRITICAL, server, "no-real-server",
                     "No real server takes new connections.");
    else
        return false;
    return true;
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
    return ipvs_prefixes_have(&survey->reach.local, address) ||
           ipvs_prefixes_have(&survey->reach.unlinked, address);
}

/* VRRP works in the agent's own namespace alone. */
static bool is_absent(const struct survey *survey, const struct ipvs_prefix *address)
{
    return !is_local(survey, address) &&
           (survey->engine->path || !ipvs_prefixes_have(survey->moving, address));
}

static bool is_unlinked(const struct survey *survey, const struct ipvs_prefix *address)
{
    return ipvs_prefixes_have(&survey->reach.unlinked, address) &&
           !ipvs_prefixes_have(&survey->reach.local, address);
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

/* It is a warning, as Linux also takes packets for that address on other interfaces. */
static void judge_link(const struct survey *survey, const struct lyd_node *server)
{
    const char *address =
        survey->reach.unlinked.count ? find_address(survey, server, is_unlinked) : NULL;
    if (address)
        findings_add(survey->findings, NODE_WARNING, server, "link-down",
                     "The interface that has %s is down, or has no carrier.", address);
}

/* Replies of a real server on another machine have to be forwarded if the method is nat. */
static void judge_forwarding(const struct survey *survey, const struct lyd_node *server,
                             uint16_t family)
{
    const char *method = ipvs_value_or(server, "forwarding-method", "nat");
    if (family == AF_INET ? survey->reach.forwards_ipv4 : survey->reach.forwards_ipv6)
        return;
    CHILDREN(server, "real-server", real) {
        struct ipvs_prefix address;
        if (!ipvs_desired_enabled(real) ||
            strcmp(ipvs_value_or(real, "forwarding-method", method), "nat") != 0 ||
            !ipvs_prefix_parse(leaf_value(real, "address"), &address) || is_local(survey, &address))
            continue;
        findings_add(survey->findings, NODE_CRITICAL, server, "forwarding-off",
                     "With nat, no reply reaches a client while %s is 0%s%s.",
                     family == AF_INET ? "net.ipv4.ip_forward" : "net.ipv6.conf.all.forwarding",
                     survey->engine->path ? " in the director " : "",
                     survey->engine->path ? survey->engine->name : "");
        return;
    }
}

/* Directors. */

static bool is_judged(const struct ipvs_engine *engine, const struct lyd_node *server)
{
    return ipvs_desired_enabled(server) && !strcmp(ipvs_desired_director(server), engine->name);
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
    if (!ipvs_desired_service_id(server, &id) ||
        (!is_suspended(survey, server) && judge_table(survey, server, &id)) ||
        judge_address(survey, server))
        return;
    judge_forwarding(survey, server, id.family);
    judge_link(survey, server);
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
    const bool leased =
        !down && count <= READ_MOST && !(down = ipvs_pool_take(engine->pool, &survey->lease));
    for (; at < count; at++)
        if (is_judged(engine, servers[at]->node))
            judge_server(survey, servers[at]->node, down);
    if (leased)
        ipvs_pool_give(engine->pool, &survey->lease, survey->error);
    ipvs_prefixes_clear(&survey->reach.local);
    ipvs_prefixes_clear(&survey->reach.unlinked);
}

static bool add_addresses(struct ipvs_prefixes *moving, const struct lyd_node *instance,
                          const char *list)
{
    struct ipvs_prefix prefix;
    CHILDREN(instance, list, entry)
        if (ipvs_prefix_parse(leaf_value(entry, "address"), &prefix) &&
            !ipvs_prefixes_add(moving, &prefix))
            return false;
    return true;
}

/* The addresses of VRRP instances that are enabled. @return Whether there was memory. */
static bool find_moving(const struct schema *schema, const struct snapshot *running,
                        struct ipvs_prefixes *moving)
{
    const struct unit *unit = schema_unit_find(schema, INSTANCES);
    size_t count = 0, first = unit ? snapshot_range(running, unit, &count) : 0;
    for (size_t i = 0; i < count; i++) {
        const struct lyd_node *instance = running->entries[first + i]->node;
        if (!leaf_is(instance, "enabled", "false") &&
            !(add_addresses(moving, instance, "virtual-address") &&
              add_addresses(moving, instance, "excluded-address")))
            return false;
    }
    ipvs_prefixes_sort(moving);
    return true;
}

void ipvs_findings(struct backend *backend, const struct snapshot *running,
                   struct findings *findings)
{
    struct ipvs_prefixes moving = {0};
    size_t count, engine_count;
    size_t first = snapshot_range(running, schema_unit_find(backend->schema, SERVERS), &count);
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &engine_count);
    if (!engines || !find_moving(backend->schema, running, &moving))
        findings->failed = true;
    for (size_t i = 0; !findings->failed && i < engine_count; i++) {
        struct survey survey = {.findings = findings, .engine = engines[i], .moving = &moving};
        judge_director(&survey, &running->entries[first], count);
    }
    ipvs_directors_give(engines, engine_count);
    ipvs_prefixes_clear(&moving);
}
