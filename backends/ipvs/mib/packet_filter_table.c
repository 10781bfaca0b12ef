/*
 * NORIA-MIB: noriaPacketFilterTable.
 */
#include <stdio.h>

#include "backends/ipvs/filter/settings.h"
#include "backends/ipvs/mib/tables.h"
#include "backends/ipvs/model/ports.h"

static bool has_settings(const struct lyd_node *row)
{
    return filter_settings_of(row).features;
}

/* Format the extra ports as in "443,30000-30100", with as many as fit. */
static bool extra_ports(const struct lyd_node *row, struct snmp_value *value)
{
    value->length = 0;
    CHILDREN(row, IPVS_EXTRA_PORT, leaf) {
        const size_t room = sizeof value->text - value->length;
        const size_t length = (size_t)snprintf((char *)value->text + value->length, room, "%s%s",
                                               value->length ? "," : "", lyd_get_value(leaf));
        if (length >= room)
            break;
        value->length += length;
    }
    return value->length;
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {2, READ_ONLY, KIND_ENUM, "packet-filter/oper-status", NULL, NULL},
    {3, READ_ONLY, KIND_TIME_STAMP, "packet-filter/discontinuity-time", NULL, NULL},
    {4, READ_ONLY, KIND_COUNTER64, "packet-filter/translated-connections", NULL, NULL},
    {5, READ_ONLY, KIND_COUNTER64, "packet-filter/denied-packets", NULL, NULL},
    {6, READ_ONLY, KIND_COUNTER64, "packet-filter/over-rate-packets", NULL, NULL},
    {7, READ_ONLY, KIND_COUNTER64, "packet-filter/over-limit-packets", NULL, NULL},
    {8, READ_ONLY, KIND_COUNTER64, "packet-filter/marked-requests", NULL, NULL},
    {9, READ_ONLY, KIND_COUNTER64, "packet-filter/marked-replies", NULL, NULL},
    {10, READ_ONLY, KIND_STRING, NULL, NULL, extra_ports},
    {11, READ_ONLY, KIND_UNSIGNED, "packet-filter/firewall-mark", NULL, NULL},
    {12, READ_ONLY, KIND_ADDRESS_TYPE, "source-nat-address", NULL, NULL},
    {13, READ_ONLY, KIND_ADDRESS, "source-nat-address", NULL, NULL},
    {14, READ_ONLY, KIND_ADDRESS, "source-nat-last-address", "source-nat-address", NULL},
};

const struct snmp_table packet_filter_table = {
    .name = "noriaPacketFilterTable",
    .oid = {1, 2, 3},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-virtual-server:virtual-servers/virtual-server",
    .has = has_settings,
    .columns = columns,
    .column_count = COUNT(columns),
};
