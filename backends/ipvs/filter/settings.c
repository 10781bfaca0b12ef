#include "backends/ipvs/filter/settings.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/model/named.h"
#include "backends/ipvs/model/ports.h"

#define CLIENT "allowed-client"
#define SOURCE "source-nat-address"
#define LAST_SOURCE "source-nat-last-address"
#define REASON_SIZE 320

/* Each feature's leaf below a virtual server, as a path and as 'noria set' spells it. */
static const struct {
    const char *path, *words;
} leaves[FILTER_FEATURES] = {
    [FILTER_SOURCE_NAT] = {"/source-nat", "source-nat"},
    [FILTER_CLIENTS] = {"/" CLIENT, CLIENT},
    [FILTER_RATE] = {"/client-limits/connection-rate", "client-limits connection-rate"},
    [FILTER_OPEN] = {"/client-limits/open-connections", "client-limits open-connections"},
    [FILTER_REQUEST_DSCP] = {"/dscp/requests", "dscp requests"},
    [FILTER_REPLY_DSCP] = {"/dscp/replies", "dscp replies"},
    [FILTER_PORTS] = {"/" IPVS_EXTRA_PORT, IPVS_EXTRA_PORT},
};

const char *const filter_server_lists[FILTER_SERVER_LISTS] = {"real-server", "sorry-server"};

/* -- Reading ---------------------------------------------------------------------------------- */

static void set(struct filter_settings *settings, enum filter_feature feature, uint32_t value)
{
    settings->features |= FILTER_BIT(feature);
    settings->values[feature] = value;
}

static void read_limits(struct filter_settings *settings, const struct lyd_node *limits)
{
    const uint64_t rate = leaf_number(limits, "connection-rate");
    const uint64_t open = leaf_number(limits, "open-connections");
    if (rate)
        set(settings, FILTER_RATE,
            FILTER_RATE_VALUE(rate, leaf_number_or(limits, "connection-burst", rate)));
    if (open)
        set(settings, FILTER_OPEN, (uint32_t)open);
}

/* Read a DSCP leaf, which is a number or a name. A name's enum value in YANG is its code point. */
static void read_dscp(struct filter_settings *settings, enum filter_feature feature,
                      const struct lyd_node *leaf)
{
    if (!leaf)
        return;
    const struct lyd_value *value = &((const struct lyd_node_term *)leaf)->value.subvalue->value;
    set(settings, feature,
        value->realtype->basetype == LY_TYPE_ENUM ? (uint32_t)value->enum_item->value
                                                  : value->uint8);
}

bool filter_settings_may_be_in(const struct entry *entry)
{
    return filter_settings_of(entry->node).features;
}

/* This runs for every changed virtual server, so it makes only one pass over the children. */
struct filter_settings filter_settings_of(const struct lyd_node *node)
{
    struct filter_settings settings = {.node = node};
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next) {
        const char *name = child->schema ? child->schema->name : "";
        if (*name == 's' && !strcmp(name, "source-nat")) {
            if (leaf_flag(node, name))
                set(&settings, FILTER_SOURCE_NAT, 0);
        } else if (*name == 'a' && !strcmp(name, CLIENT)) {
            set(&settings, FILTER_CLIENTS, 0);
        } else if (*name == 'e' && !strcmp(name, IPVS_EXTRA_PORT)) {
            set(&settings, FILTER_PORTS, 0);
        } else if (*name == 'c' && !strcmp(name, "client-limits")) {
            read_limits(&settings, child);
        } else if (*name == 'd' && !strcmp(name, "dscp")) {
            read_dscp(&settings, FILTER_REQUEST_DSCP, child_node(child, "requests"));
            read_dscp(&settings, FILTER_REPLY_DSCP, child_node(child, "replies"));
        }
    }
    return settings;
}

static bool have_same(const struct filter_settings *a, const struct filter_settings *b,
                      const char *leaf)
{
    const struct lyd_node *one = child_node(a->node, leaf), *other = child_node(b->node, leaf);
    while (one && other && !strcmp(lyd_get_value(one), lyd_get_value(other))) {
        one = next_of_name(one);
        other = next_of_name(other);
    }
    return !one && !other;
}

bool filter_settings_same(const struct filter_settings *a, const struct filter_settings *b)
{
    return a->features == b->features && !memcmp(a->values, b->values, sizeof a->values) &&
           have_same(a, b, CLIENT) && have_same(a, b, IPVS_EXTRA_PORT) && have_same(a, b, SOURCE) &&
           have_same(a, b, LAST_SOURCE);
}

bool filter_sources_of(const struct lyd_node *node, struct filter_sources *sources)
{
    const char *first = leaf_value(node, SOURCE);
    return first && ipvs_prefix_parse(first, &sources->first) &&
           ipvs_prefix_parse(leaf_value_or(node, LAST_SOURCE, first), &sources->last);
}

/* libyang has already cleared the host bits of the prefix. */
bool filter_client_of(const struct lyd_node *client, struct ip_address *prefix)
{
    const char *text = lyd_get_value(client), *slash = strchr(text, '/');
    if (!ipvs_prefix_parse(text, prefix))
        return false;
    if (slash)
        prefix->length = (uint8_t)strtoul(slash + 1, NULL, 10);
    return true;
}

/*
 * A rate limit on UDP needs conntrack to recognise the first datagram of a flow. A list of allowed
 * clients needs conntrack if the service has a firewall mark or port 0: such a service also matches
 * the replies to the director's own connections, such as health checks, and these must not be
 * dropped.
 */
unsigned filter_tracked_features(const struct filter_settings *settings,
                                 const struct ipvs_service_id *id)
{
    unsigned tracked = FILTER_BIT(FILTER_SOURCE_NAT) | FILTER_BIT(FILTER_OPEN);
    if (!id->protocol || id->protocol == IPPROTO_UDP)
        tracked |= FILTER_BIT(FILTER_RATE);
    if (!id->port)
        tracked |= FILTER_BIT(FILTER_CLIENTS);
    return settings->features & tracked;
}

/* Validation. */

static enum outcome refuse_leaf(const struct lyd_node *node, const char *leaf, const char *words,
                                const char *reason, struct error *err)
{
    AUTO_FREE char *path = ipvs_path(node, leaf);
    return refuse(err, TAG_INVALID_VALUE, path, "The setting %s of the virtual server '%s' %s.",
                  words, leaf_value(node, "name"), reason);
}

enum outcome filter_refuse(const struct filter_settings *settings, unsigned features,
                           const char *reason, struct error *err)
{
    if (!(features &= settings->features))
        return DONE;
    const int feature = __builtin_ctz(features);
    return refuse_leaf(settings->node, leaves[feature].path, leaves[feature].words, reason, err);
}

/*
 * Unless the forwarding method is nat, reject the features that work only if replies pass through
 * the director.
 */
static enum outcome check_method(const struct filter_settings *settings, const char *who,
                                 const char *method, struct error *err)
{
    char reason[REASON_SIZE];
    if (!strcmp(method, "nat"))
        return DONE;
    snprintf(reason, sizeof reason,
             "needs replies that pass the director, but %s has the forwarding-method %s: change "
             "that to nat, or delete the setting",
             who, method);
    return filter_refuse(settings,
                         FILTER_BIT(FILTER_SOURCE_NAT) | FILTER_BIT(FILTER_OPEN) |
                             FILTER_BIT(FILTER_REPLY_DSCP),
                         reason, err);
}

static enum outcome check_methods(const struct filter_settings *settings, struct error *err)
{
    const char *common = leaf_value_or(settings->node, "forwarding-method", "nat");
    bool inherited = !child_node(settings->node, "real-server");
    for (size_t i = 0; i < FILTER_SERVER_LISTS; i++) {
        CHILDREN(settings->node, filter_server_lists[i], server) {
            const char *own = leaf_value(server, "forwarding-method");
            char who[96];
            inherited = inherited || !own;
            if (!own)
                continue;
            snprintf(who, sizeof who, "its %s %s %s", filter_server_lists[i],
                     leaf_value(server, "address"), leaf_value(server, "port"));
            if (check_method(settings, who, own, err) != DONE)
                return REFUSED;
        }
    }
    return inherited ? check_method(settings, "the virtual server", common, err) : DONE;
}

/*
 * Validate the setting extra-port. All real and sorry servers must have port 0. Otherwise IPVS
 * would send the traffic of all ports to the server's port, or with persistence would ignore the
 * server's port.
 */
static enum outcome check_ports(const struct filter_settings *settings, struct error *err)
{
    char reason[REASON_SIZE] = "";
    struct ipvs_port_range range;
    for (size_t i = 0; i < FILTER_SERVER_LISTS; i++)
        CHILDREN(settings->node, filter_server_lists[i], server)
            if (!*reason && leaf_number(server, "port"))
                snprintf(reason, sizeof reason,
                         "keeps the port that a client asks for, but its %s %s has the port %s: "
                         "give that server the port 0",
                         filter_server_lists[i], leaf_value(server, "address"),
                         leaf_value(server, "port"));
    for (const struct lyd_node *leaf = NULL;
         (leaf = ipvs_ports_next(settings->node, leaf, &range));) {
        if (!range.first)
            snprintf(reason, sizeof reason,
                     "adds nothing to port 0, which is all ports: set another port");
        else if (range.first > range.last)
            snprintf(reason, sizeof reason,
                     "has the range %s, which ends before it begins: write %u-%u",
                     lyd_get_value(leaf), range.last, range.first);
    }
    if (*reason)
        return filter_refuse(settings, FILTER_BIT(FILTER_PORTS), reason, err);
    return filter_refuse(settings, FILTER_BIT(FILTER_REPLY_DSCP),
                         "cannot work with extra-port: delete one of the two", err);
}

/*
 * Return whether replies can reach a source address. It must not be unspecified, loopback,
 * multicast, broadcast or IPv6 link-local.
 */
static bool gets_replies(const struct ip_address *source)
{
    const uint8_t octet = source->octets[0];
    return octet && (source->family == AF_INET6 ? octet < 0xfe : octet != 127 && octet < 224);
}

static enum outcome check_sources(const struct lyd_node *node, const struct ipvs_ids *ids,
                                  struct error *err)
{
    struct filter_sources sources;
    if (!filter_sources_of(node, &sources))
        return DONE;
    const struct ip_address *first = &sources.first, *last = &sources.last;
    const size_t end = first->family == AF_INET6 ? 15 : 3;
    for (size_t i = 0; i < ids->count; i++)
        if (ids->list[i].family != first->family)
            return refuse_leaf(node, "/" SOURCE, SOURCE,
                               "is not of the virtual server's address family: give one that is",
                               err);
    if (!gets_replies(first))
        return refuse_leaf(node, "/" SOURCE, SOURCE,
                           "cannot get replies: give a unicast address that real servers reach",
                           err);
    if (last->family != first->family || memcmp(first->octets, last->octets, end) != 0 ||
        last->octets[end] < first->octets[end])
        return refuse_leaf(node, "/" LAST_SOURCE, LAST_SOURCE,
                           "does not end a range: give an address above source-nat-address that "
                           "differs only in the last 8 bits",
                           err);
    return DONE;
}

static bool has_client_of(const struct lyd_node *node, uint16_t family)
{
    struct ip_address prefix;
    CHILDREN(node, CLIENT, client)
        if (filter_client_of(client, &prefix) && prefix.family == family)
            return true;
    return false;
}

static enum outcome check_services(const struct filter_settings *settings,
                                   const struct ipvs_ids *ids, const struct lyd_node *director,
                                   struct error *err)
{
    unsigned tracked = 0;
    bool marks = false, ipv4 = false, ipv6 = false;
    for (size_t i = 0; i < ids->count; i++) {
        tracked |= filter_tracked_features(settings, &ids->list[i]);
        marks = marks || ids->list[i].mark;
        *(ids->list[i].family == AF_INET6 ? &ipv6 : &ipv4) = true;
    }
    enum outcome outcome = DONE;
    if (marks)
        outcome = filter_refuse(settings, FILTER_BIT(FILTER_REPLY_DSCP),
                                "cannot work with a firewall-mark, which replies do not have: use "
                                "an address and a port, or delete the setting",
                                err);
    if (outcome == DONE && !(ipv4 && has_client_of(settings->node, AF_INET)) &&
        !(ipv6 && has_client_of(settings->node, AF_INET6)))
        outcome = filter_refuse(settings, FILTER_BIT(FILTER_CLIENTS),
                                ipv6 ? "has no IPv6 network, so it would drop all clients: add one"
                                     : "has no IPv4 network, so it would drop all clients: add one",
                                err);
    if (outcome == DONE && leaf_is(director, "parameters/conntrack", "false"))
        outcome = filter_refuse(settings, tracked,
                                "needs conntrack, but its director has the parameter conntrack "
                                "false: delete one of the two",
                                err);
    return outcome;
}

enum outcome filter_settings_check(const struct filter_settings *settings,
                                   const struct lyd_node *director, struct error *err)
{
    struct ipvs_ids ids;
    enum outcome outcome = ipvs_ids_of(settings->node, &ids, err);
    if (outcome == DONE)
        outcome = check_methods(settings, err);
    if (outcome == DONE && settings->features & FILTER_BIT(FILTER_PORTS))
        outcome = check_ports(settings, err);
    if (outcome == DONE)
        outcome = check_sources(settings->node, &ids, err);
    if (outcome == DONE && leaf_flag(settings->node, "one-packet"))
        outcome = filter_refuse(settings, FILTER_BIT(FILTER_SOURCE_NAT) | FILTER_BIT(FILTER_OPEN),
                                "needs connections, and with one-packet there are none: delete "
                                "one of the two",
                                err);
    if (outcome == DONE)
        outcome = check_services(settings, &ids, director, err);
    ipvs_ids_clear(&ids);
    return outcome;
}
