#include "backends/ipvs/sync/exchange.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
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
#include "backends/ipvs/sync/survey.h"
#include "base/milliseconds.h"
#include "base/string_match.h"
#include "base/timer.h"

#define INSTANCES "/noria-vrrp:vrrp/instance"

#define TICK_MS 1000
#define SILENCE_MS 5000 /* A note counts for so long. */
#define OVERLAP_MS 1000 /* A new master receives its predecessor's last changes for so long. */
#define MOVE_MS 15000   /* A standby expects an announced move for so long. */

/*
 * A standby asks again after this pause if it has got only a part of the table. It also asks once
 * after the whole table, since real servers may have come into its own table meanwhile.
 */
#define NEXT_COPY_MS 15000

/* A master of 0.4.0 sends the kernel's list. If that takes longer, it may have skipped many lines.
 */
#define QUICK_COPY_MS 3000

struct sync_exchange {
    struct agent *agent;
    struct ipvs_engine *engine;
    struct connection_table_sender service;
    struct standing_follower roles;
    struct transactions_follower commits;
    uv_timer_t *tick, *overlap, *preemption;
    struct sync_sender *sender;

    struct ipvs_daemon daemon;      /* the settings of the channel */
    int interface;                  /* the index of its interface, or 0 */
    struct sync_recorder *recorder; /* NULL while the channel is closed */
    uv_poll_t *poll;                /* for its notes */
    struct sync_survey survey;
    uint32_t timeout; /* the seconds after which an idle connection expires */
    int open_error;

    size_t instances, masters; /* the instances concerned, and those that are master here */
    int64_t hears_until;       /* until then, another agent counts as heard */
    int64_t standby_until;     /* until then, another agent counts as asking */

    uint32_t token;        /* of this node's request */
    int64_t ask_at;        /* when the request is due, or 0 if there is none */
    int64_t sending_until; /* until then, the master counts as working on the request */
    int64_t asked_at;      /* when this node began to ask */
    uint32_t epoch;        /* of the records, since the last copy */
    bool partial;          /* a part of the table has come */
    bool received;         /* the whole table has come */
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
    const enum sync_note_kind kind = asks ? SYNC_ASK : SYNC_PRESENT;
    if (exchange->poll)
        sync_send_note(&exchange->recorder->channel,
                       now < exchange->hears_until ? kind : SYNC_ALONE, exchange->token);
}

static void ask_for_table(void *self)
{
    struct sync_exchange *exchange = self;
    if (exchange->received || !exchange->ask_at)
        exchange->token = (uint32_t)uv_hrtime() ^ (uint32_t)getpid();
    if (exchange->recorder)
        exchange->epoch = sync_records_begin_epoch(exchange->recorder->records);
    exchange->received = exchange->partial = false;
    exchange->ask_at = exchange->asked_at = milliseconds_now();
    send_status(exchange);
}

static void end_copy(struct sync_exchange *exchange, const struct sync_note *note)
{
    struct sync_records *records = exchange->recorder->records;
    const int64_t now = milliseconds_now();
    const bool may_skip = !note->from && now - exchange->ask_at > QUICK_COPY_MS;
    const bool whole =
        note->kind == SYNC_SENT && !(may_skip && sync_records_have_finds(records, exchange->epoch));
    if (whole && !exchange->masters)
        sync_records_close_gaps(records, exchange->epoch);
    exchange->ask_at = exchange->received ? 0 : now + NEXT_COPY_MS;
    exchange->received |= whole;
    exchange->partial = !whole;
    exchange->token++;
    exchange->epoch = sync_records_begin_epoch(records);
}

static void on_overlap_end(uv_timer_t *timer);

/* Start the master daemon before a move, so that it reports the very first connections. */
static void expect_addresses(struct sync_exchange *exchange)
{
    const char *followed = read_setup(exchange).followed;
    if (!followed || exchange->masters)
        return;
    uv_timer_start(exchange->overlap, on_overlap_end, MOVE_MS, 0);
    if (!exchange->engine->overlaps) {
        exchange->engine->overlaps = true;
        ipvs_tuning_follow(exchange->engine->directors, followed);
    }
}

static void on_note(uv_poll_t *poll, int status, int events)
{
    struct sync_exchange *exchange = poll->data;
    const int64_t now = milliseconds_now();
    const bool was_alone = now >= exchange->hears_until;
    struct sync_note note;
    if (read(exchange->recorder->notes[0], &note, sizeof note) != sizeof note)
        return;
    const uint32_t kind = note.kind, token = note.token;
    sync_sender_set_listener(exchange->sender, note.from);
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
        sync_survey_start(&exchange->survey, exchange->recorder->records);
        sync_sender_answer_request(exchange->sender, &note);
    } else if (kind == SYNC_PREEMPTS && can_send(exchange)) {
        sync_sender_expect_preemption(exchange->sender);
    } else if (kind == SYNC_SENDING && token == exchange->token) {
        exchange->sending_until = now + SILENCE_MS;
    } else if ((kind == SYNC_SENT || kind == SYNC_SENT_PART) && token == exchange->token) {
        end_copy(exchange, &note);
    } else if (kind == SYNC_MOVES) {
        expect_addresses(exchange);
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
        sync_survey_stop(&exchange->survey);
        sync_recorder_end(TAKE(exchange->recorder));
    }
    exchange->hears_until = 0;
    exchange->engine->peer_until = 0;
    exchange->received = false;
}

static int open_channel(struct sync_exchange *exchange)
{
    AUTO_FREE uv_poll_t *poll = xcalloc(1, sizeof *poll);
    struct sync_recorder *recorder = sync_recorder_begin(
        &exchange->daemon, (unsigned)exchange->interface, exchange->agent->options.run_dir);
    if (!recorder)
        return errno;
    const int error = -uv_poll_init(&exchange->agent->loop, poll, recorder->notes[0]);
    if (error) {
        sync_recorder_end(recorder);
        return error;
    }
    poll->data = exchange;
    uv_poll_start(poll, UV_READABLE, on_note);
    exchange->poll = TAKE(poll);
    exchange->recorder = recorder;
    sync_sender_set_recorder(exchange->sender, recorder);
    sync_survey_start(&exchange->survey, recorder->records);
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
        sync_sender_set_recorder(exchange->sender, NULL);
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

/* Return whether the recorder hears of each connection, and again while its packets pass. */
static bool reports_all(const struct director_setup *setup, const struct ipvs_daemon *daemon)
{
    const char *refresh = connection_sync_parameter(setup, "sync-refresh-period");
    const char *ports = connection_sync_parameter(setup, "sync-ports");
    const bool may_fragment = daemon->family == AF_INET6 && daemon->max_length;
    return refresh && !same_string(refresh, "0") && (!ports || same_string(ports, "1")) &&
           same_string(connection_sync_parameter(setup, "sync-period"), "0") &&
           !same_string(connection_sync_parameter(setup, "sync-persist-mode"), "true") &&
           !may_fragment;
}

static void tell_recorder(const struct sync_exchange *exchange)
{
    const struct director_setup setup = read_setup(exchange);
    if (!exchange->recorder)
        return;
    /* A direct cable has no carrier while the peer is off, so nothing passes the tap. */
    if (exchange->masters &&
        !sync_channel_has_carrier(&exchange->recorder->channel, exchange->daemon.interface))
        sync_records_note_gap(exchange->recorder->records);
    exchange->recorder->receives =
        !setup.followed || !exchange->masters || exchange->engine->overlaps;
    exchange->recorder->period = reports_all(&setup, &exchange->daemon) ? exchange->timeout : 0;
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
        sync_recorder_remove(exchange->agent->options.run_dir);
        uv_timer_stop(timer);
        return;
    }
    exchange->timeout =
        MAX(settings.timeouts[IPVS_TIMEOUT_TCP], ipvs_standard_timeouts[IPVS_TIMEOUT_TCP]);
    /* In that time, each connection that the copies have lacked has been reported or has expired.
     */
    const int64_t now = milliseconds_now();
    if (now < exchange->hears_until &&
        now - exchange->asked_at > INT64_C(1000) * exchange->timeout &&
        exchange->masters < exchange->instances)
        exchange->received = true;
    if (now >= exchange->hears_until)
        sync_sender_set_listener(exchange->sender, 0);
    count_roles(exchange, setup.followed);
    tell_recorder(exchange);
    send_status(exchange);
}

static void on_overlap_end(uv_timer_t *timer)
{
    struct sync_exchange *exchange = timer->data;
    const char *followed = read_setup(exchange).followed;
    exchange->engine->overlaps = false;
    if (followed)
        ipvs_tuning_follow(exchange->engine->directors, followed);
    tell_recorder(exchange);
    if (can_send(exchange)) /* The master daemon may have started after the first connections. */
        sync_sender_send_table(exchange->sender);
}

static void follow_roles(struct sync_exchange *exchange)
{
    const char *followed = read_setup(exchange).followed;
    const size_t before = exchange->masters;
    count_roles(exchange, followed);
    if (exchange->masters > before) {
        sync_sender_cancel_transfer(exchange->sender);
        exchange->engine->overlaps = followed && milliseconds_now() < exchange->hears_until;
        uv_timer_start(exchange->overlap, on_overlap_end, OVERLAP_MS, 0);
    } else if (exchange->masters < before) {
        exchange->engine->overlaps = false;
        /* The move may be a surprise. A node that has long been master does not hear this table. */
        if (followed && milliseconds_now() < exchange->hears_until)
            sync_sender_prepare_move(exchange->sender, NULL, NULL);
        sync_sender_finish_move(exchange->sender);
        /* The other master may have served while this node heard nothing. */
        exchange->received = exchange->partial = false;
        exchange->asked_at = milliseconds_now();
    }
    tell_recorder(exchange);
}

static void on_preemption(uv_timer_t *timer)
{
    const struct sync_exchange *exchange = timer->data;
    if (exchange->poll)
        sync_send_note(&exchange->recorder->channel, SYNC_PREEMPTS, 0);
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
    if (exchange->partial && milliseconds_now() < exchange->hears_until)
        return CONNECTION_TABLE_PARTIAL;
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
        .sender = sync_sender_begin(agent, directors->engines[0]->cache)};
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
