#include "backends/ipvs/director/silence.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/event/alarms.h"
#include "backends/ipvs/director/engine.h"
#include "base/array.h"

#define ENOUGH 3 /* connections without a reply: one may be on its way */
#define NAMED 5  /* in the alarm */

/* Comparisons without a new connection after which nothing speaks for a fault any more. */
#define IDLE_MOST 5

/* The counters of a destination at one comparison. */
struct ipvs_hearing {
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    uint64_t connections, replies;
    uint64_t unanswered; /* connections by nat since the last reply */
    unsigned idle;       /* comparisons since the last new connection */
    bool nat;
};

static int compare(const void *a, const void *b)
{
    const struct ipvs_hearing *one = a, *other = b;
    const int order = ipvs_service_compare(&one->service, &other->service);
    return order ? order : ipvs_destination_compare(&one->destination, &other->destination);
}

/* Connections by dr or tun have no replies here, so they do not count after a change to nat. */
static struct ipvs_hearing hear(const struct ipvs_silence *before,
                                const struct ipvs_service *service,
                                const struct ipvs_destination *destination)
{
    static const struct ipvs_hearing beginning = {.nat = true};
    struct ipvs_hearing now = {.service = service->id,
                               .destination = destination->id,
                               .connections = destination->statistics.connections,
                               .replies = destination->statistics.out_packets,
                               .nat = destination->method == IP_VS_CONN_F_MASQ};
    const struct ipvs_hearing *last =
        before->hearing_count
            ? bsearch(&now, before->hearings, before->hearing_count, sizeof now, compare)
            : NULL;
    if (!last || last->connections > now.connections) /* the counters were reset */
        last = &beginning;
    if (now.nat && last->nat && now.replies == last->replies)
        now.unanswered = last->unanswered + now.connections - last->connections;
    if (now.connections == last->connections)
        now.idle = last->idle + (last->idle < IDLE_MOST);
    return now;
}

static void add(const struct ipvs_service *service, const struct ipvs_destination *destination,
                struct ipvs_silence *silence)
{
    char one[IPVS_TEXT_SIZE], other[IPVS_TEXT_SIZE];
    size_t length = strlen(silence->text);
    if (silence->count++ < NAMED)
        snprintf(silence->text + length, sizeof silence->text - length, "%s%s of %s",
                 length ? "; " : "", ipvs_destination_text(&destination->id, one),
                 ipvs_service_text(&service->id, other));
}

void ipvs_silence_find(const struct ipvs_table *held, struct ipvs_silence *silence)
{
    struct ipvs_silence next = {0};
    size_t room = 0;
    for (size_t i = 0; i < held->count; i++) {
        const struct ipvs_service *service = &held->services[i];
        const size_t before = next.count;
        size_t serving = 0;
        for (size_t d = 0; d < service->count && service->id.protocol == IPPROTO_TCP; d++) {
            const struct ipvs_destination *destination = &service->destinations[d];
            serving += destination->weight != 0;
            if (!destination->statistics.connections)
                continue;
            if (!array_grow(&next.hearings, next.hearing_count, &room, sizeof *next.hearings)) {
                ipvs_silence_clear(&next);
                return;
            }
            const struct ipvs_hearing now = hear(silence, service, destination);
            next.hearings[next.hearing_count++] = now;
            if (destination->weight && now.unanswered >= ENOUGH && now.idle < IDLE_MOST)
                add(service, destination, &next);
        }
        next.outages += serving && next.count - before == serving;
    }
    if (next.hearing_count)
        qsort(next.hearings, next.hearing_count, sizeof *next.hearings, compare);
    ipvs_silence_clear(silence);
    *silence = next;
}

void ipvs_silence_clear(struct ipvs_silence *silence)
{
    free(silence->hearings);
    *silence = (struct ipvs_silence){0};
}

void ipvs_silence_tell(struct ipvs_engine *engine, const struct ipvs_silence *silence)
{
    char resource[160];
    const struct alarm_id id = {.resource = resource, .type = "replies-missing"};
    snprintf(resource, sizeof resource, "/noria-director:directors/director[name='%s']",
             engine->name);
    if (silence->count)
        alarm_raise(
            engine->backend->agent, &id, silence->outages ? ALARM_CRITICAL : ALARM_MAJOR,
            "Clients' packets go to real servers, and no reply comes back through this "
            "director, of %zu: %s. See that it forwards packets (sysctl net.ipv4.ip_forward, "
            "net.ipv6.conf.all.forwarding), and that the real servers' route to the clients "
            "leads through it, or set source-nat true in the virtual server. A stateful firewall "
            "needs 'noria set director %s parameters conntrack true; noria commit'.",
            silence->count, silence->text, engine->name);
    else
        alarm_clear(engine->backend->agent, &id, "Replies come back, or no clients come.");
}
