#include "backends/ipvs/routes/notices.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/event/alarms.h"
#include "agent/event/builder.h"
#include "backends/ipvs/kernel/area.h"

void ipvs_route_changes_end(struct ipvs_route_changes *changes)
{
    const struct ipvs_book_route *route = &changes->first;
    char address[INET6_ADDRSTRLEN], more[40] = "";
    if (!changes->count)
        return;
    const char *state = route->held ? "offered" : "withdrawn";
    const char *reason = route->held ? "" : ipvs_offer_status_reason(route->cause);
    struct lyd_node *notice = notice_new(changes->agent, "noria-announce", "route-change");
    notice_add_nonempty(notice, "virtual-server", route->server);
    notice_add(notice, "director", changes->director);
    notice_add(notice, "state", state);
    notice_add(notice, "address", ipvs_routes_text(&route->key, address));
    if (changes->count > 1) {
        notice_add_number(notice, "more", changes->count - 1);
        snprintf(more, sizeof more, " and %zu more", changes->count - 1);
    }
    notice_add_number(notice, "table", route->key.table);
    notice_add_nonempty(notice, "reason", reason);
    log_notice(AREA_IPVS, "%s%sroute to %s%s %s in table %" PRIu32 " of director %s%s%s",
               route->server, *route->server ? ": " : "", address, more, state, route->key.table,
               changes->director, *reason ? ": " : "", reason);
    event_emit(changes->agent, notice);
    changes->count = 0;
}

void ipvs_route_changes_add(struct ipvs_route_changes *changes, const struct ipvs_book_route *route)
{
    const struct ipvs_book_route *first = &changes->first;
    if (first->held != route->held || first->cause != route->cause ||
        first->key.table != route->key.table || strcmp(first->server, route->server) != 0)
        ipvs_route_changes_end(changes);
    if (!changes->count++)
        changes->first = *route;
}

static const char *explain(int error)
{
    if (error == EPERM)
        return "no CAP_NET_ADMIN: run noriad as root, or give its service the capability";
    if (error == EOPNOTSUPP || error == EAFNOSUPPORT)
        return "the kernel lacks IPv6, or has no further routing tables";
    return strerrordesc_np(error);
}

static void raise_for_route(struct agent *agent, const struct alarm_id *id, const char *path,
                            const struct ipvs_book_route *route, size_t count)
{
    char address[INET6_ADDRSTRLEN], more[64] = "";
    ipvs_routes_text(&route->key, address);
    if (count > 1)
        snprintf(more, sizeof more, " %zu more routes have failed.", count - 1);
    if (route->error == EEXIST)
        alarm_raise(agent, id, ALARM_MAJOR,
                    "Table %" PRIu32 " has another program's route to %s, which the agent cannot "
                    "withdraw. Remove it by '%s%s%sip route del %s table %" PRIu32 "'.%s",
                    route->key.table, address, path ? "nsenter --net=" : "", path ? path : "",
                    path ? " " : "", address, route->key.table, more);
    else
        alarm_raise(agent, id, ALARM_CRITICAL,
                    "The route to %s cannot be %s table %" PRIu32 ": %s.%s", address,
                    route->held ? "removed from" : "added to", route->key.table,
                    explain(route->error), more);
}

bool ipvs_route_failures_report(struct agent *agent, const char *director, const char *path,
                                const struct ipvs_book *book, int error)
{
    const struct ipvs_book_route *route = NULL, *worst = NULL;
    char resource[160];
    const struct alarm_id id = {.resource = resource, .type = "noria-announce:route-failed"};
    size_t count = 0;
    snprintf(resource, sizeof resource, "/noria-director:directors/director[name='%s']", director);
    while (!error && (route = hash_table_next(&book->routes, route))) {
        count += route->error != 0;
        if (route->error && (!worst || (worst->error == EEXIST && route->error != EEXIST)))
            worst = route;
    }
    if (error)
        alarm_raise(agent, &id, ALARM_CRITICAL, "The routing tables cannot be read: %s.",
                    explain(error));
    else if (worst)
        raise_for_route(agent, &id, path, worst, count);
    else
        alarm_clear(agent, &id, NULL);
    return error || worst;
}
