/*
 * Notifications of VRRP as KEEPALIVED-MIB, VRRP-MIB and VRRPV3-MIB have them.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/mib/keepalived.h"
#include "backends/vrrp/mib/keepalived_vrrp.h"
#include "backends/vrrp/mib/notifications.h"

#define LENGTH(...) (sizeof((oid[]){__VA_ARGS__}) / sizeof(oid))
#define NAME(...) .name = {__VA_ARGS__}, .length = LENGTH(__VA_ARGS__)

#define MIB_2 1, 3, 6, 1, 2, 1
#define VRRP_MIB MIB_2, 68
#define VRRPV3_MIB MIB_2, 207
#define KEEPALIVED 1, 3, 6, 1, 4, 1, 9586, 100, 5

/* --- KEEPALIVED-MIB --- */

static bool of_group(const struct lyd_node *event)
{
    return leaf_value(event, "sync-group");
}

static bool of_instance(const struct lyd_node *event)
{
    return leaf_value(event, "instance");
}

static bool initial_state(const struct lyd_node *event, struct snmp_value *value)
{
    value->number = keepalived_vrrp_state(leaf_value(event, "initial-state"));
    return true;
}

#define ROUTER_ID                                                                                  \
    {NAME(KEEPALIVED, 1, 2, 0), .scalar = true, .kind = KIND_STRING, .derive = keepalived_router_id}

/* --- VRRP-MIB and VRRPV3-MIB --- */

static bool is_v2(const struct lyd_node *event)
{
    const char *version = leaf_value(event, "version");

    return version && !strcmp(version, "vrrp-v2");
}

static size_t index_v2(const struct lyd_node *event, oid *index)
{
    index[0] = leaf_number(event, "if-index");
    index[1] = leaf_number(event, "virtual-router-id");
    return 2;
}

static size_t index_v3(const struct lyd_node *event, oid *index)
{
    const char *family = leaf_value(event, "address-family");

    index_v2(event, index);
    index[2] = family && !strcmp(family, "ipv6") ? 2 : 1;
    return 3;
}

const struct snmp_foreign_notification vrrp_foreign_notifications[] = {
    {.kind = SNMP_FOREIGN_KEEPALIVED,
     .module = "noria-vrrp",
     .event = "vrrp-state-change",
     .fits = of_group,
     NAME(KEEPALIVED, 2, 10, 0, 1),
     .objects = {{NAME(KEEPALIVED, 2, 1, 1, 2), .kind = KIND_STRING, .leaf = "sync-group"},
                 {NAME(KEEPALIVED, 2, 1, 1, 3), .kind = KIND_INTEGER,
                  .derive = keepalived_vrrp_state_of},
                 ROUTER_ID}},
    {.kind = SNMP_FOREIGN_KEEPALIVED,
     .module = "noria-vrrp",
     .event = "vrrp-state-change",
     .fits = of_instance,
     NAME(KEEPALIVED, 2, 10, 0, 2),
     .objects = {{NAME(KEEPALIVED, 2, 3, 1, 2), .kind = KIND_STRING, .leaf = "instance"},
                 {NAME(KEEPALIVED, 2, 3, 1, 4), .kind = KIND_INTEGER,
                  .derive = keepalived_vrrp_state_of},
                 {NAME(KEEPALIVED, 2, 3, 1, 5), .kind = KIND_INTEGER, .derive = initial_state},
                 ROUTER_ID}},
    {.kind = SNMP_FOREIGN_VRRP,
     .module = "noria-vrrp",
     .event = "vrrp-new-master",
     .fits = is_v2,
     NAME(VRRP_MIB, 0, 1),
     .index = index_v2,
     .objects = {{NAME(VRRP_MIB, 1, 3, 1, 7), .kind = KIND_IP_ADDRESS, .leaf = "master-address"}}},
    {.kind = SNMP_FOREIGN_VRRP,
     .module = "noria-vrrp",
     .event = "vrrp-new-master",
     NAME(VRRPV3_MIB, 0, 1),
     .index = index_v3,
     .objects = {{NAME(VRRPV3_MIB, 1, 1, 1, 1, 3), .kind = KIND_ADDRESS, .leaf = "master-address"},
                 {NAME(VRRPV3_MIB, 1, 2, 5, 1, 2), .kind = KIND_ENUM,
                  .leaf = "new-master-reason"}}},
    {.kind = SNMP_FOREIGN_VRRP,
     .module = "noria-vrrp",
     .event = "vrrp-protocol-error",
     NAME(VRRPV3_MIB, 0, 2),
     .index = index_v3,
     .objects = {{NAME(VRRPV3_MIB, 1, 2, 5, 1, 6), .kind = KIND_ENUM, .leaf = "reason"}}},
    {.module = NULL},
};
