/*
 * Services that several virtual servers, or several members of a group, name. keepalived makes one
 * service with the real servers of all. In Noria a service has one virtual server: the first.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/ip_address.h"
#include "importer/keepalived/keepalived.h"

enum { OCTETS = 16 };

/* A range of addresses with one protocol and port, or a firewall mark. */
struct span {
    const struct lyd_node *server;
    int family;
    const char *protocol; /* "" for a mark */
    unsigned long number; /* the port or the mark */
    uint8_t first[OCTETS], last[OCTETS];
};

static const char *value_of(const struct lyd_node *node, const char *leaf)
{
    return lyd_get_value(import_find(node, leaf));
}

static size_t size_of(const struct span *span)
{
    return span->family == AF_INET6 ? OCTETS : 4;
}

/* Read a virtual server or a member. Return false if it names no service itself. */
static bool read_span(const struct lyd_node *node, struct span *span)
{
    const char *mark = value_of(node, "firewall-mark"), *address = value_of(node, "address");
    const char *last = value_of(node, "last-address"), *length = value_of(node, "prefix-length");
    const char *number = mark ? mark : value_of(node, "port");
    const bool ipv6 = address ? !!strchr(address, ':') : !!import_find(node, "address-family");
    span->family = ipv6 ? AF_INET6 : AF_INET;
    span->protocol = mark ? "" : value_of(node, "protocol");
    span->number = number ? strtoul(number, NULL, 10) : 0;
    if (mark || !address || !number || !span->protocol)
        return mark;
    struct ip_address from, to;
    if (!ip_parse(address, &from) || !ip_parse(last ? last : address, &to) ||
        from.family != to.family)
        return false;
    memcpy(span->first, from.octets, OCTETS);
    memcpy(span->last, to.octets, OCTETS);
    for (size_t bit = length ? strtoul(length, NULL, 10) : SIZE_MAX; bit < size_of(span) * 8;
         bit++) {
        span->first[bit / 8] &= (uint8_t)~(0x80 >> bit % 8);
        span->last[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
    }
    return true;
}

/* Order spans for tsearch(3). Spans that overlap are equal. */
static int compare_spans(const void *a, const void *b)
{
    const struct span *one = a, *other = b;
    if (one->number != other->number)
        return one->number < other->number ? -1 : 1;
    if (one->family != other->family)
        return one->family - other->family;
    if (strcmp(one->protocol, other->protocol) != 0)
        return strcmp(one->protocol, other->protocol);
    if (memcmp(one->last, other->first, OCTETS) < 0)
        return -1;
    return memcmp(one->first, other->last, OCTETS) > 0;
}

static void report(struct import *import, const struct span *span, const struct span *rival)
{
    char first[INET6_ADDRSTRLEN], last[INET6_ADDRSTRLEN];
    const uint8_t *from = (memcmp(span->first, rival->first, OCTETS) > 0 ? span : rival)->first;
    const uint8_t *to = (memcmp(span->last, rival->last, OCTETS) < 0 ? span : rival)->last;
    ip_text(ip_of_octets(span->family, from), first);
    ip_text(ip_of_octets(span->family, to), last);
    const bool range = strcmp(first, last) != 0;
    import_left(import, import_place(span->server),
                "virtual_server: %s%s%s %lu is left out here, since %s has it; keepalived gives it "
                "the real servers of both",
                *span->protocol ? first : "fwmark", range ? "-" : "", range ? last : "",
                span->number, value_of(rival->server, "name"));
}

/* Add a member for what a span has below its rival (step -1) or above it (step 1), if anything. */
static void add_rest(struct import *import, struct lyd_node *member, struct span span,
                     const struct span *rival, int step)
{
    if (step < 0 ? memcmp(span.first, rival->first, OCTETS) >= 0
                 : memcmp(span.last, rival->last, OCTETS) <= 0)
        return;
    uint8_t *end = step < 0 ? span.last : span.first;
    memcpy(end, step < 0 ? rival->first : rival->last, OCTETS);
    for (size_t i = size_of(&span); i--;) {
        end[i] = (uint8_t)(end[i] + step);
        if (end[i] != (step < 0 ? UINT8_MAX : 0))
            break;
    }
    char first[INET6_ADDRSTRLEN], last[INET6_ADDRSTRLEN];
    ip_text(ip_of_octets(span.family, span.first), first);
    ip_text(ip_of_octets(span.family, span.last), last);
    const struct place place = import_place(member);
    AUTO_FREE char *text = xformat("rest-%s-%s-%lu", first, last, span.number),
                   *name = import_name(text);
    struct lyd_node *server = lyd_parent(member);
    struct lyd_node *rest = import_find_entry(import, server, "member", name, NULL)
                                ? NULL
                                : import_entry(import, place, server, "member", name, NULL);
    if (rest) {
        import_leaf(import, place, rest, "address", first);
        import_leaf(import, place, rest, "last-address", strcmp(first, last) ? last : NULL);
        import_number(import, place, rest, "port", (long)span.number);
        import_leaf(import, place, rest, "protocol", span.protocol);
    }
}

/*
 * Record a span as served, or report its rival. Return the rival, or NULL.
 * @param served A tree of tsearch(3), which owns its spans. No two of them overlap.
 */
static const struct span *claim(struct import *import, void **served, const struct span *span)
{
    struct span *copy = xmemdup(span, sizeof(*span));
    const struct span *rival = *(struct span **)allocated(tsearch(copy, served, compare_spans));
    if (rival == copy)
        return NULL;
    free(copy);
    if (rival->server != span->server)
        report(import, span, rival);
    return rival;
}

/* Take from a virtual server what is served already. Return false if nothing remains. */
static bool separate(struct import *import, void **served, struct lyd_node *server)
{
    struct span own = {.server = server};
    const bool single = read_span(server, &own);
    if (!single && !import_find(server, "member"))
        return true; /* import_finish() reports what it lacks */
    if (single && claim(import, served, &own))
        return false;
    for (struct lyd_node *child = lyd_child(server), *next; child; child = next) {
        struct span span = {.server = server};
        const struct span *rival = NULL;
        if (single && !strcmp(child->schema->name, "extra-port")) {
            own.number = strtoul(lyd_get_value(child), NULL, 10);
            rival = claim(import, served, &own);
        } else if (!strcmp(child->schema->name, "member") && read_span(child, &span) &&
                   (rival = claim(import, served, &span))) {
            add_rest(import, child, span, rival, -1);
            add_rest(import, child, span, rival, 1);
        }
        next = child->next; /* the new members are behind this one, and have their turn */
        if (rival)
            lyd_free_tree(child);
    }
    return single || import_find(server, "member");
}

void keepalived_separate_servers(struct import *import)
{
    void *served = NULL;
    struct lyd_node *top, *server, *next;
    LY_LIST_FOR(import->tree, top)
    {
        LY_LIST_FOR_SAFE(lyd_child(top), next, server)
        {
            if (!strcmp(server->schema->name, "virtual-server") &&
                !separate(import, &served, server))
                lyd_free_tree(server);
        }
    }
    tdestroy(served, free);
}
