#include "cli/operate/replaced_order.h"

#include <stdlib.h>
#include <string.h>

#include "cli/configure/candidate.h"
#include "cli/grammar/capture.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/table.h"

void replaced_clear(struct replaced *replaced)
{
    lyd_free_all(replaced->data);
    free(replaced->orders);
}

/* The caller frees the filter. */
static char *make_filter(const struct target *target)
{
    struct capture filter;
    FILE *out = capture_begin(&filter);
    if (target->host) {
        fputs("<host-orders xmlns=\"" OPERATIONS "\"><host>", out);
        format_element(out, "address", target->host);
        fputs("</host></host-orders>", out);
    } else if (target->tag) {
        fputs("<tag-orders xmlns=\"" OPERATIONS "\"><tag>", out);
        format_element(out, "name", target->tag);
        fputs("<order/></tag></tag-orders>", out);
    } else {
        fputs(FILTER_SERVERS_BEGIN "<virtual-server>", out);
        format_element(out, "name", target->server);
        fputs("<real-server>", out);
        format_element(out, "address", target->address);
        format_element(out, "port", target->port);
        fputs("<covering-order xmlns=\"" OPERATIONS "\"><source>server</source></covering-order>"
              "</real-server></virtual-server>" FILTER_SERVERS_END,
              out);
    }
    return capture_end(&filter);
}

static void add_same_sort(struct replaced *replaced, const struct target *target,
                          const struct lyd_node *order)
{
    const bool gives_weight = *target->weight.text;
    if (data_is(order, "kind", "override-weight") == gives_weight)
        ARRAY_APPEND(replaced->orders, replaced->count, replaced->room, order);
}

void replaced_read(struct session *session, const struct target *target, struct replaced *replaced)
{
    AUTO_FREE char *filter = make_filter(target);
    session_get(session, filter, &replaced->data, nullptr);
    /* A host's entry shows only one of several teams' drains, so it cannot tell that one is gone.
     */
    DATA_FOR(replaced->data, "host", host)
        if (!data_find(host, "team"))
            add_same_sort(replaced, target, host);
    DATA_FOR(replaced->data, "tag/order", order)
        add_same_sort(replaced, target, order);
    DATA_FOR(replaced->data, "virtual-server/real-server", real)
        DATA_FOR(real, "covering-order", order)
            add_same_sort(replaced, target, order);
}

static bool is_same(const struct lyd_node *one, const struct lyd_node *other)
{
    static const char *const leaves[] = {"owner", "reason", "since", "team"};
    for (size_t i = 0; i < COUNT(leaves); i++)
        if (strcmp(data_text(one, leaves[i]), data_text(other, leaves[i])) != 0)
            return false;
    return true;
}

/* A team's order for a tag or a host stands beside a wider one, and beside other teams' orders. */
static bool still_stands(struct session *session, const struct target *target,
                         const struct lyd_node *order)
{
    CLEANUP(replaced_clear) struct replaced now = {};
    if (!target->server)
        replaced_read(session, target, &now);
    for (size_t i = 0; i < now.count; i++)
        if (is_same(order, now.orders[i]))
            return true;
    return false;
}

void replaced_print(struct session *session, const struct target *target,
                    const struct replaced *before)
{
    CLEANUP(company_clear) struct company company = {};
    if (before->count)
        company_read(session, &company);
    for (size_t i = 0; i < before->count; i++) {
        const struct lyd_node *order = before->orders[i];
        const char *owner = data_text(order, "owner"), *reason = data_text(order, "reason");
        const bool is_own = company.self && !strcmp(company.self, owner);
        if (!*owner || (is_own && (!*reason || target->reason)) ||
            still_stands(session, target, order))
            continue;
        terminal_print(WARNING,
                       "This replaces the %s that %s ordered %s ago%s%s%s. One 'noria resume' ends "
                       "both.\n",
                       target->host ? "drain" : data_text(order, "kind"), owner,
                       format_age(data_text(order, "since")).text, *reason ? " (" : "", reason,
                       *reason ? ")" : "");
        return;
    }
}
