/*
 * Helpers that the tables of KEEPALIVED-MIB share.
 *
 * The MIB file comes from the keepalived package. Objects, types and values are those of keepalived
 * 2.2.7. Only the indexes differ: here each row keeps its number, while keepalived numbers rows by
 * position.
 */
#ifndef NORIA_SNMP_KEEPALIVED_H
#define NORIA_SNMP_KEEPALIVED_H

#include "agent/mib/table.h"

#define KEEPALIVED_MIB_LENGTH 9

/** The root OID of the MIB: keepalived, { enterprises 9586 100 5 }. */
extern const oid keepalived_mib[KEEPALIVED_MIB_LENGTH];

/**
 * Note the node's name for keepalived_router_id(). This is a snmp_table.look, so `running` may be
 * NULL. SNMP thread only.
 */
void keepalived_router_look(const struct schema *schema, const struct snapshot *running);

/** Give routerId: VRRP's "router-id", or the host name while that leaf has its default value. */
bool keepalived_router_id(const struct lyd_node *row, struct snmp_value *value);

/*
 * The functions below compute a column's value. The row is a virtual server. For columns about
 * health checks, it may also be a real server.
 */

/** Always give 0, or an empty string. */
bool keepalived_zero(const struct lyd_node *row, struct snmp_value *value);

/** Always give 1, which means yes, enabled, or the first value of an enumeration. */
bool keepalived_one(const struct lyd_node *row, struct snmp_value *value);

/** Always give 2, which means no or disabled. */
bool keepalived_two(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "delay-loop", in seconds. */
bool keepalived_delay_loop(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "delay-loop", in microseconds. */
bool keepalived_delay_loop_usec(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "retry", which is the number of failures that are tolerated. */
bool keepalived_retry(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "delay-before-retry", in seconds. */
bool keepalived_retry_delay(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "delay-before-retry", in microseconds. */
bool keepalived_retry_delay_usec(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "warmup", in seconds. */
bool keepalived_warmup(const struct lyd_node *row, struct snmp_value *value);

/** Give the health check setting "warmup", in microseconds. */
bool keepalived_warmup_usec(const struct lyd_node *row, struct snmp_value *value);

/** Give the health checks' timeout in microseconds. */
bool keepalived_timeout_usec(const struct lyd_node *row, struct snmp_value *value);

/** Whether alpha mode is enabled(1) or disabled(2). */
bool keepalived_alpha(const struct lyd_node *row, struct snmp_value *value);

/**
 * Whether checks run only while this node holds an address of the virtual server: true(1) or
 * false(2).
 */
bool keepalived_ha_suspend(const struct lyd_node *row, struct snmp_value *value);

/** Whether omega mode is enabled(1) or disabled(2). */
bool keepalived_omega(const struct lyd_node *row, struct snmp_value *value);

/**
 * Give the command line that the health check setting `leaf` holds, quoted as keepalived quotes it.
 */
bool keepalived_command(const struct lyd_node *row, const char *leaf, struct snmp_value *value);

/** What is done when a real server is down: remove(1), inhibit(2). */
bool keepalived_action(const struct lyd_node *row, struct snmp_value *value);

/**
 * Give the HTTP virtual host of the server `row`. It is taken from the first HTTP or HTTPS health
 * check that is configured directly on this server and names a virtual host.
 */
bool keepalived_virtual_host(const struct lyd_node *row, struct snmp_value *value);

/** Give the tunnel type, if the row forwards through a tunnel. */
bool keepalived_tunnel_type(const struct lyd_node *row, struct snmp_value *value);

/** Give the port of the row's tunnel, if the tunnel has a port. */
bool keepalived_tunnel_port(const struct lyd_node *row, struct snmp_value *value);

/** Give the checksum mode of the row's tunnel, if that type of tunnel supports checksums. */
bool keepalived_tunnel_checksum(const struct lyd_node *row, struct snmp_value *value);

/** Whether a real server is up. */
bool keepalived_is_alive(const struct lyd_node *real_server);

/** Whether a virtual server is a virtual server group, that is, has a list "member". */
bool keepalived_is_group(const struct lyd_node *row);

#endif
