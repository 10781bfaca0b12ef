#include "backends/ipvs/director/silence.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"

#define ENOUGH 3        /* connections without a reply: one may be on its way */
#define ENOUGH_DIRECT 8 /* the same with dr or tun, where a port scan looks alike */
#define NAMED 5         /* in the alarm */

/* Comparisons without a new connection after which nothing speaks for a fault any more. */
#define IDLE_MOST 5

/* The counters of a destination at one comparison. */
struct ipvs_hearing {
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    uint64_t connections, heard;
    uint64_t unanswered; /* connections since something was last heard */
    unsigned idle;       /* comparisons since the last new connection */
    bool nat;
};

static int compare(const void *a, const void *b)
{
    const struct ipvs_hearing *one = a, *other = b;
    const int order = ipvs_service_compare(&one->service, &other->service);
    return order ? order : ipvs_destination_compare(&one->destination, &other->destination);
}

/* Replies of dr and tun do not come here, but a client that gets one sends a second packet. */
static uint64_t count_heard(const struct ipvs_destination *destination)
{
    const struct ipvs_statistics *counted = &destination->statistics;
    return destination->method == IP_VS_CONN_F_MASQ ? counted->out_packets
                                                    : counted->in_packets - counted->connections;
}

uint64_t ipvs_silence_heard(const struct ipvs_service *service)
{
    uint64_t heard = 0;
    for (size_t i = 0; i < service->count; i++)
        heard += count_heard(&service->destinations[i]);
    return heard;
}

/* Connections do not count after a change of the method. */
static struct ipvs_hearing hear(const struct ipvs_silence *before,
                                const struct ipvs_service *service,
                                const struct ipvs_destination *destination)
{
    static const struct ipvs_hearing beginning;
    struct ipvs_hearing now = {.service = service->id,
                               .destination = destination->id,
                               .connections = destination->statistics.connections,
                               .heard = count_heard(destination),
                               .nat = destination->method == IP_VS_CONN_F_MASQ};
    const struct ipvs_hearing *last =
        before->hearing_count
            ? bsearch(&now, before->hearings, before->hearing_count, sizeof now, compare)
            : NULL;
    if (!last || last->connections > now.connections) /* the counters were reset */
        last = &beginning;
    if ((last == &beginning || now.nat == last->nat) && now.heard == last->heard)
        now.unanswered = last->unanswered + now.connections - last->connections;
    if (now.connections == last->connections)
        now.idle = last->idle + (last->idle < IDLE_MOST);
    return now;
}

static bool is_silent(const struct ipvs_hearing *hearing)
{
    return hearing->unanswered >= (hearing->nat ? ENOUGH : ENOUGH_DIRECT) &&
           hearing->idle < IDLE_MOST;
}

static void add(const struct ipvs_hearing *hearing, struct ipvs_silent *silent)
{
    char one[IPVS_TEXT_SIZE], other[IPVS_TEXT_SIZE];
    size_t length = strlen(silent->text);
    if (silent->count++ < NAMED)
        snprintf(silent->text + length, sizeof silent->text - length, "%s%s of %s",
                 length ? "; " : "", ipvs_destination_text(&hearing->destination, one),
                 ipvs_service_text(&hearing->service, other));
}

/* @param room Of the hearings of next. @return Whether there was memory. */
static bool hear_service(const struct ipvs_silence *before, const struct ipvs_service *service,
                         struct ipvs_silence *next, size_t *room)
{
    const size_t nat = next->nat.count, direct = next->direct.count;
    struct ipvs_outages *outages = &next->outages;
    size_t serving = 0;
    for (size_t i = 0; i < service->count; i++) {
        const struct ipvs_destination *destination = &service->destinations[i];
        serving += destination->weight != 0;
        if (!destination->statistics.connections)
            continue;
        if (!array_grow(&next->hearings, next->hearing_count, room, sizeof *next->hearings))
            return false;
        const struct ipvs_hearing now = hear(before, service, destination);
        next->hearings[next->hearing_count++] = now;
        if (destination->weight && is_silent(&now))
            add(&now, now.nat ? &next->nat : &next->direct);
    }
    if (!serving || next->nat.count + next->direct.count != nat + direct + serving)
        return true;
    next->nat.outage |= next->nat.count != nat;
    next->direct.outage |= next->direct.count != direct;
    if (!array_grow(&outages->list, outages->count, &outages->room, sizeof *outages->list))
        return false;
    outages->list[outages->count++] =
        (struct ipvs_outage){service->id, ipvs_silence_heard(service)};
    return true;
}

/* An outage begins with its service. */
static int compare_outages(const void *a, const void *b)
{
    return ipvs_service_compare(a, b);
}

const struct ipvs_outage *ipvs_outages_find(const struct ipvs_outages *outages,
                                            const struct ipvs_service_id *service)
{
    return outages->count ? bsearch(service, outages->list, outages->count, sizeof *outages->list,
                                    compare_outages)
                          : NULL;
}

void ipvs_silence_find(const struct ipvs_table *held, struct ipvs_silence *silence)
{
    struct ipvs_silence next = {0};
    size_t room = 0;
    for (size_t i = 0; i < held->count; i++) {
        const struct ipvs_service *service = &held->services[i];
        if (service->id.protocol == IPPROTO_TCP && !hear_service(silence, service, &next, &room)) {
            ipvs_silence_clear(&next);
            return;
        }
    }
    if (next.hearing_count)
        qsort(next.hearings, next.hearing_count, sizeof *next.hearings, compare);
    if (next.outages.count)
        qsort(next.outages.list, next.outages.count, sizeof *next.outages.list, compare_outages);
    ipvs_silence_clear(silence);
    *silence = next;
}

void ipvs_silence_clear(struct ipvs_silence *silence)
{
    free(silence->hearings);
    free(silence->outages.list);
    *silence = (struct ipvs_silence){0};
}
