#include "backends/ipvs/sync/wire.h"

#include <linux/ip_vs.h>
#include <netinet/in.h>
#include <string.h>

#include "base/array.h"

#define FORMAT_VERSION 1
#define TYPE_IPV6 1
#define OPTION_ENGINE_DATA 2
#define OPTION_ENGINE_NAME 3
#define TEMPLATE_ASSURED 1
#define TEMPLATE_INVALID_PORT 0xffff

/* The part of struct ip_vs_sync_v4 and ip_vs_sync_v6 before the addresses. */
struct fixed_part {
    uint8_t type, protocol;
    uint16_t size;
    uint32_t flags;
    uint16_t state, client_port, virtual_port, real_port;
    uint32_t mark, timeout;
};

/* The names of the states, in the order of their numbers. */
static const struct protocol {
    const char *name;
    uint8_t number;
    unsigned opening; /* a bit for each state of the handshake */
    const char *states[15];
} protocols[] = {
    {"tcp",
     IPPROTO_TCP,
     1 << 0 | 1 << 2 | 1 << 3 | 1 << 9 | 1 << 10,
     {"NONE", "ESTABLISHED", "SYN_SENT", "SYN_RECV", "FIN_WAIT", "TIME_WAIT", "CLOSE", "CLOSE_WAIT",
      "LAST_ACK", "LISTEN", "SYNACK"}},
    {"udp", IPPROTO_UDP, 0, {"UDP"}},
    {"sctp",
     IPPROTO_SCTP,
     0xff,
     {"NONE", "INIT1", "INIT", "C-SENT", "C-REPLIED", "C-WAIT", "COOKIE", "C-ECHOED", "ESTABLISHED",
      "S-SENT", "S-RECEIVED", "S-ACK-SENT", "REJECTED", "CLOSED"}},
    {"ip", IPPROTO_IP, 0, {NULL}}, /* the template of a firewall mark */
};

struct sync_header sync_make_header(uint8_t sync_id, uint8_t count, size_t size)
{
    return (struct sync_header){.sync_id = sync_id,
                                .size = htons((uint16_t)size),
                                .count = count,
                                .version = FORMAT_VERSION};
}

static const struct protocol *find_protocol(const char *name)
{
    for (size_t i = 0; i < COUNT(protocols); i++)
        if (!strcmp(protocols[i].name, name))
            return &protocols[i];
    return NULL;
}

bool sync_begin_entry(const struct ipvs_connection *connection, struct sync_entry *entry)
{
    const struct protocol *protocol = find_protocol(connection->protocol);
    if (!protocol || connection->real.family != connection->client.family)
        return false;
    /* The list rounds the time down, and a time-out of 0 would mean the default. */
    *entry = (struct sync_entry){.protocol = protocol->number,
                                 .real_port = connection->real.port,
                                 .timeout = connection->expires + 1};
    if (!connection->client.port) {
        entry->flags = IP_VS_CONN_F_TEMPLATE;
        entry->state = !strcmp(connection->state, "ASSURED") ? TEMPLATE_ASSURED : 0;
        return connection->virtual.port != TEMPLATE_INVALID_PORT ||
               connection->real.port != TEMPLATE_INVALID_PORT;
    }
    if (strcmp(connection->state, "ESTABLISHED") != 0)
        entry->flags = IP_VS_CONN_F_INACTIVE;
    for (; protocol->states[entry->state]; entry->state++)
        if (!strcmp(protocol->states[entry->state], connection->state)) {
            entry->opening = protocol->opening >> entry->state & 1;
            return true;
        }
    return false;
}

static uint8_t *put_option(uint8_t *at, uint8_t type, const char *text)
{
    *at++ = type;
    *at++ = (uint8_t)strlen(text);
    return mempcpy(at, text, strlen(text));
}

bool sync_append_entry(struct sync_datagram *datagram, const struct ipvs_connection *connection,
                       const struct sync_entry *entry)
{
    const bool is_v6 = connection->client.family == AF_INET6;
    const size_t address = is_v6 ? 16 : 4;
    const size_t options =
        *connection->data ? 2 + strlen(connection->data) + 2 + strlen(connection->engine) : 0;
    const size_t size = sizeof(struct fixed_part) + 3 * address + options;
    const size_t padded = (size + 3) / 4 * 4;
    if (datagram->used + padded > sizeof datagram->entries)
        return false;
    const struct fixed_part fixed = {.type = is_v6 ? TYPE_IPV6 : 0,
                                     .protocol = entry->protocol,
                                     .size = htons((uint16_t)size),
                                     .flags = htonl(entry->flags),
                                     .state = htons(entry->state),
                                     .client_port = htons(connection->client.port),
                                     .virtual_port = htons(connection->virtual.port),
                                     .real_port = htons(entry->real_port),
                                     .mark = htonl(entry->mark),
                                     .timeout = htonl(entry->timeout)};
    uint8_t *at = mempcpy(datagram->entries + datagram->used, &fixed, sizeof fixed);
    at = mempcpy(at, connection->client.address, address);
    at = mempcpy(at, connection->virtual.address, address);
    at = mempcpy(at, connection->real.address, address);
    if (options) {
        at = put_option(at, OPTION_ENGINE_DATA, connection->data);
        put_option(at, OPTION_ENGINE_NAME, connection->engine);
    }
    datagram->used += padded;
    datagram->header.count++;
    return true;
}
