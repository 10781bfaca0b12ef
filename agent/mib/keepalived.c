#include "agent/mib/keepalived.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "base/command_line.h"
#include "base/string_match.h"

const oid keepalived_mib[KEEPALIVED_MIB_LENGTH] = {1, 3, 6, 1, 4, 1, 9586, 100, 5};

#define MICROSECONDS 1e6

static char router_id[SNMP_TEXT_MAX + 1];

void keepalived_router_look(const struct schema *schema, const struct snapshot *running)
{
    if (!running)
        return;
    const struct lyd_node *leaf =
        child_node(lookup_container(schema, running, "/noria-vrrp:vrrp"), "router-id");
    if (leaf && !lyd_is_default(leaf))
        snprintf(router_id, sizeof(router_id), "%s", lyd_get_value(leaf));
    else
        gethostname(router_id, sizeof(router_id) - 1);
}

bool keepalived_router_id(const struct lyd_node *row, struct snmp_value *value)
{
    return snmp_value_set_text(value, router_id);
}

bool keepalived_zero(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 0;
    value->length = 0;
    return true;
}

bool keepalived_one(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 1;
    return true;
}

bool keepalived_two(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 2;
    return true;
}

bool keepalived_is_group(const struct lyd_node *row)
{
    return child_node(row, "member") != NULL;
}

/* --- health checks: those of the virtual server hold for its real servers --- */

static bool is_sorry_server(const struct lyd_node *row)
{
    return !strcmp(row->schema->name, "sorry-server");
}

static bool is_below_virtual_server(const struct lyd_node *row)
{
    return !strcmp(row->schema->name, "real-server") || is_sorry_server(row);
}

static const struct lyd_node *health_of(const struct lyd_node *row)
{
    if (is_below_virtual_server(row))
        row = lyd_parent(row);
    return child_node(row, "health");
}

/*
 * In units of a second divided by scale; without checks, what keepalived says then. A sorry server
 * is not checked, and keepalived says 0.
 */
static bool time_of(const struct lyd_node *row, const char *leaf, double without, double scale,
                    struct snmp_value *value)
{
    const char *text = leaf_value(health_of(row), leaf);
    double seconds = is_sorry_server(row) ? 0 : text ? strtod(text, NULL) : without;

    value->number = (uint64_t)(scale > 1 ? seconds * scale + 0.5 : seconds);
    return true;
}

bool keepalived_delay_loop(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "delay-loop", 60, 1, value);
}

bool keepalived_delay_loop_usec(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "delay-loop", 60, MICROSECONDS, value);
}

bool keepalived_retry(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "retry", 0, 1, value);
}

bool keepalived_retry_delay(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "delay-before-retry", 0, 1, value);
}

bool keepalived_retry_delay_usec(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "delay-before-retry", 0, MICROSECONDS, value);
}

bool keepalived_warmup(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "warmup", 0, 1, value);
}

bool keepalived_warmup_usec(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "warmup", 0, MICROSECONDS, value);
}

bool keepalived_timeout_usec(const struct lyd_node *row, struct snmp_value *value)
{
    return time_of(row, "timeout", 5, MICROSECONDS, value);
}

/* What a row says itself, or else its virtual server. */
static const char *said_of(const struct lyd_node *row, const char *leaf)
{
    const char *text = leaf_value(child_node(row, "health"), leaf);
    return text ? text : leaf_value(health_of(row), leaf);
}

static bool is_set_to(const struct lyd_node *row, const char *leaf, const char *wanted)
{
    return same_string(said_of(row, leaf), wanted);
}

bool keepalived_alpha(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = is_set_to(row, "alpha", "true") ? 1 : 2;
    return true;
}

bool keepalived_ha_suspend(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = is_set_to(row, "ha-suspend", "true") ? 1 : 2;
    return true;
}

bool keepalived_omega(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = is_set_to(row, "omega", "true") ? 1 : 2;
    return true;
}

bool keepalived_command(const struct lyd_node *row, const char *leaf, struct snmp_value *value)
{
    const char *line = said_of(row, leaf);
    AUTO_FREE char **words = line ? command_line_split(line, NULL) : NULL;
    char text[SNMP_TEXT_MAX + 1];
    size_t length = 0;

    if (!words)
        return false;
    for (char **word = words; *word && length < SNMP_TEXT_MAX; word++)
        length += (size_t)snprintf(text + length, sizeof(text) - length, "%s'%s'",
                                   length ? " " : "", *word);
    value->length = length > SNMP_TEXT_MAX ? SNMP_TEXT_MAX : length;
    memcpy(value->text, text, value->length);
    return true;
}

bool keepalived_action(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = is_set_to(row, "on-failure", "inhibit") ? 2 : 1;
    return true;
}

bool keepalived_virtual_host(const struct lyd_node *row, struct snmp_value *value)
{
    CHILDREN(child_node(row, "health"), "check", check) {
        const char *host = leaf_value(check, "http/virtual-host");
        if (!host)
            host = leaf_value(check, "https/virtual-host");
        if (host)
            return snmp_value_set_text(value, host);
    }
    return false;
}

bool keepalived_is_alive(const struct lyd_node *real_server)
{
    const char *status = leaf_value(real_server, "oper-status");

    if (leaf_is(real_server, "health/status/state", "down"))
        return false;
    return !status || !strcmp(status, "active") || !strcmp(status, "drained");
}

/* --- tunnels --- */

/* The node whose tunnel a row uses: its virtual server, unless it sets a method or a tunnel. */
static const struct lyd_node *tunnel_owner(const struct lyd_node *row)
{
    const bool inherits = is_below_virtual_server(row) && !leaf_value(row, "forwarding-method") &&
                          !lyd_child(child_node(row, "tunnel"));

    return inherits ? lyd_parent(row) : row;
}

/* The row's kind of tunnel, or NULL if it does not forward by one. */
static const char *tunnel_of(const struct lyd_node *row)
{
    const char *method = leaf_value(row, "forwarding-method");

    if (!method && is_below_virtual_server(row))
        method = leaf_value(lyd_parent(row), "forwarding-method");
    if (!method || strcmp(method, "tun"))
        return NULL;
    return leaf_value_or(tunnel_owner(row), "tunnel/type", "ipip");
}

bool keepalived_tunnel_type(const struct lyd_node *row, struct snmp_value *value)
{
    const char *type = tunnel_of(row);

    if (!type)
        return false;
    value->number = !strcmp(type, "gre") ? 3 : !strcmp(type, "gue") ? 2 : 1;
    return true;
}

bool keepalived_tunnel_port(const struct lyd_node *row, struct snmp_value *value)
{
    const char *type = tunnel_of(row);
    const char *port = leaf_value(tunnel_owner(row), "tunnel/port");

    if (!type || strcmp(type, "gue") || !port)
        return false;
    value->number = strtoul(port, NULL, 10);
    return true;
}

bool keepalived_tunnel_checksum(const struct lyd_node *row, struct snmp_value *value)
{
    const char *type = tunnel_of(row);
    const char *checksum = leaf_value(tunnel_owner(row), "tunnel/checksum");

    if (!type || !strcmp(type, "ipip"))
        return false;
    value->number = checksum && !strcmp(checksum, "full")     ? 2
                    : checksum && !strcmp(checksum, "remote") ? 3
                                                              : 1;
    return true;
}
