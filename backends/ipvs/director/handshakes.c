#include "backends/ipvs/director/handshakes.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/kernel/connection.h"
#include "base/array.h"
#include "base/milliseconds.h"

/* A connection, as a reading of the list has seen it. */
struct ipvs_sighting {
    struct ipvs_end ends[2]; /* The client and the virtual address. */
    bool half_open;
    int64_t deadline; /* Its time of expiry when it was first seen, in seconds. */
};

static int compare_sightings(const void *a, const void *b)
{
    const struct ipvs_sighting *one = a, *other = b;
    const int order = memcmp(one->ends, other->ends, sizeof one->ends);
    return order ? order : one->half_open - other->half_open;
}

static bool is_at(const struct ipvs_end *end, uint16_t family, const uint8_t *address)
{
    return end->family == family && !memcmp(end->address, address, sizeof end->address);
}

static bool belongs(const struct ipvs_connection *connection, const struct ipvs_handshakes *wanted,
                    const struct ipvs_index *index)
{
    const struct ipvs_service_id *service = &wanted->service;
    const struct ipvs_end *virtual = &connection->virtual;
    if (!is_at(&connection->real, wanted->destination.family, wanted->destination.address))
        return false;
    if (!service->mark)
        return is_at(virtual, service->family, service->address) &&
               (!service->port || (service->port == virtual->port &&
                                   wanted->destination.port == connection->real.port));
    struct ipvs_service_id own = {
        .family = virtual->family, .protocol = IPPROTO_TCP, .port = virtual->port};
    memcpy(own.address, virtual->address, sizeof own.address);
    return virtual->family == service->family && !ipvs_index_find(index, &own);
}

static void add(const struct ipvs_connection *connection, struct ipvs_handshakes *found)
{
    const enum ipvs_phase phase = !strcmp(connection->state, "ESTABLISHED") ? IPVS_PHASE_OPEN
                                  : !strcmp(connection->state, "CLOSE")     ? IPVS_PHASE_RESET
                                                                            : IPVS_PHASE_CLOSED;
    found->half_closed += !strcmp(connection->state, "CLOSE_WAIT");
    found->closing += !strcmp(connection->state, "FIN_WAIT");
    if (!strcmp(connection->state, "SYN_RECV"))
        found->half_open++;
    else if (connection->expires >= found->expires[phase])
        found->expires[phase] = connection->expires + 1;
}

/* Count what has happened to a connection since the last reading, and add it to `seen`. */
static void follow(const struct ipvs_connection *connection, const struct ipvs_sightings *before,
                   struct ipvs_sightings *seen, struct ipvs_handshakes *found)
{
    const struct ipvs_sighting now = {.ends = {connection->client, connection->virtual},
                                      .half_open = !strcmp(connection->state, "SYN_RECV"),
                                      .deadline = milliseconds_now() / 1000 + connection->expires};
    const struct ipvs_sighting *known =
        before->count ? bsearch(&now, before->list, before->count, sizeof now, compare_sightings)
                      : NULL;
    if (!known && now.half_open)
        found->begun++;
    else if (!known)
        found->completed++;
    else if (now.half_open && now.deadline > known->deadline + IPVS_EXPIRY_ROUNDING)
        found->repeated++;
    ARRAY_APPEND(seen->list, seen->count, seen->room, known ? *known : now);
}

/* Entries without a client port are persistence templates, and are skipped. */
bool ipvs_handshakes_count(FILE *list, const struct ipvs_table *held,
                           struct ipvs_handshakes *const *wanted, size_t count,
                           const struct ipvs_sightings *before, struct ipvs_sightings *seen)
{
    struct ipvs_connection connection;
    struct ipvs_index index;
    const int64_t deadline = milliseconds_now() + IPVS_CONNECTIONS_LIMIT_MS;
    ipvs_index_make(held, &index);
    for (size_t read = 0; read < IPVS_HANDSHAKES_MOST && ipvs_connections_next(list, &connection);
         read++) {
        if (milliseconds_now() >= deadline)
            break;
        if (strcmp(connection.protocol, "tcp") != 0 || !connection.client.port)
            continue;
        for (size_t i = 0; i < count; i++)
            if (belongs(&connection, wanted[i], &index)) {
                add(&connection, wanted[i]);
                follow(&connection, before, seen, wanted[i]);
            }
    }
    if (seen->count)
        qsort(seen->list, seen->count, sizeof *seen->list, compare_sightings);
    ipvs_index_clear(&index);
    return feof(list);
}
