#include "backends/ipvs/kernel/kernel.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netlink/attr.h>
#include <netlink/genl/genl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "backends/ipvs/kernel/netlink.h"

/* -- Reading ---------------------------------------------------------------------------------- */

static uint16_t get_u16(struct nlattr *const *attrs, int type)
{
    return attrs[type] && nla_len(attrs[type]) >= 2 ? nla_get_u16(attrs[type]) : 0;
}

static uint32_t get_u32(struct nlattr *const *attrs, int type)
{
    return attrs[type] && nla_len(attrs[type]) >= 4 ? nla_get_u32(attrs[type]) : 0;
}

/* A counter of either width: STATS has 32 bits for most, STATS64 has 64 for all. */
static uint64_t get_count(struct nlattr *const *attrs, int type)
{
    if (!attrs[type])
        return 0;
    return nla_len(attrs[type]) >= 8 ? nla_get_u64(attrs[type]) : get_u32(attrs, type);
}

static void get_address(struct nlattr *const *attrs, int type, uint16_t family, uint8_t address[16])
{
    size_t size = family == AF_INET6 ? 16 : 4;
    if (attrs[type] && (size_t)nla_len(attrs[type]) >= size)
        memcpy(address, nla_data(attrs[type]), size);
}

static void get_statistics(struct nlattr *wide, struct nlattr *narrow,
                           struct ipvs_statistics *statistics)
{
    struct nlattr *attrs[IPVS_STATS_ATTR_MAX + 1];
    struct nlattr *nest = wide ? wide : narrow;

    if (!nest || nla_parse_nested(attrs, IPVS_STATS_ATTR_MAX, nest, NULL) < 0)
        return;
    *statistics = (struct ipvs_statistics){
        .connections = get_count(attrs, IPVS_STATS_ATTR_CONNS),
        .in_packets = get_count(attrs, IPVS_STATS_ATTR_INPKTS),
        .out_packets = get_count(attrs, IPVS_STATS_ATTR_OUTPKTS),
        .in_bytes = get_count(attrs, IPVS_STATS_ATTR_INBYTES),
        .out_bytes = get_count(attrs, IPVS_STATS_ATTR_OUTBYTES),
        .connection_rate = get_count(attrs, IPVS_STATS_ATTR_CPS),
        .in_packet_rate = get_count(attrs, IPVS_STATS_ATTR_INPPS),
        .out_packet_rate = get_count(attrs, IPVS_STATS_ATTR_OUTPPS),
        .in_byte_rate = get_count(attrs, IPVS_STATS_ATTR_INBPS),
        .out_byte_rate = get_count(attrs, IPVS_STATS_ATTR_OUTBPS),
    };
}

/* Parse the nest that a message carries at its first level. */
static int parse_nest(struct nlmsghdr *msg, int type, struct nlattr **attrs, int max)
{
    struct nlattr *outer[IPVS_CMD_ATTR_MAX + 1];
    if (!genlmsg_valid_hdr(msg, 0) || genlmsg_parse(msg, 0, outer, IPVS_CMD_ATTR_MAX, NULL) < 0 ||
        !outer[type] || nla_parse_nested(attrs, max, outer[type], NULL) < 0)
        return EBADMSG;
    return 0;
}

/* Add the service of a message to a table. */
static int take_service(struct nlmsghdr *msg, void *data)
{
    struct nlattr *attrs[IPVS_SVC_ATTR_MAX + 1];
    int error = parse_nest(msg, IPVS_CMD_ATTR_SERVICE, attrs, IPVS_SVC_ATTR_MAX);
    if (error)
        return error;
    struct ipvs_service *service = ipvs_table_add(data);
    service->id.family = get_u16(attrs, IPVS_SVC_ATTR_AF);
    service->id.mark = get_u32(attrs, IPVS_SVC_ATTR_FWMARK);
    if (!service->id.mark) {
        service->id.protocol = get_u16(attrs, IPVS_SVC_ATTR_PROTOCOL);
        service->id.port = ntohs(get_u16(attrs, IPVS_SVC_ATTR_PORT));
        get_address(attrs, IPVS_SVC_ATTR_ADDR, service->id.family, service->id.address);
    }
    if (attrs[IPVS_SVC_ATTR_SCHED_NAME])
        nla_strlcpy(service->scheduler, attrs[IPVS_SVC_ATTR_SCHED_NAME], sizeof service->scheduler);
    if (attrs[IPVS_SVC_ATTR_PE_NAME])
        nla_strlcpy(service->engine, attrs[IPVS_SVC_ATTR_PE_NAME], sizeof service->engine);
    struct ip_vs_flags flags = {0};
    if (attrs[IPVS_SVC_ATTR_FLAGS])
        nla_memcpy(&flags, attrs[IPVS_SVC_ATTR_FLAGS], sizeof flags);
    service->flags = flags.flags & IPVS_SERVICE_FLAGS;
    service->timeout = get_u32(attrs, IPVS_SVC_ATTR_TIMEOUT);
    service->netmask = get_u32(attrs, IPVS_SVC_ATTR_NETMASK);
    get_statistics(attrs[IPVS_SVC_ATTR_STATS64], attrs[IPVS_SVC_ATTR_STATS], &service->statistics);
    return 0;
}

/* Add the destination of a message to a service. */
static int take_destination(struct nlmsghdr *msg, void *data)
{
    struct ipvs_service *service = data;
    struct nlattr *attrs[IPVS_DEST_ATTR_MAX + 1];
    int error = parse_nest(msg, IPVS_CMD_ATTR_DEST, attrs, IPVS_DEST_ATTR_MAX);
    if (error)
        return error;
    struct ipvs_destination *destination = ipvs_service_add(service);
    /* Kernels before 3.18 do not say the family: it is the service's. */
    uint16_t family = get_u16(attrs, IPVS_DEST_ATTR_ADDR_FAMILY);
    destination->id.family = family ? family : service->id.family;
    destination->id.port = ntohs(get_u16(attrs, IPVS_DEST_ATTR_PORT));
    get_address(attrs, IPVS_DEST_ATTR_ADDR, destination->id.family, destination->id.address);
    destination->method = get_u32(attrs, IPVS_DEST_ATTR_FWD_METHOD) & IP_VS_CONN_F_FWD_MASK;
    destination->weight = get_u32(attrs, IPVS_DEST_ATTR_WEIGHT);
    destination->upper_threshold = get_u32(attrs, IPVS_DEST_ATTR_U_THRESH);
    destination->lower_threshold = get_u32(attrs, IPVS_DEST_ATTR_L_THRESH);
    if (attrs[IPVS_DEST_ATTR_TUN_TYPE])
        destination->tunnel_type = nla_get_u8(attrs[IPVS_DEST_ATTR_TUN_TYPE]);
    destination->tunnel_port = ntohs(get_u16(attrs, IPVS_DEST_ATTR_TUN_PORT));
    destination->tunnel_flags = get_u16(attrs, IPVS_DEST_ATTR_TUN_FLAGS);
    destination->active = get_u32(attrs, IPVS_DEST_ATTR_ACTIVE_CONNS);
    destination->inactive = get_u32(attrs, IPVS_DEST_ATTR_INACT_CONNS);
    destination->persistent = get_u32(attrs, IPVS_DEST_ATTR_PERSIST_CONNS);
    get_statistics(attrs[IPVS_DEST_ATTR_STATS64], attrs[IPVS_DEST_ATTR_STATS],
                   &destination->statistics);
    return 0;
}

/* Put what tells a service from the others; the nest is left open for more. */
static size_t begin_service(struct ipvs_socket *sock, const struct ipvs_service_id *id)
{
    const size_t nest = ipvs_nest_begin(sock, IPVS_CMD_ATTR_SERVICE);
    IPVS_PUT(sock, IPVS_SVC_ATTR_AF, uint16_t, id->family);
    if (id->mark) {
        IPVS_PUT(sock, IPVS_SVC_ATTR_FWMARK, uint32_t, id->mark);
    } else {
        IPVS_PUT(sock, IPVS_SVC_ATTR_PROTOCOL, uint16_t, id->protocol);
        ipvs_put(sock, IPVS_SVC_ATTR_ADDR, id->address, sizeof id->address);
        IPVS_PUT(sock, IPVS_SVC_ATTR_PORT, uint16_t, htons(id->port));
    }
    return nest;
}

/* Begin a request. @param id The service that it is about, or NULL. */
static void request_about(struct ipvs_socket *sock, int command, int flags,
                          const struct ipvs_service_id *id)
{
    ipvs_request_begin(sock, command, flags);
    if (id)
        ipvs_nest_end(sock, begin_service(sock, id));
}

int ipvs_read_services(struct ipvs_socket *sock, struct ipvs_table *table)
{
    ipvs_request_begin(sock, IPVS_CMD_GET_SERVICE, NLM_F_DUMP);
    return ipvs_dump(sock, take_service, table);
}

int ipvs_read_destinations(struct ipvs_socket *sock, struct ipvs_service *service)
{
    request_about(sock, IPVS_CMD_GET_DEST, NLM_F_DUMP, &service->id);
    return ipvs_dump(sock, take_destination, service);
}

int ipvs_read_table(struct ipvs_socket *sock, struct ipvs_table *table)
{
    size_t first = table->count;
    int error = ipvs_read_services(sock, table);
    for (size_t i = first; i < table->count && !error; i++) {
        error = ipvs_read_destinations(sock, &table->services[i]);
        ipvs_service_sort(&table->services[i]);
    }
    return error;
}

/* What queries for single services are read into. */
struct queries {
    struct ipvs_table *table;
    size_t open; /* answers to come */
};

static int take_queried(struct nlmsghdr *msg, void *data)
{
    struct queries *queries = data;
    if (queries->open == 0)
        return 0;
    queries->open--;
    if (msg->nlmsg_type != NLMSG_ERROR)
        return take_service(msg, queries->table);
    int error = ipvs_error_in(msg);
    return error == ESRCH ? 0 : error; /* no such service */
}

int ipvs_read_some(struct ipvs_socket *sock, const struct ipvs_service_id *ids, size_t count,
                   struct ipvs_table *table)
{
    int error = 0;
    for (size_t next = 0; next < count && !error;) {
        uint32_t first = sock->sequence + 1;
        struct queries queries = {.table = table};
        /* Without an ack: there is one answer to each, the service or the error. */
        for (; next < count && queries.open < IPVS_BATCH_QUERIES; next++, queries.open++)
            request_about(sock, IPVS_CMD_GET_SERVICE, 0, &ids[next]);
        error = ipvs_send(sock);
        while (!error && queries.open)
            error = ipvs_receive(sock, first, take_queried, &queries);
    }
    return error;
}

/* -- Writing ---------------------------------------------------------------------------------- */

static void put_service(struct ipvs_socket *sock, const struct ipvs_service *service)
{
    const struct ip_vs_flags flags = {.flags = service->flags, .mask = IPVS_SERVICE_FLAGS};
    IPVS_PUT_STRING(sock, IPVS_SVC_ATTR_SCHED_NAME, service->scheduler);
    if (service->engine[0])
        IPVS_PUT_STRING(sock, IPVS_SVC_ATTR_PE_NAME, service->engine);
    ipvs_put(sock, IPVS_SVC_ATTR_FLAGS, &flags, sizeof flags);
    IPVS_PUT(sock, IPVS_SVC_ATTR_TIMEOUT, uint32_t, service->timeout);
    IPVS_PUT(sock, IPVS_SVC_ATTR_NETMASK, uint32_t, service->netmask);
}

static void put_destination(struct ipvs_socket *sock, const struct ipvs_destination_id *id,
                            const struct ipvs_destination *destination)
{
    const size_t nest = ipvs_nest_begin(sock, IPVS_CMD_ATTR_DEST);
    IPVS_PUT(sock, IPVS_DEST_ATTR_ADDR_FAMILY, uint16_t, id->family);
    ipvs_put(sock, IPVS_DEST_ATTR_ADDR, id->address, sizeof id->address);
    IPVS_PUT(sock, IPVS_DEST_ATTR_PORT, uint16_t, htons(id->port));
    if (destination) {
        IPVS_PUT(sock, IPVS_DEST_ATTR_FWD_METHOD, uint32_t, destination->method);
        IPVS_PUT(sock, IPVS_DEST_ATTR_WEIGHT, uint32_t, destination->weight);
        IPVS_PUT(sock, IPVS_DEST_ATTR_U_THRESH, uint32_t, destination->upper_threshold);
        IPVS_PUT(sock, IPVS_DEST_ATTR_L_THRESH, uint32_t, destination->lower_threshold);
    }
    /* The kernel takes what is left out as 0. */
    if (destination && destination->method == IP_VS_CONN_F_TUNNEL) {
        IPVS_PUT(sock, IPVS_DEST_ATTR_TUN_TYPE, uint8_t, destination->tunnel_type);
        IPVS_PUT(sock, IPVS_DEST_ATTR_TUN_PORT, uint16_t, htons(destination->tunnel_port));
        IPVS_PUT(sock, IPVS_DEST_ATTR_TUN_FLAGS, uint16_t, destination->tunnel_flags);
    }
    ipvs_nest_end(sock, nest);
}

/* Put an operation into the batch. The kernel answers whatever fails, and the rest if asked to. */
static void batch_operation(struct ipvs_socket *sock, const struct ipvs_operation *operation,
                            bool ack)
{
    static const int commands[2][3] = {
        {IPVS_CMD_NEW_SERVICE, IPVS_CMD_SET_SERVICE, IPVS_CMD_DEL_SERVICE},
        {IPVS_CMD_NEW_DEST, IPVS_CMD_SET_DEST, IPVS_CMD_DEL_DEST},
    };
    bool on_destination = ipvs_on_destination(operation);
    bool full = operation->verb != IPVS_DELETE;
    ipvs_request_begin(sock, commands[on_destination][operation->verb], ack ? NLM_F_ACK : 0);
    const size_t nest = begin_service(sock, operation->id);
    if (full && !on_destination)
        put_service(sock, operation->service);
    ipvs_nest_end(sock, nest);
    if (on_destination)
        put_destination(sock, ipvs_destination_of(operation), full ? operation->destination : NULL);
}

/* Operations that were sent and whose answers are awaited. */
struct sent {
    struct ipvs_operation *operations;
    size_t count;
    uint32_t first; /* the first one's sequence number */
    bool answered;  /* the last one is, and so are all that failed before it */
};

static int take_ack(struct nlmsghdr *msg, void *data)
{
    struct sent *sent = data;
    size_t which = msg->nlmsg_seq - sent->first;
    if (msg->nlmsg_type != NLMSG_ERROR || which >= sent->count ||
        sent->operations[which].result != IPVS_NOT_RUN)
        return 0;
    sent->operations[which].result = ipvs_error_in(msg);
    sent->answered = which == sent->count - 1;
    return 0;
}

/*
 * Send some operations and wait for the last one's answer: the kernel takes them in their order, so
 * whatever was not answered until then was done. Answers that it cannot deliver it reports
 * (ENOBUFS). @return The first error.
 */
static int run_some(struct ipvs_socket *sock, struct ipvs_operation *operations, size_t count)
{
    struct sent sent = {operations, count, sock->sequence + 1, false};
    for (size_t i = 0; i < count; i++)
        batch_operation(sock, &operations[i], i == count - 1);
    int error = ipvs_send(sock);
    if (error)
        return error; /* none was sent */
    while (!error && !sent.answered)
        error = ipvs_receive(sock, sent.first, take_ack, &sent);
    for (size_t i = count; i-- > 0;) {
        if (operations[i].result == IPVS_NOT_RUN)
            operations[i].result = sent.answered ? 0 : IPVS_LOST;
        else if (operations[i].result != 0)
            error = operations[i].result;
    }
    return error;
}

int ipvs_run(struct ipvs_socket *sock, struct ipvs_operation *operations, size_t count, bool go_on)
{
    int first = 0;
    for (size_t i = 0; i < count; i++)
        operations[i].result = IPVS_NOT_RUN;
    for (size_t next = 0; next < count && (go_on || !first);) {
        size_t some = count - next < IPVS_BATCH_CHANGES ? count - next : IPVS_BATCH_CHANGES;
        int error = run_some(sock, operations + next, some);
        if (!first)
            first = error;
        next += some;
    }
    return first;
}

static int zero(struct ipvs_socket *sock, const struct ipvs_service_id *id)
{
    request_about(sock, IPVS_CMD_ZERO, NLM_F_ACK, id);
    return ipvs_ask(sock, NULL, NULL);
}

int ipvs_zero(struct ipvs_socket *sock, const struct ipvs_service_id *ids, size_t count)
{
    int error = ids ? 0 : zero(sock, NULL);
    for (size_t i = 0; i < count && !error; i++)
        error = zero(sock, &ids[i]);
    return error;
}
