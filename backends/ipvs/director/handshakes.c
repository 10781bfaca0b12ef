#include "backends/ipvs/director/handshakes.h"

#include <netinet/in.h>
#include <string.h>

#include "backends/ipvs/kernel/connection.h"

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
               (!service->port || service->port == virtual->port);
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
    if (!strcmp(connection->state, "SYN_RECV"))
        found->half_open++;
    else if (connection->expires >= found->expires[phase])
        found->expires[phase] = connection->expires + 1;
}

/* Entries without a client port are persistence templates, and are skipped. */
bool ipvs_handshakes_count(FILE *list, const struct ipvs_table *held,
                           struct ipvs_handshakes *const *wanted, size_t count)
{
    struct ipvs_connection connection;
    struct ipvs_index index;
    ipvs_index_make(held, &index);
    for (size_t read = 0; read < IPVS_HANDSHAKES_MOST && ipvs_connections_next(list, &connection);
         read++) {
        if (strcmp(connection.protocol, "tcp") != 0 || !connection.client.port)
            continue;
        for (size_t i = 0; i < count; i++)
            if (belongs(&connection, wanted[i], &index))
                add(&connection, wanted[i]);
    }
    ipvs_index_clear(&index);
    return feof(list);
}
