/*
 * noria diagnose: name each order that keeps a server out, and the command that ends that order.
 */
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/operate/diagnosis.h"
#include "cli/operate/target.h"
#include "view/data.h"
#include "view/format.h"

/* An agent of 0.8.0 names no source, but lists the drained hosts. */
static const char *find_source(struct session *session, const struct lyd_node *server,
                               const struct lyd_node *order)
{
    AUTO_TREE struct lyd_node *data = nullptr;
    if (data_find(order, "source"))
        return data_text(order, "source");
    if (data_is(order, "configured", "true"))
        return "setting";
    if (starts_with(data_text(order, "reason"), MAINTENANCE_REASON))
        return "member-maintenance";
    session_get(session, "<host-orders xmlns=\"" OPERATIONS "\"/>", &data, nullptr);
    DATA_FOR(data, "host", host)
        if (data_is(host, "address", data_text(server, "address")))
            return "host";
    return "server";
}

/* The caller frees the advice. */
static char *advise_end(const struct diagnosis *diagnosis, const struct lyd_node *server,
                        const struct lyd_node *order, const char *source)
{
    const char *member = after_prefix(data_text(order, "reason"), MAINTENANCE_REASON);
    if (!strcmp(source, "tag"))
        return xformat("noria resume --tag %s", data_text(order, "tag"));
    if (!strcmp(source, "host"))
        return xformat("noria resume --host %s", data_text(server, "address"));
    if (!strcmp(source, "member-maintenance"))
        return xformat("noria group take-back %s", member ? member : "MEMBER");
    if (!strcmp(source, "compute-pool"))
        return xstrdup("bring its node of the compute pool back: see 'noria status'");
    if (!strcmp(source, "setting"))
        return xformat("noria delete virtual-server %s real-server %s %s maintenance; noria commit",
                       diagnosis->name, data_text(server, "address"), data_text(server, "port"));
    if (!strcmp(LYD_NAME(server), "sorry-server")) /* It has no actions of its own. */
        return xformat("noria resume %s", diagnosis->name);
    return xformat("noria resume %s %s", diagnosis->name, format_endpoint(server).text);
}

static void add_line(struct diagnosis *diagnosis, const struct lyd_node *server,
                     const struct lyd_node *order, const char *kind, const char *source)
{
    const char *reason = data_text(order, "reason"), *tag = data_text(order, "tag");
    const char *subject = strcmp(LYD_NAME(server), "sorry-server") ? "" : "this sorry server ";
    AUTO_FREE char *advice = advise_end(diagnosis, server, order, source);
    AUTO_FREE char *cause = !strcmp(source, "setting")
                                ? xstrdup("its configured maintenance")
                                : xformat("an order of %s%s%s", data_text(order, "owner"),
                                          *tag                      ? " for the tag "
                                          : !strcmp(source, "host") ? " for its host"
                                                                    : "",
                                          tag);
    SAY(diagnosis, STATUS_WARNING, format_endpoint(server).text, advice,
        "%sgets no clients by %s: %s%s%s%s", subject, cause, kind,
        data_find(order, "weight") ? " 0" : "", *reason ? " " : "", reason);
}

/* @param in_force The server's container "order". */
static bool keeps_out(const struct lyd_node *order, const struct lyd_node *in_force)
{
    if (data_is(order, "kind", "override-weight"))
        return data_is(order, "weight", "0") &&
               (!data_find(in_force, "weight") || data_is(in_force, "weight", "0"));
    return (data_is(order, "kind", "drain") || data_is(order, "kind", "force-down")) &&
           !data_is(in_force, "kind", "force-up");
}

bool diagnosis_check_orders(struct diagnosis *diagnosis, const struct lyd_node *server)
{
    const struct lyd_node *in_force = data_find(server, "order");
    const struct lyd_node *setting = data_find(server, "maintenance");
    /* The setting also counts where the state shows no order, as on a disabled server. */
    const bool is_set_out =
        setting && !data_is(setting, "order", "force-up") && !data_is(in_force, "kind", "force-up");
    bool is_out = is_set_out;
    if (is_set_out)
        add_line(diagnosis, server, setting, data_text(setting, "order"), "setting");
    if (data_is(server, "enabled", "false"))
        return is_out;
    DATA_FOR(server, data_find(server, "covering-order") ? "covering-order" : "order", order) {
        if (!keeps_out(order, in_force))
            continue;
        const char *source = find_source(diagnosis->session, server, order);
        if (!is_set_out || strcmp(source, "setting") != 0)
            add_line(diagnosis, server, order, data_text(order, "kind"), source);
        is_out = true;
    }
    return is_out;
}
