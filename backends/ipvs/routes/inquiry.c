#include "backends/ipvs/routes/inquiry.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/replica/peers.h"
#include "backends/ipvs/routes/control_socket.h"
#include "backends/ipvs/routes/routing_daemon.h"
#include "base/milliseconds.h"

/*
 * A long route list is costly for both the agent and the daemon, so the interval between queries
 * grows with the number of routes.
 */
#define PAUSE_PER_ROUTE_MS 3
#define PAUSE_MOST_MS 60000

/* How long the routing daemon may take to export a new route. */
#define LEARNING_MS 1000

struct ipvs_inquiry {
    struct ipvs_keeper *keeper;
    uv_thread_t thread;
    uv_async_t done;
    atomic_bool stop;
    char wanted[16];
    struct namespace_id namespace;
    int64_t began;
    /* Only the query's thread uses the following field until that thread has ended. */
    struct ipvs_routing *routing; /* Owned. */
};

static void inquire(void *arg)
{
    struct ipvs_inquiry *inquiry = arg;
    struct ipvs_routing *routing = inquiry->routing;
    const struct ipvs_routing_daemon found = ipvs_routing_daemon_find(
        *inquiry->wanted ? inquiry->wanted : NULL, &inquiry->namespace, routing->process);
    routing->process = found.process;
    routing->state = found.state;
    snprintf(routing->name, sizeof routing->name, "%s", found.name ? found.name : "");
    routing->error = ipvs_routing_daemon_runs(&found)
                         ? ipvs_ask_routing_daemon(found.process, routing->name, &inquiry->stop,
                                                   &routing->exports)
                         : ESRCH;
    if (routing->error) {
        routing->exports.count = 0;
        *routing->exports.router_id = '\0';
    }
    for (size_t i = 0; i < routing->exports.count; i++)
        routing->established += routing->exports.sessions[i].established;
    uv_async_send(&inquiry->done);
}

/*
 * Set the export status of each route from the daemon's reply, and count the unexported routes in
 * `seen`. Also note there whether the router ID is a route's address. Call it with keeper->lock
 * held.
 * @param began When the daemon was queried.
 */
static void mark_routes(struct ipvs_keeper *keeper, int64_t began,
                        struct ipvs_routing_observation *seen, char address[INET6_ADDRSTRLEN])
{
    const struct ipvs_routing *routing = keeper->routing;
    struct ip_address id;
    const bool has_id = routing && ipvs_prefix_parse(routing->exports.router_id, &id);
    IPVS_EACH_ROUTE(&keeper->book, route) {
        const struct ip_address prefix = ip_of_octets((int)route->key.family, route->key.address);
        seen->offers |= route->held;
        if (has_id && ip_equal(id, prefix))
            seen->virtual_id = routing->exports.router_id;
        if (!routing || (routing->error && routing->error != ESRCH) || !route->held)
            route->export = IPVS_EXPORT_UNKNOWN;
        else if (ipvs_prefixes_have(&routing->exports.prefixes, &prefix))
            route->export = IPVS_EXPORT_YES;
        else if (began - route->added >= LEARNING_MS)
            route->export = IPVS_EXPORT_NO;
        if (route->export == IPVS_EXPORT_NO && !seen->unexported++)
            seen->address = ipvs_routes_text(&route->key, address);
    }
}

/*
 * Store the result of a query in keeper->routing, and report it through the callback
 * keeper->owner.observed.
 * @param routing The result, which `keeper` then owns. NULL means that no routing daemon is
 *     monitored.
 */
static void publish(struct ipvs_keeper *keeper, struct ipvs_routing *routing, int64_t began)
{
    struct ipvs_observation observation = {
        .topic = IPVS_TOPIC_ROUTING, .director = keeper->owner.director, .routing = {0}};
    struct ipvs_routing_observation *seen = &observation.routing;
    char address[INET6_ADDRSTRLEN];
    uv_mutex_lock(&keeper->lock);
    free(keeper->routing);
    keeper->routing = routing;
    mark_routes(keeper, began, seen, address);
    if (routing)
        ipvs_prefixes_clear(&routing->exports.prefixes);
    uv_mutex_unlock(&keeper->lock);
    if (routing) {
        seen->needed = seen->offers || replica_in_group(keeper->owner.backend->agent);
        seen->daemon = *routing->name ? routing->name : NULL;
        seen->state = routing->state;
        seen->isolated = !routing->error && !routing->established;
    }
    keeper->owner.observed(keeper->owner.arg, &observation);
}

static void on_closed(uv_handle_t *done)
{
    struct ipvs_inquiry *inquiry = done->data;
    if (inquiry->routing)
        ipvs_prefixes_clear(&inquiry->routing->exports.prefixes);
    free(inquiry->routing);
    free(inquiry);
}

void ipvs_inquiry_cancel(struct ipvs_keeper *keeper)
{
    struct ipvs_inquiry *inquiry = keeper->inquiry;
    if (!inquiry)
        return;
    inquiry->stop = true;
    uv_thread_join(&inquiry->thread);
    uv_close((uv_handle_t *)&inquiry->done, on_closed);
    keeper->inquiry = NULL;
}

static void on_done(uv_async_t *done)
{
    struct ipvs_inquiry *inquiry = done->data;
    struct ipvs_keeper *keeper = inquiry->keeper;
    ipvs_inquiry_cancel(keeper);
    const int64_t pause =
        inquiry->routing->error == EMSGSIZE
            ? PAUSE_MOST_MS
            : (int64_t)inquiry->routing->exports.prefixes.count * PAUSE_PER_ROUTE_MS;
    keeper->next_inquiry = inquiry->began + (pause < PAUSE_MOST_MS ? pause : PAUSE_MOST_MS);
    publish(keeper, inquiry->routing, inquiry->began);
    inquiry->routing = NULL;
}

void ipvs_inquiry_begin(struct ipvs_keeper *keeper, const char *wanted,
                        const struct namespace_id *namespace)
{
    if (!keeper->book.offers.count || (wanted && !strcmp(wanted, "none"))) {
        ipvs_inquiry_cancel(keeper);
        /* Also publish the first time, to clear alarms left by an earlier run of the agent. */
        if (keeper->routing || !keeper->next_inquiry)
            publish(keeper, NULL, 0);
        keeper->next_inquiry = milliseconds_now();
        return;
    }
    if (keeper->inquiry || milliseconds_now() < keeper->next_inquiry)
        return;
    struct ipvs_inquiry *inquiry = xcalloc(1, sizeof *inquiry);
    uv_async_init(keeper->owner.backend->loop, &inquiry->done, on_done);
    inquiry->done.data = inquiry;
    inquiry->keeper = keeper;
    inquiry->namespace = *namespace;
    inquiry->began = milliseconds_now();
    snprintf(inquiry->wanted, sizeof inquiry->wanted, "%s", wanted ? wanted : "");
    inquiry->routing = xcalloc(1, sizeof *inquiry->routing);
    if (keeper->routing)
        inquiry->routing->process = keeper->routing->process;
    if (!uv_thread_create(&inquiry->thread, inquire, inquiry))
        keeper->inquiry = inquiry;
    else
        uv_close((uv_handle_t *)&inquiry->done, on_closed);
}
