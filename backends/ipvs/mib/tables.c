#include "backends/ipvs/mib/tables.h"

const struct snmp_table *const ipvs_tables[] = {
    &virtual_server_table,
    &real_server_table,
    &packet_filter_table,
    &director_table,
    &tag_order_table,
    &server_order_table,
    &keepalived_group_table,
    &keepalived_member_table,
    &keepalived_virtual_server_table,
    &keepalived_real_server_table,
    &keepalived_sync_daemon_scalars,
    &keepalived_timeouts,
    NULL,
};
