/*
 * KEEPALIVED-MIB: notifications.
 */
#include "backends/health/mib/keepalived_trap.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/mib/keepalived.h"
#include "agent/mib/value.h"
#include "agent/steering/steering.h"

#define VIRTUAL_SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* Tables below check, and what of them is told. */
enum { VIRTUAL = 3, REAL = 4, TRAPS = 5 };
enum { REAL_ADDRESS_TYPE = 3, REAL_ADDRESS, REAL_PORT, REAL_STATUS };
enum {
    TYPE = 2,
    GROUP_NAME,
    MARK,
    ADDRESS_TYPE,
    ADDRESS,
    PORT,
    PROTOCOL,
    SERVERS = 20,
    SERVERS_UP,
    QUORUM,
    QUORUM_STATUS
};

/* A notification in the making. */
struct trap {
    netsnmp_variable_list *variables;
};

static void add_value(struct trap *trap, oid table, oid column, unsigned char type,
                      const void *value, size_t length)
{
    oid name[KEEPALIVED_MIB_LENGTH + 4];
    memcpy(name, keepalived_mib, sizeof(keepalived_mib));
    const oid rest[] = {3, table, 1, column};
    memcpy(name + KEEPALIVED_MIB_LENGTH, rest, sizeof(rest));
    snmp_varlist_add_variable(&trap->variables, name, COUNT(name), type, value, length);
}

static void add_number(struct trap *trap, oid table, oid column, unsigned char type, long number)
{
    add_value(trap, table, column, type, &number, sizeof(number));
}

static void add_address(struct trap *trap, oid table, oid type_column, const struct lyd_node *in)
{
    struct lyd_node *leaf = NULL;
    struct snmp_value value;
    if (lyd_find_path(in, "address", 0, &leaf) || !snmp_value_of(KIND_ADDRESS, leaf, &value))
        return;
    add_number(trap, table, type_column, ASN_INTEGER, (long)value.number);
    add_value(trap, table, type_column + 1, ASN_OCTET_STR, value.text, value.length);
}

static void begin(struct trap *trap, oid number)
{
    static const oid trap_oid[] = {1, 3, 6, 1, 6, 3, 1, 1, 4, 1, 0};
    oid name[KEEPALIVED_MIB_LENGTH + 4];
    memcpy(name, keepalived_mib, sizeof(keepalived_mib));
    const oid rest[] = {3, TRAPS, 0, number};
    memcpy(name + KEEPALIVED_MIB_LENGTH, rest, sizeof(rest));
    snmp_varlist_add_variable(&trap->variables, trap_oid, COUNT(trap_oid), ASN_OBJECT_ID, name,
                              sizeof(name));
}

static void add_real_server(struct trap *trap, const struct lyd_node *event, bool up)
{
    add_address(trap, REAL, REAL_ADDRESS_TYPE, event);
    add_number(trap, REAL, REAL_PORT, ASN_UNSIGNED, (long)leaf_number(event, "port"));
    add_number(trap, REAL, REAL_STATUS, ASN_INTEGER, up ? 1 : 2);
}

/* Its type decides what names it. */
static void add_virtual_server(struct trap *trap, const struct lyd_node *server)
{
    const char *name = leaf_value(server, "name"), *mark = leaf_value(server, "firewall-mark");
    bool group = keepalived_is_group(server);
    add_number(trap, VIRTUAL, TYPE, ASN_INTEGER, group ? 3 : mark ? 1 : 2);
    if (group) {
        add_value(trap, VIRTUAL, GROUP_NAME, ASN_OCTET_STR, name, strlen(name));
    } else if (mark) {
        add_number(trap, VIRTUAL, MARK, ASN_UNSIGNED, (long)leaf_number(server, "firewall-mark"));
    } else {
        add_address(trap, VIRTUAL, ADDRESS_TYPE, server);
        add_number(trap, VIRTUAL, PORT, ASN_UNSIGNED, (long)leaf_number(server, "port"));
    }
    /* keepalived knows two here, whatever it is. */
    add_number(trap, VIRTUAL, PROTOCOL, ASN_INTEGER, leaf_is(server, "protocol", "tcp") ? 1 : 2);
}

static bool is_up(struct agent *agent, const char *virtual_server, const struct lyd_node *real)
{
    struct steering_server known = {0};
    const struct steering_key key = steering_key_of(real, virtual_server);
    if (agent->steering)
        steering_read(agent, &key, &known);
    return known.verdict.health != STEERING_DOWN;
}

static void add_counts(struct trap *trap, struct agent *agent, const struct lyd_node *server)
{
    const char *name = leaf_value(server, "name");
    long count = 0, up = 0;
    CHILDREN(server, "real-server", child) {
        count++;
        up += is_up(agent, name, child);
    }
    add_number(trap, VIRTUAL, SERVERS_UP, ASN_UNSIGNED, up);
    add_number(trap, VIRTUAL, SERVERS, ASN_UNSIGNED, count);
}

static void add_router_id(struct trap *trap)
{
    oid name[KEEPALIVED_MIB_LENGTH + 3];
    struct snmp_value id;
    keepalived_router_id(NULL, &id);
    memcpy(name, keepalived_mib, sizeof(keepalived_mib));
    const oid rest[] = {1, 2, 0};
    memcpy(name + KEEPALIVED_MIB_LENGTH, rest, sizeof(rest));
    snmp_varlist_add_variable(&trap->variables, name, COUNT(name), ASN_OCTET_STR, id.text,
                              id.length);
}

static netsnmp_variable_list *make(struct agent *agent, const struct lyd_node *event, bool real,
                                   const struct lyd_node *server)
{
    struct trap trap = {0};
    bool up = leaf_is(event, "state", "up") || leaf_is(event, "state", "met");
    begin(&trap, real ? 1 : 2);
    if (real)
        add_real_server(&trap, event, up);
    add_virtual_server(&trap, server);
    if (!real) {
        add_number(&trap, VIRTUAL, QUORUM_STATUS, ASN_INTEGER, up ? 1 : 2);
        add_number(&trap, VIRTUAL, QUORUM, ASN_UNSIGNED, (long)leaf_number_or(event, "quorum", 1));
    }
    add_counts(&trap, agent, server);
    add_router_id(&trap);
    return trap.variables;
}

netsnmp_variable_list *keepalived_trap(struct agent *agent, const struct lyd_node *event)
{
    bool real = !strcmp(event->schema->name, "real-server-state-change");
    const char *name = leaf_value(event, "virtual-server");

    if (strcmp(event->schema->module->name, "noria-health") != 0 || !name ||
        leaf_is(event, "cause", "other-role") ||
        (!real && strcmp(event->schema->name, "quorum-change") != 0))
        return NULL;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const struct lyd_node *server = lookup_node(agent->schema, running, VIRTUAL_SERVERS, name);
    return server ? make(agent, event, real, server) : NULL;
}
