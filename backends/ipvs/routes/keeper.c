#include "backends/ipvs/routes/keeper.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/rtnetlink.h"
#include "backends/ipvs/routes/admission.h"
#include "backends/ipvs/routes/notices.h"
#include "base/milliseconds.h"

/* Sockets and kernel notifications. */

static void doubt_addresses(struct ipvs_keeper *keeper)
{
    uv_mutex_lock(&keeper->lock);
    IPVS_EACH_OFFER(&keeper->book, offer) {
        offer->due = true;
        for (size_t i = 0; i < offer->count; i++)
            offer->claims[i].locality = IPVS_LOCALITY_UNKNOWN;
    }
    uv_mutex_unlock(&keeper->lock);
}

static void on_local(void *arg, const struct ipvs_routes_key *key)
{
    struct ipvs_keeper *keeper = arg;
    if (!key)
        doubt_addresses(keeper);
    uv_mutex_lock(&keeper->lock);
    if (!key || ipvs_book_doubt_address(&keeper->book, key))
        keeper->owner.wake(keeper->owner.arg);
    uv_mutex_unlock(&keeper->lock);
}

static void on_route(void *arg, const struct ipvs_routes_key *key, bool ours)
{
    struct ipvs_keeper *keeper = arg;
    if (!ours && !ipvs_book_find(&keeper->book, key))
        return;
    keeper->meddled = true;
    keeper->owner.wake(keeper->owner.arg);
}

static void on_news(uv_poll_t *monitor, int status, int events)
{
    struct ipvs_keeper *keeper = monitor->data;
    const struct ipvs_routes_news news = {.route = on_route, .local = on_local, .arg = keeper};
    if (ipvs_routes_take_news(keeper->monitor_fd, &news) && status >= 0)
        return;
    uv_poll_start(monitor, UV_READABLE, on_news); /* libuv stops polling after a socket overflow. */
    keeper->meddled = true;
    on_local(keeper, NULL);
}

static void free_handle(uv_handle_t *handle)
{
    free(handle);
}

static int start_monitor(struct ipvs_keeper *keeper)
{
    uv_poll_t *monitor = xmalloc(sizeof *monitor);
    int error = ipvs_routes_monitor(keeper->owner.path, keeper->requests, &keeper->monitor_fd);
    if (!error && (error = -uv_poll_init(keeper->owner.backend->loop, monitor, keeper->monitor_fd)))
        close(keeper->monitor_fd);
    if (error) {
        free(monitor);
        return error;
    }
    monitor->data = keeper;
    keeper->monitor = monitor;
    return -uv_poll_start(monitor, UV_READABLE, on_news);
}

void ipvs_keeper_close(struct ipvs_keeper *keeper)
{
    if (keeper->monitor) {
        uv_close((uv_handle_t *)keeper->monitor, free_handle);
        close(keeper->monitor_fd);
    }
    if (keeper->requests >= 0)
        close(keeper->requests);
    keeper->monitor = NULL;
    keeper->requests = -1;
    keeper->known = false;
}

/*
 * Open the sockets if necessary, and return whether they work. The monitor starts before the routes
 * are read, so that no change is missed.
 */
static bool open_sockets(struct ipvs_keeper *keeper)
{
    if (!keeper->error && keeper->requests < 0)
        keeper->error = ipvs_route_open(keeper->owner.path, 0, &keeper->requests);
    if (!keeper->error && !keeper->monitor && keeper->book.offers.count)
        keeper->error = start_monitor(keeper);
    return !keeper->error;
}

/* The kernel's routes. */

static void note_seen(void *arg, const struct ipvs_routes_key *key)
{
    struct ipvs_keeper *keeper = arg;
    uv_mutex_lock(&keeper->lock);
    struct ipvs_book_route *route = ipvs_book_route(&keeper->book, key);
    uv_mutex_unlock(&keeper->lock);
    route->seen = true;
}

/*
 * Read the kernel's routes, restore those that another program has removed, and queue every route
 * for a check.
 */
static void read_routes(struct ipvs_keeper *keeper)
{
    keeper->meddled = false;
    IPVS_EACH_ROUTE(&keeper->book, route)
        route->seen = false;
    if ((keeper->error = ipvs_routes_read(keeper->requests, note_seen, keeper)))
        return;
    IPVS_EACH_ROUTE(&keeper->book, route) {
        char address[INET6_ADDRSTRLEN], text[192];
        if (keeper->known && route->held && !route->seen && ipvs_book_wants(route)) {
            snprintf(text, sizeof text,
                     "the route to %s was removed from table %" PRIu32
                     ", as systemd-networkd does without ManageForeignRoutes=no",
                     ipvs_routes_text(&route->key, address), route->key.table);
            /*
             * noria-guard may have withdrawn this route while the agent hung. The check results are
             * then stale, so a guarded route is not restored at once, but waits for fresh results
             * (admission.h).
             */
            route->seen = !route->guarded && !ipvs_routes_add(keeper->requests, &route->key);
            if (route->seen)
                keeper->owner.drifted(keeper->owner.arg, text);
        }
        uv_mutex_lock(&keeper->lock);
        route->held = route->seen;
        ipvs_book_queue(&keeper->book, route);
        uv_mutex_unlock(&keeper->lock);
    }
    keeper->known = true;
}

/*
 * Return the time at which a new route began to wait for fresh health check results (admission.h),
 * or 0 if the route need not wait.
 */
static uint64_t await_admission(struct ipvs_keeper *keeper, const struct ipvs_book_route *route)
{
    if (route->held || route->error || !ipvs_book_wants(route))
        return 0;
    const uint64_t since = route->awaited_since ? route->awaited_since : uv_hrtime();
    if (ipvs_route_is_admitted(keeper->owner.backend->agent, route, since))
        return 0;
    keeper->awaiting = true;
    return since;
}

void ipvs_keeper_ask_again(struct ipvs_keeper *keeper)
{
    if (!keeper->awaiting)
        return;
    keeper->awaiting = false;
    uv_mutex_lock(&keeper->lock);
    IPVS_EACH_ROUTE(&keeper->book, route)
        if (route->awaited_since)
            ipvs_book_queue(&keeper->book, route);
    uv_mutex_unlock(&keeper->lock);
}

/*
 * Add or remove the queued routes in the kernel.
 * @param reread True if the kernel's routing tables have just been read.
 */
static void write_routes(struct ipvs_keeper *keeper, bool reread)
{
    struct ipvs_route_changes changes = {.agent = keeper->owner.backend->agent,
                                         .director = keeper->owner.director};
    struct ipvs_book_route *route;
    while (!keeper->error && (route = keeper->book.first_queued)) {
        const uint64_t awaited_since = await_admission(keeper, route);
        const bool wanted = ipvs_book_wants(route) && !awaited_since,
                   differs = wanted != route->held;
        const int error = !differs ? 0
                          : wanted ? ipvs_routes_add(keeper->requests, &route->key)
                                   : ipvs_routes_delete(keeper->requests, &route->key);
        uv_mutex_lock(&keeper->lock);
        ipvs_book_next(&keeper->book);
        route->held = error ? route->held : wanted;
        route->error = error;
        route->awaited_since = awaited_since;
        route->moves &= !route->held;
        if (differs && wanted) {
            ipvs_book_credit(route);
            route->added = milliseconds_now();
        }
        if (differs || !route->held)
            route->export = IPVS_EXPORT_UNKNOWN;
        uv_mutex_unlock(&keeper->lock);
        if (differs || reread)
            ipvs_route_tell_serving(keeper->owner.backend->agent, route);
        if (differs && !error)
            ipvs_route_changes_add(&changes, route);
        keeper->refused |= error != 0;
        if (error == ETIMEDOUT || error == ENOBUFS)
            /* The kernel's reply may still arrive, so the socket must not be reused. */
            keeper->error = error;
        ipvs_book_tidy(&keeper->book, route);
    }
    ipvs_route_changes_end(&changes);
}

/*
 * Report the current route failures through the callback keeper->owner.observed.
 * @param error The errno that prevents reading the routing tables, or 0.
 * @return Whether there is any failure.
 */
static bool report_failures(const struct ipvs_keeper *keeper, int error)
{
    struct ipvs_observation observation = {.topic = IPVS_TOPIC_ROUTES,
                                           .director = keeper->owner.director,
                                           .routes = {.path = keeper->owner.path, .error = error}};
    struct ipvs_routes_observation *routes = &observation.routes;
    char address[INET6_ADDRSTRLEN];
    IPVS_EACH_ROUTE(&keeper->book, route) {
        if (error || !route->error)
            continue;
        if (routes->count++ && (routes->error != EEXIST || route->error == EEXIST))
            continue;
        routes->error = route->error;
        routes->address = ipvs_routes_text(&route->key, address);
        routes->table = route->key.table;
        routes->held = route->held;
    }
    keeper->owner.observed(keeper->owner.arg, &observation);
    return routes->error;
}

void ipvs_keeper_apply(struct ipvs_keeper *keeper)
{
    const bool rereads = open_sockets(keeper) && (!keeper->known || keeper->meddled);
    if (rereads)
        read_routes(keeper);
    write_routes(keeper, rereads);
    const int error = keeper->error;
    const bool concerned = keeper->book.routes.count;
    if (error && !concerned)
        log_warning(AREA_IPVS, "director %s: routes that are left over cannot be looked for: %s",
                    keeper->owner.director, strerrordesc_np(error));
    if (keeper->failing || keeper->refused || error)
        keeper->failing = report_failures(keeper, concerned ? error : 0);
    if (keeper->error || !keeper->book.offers.count)
        ipvs_keeper_close(keeper);
    keeper->error = 0;
    keeper->refused = false;
}

void ipvs_keeper_locate(struct ipvs_keeper *keeper, struct ipvs_offer *offer)
{
    for (size_t i = 0; i < offer->count; i++) {
        struct ipvs_claim *claim = &offer->claims[i];
        bool local;
        if (claim->locality != IPVS_LOCALITY_UNKNOWN)
            continue;
        if (!open_sockets(keeper) ||
            (keeper->error =
                 ipvs_routes_is_local(keeper->requests, &claim->route->key, claim->mark, &local)))
            return;
        uv_mutex_lock(&keeper->lock);
        claim->locality = local ? IPVS_LOCALITY_HERE : IPVS_LOCALITY_ELSEWHERE;
        uv_mutex_unlock(&keeper->lock);
    }
}

/*
 * `failing` starts as true, because an earlier run of the agent may have left the alarm
 * route-failed active.
 */
void ipvs_keeper_init(struct ipvs_keeper *keeper, const struct ipvs_keeper_owner *owner)
{
    *keeper = (struct ipvs_keeper){.owner = *owner, .requests = -1, .failing = true};
    keeper->carriers = allocated(json_object());
    uv_mutex_init(&keeper->lock);
}

void ipvs_keeper_clear(struct ipvs_keeper *keeper)
{
    ipvs_book_clear(&keeper->book);
    free(keeper->routing);
    json_decref(keeper->carriers);
    uv_mutex_destroy(&keeper->lock);
}
