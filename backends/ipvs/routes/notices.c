#include "backends/ipvs/routes/notices.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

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
