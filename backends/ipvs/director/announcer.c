#include "backends/ipvs/director/announcer.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/orders/orders.h"
#include "agent/readiness/readiness.h"
#include "agent/replica/peers.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/neighbours.h"
#include "backends/ipvs/director/part.h"
#include "backends/ipvs/director/report.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/policy.h"
#include "backends/ipvs/routes/admission.h"
#include "backends/ipvs/routes/inquiry.h"
#include "base/milliseconds.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define SOON_MS 2 /* a short delay, as notifications come in bursts */
#define RETRY_MS 5000
/* How often to check whether this member has applied the commits that it missed. */
#define CATCH_UP_MS 100

struct ipvs_announcer {
    struct ipvs_engine *engine;
    struct ipvs_keeper keeper;
    struct steering_follower follower;
    bool follows;
    /*
     * At the last check, this member was in maintenance, or had handed its services over to another
     * member.
     */
    bool off_duty;
    bool lost; /* IPVS is gone, so the routes have been withdrawn. */
    /* Routes are withheld until this node has applied the group's commits that it missed. */
    bool stale;
    uv_timer_t timer; /* Runs while routes are due for re-evaluation, or a retry is pending. */
    uv_async_t doubt; /* Other threads signal it to have the core thread recheck a route. */
    bool ended;       /* Other threads must not signal `doubt` any more. Guarded by keeper.lock. */
    /*
     * A report of the routes that were just restored after somebody else had changed them, or NULL.
     * Owned.
     */
    struct ipvs_report *drift;
};

static void on_timer(uv_timer_t *timer);

static void wake_in(struct ipvs_announcer *announcer, uint64_t milliseconds)
{
    if (!uv_is_active((uv_handle_t *)&announcer->timer) ||
        uv_timer_get_due_in(&announcer->timer) > milliseconds)
        uv_timer_start(&announcer->timer, on_timer, milliseconds, 0);
}

static void soon(void *arg)
{
    wake_in(arg, SOON_MS);
}

static struct ipvs_offer *find_offer(const struct ipvs_announcer *announcer, const char *name)
{
    return hash_table_find_text(&announcer->keeper.book.offers, name);
}

static void note_drift(void *arg, const char *text)
{
    struct ipvs_announcer *announcer = arg;
    if (!announcer->drift)
        announcer->drift = xcalloc(1, sizeof *announcer->drift);
    ipvs_report_add(announcer->engine, announcer->drift, false, text, true);
}

static void pass_on(void *arg, const struct ipvs_observation *observation)
{
    const struct ipvs_announcer *announcer = arg;
    if (observation->topic == IPVS_TOPIC_ROUTING)
        ipvs_neighbours_review(announcer->engine);
    ipvs_directors_report(announcer->engine->directors, observation);
}

static void apply_routes(struct ipvs_announcer *announcer)
{
    const bool known = announcer->keeper.known;
    ipvs_keeper_apply(&announcer->keeper);
    if (!known && announcer->keeper.known)
        /* Re-evaluate the routes that were waiting for the kernel's routes to be read. */
        soon(announcer);
    if (announcer->drift)
        ipvs_report_repairs(announcer->engine, announcer->drift);
    free(announcer->drift);
    announcer->drift = NULL;
    if (announcer->keeper.failing)
        wake_in(announcer, RETRY_MS);
    if (announcer->keeper.awaiting)
        wake_in(announcer, IPVS_ADMISSION_POLL_MS);
}

/* Deciding which routes to offer to the routing daemon. */

/*
 * Return whether a virtual server's route should be offered to the routing daemon, or else why not.
 * This depends on the configuration, the operators' drains and the health checks.
 */
static enum ipvs_offer_status status_by_plan(const struct ipvs_announcer *announcer,
                                             const struct lyd_node *server)
{
    const struct ipvs_engine *engine = announcer->engine;
    struct order drain;
    if (!steering_serves(engine->backend->agent, server))
        return IPVS_OFFER_DISABLED;
    if (!engine->sock)
        return IPVS_OFFER_DIRECTOR_DOWN;
    orders_read(engine->directors->orders, engine->name, &drain);
    struct agent *agent = engine->backend->agent;
    if (drain.kind || readiness_off_duty(agent))
        return IPVS_OFFER_DRAINED;
    if (ipvs_offer_is_last_resort(agent, server) &&
        !readiness_peers(agent, SERVICE_ROUTE, leaf_value(server, "name")).ready_serving)
        return IPVS_OFFER_OFFERED;
    return ipvs_offer_by_steering(agent, server);
}

/* Whether IPVS has all services of a virtual server, each with a real server that takes clients. */
static bool is_filled(struct ipvs_engine *engine, const struct lyd_node *server)
{
    CLEANUP(ipvs_table_clear) struct ipvs_table held = {0};
    CLEANUP(ipvs_ids_clear) struct ipvs_ids ids = {0};
    bool filled = ipvs_ids_of(server, &ids, NULL) == DONE &&
                  !ipvs_engine_read(engine, ids.list, ids.count, &held) && held.count == ids.count;
    for (size_t i = 0; i < held.count && filled; i++)
        filled = ipvs_service_takes_clients(&held.services[i]);
    return filled;
}

/* Whether the IPVS table may differ from what the agent wants of it. */
static bool is_in_doubt(const struct ipvs_engine *engine)
{
    return engine->missing || engine->drift_counts.differences;
}

static void vote(struct ipvs_announcer *announcer, struct ipvs_offer *offer,
                 enum ipvs_offer_status status)
{
    uv_mutex_lock(&announcer->keeper.lock);
    ipvs_book_vote(&announcer->keeper.book, offer, status);
    if (status != IPVS_OFFER_WAITING)
        offer->waits_since = 0;
    else if (!offer->waits_since)
        offer->waits_since = milliseconds_now();
    uv_mutex_unlock(&announcer->keeper.lock);
    ipvs_offer_tell_serving(announcer->engine->backend->agent, offer);
}

static const struct lyd_node *find_server(const struct ipvs_announcer *announcer, const char *name)
{
    const struct ipvs_engine *engine = announcer->engine;
    return lookup_node(engine->backend->schema, engine->directors->running, SERVERS, name);
}

/* Request a drift check, which repairs the IPVS table, unless the operator has turned these off. */
static void ask_for_repair(struct ipvs_engine *engine)
{
    if (ipvs_policy_of(engine->backend->schema, engine->directors->running, engine->name)
            .reconcile_interval)
        ipvs_drift_soon(engine->drift);
}

/*
 * Decide again whether a virtual server's route should be offered to the routing daemon.
 * @param written The IPVS table was just written, so it need not be read back.
 */
static void judge(struct ipvs_announcer *announcer, struct ipvs_offer *offer, bool written)
{
    const struct lyd_node *server = find_server(announcer, offer->name);
    if (!server)
        return; /* A commit is being rolled back. ipvs_announcer_after() will update the route. */
    enum ipvs_offer_status status = status_by_plan(announcer, server);
    /*
     * After a boot, withhold the route until this member has the group's latest configuration, so
     * that an outdated one does not attract clients.
     */
    if (status == IPVS_OFFER_OFFERED && replica_may_be_stale(announcer->engine->backend->agent)) {
        status = IPVS_OFFER_WAITING;
        announcer->stale = true;
        wake_in(announcer, CATCH_UP_MS);
    }
    offer->withheld = false;
    if (status == IPVS_OFFER_OFFERED)
        status = ipvs_offer_by_readiness(announcer->engine->backend->agent, offer,
                                         announcer->keeper.known);
    const bool asks_again = offer->withheld && status == IPVS_OFFER_WAITING;
    /*
     * A last-resort route is offered only while no other ready member serves, so mark it for
     * re-evaluation whenever their readiness changes.
     */
    offer->withheld |= ipvs_offer_is_last_resort(announcer->engine->backend->agent, server);
    if (asks_again && !announcer->keeper.failing)
        wake_in(announcer, IPVS_ADMISSION_POLL_MS);
    const bool begins = status == IPVS_OFFER_OFFERED && offer->status != IPVS_OFFER_OFFERED;
    const bool doubted = atomic_exchange(&offer->doubted, false);
    const bool reads = doubted || is_in_doubt(announcer->engine) || (begins && !written) ||
                       offer->status == IPVS_OFFER_SERVICE_ABSENT;
    if (status <= IPVS_OFFER_WAITING && reads && !is_filled(announcer->engine, server))
        status = IPVS_OFFER_SERVICE_ABSENT;
    if (doubted && status == IPVS_OFFER_SERVICE_ABSENT && offer->status != status)
        ask_for_repair(announcer->engine);
    if (status <= IPVS_OFFER_WAITING)
        ipvs_keeper_locate(&announcer->keeper, offer);
    offer->due = announcer->keeper.error || asks_again;
    vote(announcer, offer, status);
}

/*
 * Withdraw a virtual server's route before IPVS is changed, if the new state does not allow the
 * route. This never adds a route; only judge() does.
 */
static void judge_early(struct ipvs_announcer *announcer, struct ipvs_offer *offer,
                        const struct lyd_node *server)
{
    const enum ipvs_offer_status status = status_by_plan(announcer, server);
    if (status > IPVS_OFFER_WAITING)
        vote(announcer, offer, status);
}

static bool is_running(const struct ipvs_announcer *announcer)
{
    return announcer->engine->member && announcer->engine->sock;
}

/* Reacting to check results and operators' overrides from agent/steering. */

static void on_changed(void *arg, const char *const *names, size_t count)
{
    struct ipvs_announcer *announcer = arg;
    if (!is_running(announcer))
        return;
    for (size_t i = 0; i < count; i++) {
        struct ipvs_offer *offer = find_offer(announcer, names[i]);
        const struct lyd_node *server = offer ? find_server(announcer, names[i]) : NULL;
        if (server)
            judge_early(announcer, offer, server);
    }
    if (announcer->keeper.book.first_queued)
        apply_routes(announcer);
}

static void on_proven(void *arg, const char *name)
{
    struct ipvs_offer *offer = find_offer(arg, name);
    if (!offer || offer->status != IPVS_OFFER_WAITING)
        return;
    offer->due = true;
    soon(arg);
}

void ipvs_announcer_follow(struct ipvs_announcer *announcer, const char *const *names, size_t count)
{
    if (!announcer->keeper.book.offers.count || !is_running(announcer))
        return;
    for (size_t i = 0; i < count; i++) {
        struct ipvs_offer *offer = find_offer(announcer, names[i]);
        if (offer)
            judge(announcer, offer, true);
    }
    if (announcer->keeper.book.first_queued || announcer->keeper.error)
        apply_routes(announcer);
}

void ipvs_announcer_review(struct ipvs_announcer *announcer)
{
    if (!announcer->keeper.book.offers.count || !is_running(announcer))
        return;
    IPVS_EACH_OFFER(&announcer->keeper.book, offer)
        judge(announcer, offer, false);
    apply_routes(announcer);
}

void ipvs_announcer_follow_readiness(struct ipvs_announcer *announcer)
{
    struct agent *agent = announcer->engine->backend->agent;
    const bool off_duty = readiness_off_duty(agent);
    IPVS_EACH_OFFER(&announcer->keeper.book, offer) {
        offer->due |=
            off_duty != announcer->off_duty || offer->withheld ||
            (offer->tracks && offer->status == IPVS_OFFER_OFFERED &&
             ipvs_offer_by_readiness(agent, offer, announcer->keeper.known) != offer->status);
        if (offer->due)
            soon(announcer);
    }
    announcer->off_duty = off_duty;
}

void ipvs_announcer_compared(struct ipvs_announcer *announcer)
{
    IPVS_EACH_OFFER(&announcer->keeper.book, offer) {
        offer->due |= is_in_doubt(announcer->engine) || offer->status == IPVS_OFFER_SERVICE_ABSENT;
        if (offer->due)
            soon(announcer);
    }
}

/* Reacting to changes of the configuration. */

/*
 * Add or update the record of the route that a virtual server announces. If `server` is NULL,
 * remove the record for the virtual server `name`.
 */
static struct ipvs_offer *enter(struct ipvs_announcer *announcer, const char *name,
                                const struct lyd_node *server)
{
    struct ipvs_offer *offer = NULL;
    uv_mutex_lock(&announcer->keeper.lock);
    if (server)
        offer = ipvs_book_enter(&announcer->keeper.book, server);
    else
        ipvs_book_remove(&announcer->keeper.book, find_offer(announcer, name));
    uv_mutex_unlock(&announcer->keeper.lock);
    if (offer && !announcer->follows)
        steering_follow(announcer->engine->backend->agent, &announcer->follower);
    announcer->follows |= offer != NULL;
    return offer;
}

static bool announces_here(const struct ipvs_engine *engine, const struct lyd_node *server)
{
    return ipvs_announce_of(server) && engine->member &&
           !strcmp(ipvs_desired_director(server), engine->name);
}

/*
 * Rebuild the route records of all virtual servers from the configuration, and read the kernel's
 * routes.
 */
static void begin_anew(struct ipvs_announcer *announcer)
{
    const struct ipvs_engine *engine = announcer->engine;
    uv_mutex_lock(&announcer->keeper.lock);
    for (struct ipvs_offer *offer = hash_table_next(&announcer->keeper.book.offers, NULL), *next;
         offer; offer = next) {
        next = hash_table_next(&announcer->keeper.book.offers, offer);
        if (!announces_here(engine, find_server(announcer, offer->name)))
            ipvs_book_remove(&announcer->keeper.book, offer);
    }
    uv_mutex_unlock(&announcer->keeper.lock);
    EACH_ENTRY(engine->backend->schema, engine->directors->running, SERVERS, entry)
        if (announces_here(engine, entry->node))
            judge(announcer, enter(announcer, leaf_value(entry->node, "name"), entry->node), true);
    apply_routes(announcer);
}

void ipvs_announcer_reconcile(struct ipvs_announcer *announcer)
{
    announcer->lost = false;
    if (is_running(announcer))
        begin_anew(announcer);
}

/* This is called on every retry while IPVS is missing, but withdraws the routes only once. */
void ipvs_announcer_lose(struct ipvs_announcer *announcer)
{
    if (!announcer || !announcer->engine->member || (announcer->lost && !announcer->keeper.failing))
        return;
    announcer->lost = true;
    begin_anew(announcer);
    ipvs_keeper_close(&announcer->keeper);
}

static void on_timer(uv_timer_t *timer)
{
    struct ipvs_announcer *announcer = timer->data;
    if (!is_running(announcer))
        return;
    const bool stale = announcer->stale && replica_may_be_stale(announcer->engine->backend->agent);
    const bool caught_up = announcer->stale && !stale;
    announcer->stale = stale;
    if (stale)
        wake_in(announcer, CATCH_UP_MS);
    ipvs_keeper_ask_again(&announcer->keeper);
    /* After a failure, reread the kernel's routes, so that every route is checked again. */
    announcer->keeper.meddled |= announcer->keeper.failing;
    if (!announcer->keeper.known) {
        begin_anew(announcer);
        return;
    }
    IPVS_EACH_OFFER(&announcer->keeper.book, offer)
        if (offer->due || offer->doubted || caught_up)
            judge(announcer, offer, false);
    apply_routes(announcer);
}

/* The configuration entries that a commit changes, in either their old or their new version. */
struct side {
    const struct entry *const *entries;
    size_t count;
};

/*
 * Update the route records before IPVS changes. A route stays in place if its address moves to
 * another virtual server.
 */
static void prepare(struct ipvs_engine *engine, struct side going, struct side coming)
{
    struct ipvs_announcer *announcer = engine->announcer;
    if (!engine->sock)
        return;
    for (size_t i = 0; i < going.count && announcer->keeper.book.offers.count; i++)
        enter(announcer, leaf_value(going.entries[i]->node, "name"), NULL);
    for (size_t i = 0; i < coming.count; i++) {
        const struct lyd_node *server = coming.entries[i]->node;
        if (ipvs_announce_of(server))
            judge_early(announcer, enter(announcer, leaf_value(server, "name"), server), server);
    }
    if (announcer->keeper.book.first_queued)
        apply_routes(announcer);
}

void ipvs_announcer_before(const struct ipvs_part *part)
{
    prepare(part->engine, (struct side){part->before, part->before_count},
            (struct side){part->after, part->after_count});
}

void ipvs_announcer_before_undoing(const struct ipvs_part *part)
{
    prepare(part->engine, (struct side){part->after, part->after_count},
            (struct side){part->before, part->before_count});
}

/*
 * Update the routes of the given virtual servers from the running configuration. Return whether any
 * of them is configured with "announce".
 */
static bool follow_running(struct ipvs_announcer *announcer, const struct entry *const *entries,
                           size_t count)
{
    bool any = false;
    for (size_t i = 0; i < count; i++) {
        if (!ipvs_announce_of(entries[i]->node))
            continue;
        const char *name = leaf_value(entries[i]->node, "name");
        const struct lyd_node *server = find_server(announcer, name);
        struct ipvs_offer *offer =
            enter(announcer, name, announces_here(announcer->engine, server) ? server : NULL);
        if (offer)
            judge(announcer, offer, true);
        else if (!ipvs_announce_of(server))
            readiness_set_serving(announcer->engine->backend->agent, SERVICE_ROUTE, name, false);
        any = true;
    }
    return any;
}

void ipvs_announcer_after(const struct ipvs_part *part)
{
    struct ipvs_announcer *announcer = part->engine->announcer;
    if (!part->engine->sock)
        return;
    const bool before = follow_running(announcer, part->before, part->before_count);
    if (follow_running(announcer, part->after, part->after_count) || before)
        apply_routes(announcer);
}

/* Creating and ending an announcer. */

static void on_doubt(uv_async_t *doubt)
{
    soon(doubt->data);
}

struct ipvs_announcer *ipvs_announcer_begin(struct ipvs_engine *engine)
{
    struct ipvs_announcer *announcer = xcalloc(1, sizeof *announcer);
    const struct ipvs_keeper_owner owner = {.backend = engine->backend,
                                            .director = engine->name,
                                            .path = engine->path,
                                            .wake = soon,
                                            .drifted = note_drift,
                                            .observed = pass_on,
                                            .arg = announcer};
    ipvs_keeper_init(&announcer->keeper, &owner);
    uv_async_init(engine->backend->loop, &announcer->doubt, on_doubt);
    announcer->engine = engine;
    announcer->off_duty = readiness_off_duty(engine->backend->agent);
    announcer->follower =
        (struct steering_follower){.changed = on_changed, .proven = on_proven, .arg = announcer};
    uv_timer_init(engine->backend->loop, &announcer->timer);
    announcer->timer.data = announcer->doubt.data = announcer;
    return announcer;
}

void ipvs_announcer_drop(struct ipvs_announcer *announcer)
{
    if (announcer)
        ipvs_keeper_close(&announcer->keeper);
}

static void on_closed(uv_handle_t *handle)
{
    const struct ipvs_announcer *announcer = handle->data;
    ipvs_engine_unref(announcer->engine);
}

void ipvs_announcer_end(struct ipvs_announcer *announcer)
{
    if (announcer->follows)
        steering_unfollow(announcer->engine->backend->agent, &announcer->follower);
    ipvs_inquiry_cancel(&announcer->keeper);
    ipvs_keeper_close(&announcer->keeper);
    uv_mutex_lock(&announcer->keeper.lock);
    announcer->ended = true;
    uv_mutex_unlock(&announcer->keeper.lock);
    ipvs_engine_ref(announcer->engine);
    uv_close((uv_handle_t *)&announcer->doubt, on_closed);
    ipvs_engine_ref(announcer->engine);
    uv_close((uv_handle_t *)&announcer->timer, on_closed);
}

void ipvs_announcer_free(struct ipvs_announcer *announcer)
{
    if (!announcer)
        return;
    ipvs_keeper_clear(&announcer->keeper);
    free(announcer);
}

struct ipvs_keeper *ipvs_announcer_keeper(struct ipvs_announcer *announcer)
{
    return &announcer->keeper;
}

enum ipvs_offer_status ipvs_announcer_state(struct ipvs_announcer *announcer, const char *name,
                                            size_t *routes, struct ipvs_offer_cause *cause)
{
    *routes = 0;
    if (cause)
        *cause = (struct ipvs_offer_cause){0};
    if (!ipvs_engine_is_up(announcer->engine))
        return IPVS_OFFER_DIRECTOR_DOWN;
    uv_mutex_lock(&announcer->keeper.lock);
    const struct ipvs_offer *offer = find_offer(announcer, name);
    const enum ipvs_offer_status status =
        offer ? ipvs_book_outcome(offer, routes) : IPVS_OFFER_WAITING;
    if (offer && cause)
        ipvs_book_explain(offer, cause);
    if (offer && cause && offer->waits_since)
        cause->waited = milliseconds_now() - offer->waits_since;
    uv_mutex_unlock(&announcer->keeper.lock);
    return status;
}

bool ipvs_announcer_seen(struct ipvs_announcer *announcer, const char *name, bool filled)
{
    uv_mutex_lock(&announcer->keeper.lock);
    struct ipvs_offer *offer = announcer->ended ? NULL : find_offer(announcer, name);
    const bool contradicts =
        offer && offer->status == (filled ? IPVS_OFFER_SERVICE_ABSENT : IPVS_OFFER_OFFERED);
    if (contradicts) {
        offer->doubted = true;
        uv_async_send(&announcer->doubt);
    }
    uv_mutex_unlock(&announcer->keeper.lock);
    return contradicts;
}
