#include "backends/ipvs/routes/inquiry.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/replica/peers.h"
#include "backends/ipvs/routes/admission.h"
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

/* How long a question of readiness waits for the daemon. A planned move waits twice as long. */
#define REFRESH_MS 1500

struct ipvs_inquiry {
    struct ipvs_keeper *keeper;
    uv_thread_t thread;
    uv_async_t done;
    atomic_bool stop;
    char wanted[16];
    struct namespace_id namespace;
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
 * Whether a route that no session exports is known to reach no neighbour. A daemon without any
 * session may stand beside the one that does the work, and so may no known daemon at all. The
 * neighbours of a stopped daemon keep its routes for some time.
 */
static bool is_conclusive(const struct ipvs_keeper *keeper)
{
    const struct ipvs_routing *routing = keeper->routing;
    if (!routing || !keeper->had_daemon)
        return false;
    return !routing->error ||
           (routing->error == ESRCH && routing->state != 'T' && routing->state != 't');
}

/* Return a bit for each session that exports the route to an address. */
static uint64_t find_sessions(const struct ipvs_routing *routing, const struct ip_address *address)
{
    uint64_t sessions = 0;
    for (size_t i = 0; routing && i < routing->exports.count; i++)
        if (ipvs_prefixes_have(&routing->exports.sessions[i].prefixes, address))
            sessions |= UINT64_C(1) << i;
    return sessions;
}

/* Set the export status of a route. Without a session, a new route need not wait for its export. */
static void mark_route(const struct ipvs_keeper *keeper, struct ipvs_book_route *route)
{
    struct ipvs_routing *routing = keeper->routing;
    const bool isolated = is_conclusive(keeper) && !routing->established;
    if (!routing || (routing->error && routing->error != ESRCH) || !route->held)
        route->export = IPVS_EXPORT_UNKNOWN;
    else if (route->sessions)
        route->export = IPVS_EXPORT_YES;
    else if (isolated || routing->began - route->added >= LEARNING_MS)
        route->export = IPVS_EXPORT_NO;
    else
        routing->learning = true;
    if (!isolated && !(is_conclusive(keeper) && route->export == IPVS_EXPORT_NO))
        route->unannounced_since = 0;
    else if (!route->unannounced_since || !route->held)
        route->unannounced_since = milliseconds_now();
}

/*
 * Set the export status of each route from the daemon's reply, and count the unexported routes in
 * `seen`. Also note there whether the router ID is a route's address. Call it with keeper->lock
 * held.
 * @return A bit for each session that exports any of the routes.
 */
static uint64_t mark_routes(struct ipvs_keeper *keeper, struct ipvs_routing_observation *seen,
                            char address[INET6_ADDRSTRLEN])
{
    const struct ipvs_routing *routing = keeper->routing;
    struct ip_address id;
    const bool has_id = routing && ipvs_prefix_parse(routing->exports.router_id, &id);
    uint64_t sessions = 0;
    IPVS_EACH_ROUTE(&keeper->book, route) {
        const struct ip_address prefix = ip_of_octets((int)route->key.family, route->key.address);
        seen->offers |= route->held;
        if (has_id && ip_equal(id, prefix))
            seen->virtual_id = routing->exports.router_id;
        route->sessions = route->held ? find_sessions(routing, &prefix) : 0;
        sessions |= route->sessions;
        mark_route(keeper, route);
        if (route->export == IPVS_EXPORT_NO && !seen->unexported++)
            seen->address = ipvs_routes_text(&route->key, address);
    }
    return sessions;
}

/* @param exporting The result of mark_routes(). */
static void mark_carriers(struct ipvs_keeper *keeper, uint64_t exporting)
{
    for (size_t i = 0; keeper->routing && i < keeper->routing->exports.count; i++) {
        struct ipvs_session *session = &keeper->routing->exports.sessions[i];
        if (exporting >> i & 1)
            json_object_set_new(keeper->carriers, session->name, json_true());
        session->carrier = json_object_get(keeper->carriers, session->name);
    }
}

/* Free the prefixes of all sessions, and return their number. `routing` may be NULL. */
static size_t drop_prefixes(struct ipvs_routing *routing)
{
    size_t count = 0;
    for (size_t i = 0; routing && i < IPVS_SESSIONS_MAX; i++) {
        count += routing->exports.sessions[i].prefixes.count;
        ipvs_prefixes_clear(&routing->exports.sessions[i].prefixes);
    }
    return count;
}

/*
 * Store the result of a query in keeper->routing, and report it through the callback
 * keeper->owner.observed.
 * @param routing The result, which `keeper` then owns. NULL means that no routing daemon is
 *     monitored.
 */
static void publish(struct ipvs_keeper *keeper, struct ipvs_routing *routing)
{
    struct ipvs_observation observation = {
        .topic = IPVS_TOPIC_ROUTING, .director = keeper->owner.director, .routing = {0}};
    struct ipvs_routing_observation *seen = &observation.routing;
    char address[INET6_ADDRSTRLEN];
    uv_mutex_lock(&keeper->lock);
    free(keeper->routing);
    keeper->routing = routing;
    mark_carriers(keeper, mark_routes(keeper, seen, address));
    uv_mutex_unlock(&keeper->lock);
    IPVS_EACH_OFFER(&keeper->book, offer)
        ipvs_offer_tell_serving(keeper->owner.backend->agent, offer);
    if (routing) {
        seen->needed = seen->offers || replica_in_group(keeper->owner.backend->agent);
        seen->daemon = *routing->name ? routing->name : NULL;
        seen->state = routing->state;
        seen->isolated = !routing->error && !routing->established;
        seen->mute = routing->error;
        seen->sessions = routing->exports.sessions;
        seen->session_count = routing->exports.count;
    }
    keeper->owner.observed(keeper->owner.arg, &observation);
}

static void on_closed(uv_handle_t *done)
{
    struct ipvs_inquiry *inquiry = done->data;
    drop_prefixes(inquiry->routing);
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
    struct ipvs_routing *routing = TAKE(inquiry->routing);
    ipvs_inquiry_cancel(keeper);
    keeper->had_daemon |= *inquiry->wanted || routing->exports.count;
    publish(keeper, routing);
    const int64_t routes = (int64_t)drop_prefixes(routing);
    keeper->next_inquiry = routing->began + (routing->error == EMSGSIZE
                                                 ? PAUSE_MOST_MS
                                                 : MIN(routes * PAUSE_PER_ROUTE_MS, PAUSE_MOST_MS));
}

bool ipvs_inquiry_is_due(const struct ipvs_keeper *keeper, int64_t age_ms)
{
    const struct ipvs_routing *routing = keeper->routing;
    const int64_t since = milliseconds_now() - age_ms;
    if (!routing || routing->error || age_ms > REFRESH_MS ||
        keeper->next_inquiry > since + REFRESH_MS)
        return false;
    return routing->began < since || routing->learning;
}

void ipvs_inquiry_begin(struct ipvs_keeper *keeper, const char *wanted,
                        const struct namespace_id *namespace)
{
    if (!keeper->book.offers.count || (wanted && !strcmp(wanted, "none"))) {
        ipvs_inquiry_cancel(keeper);
        /* Also publish the first time, to clear alarms left by an earlier run of the agent. */
        if (keeper->routing || !keeper->next_inquiry)
            publish(keeper, NULL);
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
    snprintf(inquiry->wanted, sizeof inquiry->wanted, "%s", wanted ? wanted : "");
    inquiry->routing = xcalloc(1, sizeof *inquiry->routing);
    inquiry->routing->began = milliseconds_now();
    if (keeper->routing)
        inquiry->routing->process = keeper->routing->process;
    if (!uv_thread_create(&inquiry->thread, inquire, inquiry))
        keeper->inquiry = inquiry;
    else
        uv_close((uv_handle_t *)&inquiry->done, on_closed);
}
