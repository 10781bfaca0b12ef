#include "backends/ipvs/connections.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/ipvs/kernel/connection.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/ports.h"
#include "base/milliseconds.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

/* Which connections are asked for. */
struct wanted {
    struct ipvs_ids services; /* Of the virtual server, if any is named. */
    bool by_service;
    const struct lyd_node *server; /* That virtual server. */
    const char *protocol, *state;  /* NULL: any */
    struct ip_address real;        /* Without a family: any. */
    long real_port;                /* -1: any */
    struct ip_address client;      /* A prefix. Without a family: any. */
    uint64_t limit;
};

/* -- Choosing --------------------------------------------------------------------------------- */

static bool is_in(struct ip_address prefix, const struct ipvs_end *end)
{
    return !prefix.family || ip_covers(prefix, ip_of_octets(end->family, end->address));
}

static bool is_of_service(const struct wanted *wanted, const struct ipvs_connection *connection)
{
    for (size_t i = 0; i < wanted->services.count; i++) {
        const struct ipvs_service_id *id = &wanted->services.list[i];
        const uint16_t port = connection->virtual.port;
        if (id->mark && !ipvs_ports_find(wanted->server, (struct ipvs_port_range){port, port}))
            continue;
        if (id->family == connection->virtual.family && (!id->port || id->port == port) &&
            memcmp(id->address, connection->virtual.address, sizeof id->address) == 0 &&
            (strcmp(ipvs_protocol_name(id->protocol), connection->protocol) == 0 ||
             strcmp("ip", connection->protocol) == 0))
            return true;
    }
    return false;
}

static bool is_wanted(const struct wanted *wanted, const struct ipvs_connection *connection)
{
    if (wanted->protocol && strcmp(wanted->protocol, connection->protocol) != 0)
        return false;
    if (wanted->state && strcmp(wanted->state, connection->state) != 0)
        return false;
    if (!is_in(wanted->real, &connection->real) || !is_in(wanted->client, &connection->client))
        return false;
    if (wanted->real_port >= 0 && wanted->real_port != connection->real.port)
        return false;
    return !wanted->by_service || is_of_service(wanted, connection);
}

static enum outcome want_service(const struct backend_call *call, const struct ipvs_engine *engine,
                                 const char *name, struct wanted *wanted, struct error *err)
{
    const struct entry *entry = lookup_entry(engine->backend->schema, call->running, UNIT, name);
    if (!entry || strcmp(ipvs_desired_director(entry->node), engine->name) != 0)
        return refuse(err, TAG_DATA_MISSING, NULL,
                      "The director %s has no virtual server %s: name one that it has.",
                      engine->name, name);
    wanted->by_service = true;
    wanted->server = entry->node;
    enum outcome outcome = ipvs_ids_of(entry->node, &wanted->services, err);
    for (size_t i = 0; i < wanted->services.count && outcome == DONE; i++)
        if (!wanted->services.list[i].protocol)
            outcome = refuse(err, TAG_INVALID_VALUE, NULL,
                             "The virtual server %s has a firewall mark, and the kernel does not "
                             "list the marks of connections: choose them by other means.",
                             name);
    return outcome;
}

static enum outcome read_wanted(const struct backend_call *call, const struct ipvs_engine *engine,
                                struct wanted *wanted, struct error *err)
{
    const struct lyd_node *request = call->request;
    const char *server = leaf_value(request, "virtual-server");
    const char *port = leaf_value(request, "real-port");
    const char *prefix = leaf_value(request, "client-prefix");
    wanted->protocol = leaf_value(request, "protocol");
    wanted->state = leaf_value(request, "state");
    wanted->limit = leaf_number(request, "limit");
    wanted->real_port = port ? strtol(port, NULL, 10) : -1;
    ip_parse(leaf_value(request, "real-address"), &wanted->real);
    if (prefix && ipvs_prefix_parse(prefix, &wanted->client))
        wanted->client.length = (uint8_t)strtoul(prefix + strcspn(prefix, "/") + 1, NULL, 10);
    return server ? want_service(call, engine, server, wanted, err) : DONE;
}

/* -- Listing ---------------------------------------------------------------------------------- */

static void put_end(struct lyd_node *node, const char *which, const struct ipvs_end *end)
{
    char name[32], text[INET6_ADDRSTRLEN] = "?";
    inet_ntop(end->family, end->address, text, sizeof text);
    snprintf(name, sizeof name, "%s-address", which);
    state_add(node, name, text);
    snprintf(name, sizeof name, "%s-port", which);
    state_add_number(node, name, end->port);
}

static void put_connection(struct lyd_node *reply, const struct ipvs_connection *connection)
{
    struct lyd_node *node = state_add_row(reply, "connection", NULL, NULL);
    state_add(node, "protocol", connection->protocol);
    put_end(node, "client", &connection->client);
    put_end(node, "virtual", &connection->virtual);
    put_end(node, "real", &connection->real);
    state_add(node, "state", connection->state);
    state_add_number(node, "expires", connection->expires);
    if (connection->engine[0]) {
        state_add(node, "persistence-engine", connection->engine);
        state_add(node, "persistence-data", connection->data);
    }
}

static enum outcome list(FILE *table, const struct wanted *wanted, struct backend_call *call)
{
    uint64_t matched = 0;
    const int64_t deadline = milliseconds_now() + IPVS_CONNECTIONS_LIMIT_MS;
    struct ipvs_connection connection;
    while (milliseconds_now() < deadline && ipvs_connections_next(table, &connection))
        if (is_wanted(wanted, &connection) && matched++ < wanted->limit)
            put_connection(call->reply, &connection);
    if (ferror(table))
        return fail(&call->error, TAG_OPERATION_FAILED, NULL,
                    "The kernel's connection table could not be read to its end: %s.",
                    strerror(errno));
    state_add_number(call->reply, "matched", matched);
    if (!feof(table))
        state_add(call->reply, "incomplete", "");
    return DONE;
}

enum outcome ipvs_list_connections(struct ipvs_engine *engine, struct backend_call *call)
{
    struct wanted wanted = {0};
    FILE *table = NULL;
    enum outcome outcome = read_wanted(call, engine, &wanted, &call->error);
    if (outcome == DONE) {
        table = ipvs_connections_open(engine->path);
        if (!table)
            outcome = fail(&call->error, TAG_RESOURCE_DENIED, NULL,
                           "The connection table of the director %s cannot be opened: %s.",
                           engine->name, strerror(errno));
    }
    if (outcome == DONE)
        outcome = list(table, &wanted, call);
    if (table)
        fclose(table);
    ipvs_ids_clear(&wanted.services);
    return outcome;
}
