#include "backends/vrrp/mail_topics.h"

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"

static void put_vrrp(FILE *stream, const struct lyd_node *event, const char *about)
{
    const char *instance = leaf_value(event, "instance");
    fprintf(stream, "VRRP %s %s is %s, it was %s", instance ? "instance" : "group",
            instance ? instance : leaf_value_or(event, "sync-group", ""),
            leaf_value_or(event, "state", ""), leaf_value_or(event, "former-state", ""));
}

const struct mail_topic vrrp_mail_topics[] = {
    {.kind = MAIL_VRRP, .module = "noria-vrrp", .event = "vrrp-state-change", .put = put_vrrp},
    {.kind = MAIL_VRRP, .module = "noria-vrrp", .event = "vrrp-protocol-error"},
    {.kind = MAIL_VRRP, .alarm = "vrrp-fault"},
    {.kind = MAIL_VRRP, .alarm = "vrrp-split-brain"},
    {.kind = 0},
};
