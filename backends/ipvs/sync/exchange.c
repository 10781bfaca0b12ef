#include "backends/ipvs/sync/exchange.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/connection_table.h"
#include "agent/steering/standing.h"
#include "agent/transaction/transaction.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/rtnetlink.h"
#include "backends/ipvs/sync/sender.h"
#include "base/milliseconds.h"
#include "base/timer.h"

#define INSTANCES "/noria-vrrp:vrrp/instance"

#define TICK_MS 1000
#define SILENCE_MS 5000 /* A note counts for so long. */
#define OVERLAP_MS 1000 /* A new master receives its predecessor's last changes for so long. */

/*
 * A standby asks a second time after this pause. A datagram may have been lost, and the kernel's
 * list skips lines while connections end. Real servers may also have come into the table since.
 */
#define SECOND_COPY_MS 15000

struct sync_exchange {
    struct agent *agent;
    struct ipvs_engine *engine;
    struct connection_table_sender service;
    struct standing_follower roles;
    struct transactions_follower commits;
    uv_timer_t *tick, *overlap, *preemption;
    struct sync_sender *sender;

    struct ipvs_daemon daemon; /* the settings of the channel */
    int interface;             /* the index of its interface, or 0 */
    struct sync_channel channel;
    uv_poll_t *poll; /* NULL while the channel is closed */
    int open_error;

    size_t instances, masters; /* the instances concerned, and those that are master here */
    int64_t hears_until;       /* until then, another agent counts as heard */
    int64_t standby_until;     /* until then, another agent counts as asking */

    uint32_t token;        /* of this node's request */
    int64_t ask_at;        /* when the request is due, or 0 if there is none */
    int64_t sending_until; /* until then, the master counts as working on the request */
    bool received;         /* the first copy has come */
};

static struct director_setup read_setup(const struct sync_exchange *exchange)
{
    return connection_sync_setup(exchange->agent->schema, exchange->agent->running, IPVS_MAIN);
}

static bool can_send(const struct sync_exchange *exchange)
{
    return exchange->masters && exchange->poll;
}

/* Notes. */

static void send_status(const struct sync_exchange *exchange)
{
    const int64_t now = milliseconds_now();
    const bool asks =
        exchange->ask_at && now >= exchange->ask_at && exchange->masters < exchange->instances;
    const enum sync_note kind = asks ? SYNC_ASK : SYNC_PRESENT;
    if (exchange->poll)
        sync_send_note(&exchange->channel, now < exchange->hears_until ? kind : SYNC_ALONE,
                       exchange->token);
}

static void ask_for_table(void *self)
{
    struct sync_exchange *exchange = self;
    if (exchange->received || !exchange->ask_at)
        exchange->token = (uint32_t)uv_hrtime() ^ (uint32_t)getpid();
    exchange->received = false;
    exchange->ask_at = milliseconds_now();
    send_status(exchange);
}

static void on_note(uv_poll_t *poll, int status, int events)
{
    struct sync_exchange *exchange = poll->data;
    const int64_t now = milliseconds_now();
    const bool was_alone = now >= exchange->hears_until;
    uint32_t kind, token;
    if (!sync_receive_note(&exchange->channel, &kind, &token))
        return;
    exchange->hears_until = now + SILENCE_MS;
    if (kind != SYNC_ALONE)
        exchange->engine->peer_until = now + SILENCE_MS;
    if (kind == SYNC_ASK)
        exchange->standby_until = now + TICK_MS;
    if (was_alone) /* The link may have been down. */
        ask_for_table(exchange);
    else if (kind == SYNC_ALONE)
        send_status(exchange);

    if (kind == SYNC_ASK && can_send(exchange) && !exchange->engine->overlaps) {
        sync_sender_answer_request(exchange->sender, token);
    } else if (kind == SYNC_PREEMPTS && can_send(exchange)) {
        sync_sender_expect_preemption(exchange->sender);
    } else if (kind == SYNC_SENDING && token == exchange->token) {
        exchange->sending_until = now + SILENCE_MS;
    } else if (kind == SYNC_SENT && token == exchange->token) {
        exchange->ask_at = exchange->received ? 0 : now + SECOND_COPY_MS;
        exchange->received = true;
        exchange->token++;
    }
}

/* The channel. */

static void free_handle(uv_handle_t *handle)
{
    free(handle);
}

static void close_channel(struct sync_exchange *exchange)
{
    if (exchange->poll) {
        uv_close((uv_handle_t *)TAKE(exchange->poll), free_handle);
        close(exchange->channel.fd);
    }
    exchange->channel.fd = -1;
    exchange->hears_until = 0;
    exchange->engine->peer_until = 0;
    exchange->received = false;
}

static int open_channel(struct sync_exchange *exchange)
{
    struct sync_channel channel;
    AUTO_FREE uv_poll_t *poll = xcalloc(1, sizeof *poll);
    int error = sync_channel_open(&channel, &exchange->daemon, (unsigned)exchange->interface);
    if (error)
        return error;
    error = -uv_poll_init(&exchange->agent->loop, poll, channel.fd);
    if (error) {
        close(channel.fd);
        return error;
    }
    poll->data = exchange;
    uv_poll_start(poll, UV_READABLE, on_note);
    exchange->poll = TAKE(poll);
    exchange->channel = channel;
    return 0;
}

/* Make the channel match the master daemon's settings, also if its interface was created anew. */
static void review_channel(struct sync_exchange *exchange, const struct ipvs_daemon *daemon)
{
    const struct ipvs_socket *sock = exchange->engine->sock;
    const int interface =
        daemon->on && sock ? ipvs_interface_index(sock->fd, daemon->interface) : 0;
    if (interface != exchange->interface ||
        !ipvs_daemon_same(&exchange->daemon, daemon, IPVS_MASTER)) {
        sync_sender_cancel_transfer(exchange->sender);
        close_channel(exchange);
    }
    exchange->daemon = *daemon;
    exchange->interface = interface;
    const int error = interface && !exchange->poll ? open_channel(exchange) : 0;
    if (error && error != exchange->open_error)
        log_warning(AREA_IPVS, "idle connections cannot be synchronised over %s: %s",
                    daemon->interface, strerrordesc_np(error));
    exchange->open_error = error;
}

/* Roles. */

static void count_roles(struct sync_exchange *exchange, const char *followed)
{
    const struct agent *agent = exchange->agent;
    exchange->instances = exchange->masters = 0;
    EACH_ENTRY(agent->schema, agent->running, INSTANCES, entry) {
        const char *name = leaf_value(entry->node, "name");
        if (followed ? strcmp(name, followed) != 0 : !leaf_value(entry->node, "keep-connections"))
            continue;
        exchange->instances++;
        exchange->masters +=
            standing_get(agent, STANDING_INSTANCE, name, STANDING_UNKNOWN) == STANDING_MASTER;
    }
}

static void on_tick(uv_timer_t *timer)
{
    struct sync_exchange *exchange = timer->data;
    const struct director_setup setup = read_setup(exchange);
    CLEANUP(ipvs_settings_clear) struct ipvs_settings settings = {0};
    if (setup.keeper || setup.followed)
        ipvs_settings_desired(&setup, &settings);
    settings.daemons[IPVS_MASTER].on &= settings.daemons[IPVS_BACKUP].on;
    review_channel(exchange, &settings.daemons[IPVS_MASTER]);
    if (!exchange->daemon.on) {
        uv_timer_stop(timer);
        return;
    }
    count_roles(exchange, setup.followed);
    send_status(exchange);
}

static void on_overlap_end(uv_timer_t *timer)
{
    struct sync_exchange *exchange = timer->data;
    const char *followed = read_setup(exchange).followed;
    exchange->engine->overlaps = false;
    if (followed)
        ipvs_tuning_follow(exchange->engine->directors, followed);
    if (can_send(exchange)) /* No daemon has sent the connections of that time. */
        sync_sender_send_table(exchange->sender);
}

static void follow_roles(struct sync_exchange *exchange)
{
    const char *followed = read_setup(exchange).followed;
    const size_t before = exchange->masters;
    count_roles(exchange, followed);
    if (exchange->masters > before) {
        exchange->received = false; /* A later master will have other connections. */
        sync_sender_cancel_transfer(exchange->sender);
        exchange->engine->overlaps = followed && milliseconds_now() < exchange->hears_until;
        uv_timer_start(exchange->overlap, on_overlap_end, OVERLAP_MS, 0);
    } else if (exchange->masters < before) {
        /* The move may be a surprise. A node that has long been master does not hear this table. */
        if (followed && milliseconds_now() < exchange->hears_until)
            sync_sender_prepare_move(exchange->sender, NULL, NULL);
        sync_sender_finish_move(exchange->sender);
    }
}

static void on_preemption(uv_timer_t *timer)
{
    const struct sync_exchange *exchange = timer->data;
    if (exchange->poll)
        sync_send_note(&exchange->channel, SYNC_PREEMPTS, 0);
}

static void on_standing(void *arg, const char *kind, const char *name)
{
    struct sync_exchange *exchange = arg;
    if (!exchange->daemon.on)
        return;
    if (!strcmp(kind, STANDING_INSTANCE)) {
        follow_roles(exchange);
    } else if (!strcmp(kind, STANDING_PREEMPTS)) {
        const int delay = standing_get(exchange->agent, kind, name, -1);
        if (delay >= 0)
            uv_timer_start(exchange->preemption, on_preemption, (uint64_t)delay, 0);
    }
}

static bool concerns_daemons(const struct change *change)
{
    const struct entry *entry = change->after ? change->after : change->before;
    const char *module = entry->node->schema->module->name;
    return !strcmp(module, "noria-vrrp") || !strcmp(module, "noria-director");
}

static void on_commit(void *arg, const struct change_set *changes)
{
    const struct sync_exchange *exchange = arg;
    for (size_t i = 0; changes && i < changes->count; i++)
        if (concerns_daemons(&changes->changes[i])) {
            uv_timer_start(exchange->tick, on_tick, 0, TICK_MS);
            return;
        }
}

/* What other parts call. */

static bool send_table(void *self, void (*done)(void *arg), void *arg)
{
    const struct sync_exchange *exchange = self;
    if (!can_send(exchange))
        return false;
    sync_sender_prepare_move(exchange->sender, done, arg);
    return true;
}

static enum connection_table_progress get_progress(const void *self)
{
    const struct sync_exchange *exchange = self;
    if (!exchange->poll)
        return CONNECTION_TABLE_UNUSED;
    if (exchange->received)
        return CONNECTION_TABLE_RECEIVED;
    return milliseconds_now() < exchange->sending_until ? CONNECTION_TABLE_COMING
                                                        : CONNECTION_TABLE_UNANSWERED;
}

static bool has_standby(const void *self)
{
    const struct sync_exchange *exchange = self;
    return milliseconds_now() < exchange->standby_until;
}

struct sync_exchange *sync_exchange_begin(struct ipvs_directors *directors)
{
    struct agent *agent = directors->backend->agent;
    struct sync_exchange *exchange = xcalloc(1, sizeof *exchange);
    *exchange = (struct sync_exchange){
        .agent = agent,
        .engine = directors->engines[0],
        .service = {send_table, ask_for_table, get_progress, has_standby, exchange},
        .roles = {.changed = on_standing, .arg = exchange},
        .commits = {.ended = on_commit, .arg = exchange},
        .tick = timer_new(&agent->loop, exchange),
        .overlap = timer_new(&agent->loop, exchange),
        .preemption = timer_new(&agent->loop, exchange),
        .sender = sync_sender_begin(agent, directors->engines[0]->cache, &exchange->channel),
        .channel.fd = -1};
    connection_table_set_sender(agent, &exchange->service);
    standing_follow(agent, &exchange->roles);
    transactions_follow(agent->transactions, &exchange->commits);
    uv_timer_start(exchange->tick, on_tick, 0, TICK_MS);
    return exchange;
}

void sync_exchange_end(struct sync_exchange *exchange)
{
    connection_table_set_sender(exchange->agent, NULL);
    standing_unfollow(exchange->agent, &exchange->roles);
    transactions_unfollow(exchange->agent->transactions, &exchange->commits);
    if (milliseconds_now() < exchange->hears_until)
        send_table(exchange, NULL, NULL);
    sync_sender_end(exchange->sender);
    close_channel(exchange);
    if (exchange->engine->overlaps) /* A master must not be left with the backup daemon. */
        on_overlap_end(exchange->overlap);
    timer_free(exchange->tick);
    timer_free(exchange->overlap);
    timer_free(exchange->preemption);
    free(exchange);
}
