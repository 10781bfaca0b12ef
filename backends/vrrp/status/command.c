/*
 * noria vrrp: the instances, and which of them hold their addresses here.
 */
#include <stdio.h>
#include <string.h>

#include "cli/look/look.h"
#include "view/data.h"
#include "view/format.h"

static const char filter_vrrp[] =
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><interface/><virtual-router-id/>"
    "<state/><wanted-state/><effective-priority/><master-address/><last-change/><virtual-address/>"
    "<order/></instance></vrrp>";

/* The first virtual address, and how many follow. */
static void add_addresses(struct table *table, const struct lyd_node *instance)
{
    size_t count = data_count(instance, "virtual-address");
    const char *first = data_text(instance, "virtual-address/address");
    if (count > 1)
        table_cell(table, PLAIN, "%s and %zu more", first, count - 1);
    else
        table_cell(table, PLAIN, "%s", first);
}

/* "fail-over by olga, 9 s left: new kernel" */
static void add_order(struct table *table, const struct lyd_node *order)
{
    const char *owner = data_text(order, "owner"), *until = data_text(order, "until"),
               *reason = data_text(order, "reason");
    if (!order)
        table_cell(table, PLAIN, "%s", "");
    else
        table_cell(table, WARNING, "%s%s%s, %s%s%s%s", data_text(order, "kind"),
                   *owner ? " by " : "", owner, format_rest(until).text,
                   *until ? " left" : "until resume", *reason ? ": " : "", reason);
}

static enum status show_vrrp(const struct lyd_node *vrrp)
{
    static const struct column columns[] = {
        {"VRRP", false, SHRINK_CUT},      {"STATE", false, SHRINK_NOT},
        {"SINCE", true, SHRINK_NOT},      {"PRIORITY", true, SHRINK_NOT},
        {"INTERFACE", false, SHRINK_CUT}, {"ADDRESS", false, SHRINK_CUT},
        {"MASTER", false, SHRINK_NOT},    {"ORDER", false, SHRINK_CUT},
        {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    enum status status = STATUS_WELL;
    DATA_FOR(vrrp, "instance", instance) {
        bool faulty = data_is(instance, "state", "fault");
        status = look_worse(status, faulty ? STATUS_WARNING : STATUS_WELL);
        table_cell(table, STRONG, "%s", data_text(instance, "name"));
        table_cell(table,
                   faulty                                 ? BAD
                   : data_is(instance, "state", "master") ? GOOD
                                                          : PLAIN,
                   "%s", data_text(instance, "state"));
        table_cell(table, PLAIN, "%s", format_age(data_text(instance, "last-change")).text);
        table_cell(table, PLAIN, "%s", data_text(instance, "effective-priority"));
        table_cell(table, PLAIN, "%s", data_text(instance, "interface"));
        add_addresses(table, instance);
        table_cell(table, PLAIN, "%s", data_text(instance, "master-address"));
        add_order(table, data_find(instance, "order"));
    }
    table_show(table, 0);
    return status;
}

static enum status show_all(const struct lyd_node *data, void *verdict)
{
    const struct lyd_node *vrrp = data_sibling(data, "vrrp");
    if (!data_find(vrrp, "instance"))
        terminal_print(PLAIN, "No instance of VRRP is configured.\n");
    return show_area(verdict, "vrrp", show_vrrp(vrrp));
}

static enum status look_vrrp(struct session *session, int argc, char **argv)
{
    return look_with_verdict(session, filter_vrrp, show_all);
}

static bool has_content(const struct lyd_node *container)
{
    return data_find(container, "instance");
}

static const struct command command = {
    .name = "vrrp",
    .usage = "",
    .summary = "VRRP instances and who is master",
    .run = look_vrrp,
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

const struct look_section vrrp_look_section = {
    .container = "vrrp",
    .filter = filter_vrrp,
    .has_content = has_content,
    .show = show_vrrp,
    .command = &command,
    .sentences = sentences,
};
