/*
 * Services are compared by their addresses and ports, and not by the names of their virtual
 * servers. So a rename is no loss, and neither is a port that goes to another virtual server.
 */
#include "backends/ipvs/effects.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/preview/addresses.h"
#include "backends/ipvs/director/ramp.h"
#include "backends/ipvs/effects_orders.h"
#include "backends/ipvs/effects_servers.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/ports.h"
#include "base/ip_address.h"
#include "base/string_match.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* Ports of one address that a virtual server serves, or a firewall mark. */
struct endpoint {
    struct ipvs_service_id id; /* without a port */
    struct ipvs_port_range ports;
    const struct lyd_node *server;
};

struct endpoints {
    struct endpoint *list;
    size_t count, room;
};

/* `server` may be NULL. */
static void add_endpoints(struct endpoints *all, const struct lyd_node *server)
{
    struct ipvs_ids ids = {0};
    if (!server || ipvs_ids_of(server, &ids, NULL) != DONE)
        return;
    for (size_t i = 0; i < ids.count; i++) {
        const uint16_t port = ids.list[i].port;
        struct endpoint endpoint = {ids.list[i], {port, port ? port : UINT16_MAX}, server};
        endpoint.id.port = 0;
        if (!ipvs_has_extra_ports(&endpoint.id)) {
            ARRAY_APPEND(all->list, all->count, all->room, endpoint);
            continue;
        }
        endpoint.id.mark = 0;
        for (const struct lyd_node *at = NULL; (at = ipvs_ports_next(server, at, &endpoint.ports));)
            ARRAY_APPEND(all->list, all->count, all->room, endpoint);
    }
    ipvs_ids_clear(&ids);
}

static int compare_places(const struct endpoint *a, const struct endpoint *b)
{
    const int order = ipvs_service_compare(&a->id, &b->id);
    return order ? order
                 : strcmp(leaf_value_or(a->server, "director", "main"),
                          leaf_value_or(b->server, "director", "main"));
}

static int compare_endpoints(const void *left, const void *right)
{
    const struct endpoint *a = left, *b = right;
    const int order = compare_places(a, b);
    return order ? order : a->ports.last - b->ports.last;
}

/* Return the endpoint among the sorted ones that has a port of the address of `key`, or NULL. */
static const struct endpoint *find_port(const struct endpoints *all, struct endpoint key,
                                        uint16_t port)
{
    key.ports.last = port;
    for (size_t i = array_lower_bound(&key, all->list, all->count, sizeof(key), compare_endpoints);
         i < all->count && !compare_places(&key, &all->list[i]); i++)
        if (all->list[i].ports.first <= port)
            return &all->list[i];
    return NULL;
}

/* A virtual server, and its successor. */

uint64_t ipvs_sum_weights(const struct lyd_node *server)
{
    uint64_t sum = 0;
    CHILDREN(server, "real-server", real)
        if (!leaf_is(real, "enabled", "false"))
            sum += leaf_number_or(real, "weight", 1);
    return sum;
}

static const char *read_method(const struct lyd_node *real)
{
    return leaf_value_or(real, "forwarding-method",
                         leaf_value_or(lyd_parent(real), "forwarding-method", "nat"));
}

static bool all_have_method(const struct lyd_node *server, const char *method)
{
    const char *inherited = leaf_value_or(server, "forwarding-method", "nat");
    CHILDREN(server, "real-server", real)
        if (strcmp(leaf_value_or(real, "forwarding-method", inherited), method) != 0)
            return false;
    return true;
}

static void check_methods(struct preview *preview, const struct lyd_node *old,
                          const struct lyd_node *new)
{
    const struct lyd_node *first = child_node(old, "real-server");
    if (!first ||
        (all_have_method(old, read_method(first)) && all_have_method(new, read_method(first))))
        return;
    json_auto_t *used = json_object(); /* Its keys are addresses, alone and with their methods. */
    CHILDREN(old, "real-server", real) {
        AUTO_FREE char *key = xformat("%s %s", leaf_value(real, "address"), read_method(real));
        json_object_set_new(used, key, json_true());
        json_object_set_new(used, leaf_value(real, "address"), json_true());
    }
    CHILDREN(new, "real-server", real) {
        AUTO_FREE char *key = xformat("%s %s", leaf_value(real, "address"), read_method(real));
        const struct lyd_node *owner = leaf_value(real, "forwarding-method") ? real : new;
        if (json_object_get(used, leaf_value(real, "address")) && !json_object_get(used, key))
            preview_add(preview, EFFECT_FORWARDING, true,
                        preview_setting(owner, "forwarding-method"),
                        "Virtual server %s: the forwarding method becomes %s. Real servers that "
                        "are not set up for it will serve nobody.",
                        leaf_value(new, "name"), read_method(real));
    }
}

static void check_source_nat(struct preview *preview, const struct lyd_node *old,
                             const struct lyd_node *new)
{
    if (leaf_flag(old, "source-nat") && !leaf_flag(new, "source-nat"))
        preview_add(preview, EFFECT_FORWARDING, true, preview_setting(old, "source-nat"),
                    "Virtual server %s: without source-nat, the real servers need a route back "
                    "through the director.",
                    leaf_value(old, "name"));
}

static struct ip_address read_prefix(const struct lyd_node *leaf)
{
    AUTO_FREE char *text = xstrdup(lyd_get_value(leaf));
    char *length = text;
    struct ip_address prefix;
    ip_parse(strsep(&length, "/"), &prefix);
    return length ? ip_prefix(prefix, (unsigned)strtoul(length, NULL, 10)) : prefix;
}

static bool allows(const struct lyd_node *server, const struct lyd_node *clients)
{
    CHILDREN(server, "allowed-client", leaf)
        if (!strcmp(lyd_get_value(leaf), lyd_get_value(clients)))
            return true;
    const struct ip_address wanted = read_prefix(clients);
    CHILDREN(server, "allowed-client", leaf) {
        const struct ip_address allowed = read_prefix(leaf);
        if (allowed.length <= wanted.length && ip_covers(allowed, wanted))
            return true;
    }
    return false;
}

static bool shuts_out(const struct lyd_node *old, const struct lyd_node *new)
{
    const struct lyd_node *same = child_node(new, "allowed-client");
    if (!same)
        return false;
    CHILDREN(old, "allowed-client", clients) {
        if (same && !strcmp(lyd_get_value(same), lyd_get_value(clients)))
            same = next_of_name(same);
        else if (!allows(new, clients))
            return true;
    }
    return !child_node(old, "allowed-client");
}

static void check_reach(struct preview *preview, const struct lyd_node *old,
                        const struct lyd_node *new)
{
    static const char *const ways[] = {"bind-address", "announce"};
    for (size_t i = 0; i < COUNT(ways); i++)
        if (child_node(old, ways[i]) && !child_node(new, ways[i]))
            preview_add(preview, EFFECT_UNSERVED, true, preview_setting(old, ways[i]),
                        "Virtual server %s: without %s, clients may no longer reach its address.",
                        leaf_value(old, "name"), ways[i]);
    if (shuts_out(old, new))
        preview_add(preview, EFFECT_UNSERVED, true, preview_setting(new, "allowed-client"),
                    "Virtual server %s: allowed-client will shut out clients that are allowed now.",
                    leaf_value(new, "name"));
}

/* `checked` holds the last pair of servers, which many endpoints in a row share. */
static void check_endpoint(struct preview *preview, const struct endpoint *old,
                           const struct endpoints *after, struct preview_change *checked)
{
    for (unsigned port = old->ports.first; port <= old->ports.last;) {
        const struct endpoint *new = find_port(after, *old, (uint16_t)port);
        if (!new) {
            char text[IPVS_TEXT_SIZE];
            struct ipvs_service_id id = old->id;
            id.port = (uint16_t)port;
            preview_add(preview, EFFECT_UNSERVED, true, old->server,
                        "Virtual server %s: %s will no longer be served.",
                        leaf_value(old->server, "name"), ipvs_service_text(&id, text));
            return;
        }
        if (checked->before != old->server || checked->after != new->server) {
            *checked = (struct preview_change){old->server, new->server};
            ipvs_compare_servers(preview, *checked);
            check_methods(preview, old->server, new->server);
            check_source_nat(preview, old->server, new->server);
            check_reach(preview, old->server, new->server);
        }
        port = new->ports.last + 1U;
    }
}

/* Bound addresses. */

/* `bound` gets the addresses that are bound so far as its keys, on first use. */
static bool was_bound(const struct preview *preview, const char *address, json_t **bound)
{
    if (!*bound) {
        *bound = json_object();
        EACH_ENTRY(preview->agent->schema, preview->before, SERVERS, entry)
            if (child_node(entry->node, "bind-address"))
                json_object_set_new(*bound, leaf_value_or(entry->node, "address", ""), json_true());
    }
    return json_object_get(*bound, address);
}

static void check_binding(struct preview *preview, struct preview_change change, json_t **bound)
{
    const struct lyd_node *old = child_node(change.before, "bind-address");
    const struct lyd_node *new = child_node(change.after, "bind-address");
    const char *address = leaf_value(change.after, "address");
    const char *interface = leaf_value(new, "interface");
    if (!new || !address || !leaf_is(change.after, "director", "main"))
        return;
    if (old && !leaf_is(old, "interface", interface))
        preview_add(preview, EFFECT_RESTART, true, preview_setting(new, "interface"),
                    "Virtual server %s: %s will leave its link for %s%s.",
                    leaf_value(change.after, "name"), address, interface,
                    preview_lacks_interface(preview, interface) ? ", which is missing" : "");
    if (!same_string(leaf_value(old, "prefix-length"), leaf_value(new, "prefix-length")))
        preview_check_prefix(preview, new, address);
    if ((!old || !leaf_is(change.before, "address", address)) &&
        !was_bound(preview, address, bound))
        preview_new_address(preview, new, address, interface, false);
}

static void compare_bindings(struct preview *preview, const struct preview_change *changes,
                             size_t count)
{
    json_auto_t *bound = NULL;
    for (size_t i = 0; i < count; i++)
        check_binding(preview, changes[i], &bound);
}

static void compare(struct preview *preview, const struct preview_change *changes, size_t count)
{
    struct endpoints before = {0}, after = {0};
    struct preview_change checked = {0};
    for (size_t i = 0; i < count; i++) {
        add_endpoints(&before, changes[i].before);
        add_endpoints(&after, changes[i].after);
    }
    if (after.count)
        qsort(after.list, after.count, sizeof(*after.list), compare_endpoints);
    for (size_t i = 0; i < before.count; i++)
        check_endpoint(preview, &before.list[i], &after, &checked);
    free(before.list);
    free(after.list);
}

static void review(struct preview *preview, const struct snapshot *snapshot,
                   const struct lyd_node *server)
{
    const struct lyd_node *health = child_node(server, "health");
    if (!leaf_number(health, "slow-start"))
        return;
    const char *scheduler = strchr(leaf_value(server, "scheduler"), ':') + 1;
    if (!ipvs_ramp_works_with(scheduler))
        preview_add(preview, EFFECT_NONE, false, preview_setting(health, "slow-start"),
                    "Virtual server %s: slow-start has no effect with the scheduler %s. It works "
                    "with wlc and wrr.",
                    leaf_value(server, "name"), scheduler);
}

static const struct preview_part services = {.path = SERVERS,
                                             .compare = compare,
                                             .review = review,
                                             .is_uniform = true,
                                             .next = &ipvs_order_effects};

const struct preview_part ipvs_effects = {
    .path = SERVERS, .compare = compare_bindings, .next = &services};
