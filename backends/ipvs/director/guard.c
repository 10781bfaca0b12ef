#include "backends/ipvs/director/guard.h"

#include <limits.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <string.h>

#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/routes/admission.h"

/* Copy a netlink message into a request for noria-guard, and free the message. */
static void copy_request(struct guard_list *list, struct guard_request *request, struct nl_msg *msg)
{
    if (nlmsg_hdr(msg)->nlmsg_len <= sizeof *request)
        memcpy(request, nlmsg_hdr(msg), nlmsg_hdr(msg)->nlmsg_len);
    else
        list->items.failed = true;
    nlmsg_free(msg);
}

static void add_route(struct guard_list *list, const struct ipvs_routes_key *key)
{
    struct guard_item item = {.kind = GUARD_NETLINK};
    copy_request(list, &item.netlink.give_up, ipvs_routes_deletion(key));
    copy_request(list, &item.netlink.take_back, ipvs_routes_addition(key));
    guard_list_item(list, &item);
}

/*
 * Register an address for noria-guard to remove if the agent hangs. Unlike a route, the address is
 * never added back, because a member that is not responding may hold it by then.
 */
static void add_address(struct guard_list *list, struct nl_msg *deletion)
{
    struct guard_item item = {.kind = GUARD_NETLINK};
    copy_request(list, &item.netlink.give_up, deletion);
    guard_list_item(list, &item);
}

static void list_tracked(void *arg, struct guard_list *list)
{
    const struct ipvs_engine *engine = arg;
    if (!engine->sock)
        return;
    list->namespace = engine->path;
    IPVS_EACH_ROUTE(&ipvs_announcer_keeper(engine->announcer)->book, route)
        if ((route->guarded = ipvs_route_list_services(route, list)))
            add_route(list, &route->key);
    ipvs_placement_list_guarded(engine->placement, list, add_address);
}

struct guard *ipvs_guard_begin(struct ipvs_engine *engine)
{
    char file[NAME_MAX + 1];
    snprintf(file, sizeof file, "guard.%s", engine->name);
    return guard_begin(
        &(struct guard_owner){.agent = engine->backend->agent, .list = list_tracked, .arg = engine},
        file);
}
