#include "backends/ipvs/director/counting.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/director/handshakes.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/connection.h"
#include "backends/ipvs/kernel/tcp_sockets.h"
#include "backends/ipvs/model/explain.h"

constexpr int SOCKETS_MS = 5000; /* The longest listing of sockets. */

/* The input of ipvs_count_clients(). */
struct parts {
    struct ipvs_counted *all;
    size_t count;
};

static void count_destination(struct ipvs_counted *counted,
                              const struct ipvs_destination *destination)
{
    const uint64_t flows = ipvs_count_flows(&counted->service, destination);
    const struct ipvs_statistics *statistics = &destination->statistics;
    counted->serves = destination->weight;
    counted->count = (struct drain_count){
        .open = destination->active,
        .closing = counted->service.protocol == IPPROTO_UDP ? 0 : destination->inactive,
        .flows = flows,
        .awaited =
            (counted->moves_flows ? 0 : flows) + (counted->ties ? destination->persistent : 0),
        .is_movable =
            (flows && counted->moves_flows) || (destination->persistent && counted->moves_ties),
        .packets = statistics->in_packets + statistics->out_packets,
        .accepted = statistics->connections};
}

/* The states matter only when the drain could end. A long list takes too long to read. */
static bool needs_states(const struct ipvs_counted *counted)
{
    const struct drain_count *count = &counted->count;
    return count->closing && count->closing < IPVS_HANDSHAKES_MOST &&
           (!count->open || counted->is_due);
}

/* Most inactive connections are closed for good. The kernel's list tells which are not. */
static void count_states(struct ipvs_counted *first, size_t count)
{
    AUTO_FREE struct ipvs_handshakes *found = xcalloc(count, sizeof *found);
    AUTO_FREE struct ipvs_handshakes **wanted = xcalloc(count, sizeof(struct ipvs_handshakes *));
    struct ipvs_sightings seen = {};
    size_t wanted_count = 0;
    for (size_t i = 0; i < count; i++) {
        found[i] = (struct ipvs_handshakes){.service = first[i].service,
                                            .destination = first[i].destination};
        if (needs_states(&first[i]))
            wanted[wanted_count++] = &found[i];
    }
    FILE *list = wanted_count ? ipvs_connections_open(first->engine->path) : nullptr;
    const bool is_whole =
        list && ipvs_handshakes_count(list, &(struct ipvs_table){}, wanted, wanted_count,
                                      &(struct ipvs_sightings){}, &seen);
    if (list)
        fclose(list);
    free(seen.list);
    for (size_t i = 0; i < count; i++)
        if (is_whole && needs_states(&first[i])) {
            first[i].count.half_closed = found[i].half_closed;
            first[i].count.closing = found[i].closing;
        } else if (first[i].count.flows) {
            first[i].count.closing = 0; /* The flows explain the packets. */
        }
}

static void count_socket(void *arg, const struct ipvs_tcp_socket *tcp)
{
    const struct parts *parts = arg;
    for (size_t i = 0; i < parts->count && !tcp->listens; i++) {
        const struct ipvs_service_id *service = &parts->all[i].service;
        if (service->port == tcp->port &&
            ip_equal(tcp->address, ip_of_octets(service->family, service->address)))
            parts->all[i].sockets++;
    }
}

/*
 * For a real server on this node, the sockets tell better than IPVS. IPVS forgets an idle
 * connection, and a copy from another director can overwrite the end of a closed one.
 */
static void count_sockets(struct parts *parts)
{
    bool any = false;
    for (size_t i = 0; i < parts->count; i++)
        any |= parts->all[i].place != SOCKETS_ELSEWHERE;
    const int error = any ? ipvs_list_tcp_sockets(SOCKETS_MS, count_socket, parts) : 0;
    for (size_t i = 0; i < parts->count; i++) {
        struct ipvs_counted *counted = &parts->all[i];
        if ((counted->place == SOCKETS_HERE && !error) ||
            (counted->place != SOCKETS_ELSEWHERE && counted->sockets > counted->count.open)) {
            counted->count.open = counted->sockets;
            counted->count.half_closed = counted->count.closing = 0;
        }
    }
}

/* Count those from the first on that are of one service. @return How many these are. */
static size_t count_service(struct ipvs_socket *sock, struct ipvs_counted *first, size_t rest,
                            int *error)
{
    struct ipvs_service service = {.id = first->service};
    size_t count = 0;
    *error = ipvs_read_destinations(sock, &service);
    ipvs_service_sort(&service);
    while (count < rest && first[count].engine == first->engine &&
           !ipvs_service_compare(&first[count].service, &first->service)) {
        const struct ipvs_destination *found =
            ipvs_service_find(&service, &first[count].destination);
        if (found)
            count_destination(&first[count], found);
        count++;
    }
    free(service.destinations);
    return count;
}

/* Those from the first on that one director serves. @return How many these are. */
static size_t count_director(struct ipvs_counted *first, size_t rest)
{
    struct ipvs_lease lease;
    size_t count = 0;
    int error = first->engine ? ipvs_pool_take(first->engine->pool, &lease) : ENOTCONN;
    bool leased = !error;
    while (count < rest && first[count].engine == first->engine && !error)
        count += count_service(lease.sock, &first[count], rest - count, &error);
    if (leased)
        ipvs_pool_give(first->engine->pool, &lease, error);
    if (!error) {
        count_states(first, count);
        return count;
    }
    for (count = 0; count < rest && first[count].engine == first->engine; count++)
        first[count].error = error;
    log_debug(AREA_IPVS, "connections of real servers that drain cannot be counted: %s",
              ipvs_explain_down(error));
    return count;
}

void ipvs_count_clients(struct ipvs_counted *all, size_t count)
{
    for (size_t i = 0; i < count;)
        i += count_director(&all[i], count - i);
    count_sockets(&(struct parts){all, count});
}
