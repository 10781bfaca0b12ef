#include "backends/ipvs/announce/drain.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/builder.h"
#include "agent/orders/orders.h"
#include "agent/orders/term.h"
#include "agent/readiness/move.h"
#include "agent/replica/peers.h"
#include "agent/transaction/transaction.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/ways.h"
#include "backends/ipvs/kernel/area.h"
#include "base/array.h"
#include "base/timer.h"
#include "privilege/privilege.h"

#define DIRECTORS "/noria-director:directors/director"
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define COUNT_MS 1000

/*
 * How long a director must get no client packets for its drain to count as complete. The kernel
 * updates its counters every two seconds, and this covers two updates.
 */
#define SILENCE_MS 5000

enum { DIRECTOR_NONE, DIRECTOR_DRAIN };

/* The packet count of a director that is draining. */
struct watch {
    char name[65];
    bool counted;         /* `sum` and `quiet_since` are valid. */
    bool blind;           /* The kernel does not update its counters. */
    uint64_t sum;         /* The packet total at the last count. */
    uint64_t quiet_since; /* When `sum` last changed, in uv_now() time. */
    uint64_t last_count;  /* When the packets were last counted, in uv_now() time. */
    bool told;            /* It has been reported that the director gets no more packets. */
    struct ipvs_silence_wait progress;
    struct order duty; /* The member's maintenance or hand-over, if that drains the director. */
};

struct ipvs_director_drains {
    struct ipvs_directors *directors;
    struct transactions_follower follower;
    uv_timer_t *timer; /* Runs while any director is drained. */
    uv_mutex_t lock;   /* Guards `watches`. The core thread reads them without it. */
    struct watch *watches;
    size_t count, room;

    /*
     * The packets of one director at a time are counted on a helper thread. While that runs, the
     * helper thread owns the fields below.
     */
    uv_work_t work;
    struct ipvs_engine *engine; /* The director being counted (one reference), or NULL. */
    uint64_t sum;
    int error;
};

static struct watch *find_watch(const struct ipvs_director_drains *drains, const char *name)
{
    for (size_t i = 0; i < drains->count; i++)
        if (!strcmp(drains->watches[i].name, name))
            return &drains->watches[i];
    return NULL;
}

/* Waiting until a drained director gets no more packets. */

/*
 * Return whether the kernel updates its counters, which needs its estimator to be on. Older kernels
 * cannot turn it off.
 */
static bool adds_counters_up(const struct ipvs_engine *engine)
{
    struct privilege_sysctl sysctl = {.name = "vs/run_estimation"};
    char digit = '1';
    int fd;
    if (privilege_open_sysctls(engine->path, &sysctl, 1, &fd) || fd < 0)
        return true;
    const bool off = read(fd, &digit, 1) == 1 && digit == '0';
    close(fd);
    return !off;
}

/* Sum the packets of all services except those for health checks. Runs on the helper thread. */
static void count_packets(uv_work_t *work)
{
    struct ipvs_director_drains *drains = work->data;
    struct ipvs_table table = {0};
    struct ipvs_lease lease;
    drains->sum = 0;
    drains->error =
        adds_counters_up(drains->engine) ? ipvs_pool_take(drains->engine->pool, &lease) : ENODATA;
    if (drains->error)
        return;
    drains->error = ipvs_read_services(lease.sock, &table);
    ipvs_pool_give(drains->engine->pool, &lease, drains->error);
    for (size_t i = 0; i < table.count; i++)
        if (!ipvs_is_way(&table.services[i]))
            drains->sum += table.services[i].statistics.in_packets;
    ipvs_table_clear(&table);
}

static void note_count(struct ipvs_director_drains *drains, struct watch *watch)
{
    struct backend *backend = drains->directors->backend;
    const uint64_t now = uv_now(backend->loop);
    uv_mutex_lock(&drains->lock);
    if (watch->counted && drains->sum > watch->sum)
        watch->progress.packets += drains->sum - watch->sum;
    if (!watch->counted || drains->sum != watch->sum || drains->error)
        watch->quiet_since = now;
    watch->counted = !drains->error;
    watch->blind = drains->error == ENODATA;
    watch->sum = drains->sum;
    watch->progress.silent = now - watch->quiet_since >= SILENCE_MS;
    uv_mutex_unlock(&drains->lock);
    if (!watch->progress.silent || watch->told)
        return;
    watch->told = true;
    log_notice(AREA_IPVS, "director %s has drained: it gets no packets of clients", watch->name);
    struct lyd_node *notice = notice_new(backend->agent, "noria-announce", "director-drained");
    notice_add(notice, "director", watch->name);
    event_emit(backend->agent, notice);
}

static void count_next(uv_timer_t *timer);

static void on_counted(uv_work_t *work, int status)
{
    struct ipvs_director_drains *drains = work->data;
    struct watch *watch = find_watch(drains, drains->engine->name);
    if (watch)
        note_count(drains, watch);
    ipvs_engine_unref(drains->engine);
    drains->engine = NULL;
    if (uv_is_active((uv_handle_t *)drains->timer))
        count_next(drains->timer);
}

/*
 * Start counting the packets of the next drained director that is due. A director that already gets
 * no packets is polled less often, as a drain may last for days.
 */
static void count_next(uv_timer_t *timer)
{
    struct ipvs_director_drains *drains = timer->data;
    const uint64_t now = uv_now(timer->loop);
    for (size_t i = 0; i < drains->count && !drains->engine; i++) {
        struct watch *watch = &drains->watches[i];
        struct ipvs_engine *engine = ipvs_directors_find(drains->directors, watch->name);
        if (!engine || !engine->sock ||
            now - watch->last_count < (watch->progress.silent ? SILENCE_MS : COUNT_MS / 2))
            continue;
        watch->last_count = now;
        drains->engine = ipvs_engine_ref(engine);
        uv_queue_work(timer->loop, &drains->work, count_packets, on_counted);
    }
}

/* Return the member's maintenance or hand-over if the director has routes to withdraw, or NULL. */
static const struct order *find_duty(const struct ipvs_director_drains *drains, const char *name)
{
    const struct ipvs_engine *engine = ipvs_directors_find(drains->directors, name);
    return engine && ipvs_announcer_keeper(engine->announcer)->book.offers.count
               ? readiness_off_duty(drains->directors->backend->agent)
               : NULL;
}

/* Start or stop counting a director's packets. A repeated drain continues the existing wait. */
static void set_watch(struct ipvs_director_drains *drains, const char *name, bool ordered,
                      bool told)
{
    const struct order *duty = find_duty(drains, name);
    const bool drained = ordered || duty;
    struct watch *watch = find_watch(drains, name);
    uv_mutex_lock(&drains->lock);
    if (watch && !drained) {
        *watch = drains->watches[--drains->count];
    } else if (!watch && drained) {
        struct watch added = {.told = told};
        snprintf(added.name, sizeof added.name, "%s", name);
        ARRAY_APPEND(drains->watches, drains->count, drains->room, added);
    }
    if (drained)
        find_watch(drains, name)->duty = duty ? *duty : (struct order){0};
    uv_mutex_unlock(&drains->lock);
    if (drains->count)
        uv_timer_start(drains->timer, count_next, 0, COUNT_MS);
    else
        uv_timer_stop(drains->timer);
}

struct ipvs_silence_wait ipvs_director_drain_progress(struct ipvs_directors *directors,
                                                      const char *name)
{
    struct ipvs_director_drains *drains = directors->director_drains;
    uv_mutex_lock(&drains->lock);
    const struct watch *watch = find_watch(drains, name);
    const struct ipvs_silence_wait progress =
        watch ? watch->progress : (struct ipvs_silence_wait){0};
    uv_mutex_unlock(&drains->lock);
    return progress;
}

void ipvs_director_drain_read(struct ipvs_directors *directors, const char *name,
                              struct order *order)
{
    struct ipvs_director_drains *drains = directors->director_drains;
    orders_read(directors->orders, name, order);
    uv_mutex_lock(&drains->lock);
    const struct watch *watch = find_watch(drains, name);
    if (watch && !order->kind)
        *order = watch->duty;
    uv_mutex_unlock(&drains->lock);
}

/* Planned moves. */

void ipvs_director_drain_follow_duty(struct ipvs_engine *engine)
{
    struct ipvs_directors *directors = engine->directors;
    struct ipvs_director_drains *drains = directors->director_drains;
    const struct order *duty = find_duty(drains, engine->name);
    const struct watch *watch = find_watch(drains, engine->name);
    struct order held;
    orders_read(directors->orders, engine->name, &held);
    if ((watch ? watch->duty.since : 0) != (duty ? duty->since : 0))
        set_watch(drains, engine->name, held.kind, false);
}

static bool has_traffic(void *arg, const char *server, struct text *what)
{
    const struct ipvs_director_drains *drains = arg;
    const struct agent *agent = drains->directors->backend->agent;
    const struct lyd_node *node = lookup_node(agent->schema, agent->running, SERVERS, server);
    const char *name = leaf_value_or(node, "director", IPVS_MAIN);
    const struct ipvs_engine *engine = ipvs_directors_find(drains->directors, name);
    const struct watch *watch = find_watch(drains, name);
    if (!engine || !engine->sock || !watch || watch->progress.silent)
        return false;
    text_printf(what, "packets of clients for the director %s%s", name,
                watch->blind ? ", which its kernel counts only with run-estimation" : "");
    return true;
}

/* Handling the operators' requests to drain and resume a director. */

static bool hold(void *arg, const char *name, const struct order *order, enum order_cause cause)
{
    struct ipvs_director_drains *drains = arg;
    struct ipvs_engine *engine = ipvs_directors_find(drains->directors, name);
    set_watch(drains, name, engine && order->kind, cause == ORDER_STORED);
    if (engine)
        ipvs_announcer_review(engine->announcer);
    return engine;
}

/*
 * Drop the drains of the directors that a commit has deleted. "main" is skipped, because it exists
 * even if it is not in the configuration.
 */
static void forget_deleted(void *arg, const struct change_set *changes)
{
    struct ipvs_director_drains *drains = arg;
    for (size_t i = 0; changes && drains->count && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (change->after || strcmp(change->unit->path, DIRECTORS) != 0)
            continue;
        const char *name = leaf_value(change->before->node, "name");
        if (!strcmp(name, IPVS_MAIN))
            continue;
        orders_forget(drains->directors->orders, name);
        hold(drains, name, &(struct order){0}, ORDER_GIVEN);
    }
}

const char *ipvs_director_drain_text(const struct order *order, char text[IPVS_DRAIN_TEXT_SIZE])
{
    const time_t end = (time_t)(term_end(order->since, order->until) / 1000000000);
    char until[48] = "";
    struct tm parts;
    if (order->until && gmtime_r(&end, &parts))
        strftime(until, sizeof until, " until %F %T UTC", &parts);
    snprintf(text, IPVS_DRAIN_TEXT_SIZE, "%s has drained the director%s%s%s%s", order->owner,
             *order->reason ? " (" : "", order->reason, *order->reason ? ")" : "", until);
    return text;
}

static bool ends_sooner(const struct order *order, const struct order *than)
{
    return order->until && (!than->until || order->until < term_end(than->since, than->until));
}

/*
 * Return whether a new drain request only repeats the active drain. A new reason counts as a change
 * only if it comes from the user who started the drain.
 */
static bool adds_nothing(const struct order *order, const struct order *held)
{
    return order->kind == held->kind && order->until == held->until &&
           (!*order->reason || strcmp(order->owner, held->owner) != 0);
}

static enum outcome ask_readiness(struct ipvs_engine *engine, bool drains,
                                  struct backend_call *call)
{
    struct agent *agent = engine->backend->agent;
    const bool force = leaf_flag(call->request, "force");
    IPVS_EACH_OFFER(&ipvs_announcer_keeper(engine->announcer)->book, offer) {
        if (force && !drains)
            readiness_override(agent, SERVICE_ROUTE, offer->name);
        if (!force && offer->status != IPVS_OFFER_DISABLED &&
            (drains ? move_check_service(agent, SERVICE_ROUTE, offer->name, &call->error)
                    : readiness_check_taking(agent, SERVICE_ROUTE, offer->name, false,
                                             &call->error)) != DONE)
            return REFUSED;
    }
    return DONE;
}

static bool is_drain(const struct backend_call *call)
{
    return !strcmp(LYD_NAME(call->request), "drain-director");
}

static void give(void *arg)
{
    struct backend_call *call = arg;
    struct ipvs_directors *directors = call->backend->data;
    struct agent *agent = directors->backend->agent;
    const char *name = leaf_value(call->request, "director");
    const bool drains = is_drain(call);
    struct order order, held;
    char text[IPVS_DRAIN_TEXT_SIZE];
    enum outcome outcome = order_of_call(call, drains ? DIRECTOR_DRAIN : DIRECTOR_NONE, &order);
    orders_read(directors->orders, name, &held);
    if (outcome == DONE && !ipvs_directors_find(directors, name))
        outcome = refuse(&call->error, TAG_DATA_MISSING, NULL,
                         "There is no director %s: name one that is configured, or main.", name);
    else if (outcome == DONE && !drains && !held.kind &&
             !orders_coming_kind(directors->orders, name) &&
             !find_duty(directors->director_drains, name))
        outcome =
            refuse(&call->error, TAG_DATA_MISSING, NULL, "The director %s is not drained.", name);
    else if (outcome == DONE && held.kind && ends_sooner(&order, &held))
        outcome =
            refuse(&call->error, TAG_IN_USE, NULL,
                   "A longer drain holds, and stays: %s. 'noria resume --director %s' ends it.",
                   ipvs_director_drain_text(&held, text), name);
    else if (outcome == DONE && !drains && readiness_in_maintenance(agent))
        outcome = refuse(&call->error, TAG_IN_USE, NULL,
                         "This member is in maintenance: 'noria group take-back' ends that.");
    else if (outcome == DONE && replica_in_group(agent))
        outcome = ask_readiness(ipvs_directors_find(directors, name), drains, call);
    if (outcome == DONE && !drains)
        readiness_end_hand_over(call);
    if (outcome == DONE && !adds_nothing(&order, &held))
        orders_give_call(directors->orders, name, &order, call);
    else
        call_done(call, outcome);
}

void ipvs_director_drain_order(struct backend *backend, struct backend_call *call)
{
    if (!replica_in_group(backend->agent) || move_is_forced(call))
        give(call);
    else if (is_drain(call))
        move_await_turn(call, NULL, give);
    else
        readiness_refresh(backend->agent, give, call);
}

void ipvs_director_drains_begin(struct ipvs_directors *directors)
{
    static const struct order_kind kinds[] = {
        [DIRECTOR_NONE] = {.name = "none"}, [DIRECTOR_DRAIN] = {.name = "drain"}, {0}};
    static const struct orders_type type = {.file = "director-orders",
                                            .object = "director",
                                            .area = AREA_IPVS,
                                            .kinds = kinds,
                                            .list = DIRECTORS,
                                            .hold = hold};
    struct agent *agent = directors->backend->agent;
    struct ipvs_director_drains *drains = xcalloc(1, sizeof *drains);
    uv_mutex_init(&drains->lock);
    drains->directors = directors;
    drains->follower = (struct transactions_follower){.ended = forget_deleted, .arg = drains};
    drains->timer = timer_new(directors->backend->loop, drains);
    drains->work.data = drains;
    transactions_follow(agent->transactions, &drains->follower);
    directors->director_drains = drains;
    directors->orders = orders_open(&type, agent, drains);
    move_set_engine(agent, SERVICE_ROUTE,
                    &(struct move_engine){.drains = has_traffic, .arg = drains});
}

void ipvs_director_drains_end(struct ipvs_directors *directors)
{
    struct ipvs_director_drains *drains = directors->director_drains;
    uv_timer_stop(drains->timer);
    while (drains->engine)
        uv_run(directors->backend->loop, UV_RUN_ONCE);
    transactions_unfollow(directors->backend->agent->transactions, &drains->follower);
    move_set_engine(directors->backend->agent, SERVICE_ROUTE, NULL);
    orders_close(directors->orders);
    timer_free(drains->timer);
    uv_mutex_destroy(&drains->lock);
    free(drains->watches);
    free(drains);
}
