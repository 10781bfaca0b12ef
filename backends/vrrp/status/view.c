/*
 * The VRRP tables for the command noria and the status page. They show the instances, and which of
 * them are master on this node.
 */
#include "view/table.h"

static const struct view_column columns[] = {
    {"VRRP", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"STATE", "{*}", .ink = INK_STATE},
    {"SINCE", "{last-change:age}", .right = true},
    {"PRIORITY", "{effective-priority}", .right = true},
    {"INTERFACE", "{interface}", .shrinks = SHRINK_CUT},
    {"ADDRESS", "{virtual-address/address}{virtual-address:more}", .shrinks = SHRINK_CUT},
    {"MASTER", .text = "{master-address}"},
    {"ORDER",
     "{order/kind}[ by {order/owner}], [{order/until:rest} left|until resume][: {order/reason}]",
     .shrinks = SHRINK_CUT},
    {0},
};

static const struct view_table tables[] = {
    {.objects = "vrrp/instance[name]",
     .state = "{state}",
     .wording = WORD_FOLLOWS,
     .columns = columns,
     .name = "{name}",
     .about = "[{interface}][, {virtual-address/address}][, priority\302\240{effective-priority}]"
              "[, for {last-change:age}]",
     .why = "{order/reason}"},
    {0},
};

static const struct event_sentence sentences[] = {
    {"vrrp-state-change", "instance", "*",
     "VRRP instance {instance} changed from {former-state} to {state}[: {cause}][ ({detail})]"},
    {"vrrp-state-change", NULL, NULL,
     "VRRP sync group {sync-group} changed from {former-state} to {state}[: {cause}][ ({detail})]"},
    {"vrrp-new-master", NULL, NULL,
     "This node became the master of VRRP instance {instance} ({new-master-reason})"},
    {"vrrp-protocol-error", NULL, NULL,
     "VRRP instance {instance} received a wrong advertisement[ on {interface}] ({reason})"},
    {0},
};

#define FILTER(ADDRESSES)                                                                          \
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><interface/><virtual-router-id/>"  \
    "<state/><wanted-state/><effective-priority/><master-address/><last-change/>" ADDRESSES        \
    "<order/></instance></vrrp>"

const struct view_section vrrp_view = {
    .container = "/noria-vrrp:vrrp",
    .areas = {"vrrp"},
    .id = "vrrp",
    .title = "VRRP",
    .command = "vrrp",
    .summary = "VRRP instances and who is master",
    .nothing = "No instance of VRRP is configured.",
    .filter = FILTER("<virtual-address/>"),
    .brief_filter = FILTER("<virtual-address><address/></virtual-address>"),
    .tables = tables,
    .sentences = sentences,
};
