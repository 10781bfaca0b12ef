#include "backends/health/probe.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/health/child.h"
#include "backends/health/drops.h"
#include "backends/health/engine.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/tls_files.h"
#include "backends/health/source.h"
#include "backends/health/virtual_way.h"
#include "base/clock.h"
#include "base/text.h"

/* How much earlier than due a run may begin: this, and no more than such a part of the interval. */
#define EARLY_MAX (25 * HEALTH_MS)
#define EARLY_PART 20

/* Until it is looked again whether the way of a check is ready. */
#define WAY_SOON (20 * HEALTH_MS)

/* How late a result may be, as on a busy node, before the last one counts as too old. */
#define OVERDUE (10 * HEALTH_SECOND)

/* Texts of a job that checkers which are alone get. */
#define NAMES 5

struct health_probe {
    struct hash_link link; /* first: in engine->probes */
    struct health_engine *engine;
    struct health_timer timer; /* until the next run; while running, until its time-out */
    struct check_job job;
    struct check_target target;
    struct answered_source answered;
    struct probe_timing timing;
    void *parameters;
    struct lyd_node *unparsed; /* A copy of its configuration, while that lacks a file or a user. */
    struct tls_files *files;   /* Or NULL. */
    struct virtual_way *way;   /* NULL: it goes straight. */
    struct child_check child;  /* Its number is 0 if it runs in this process. */
    const char *key;           /* See write_key(). It lies behind `state`. */
    size_t key_size;
    char *names[NAMES]; /* texts of the job, for checkers that are alone */
    unsigned refs;
    struct probe_subscriber *subscribers;
    bool running;
    bool decided;                      /* a run has passed or failed */
    bool unable;                       /* the last run could not be begun */
    struct health_probe *next_waiting; /* while too many run */
    enum { PROBE_FREE, PROBE_WAITS, PROBE_ADMITTED } turn;
    uint64_t due, started;
    uint64_t known_at; /* The moment that the last result describes. */
    struct probe_status status;
    max_align_t state[]; /* the checker's */
};

const struct probe_status *probe_status(const struct health_probe *probe)
{
    return &probe->status;
}

/* Figures, and what readers see, of one run that has ended. @param age Nanoseconds since then. */
static void note_result(struct health_probe *probe, const struct probe_result *result, uint64_t age)
{
    struct health_engine *engine = probe->engine;
    struct probe_status *status = &probe->status;
    char *error = NULL;
    if (result->error && (!status->error || strcmp(status->error, result->error) != 0))
        error = strdup(result->error);
    uv_mutex_lock(&engine->lock);
    engine->figures.running--;
    engine->figures.runs++;
    engine->figures.failures += result->ending == CHECK_FAILED;
    engine->figures.unable += result->ending == CHECK_UNABLE;
    status->runs++;
    status->failures += result->ending == CHECK_FAILED;
    status->last_run = clock_in(-(int64_t)age);
    if (result->ending == CHECK_PASSED)
        latency_note(&status->latency, result->latency / 1000);
    if (error) {
        free(status->error);
        status->error = error;
    }
    uv_mutex_unlock(&engine->lock);
}

/* The time of the next run: the beat goes on, whatever this one took; what was missed is left. */
static uint64_t next_due(const struct health_probe *probe, uint64_t now, bool soon)
{
    if (soon)
        return now + probe->timing.retry;
    if (probe->child.lost)
        return now + (probe->timing.interval < CHILD_AGAIN ? probe->timing.interval : CHILD_AGAIN);
    uint64_t missed = now > probe->due ? (now - probe->due) / probe->timing.interval : 0;
    return probe->due + (missed + 1) * probe->timing.interval;
}

/*
 * Where too many run at once, the others begin in the order in which they were due: each of them is
 * late, and none is left out.
 */
static void wait_turn(struct health_probe *probe)
{
    struct health_queue *queue = &probe->engine->queue;
    probe->turn = PROBE_WAITS;
    probe->next_waiting = NULL;
    *(queue->first ? &queue->last->next_waiting : &queue->first) = probe;
    queue->last = probe;
}

/* Let those that wait begin, as far as there is room; from the timers, not from here. */
static void admit(struct health_engine *engine)
{
    struct health_queue *queue = &engine->queue;
    while (queue->first && engine->figures.running + queue->admitted < engine->running_max) {
        struct health_probe *probe = queue->first;
        queue->first = probe->next_waiting;
        queue->admitted++;
        probe->turn = PROBE_ADMITTED;
        health_timer_set(engine->timers, &probe->timer, probe->due);
    }
}

/* It does not wait any more, whether it begins or is given up. */
static void leave_queue(struct health_probe *probe)
{
    struct health_queue *queue = &probe->engine->queue;
    struct health_probe **at = &queue->first, *before = NULL;
    if (probe->turn == PROBE_ADMITTED)
        queue->admitted--;
    for (; probe->turn == PROBE_WAITS && *at != probe; at = &(*at)->next_waiting)
        before = *at;
    if (probe->turn == PROBE_WAITS) {
        *at = probe->next_waiting;
        if (queue->last == probe)
            queue->last = before;
    }
    probe->turn = PROBE_FREE;
}

/* Have the next run begin when it is due, or with others a little earlier. */
static void schedule(struct health_probe *probe)
{
    uint64_t early = probe->timing.interval / EARLY_PART;
    probe->timer.early = early < EARLY_MAX ? early : EARLY_MAX;
    health_timer_set(probe->engine->timers, &probe->timer, probe->due);
}

static void expect_result(struct health_probe *probe)
{
    probe->status.overdue = probe->due + probe->timing.timeout + OVERDUE;
}

/* While one is unable, the alarm stands, however seldom that one runs. */
static void set_unable(struct health_probe *probe, bool unable)
{
    probe->engine->unable += (unsigned)unable - (unsigned)probe->unable;
    probe->unable = unable;
}

/* Raise the alarm with the check whose run could not be begun, and why. */
static void tell_lack(struct health_probe *probe, const struct probe_result *result)
{
    char address[INET6_ADDRSTRLEN], error[CHECK_ERROR_SIZE + 2 * INET6_ADDRSTRLEN];
    set_unable(probe, result->ending == CHECK_UNABLE);
    if (result->ending != CHECK_UNABLE)
        return;
    snprintf(error, sizeof(error), "%s of %s port %" PRIu16 ": %s", probe->job.checker->name,
             check_address_text(&probe->target.address, address),
             check_address_port(&probe->target.address), result->error);
    health_engine_lacks(probe->engine, error);
}

static void finish(struct health_probe *probe, struct probe_result result)
{
    uint64_t now = uv_hrtime(), took = now - probe->started;
    bool soon = false;
    char of_source[CHECK_ERROR_SIZE], of_way[CHECK_ERROR_SIZE];
    bool told = probe->child.latency && probe->child.latency < took;
    result.latency = told ? probe->child.latency : took;
    result.silence = probe->job.refused   ? PROBE_REFUSED
                     : probe->job.unheard ? PROBE_SILENT
                                          : PROBE_HEARD;
    probe->running = false;
    health_drops_excuse(&probe->engine->drops, &probe->job, probe->started, &result);
    health_source_excuse(probe->engine, &probe->job, &probe->answered, &result, of_source);
    if (probe->way)
        virtual_way_judge(probe->way, &probe->target, &result, of_way);
    probe->known_at = result.ending == CHECK_PASSED ? now : probe->started;
    note_result(probe, &result, took - result.latency);
    tell_lack(probe, &result);
    if (result.ending == CHECK_PASSED || result.ending == CHECK_FAILED)
        for (struct probe_subscriber *one = probe->subscribers; one; one = one->next)
            soon = one->noted(one, &result) || soon;
    probe->due = next_due(probe, now, soon);
    probe->decided |= result.ending == CHECK_PASSED || result.ending == CHECK_FAILED;
    if (probe->decided && result.ending != CHECK_UNABLE) /* an undecided run confirms the last */
        expect_result(probe);
    probe->child.awaited = soon || result.ending != CHECK_PASSED;
    schedule(probe);
    if (probe->engine->queue.first)
        admit(probe->engine);
}

static struct health_probe *probe_of(struct check_job *job)
{
    return (struct health_probe *)((char *)job - offsetof(struct health_probe, job));
}

static void on_ended(struct check_job *job, const struct check_result *result)
{
    finish(probe_of(job), (struct probe_result){.ending = result->ending,
                                                .weight = result->weight,
                                                .adjust = result->adjust,
                                                .error = result->error});
}

static void on_again(struct check_job *job)
{
    struct health_probe *probe = probe_of(job);
    if (probe->running || probe->turn != PROBE_FREE || !probe->subscribers)
        return;
    probe->due = uv_hrtime();
    schedule(probe);
}

bool probe_refresh(struct health_probe *probe, uint64_t since)
{
    if (probe->known_at >= since)
        return true;
    probe->child.awaited = true;
    on_again(&probe->job);
    return false;
}

static void on_crowded(struct check_job *job)
{
    health_engine_crowded(probe_of(job)->engine);
}

static const struct check_runner runner = {on_ended, on_again, on_crowded};

/* What was longer ago than two windows is not counted any more. */
static void turn_window(struct health_figures *figures, uint64_t now)
{
    if (now - figures->window < HEALTH_LATENESS_WINDOW)
        return;
    memcpy(figures->late[1], figures->late[0], sizeof(figures->late[1]));
    memset(figures->late[0], 0, sizeof(figures->late[0]));
    figures->window = now;
}

static void note_start(struct health_probe *probe, uint64_t now)
{
    struct health_engine *engine = probe->engine;
    uint64_t late = now > probe->due ? (now - probe->due) / 1000 : 0;
    uint64_t class = late / HEALTH_LATENESS_WIDTH;
    uv_mutex_lock(&engine->lock);
    engine->figures.running++;
    turn_window(&engine->figures, now);
    engine->figures
        .late[0][class < HEALTH_LATENESS_CLASSES ? class : HEALTH_LATENESS_CLASSES - 1]++;
    if (late > engine->figures.late_max)
        engine->figures.late_max = late;
    uv_mutex_unlock(&engine->lock);
}

/* @param missing What to install, if it has not. */
static bool has_library(const struct checker *checker, char missing[CHECK_ERROR_SIZE])
{
    return !checker->library || library_open(checker->library, missing, CHECK_ERROR_SIZE);
}

/* @param missing What the node still lacks, if this fails. */
static bool parse_again(struct health_probe *probe, char missing[CHECK_ERROR_SIZE])
{
    const struct checker *checker = probe->job.checker;
    struct error err = {0};
    if (probe->parameters)
        checker->free_parameters(probe->parameters);
    probe->parameters = NULL;
    if (checker->parse(probe->unparsed, &probe->target, &probe->parameters, &err) != DONE) {
        snprintf(missing, CHECK_ERROR_SIZE, "%s", error_message(&err));
        if (*missing && missing[strlen(missing) - 1] == '.') /* it becomes part of a sentence */
            missing[strlen(missing) - 1] = '\0';
        error_clear(&err);
        return false;
    }
    probe->job.parameters = probe->parameters;
    lyd_free_all(probe->unparsed);
    probe->unparsed = NULL;
    return true;
}

static void time_out(struct health_probe *probe)
{
    const uint64_t later = probe->child.number ? 0 : check_extension(&probe->job, probe->started);
    if (later) {
        health_timer_set(probe->engine->timers, &probe->timer, later);
        return;
    }
    const char *file = tls_files_cancel(probe->files);
    if (file) /* the fault is this node's, and says nothing of the server */
        check_end(&probe->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "timed out while reading %s", file);
    else if (probe->child.number)
        health_child_lost(&probe->child);
    else
        check_time_out(&probe->job);
}

static void run(struct health_timer *timer)
{
    struct health_probe *probe =
        (struct health_probe *)((char *)timer - offsetof(struct health_probe, timer));
    struct health_engine *engine = probe->engine;
    uint64_t now = uv_hrtime();
    if (probe->running) {
        time_out(probe);
        return;
    }
    char missing[CHECK_ERROR_SIZE];
    bool lost = probe->way && !virtual_way_take(probe->way, &probe->target);
    if (lost && probe->turn == PROBE_FREE && virtual_way_waits(probe->way, now)) {
        probe->due = now + WAY_SOON;
        schedule(probe);
        return;
    }
    if (probe->turn == PROBE_FREE &&
        (engine->queue.first ||
         engine->figures.running + engine->queue.admitted >= engine->running_max)) {
        health_engine_lacks(engine, "more checks are due than descriptors allow at once");
        wait_turn(probe);
        admit(engine);
        return;
    }
    leave_queue(probe);
    note_start(probe, now);
    probe->running = true;
    probe->started = now;
    probe->job.phase = "connecting";
    probe->job.silence = CHECK_FAILED;
    probe->job.unheard = probe->job.refused = probe->job.extended = false;
    if (lost) {
        check_end(&probe->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "%s", virtual_way_lack(probe->way));
        return;
    }
    if (!probe->child.number && (!has_library(probe->job.checker, missing) ||
                                 (probe->unparsed && !parse_again(probe, missing)))) {
        check_end(&probe->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "%s", missing);
        return;
    }
    memset(probe->state, 0, probe->job.checker->state);
    timer->early = 0;
    health_timer_set(engine->timers, timer,
                     now + probe->timing.timeout + (probe->child.number ? CHILD_PATIENCE : 0));
    if (probe->child.number)
        health_child_start(&probe->child);
    else
        tls_files_start(probe->files, &probe->job);
}

static bool by_way(const struct probe_wish *wish)
{
    return wish->target.toward.any.sa_family != AF_UNSPEC;
}

/*
 * Write all that tells one probe from another. The key has zero bytes inside, and ends with the XML
 * of the check.
 */
static void write_key(struct text *key, const struct probe_wish *wish)
{
    const struct check_target *target = &wish->target;
    const uint64_t numbers[] = {target->mark, wish->tunnel, wish->timing.interval,
                                wish->timing.timeout, wish->timing.retry};
    const char *names[NAMES] = {wish->server, wish->server_port, wish->virtual_name,
                                wish->virtual_address, wish->virtual_port};
    text_add(key, (const char *)numbers, sizeof(numbers));
    text_add(key, (const char *)&target->address, check_address_size(&target->address));
    text_add(key, (const char *)&target->source, check_address_size(&target->source));
    text_add(key, target->interface, strlen(target->interface) + 1);
    for (size_t i = 0; i < NAMES && (wish->checker->alone || by_way(wish)); i++)
        text_add(key, names[i], strlen(names[i]) + 1);
    text_add_string(key, wish->xml);
}

static bool has_key(const void *thing, const void *wanted)
{
    const struct health_probe *probe = thing;
    const struct text *key = wanted;
    return probe->key_size == key->length && !memcmp(probe->key, key->data, key->length);
}

static void free_probe(struct health_probe *probe)
{
    if (probe->parameters)
        probe->job.checker->free_parameters(probe->parameters);
    health_child_remove(&probe->child);
    virtual_way_free(probe->way);
    tls_files_free(probe->files);
    lyd_free_all(probe->unparsed);
    for (size_t i = 0; i < NAMES; i++)
        free(probe->names[i]);
    free(probe->status.error);
    free(probe);
}

static bool copy_names(struct health_probe *probe, const struct probe_wish *wish)
{
    const char *from[NAMES] = {wish->server, wish->server_port, wish->virtual_name,
                               wish->virtual_address, wish->virtual_port};
    const char **to[NAMES] = {&probe->job.server, &probe->job.server_port, &probe->job.virtual_name,
                              &probe->job.virtual_address, &probe->job.virtual_port};
    for (size_t i = 0; i < NAMES; i++)
        if (!(*to[i] = probe->names[i] = strdup(from[i])))
            return false;
    return true;
}

static struct health_probe *new_probe(struct health_engine *engine, const struct probe_wish *wish,
                                      const struct text *key)
{
    struct health_probe *probe = calloc(1, sizeof(*probe) + wish->checker->state + key->length + 1);
    if (!probe)
        return NULL;
    probe->engine = engine;
    probe->timer.run = run;
    probe->target = wish->target;
    probe->timing = wish->timing;
    probe->key = memcpy((char *)probe->state + wish->checker->state, key->data, key->length);
    probe->key_size = key->length;
    probe->status.counting_since = clock_now();
    probe->job = (struct check_job){
        .checker = wish->checker,
        .runner = &runner,
        .poller = engine->poller,
        .silences = engine->silences,
        .loop = engine->backend->loop,
        .target = &probe->target,
        .timeout = (uint32_t)(wish->timing.timeout / HEALTH_MS),
        .state = probe->state,
    };
    probe->refs = 1;
    if (tls_files_new(wish->config, &probe->files) &&
        (!wish->checker->alone || copy_names(probe, wish)))
        return probe;
    free_probe(probe);
    return NULL;
}

/*
 * A new check whose library is not installed is refused. One that was stored is kept: its runs say
 * what is missing, and all else is checked.
 */
static enum outcome need_library(const struct health_engine *engine, const struct probe_wish *wish,
                                 struct error *err)
{
    char missing[CHECK_ERROR_SIZE];
    if (!engine->begun || has_library(wish->checker, missing))
        return DONE;
    char *path = lyd_path(wish->config, LYD_PATH_STD, NULL, 0);
    enum outcome outcome = refuse(err, TAG_OPERATION_FAILED, path, "For checks of the type %s, %s.",
                                  wish->checker->name, missing);
    free(path);
    return outcome;
}

/* Likewise for a file or a user: a mount or a name service that hangs must not prevent a start. */
static enum outcome parse(struct health_probe *probe, const struct lyd_node *config,
                          struct error *err)
{
    const enum outcome outcome =
        probe->job.checker->parse(config, &probe->target, &probe->parameters, err);
    if (outcome != REFUSED || probe->engine->begun || !credentials_need_node(config) ||
        lyd_dup_single(config, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_PARENTS | LYD_DUP_WITH_FLAGS,
                       &probe->unparsed))
        return outcome;
    error_clear(err);
    return DONE;
}

static enum outcome acquire(struct health_engine *engine, const struct probe_wish *wish,
                            const struct text *key, struct health_probe **result, struct error *err)
{
    const uint64_t hash = hash_bytes(0, key->data, key->length);
    struct health_probe *probe = hash_table_find(&engine->probes, hash, has_key, key);
    if (probe) {
        probe->refs++;
        *result = probe;
        return DONE;
    }
    enum outcome outcome = need_library(engine, wish, err);
    if (outcome != DONE)
        return outcome;
    probe = new_probe(engine, wish, key);
    if (!probe || !health_shares_get(&engine->shares, wish->checker, engine->poller,
                                     engine->backend->loop, &probe->job.shared)) {
        if (probe)
            free_probe(probe);
        return fail_memory(err);
    }
    if (wish->checker->parse)
        outcome = parse(probe, wish->config, err);
    if (outcome == DONE && by_way(wish))
        outcome = virtual_way_new(engine, wish, &probe->way, err);
    if (outcome == DONE && !health_timer_reserve(engine->timers))
        outcome = fail_memory(err);
    if (outcome != DONE) {
        free_probe(probe);
        return outcome;
    }
    if (!probe->unparsed && health_child_may_run(wish) &&
        health_child_add(engine->child, &probe->child, &probe->job, wish->timing.interval,
                         probe->key + key->length - strlen(wish->xml)) &&
        probe->parameters) {
        wish->checker->free_parameters(probe->parameters); /* it was to find faults in them */
        probe->parameters = NULL;
    }
    probe->job.parameters = probe->parameters;
    hash_table_add(&engine->probes, &probe->link, hash);
    *result = probe;
    return DONE;
}

enum outcome probe_acquire(struct health_engine *engine, const struct probe_wish *wish,
                           struct health_probe **result, struct error *err)
{
    struct text key = {0};
    write_key(&key, wish);
    const enum outcome outcome =
        key.failed ? fail_memory(err) : acquire(engine, wish, &key, result, err);
    text_free(&key);
    return outcome;
}

void probe_release(struct health_probe *probe)
{
    if (!probe || --probe->refs)
        return;
    hash_table_remove(&probe->engine->probes, &probe->link);
    health_timer_release(probe->engine->timers);
    free_probe(probe);
}

static void count_probes(struct health_engine *engine, int change)
{
    uv_mutex_lock(&engine->lock);
    engine->figures.probes += (unsigned)change;
    uv_mutex_unlock(&engine->lock);
}

/* First runs are spread by steps of the golden ratio: evenly, however many there will be. */
static uint64_t first_due(struct health_engine *engine, uint64_t warmup)
{
    engine->spread += 0x9e3779b97f4a7c15;
    return uv_hrtime() + (uint64_t)((double)(engine->spread >> 32) / 4294967296.0 * (double)warmup);
}

void probe_subscribe(struct probe_subscriber *subscriber)
{
    struct health_probe *probe = subscriber->probe;
    bool idle = !probe->subscribers;
    subscriber->next = probe->subscribers;
    subscriber->link = &probe->subscribers;
    if (subscriber->next)
        subscriber->next->link = &subscriber->next;
    probe->subscribers = subscriber;
    probe->child.awaited = true;
    if (!idle)
        return;
    count_probes(probe->engine, 1);
    probe->due = first_due(probe->engine, subscriber->warmup);
    expect_result(probe);
    schedule(probe);
}

static void stop(struct health_probe *probe)
{
    struct health_engine *engine = probe->engine;
    health_timer_unset(engine->timers, &probe->timer);
    leave_queue(probe);
    if (probe->running) {
        probe->running = false;
        if (probe->child.number)
            health_child_cancel(&probe->child);
        else if (!tls_files_cancel(probe->files))
            probe->job.checker->cancel(&probe->job);
        uv_mutex_lock(&engine->lock);
        engine->figures.running--;
        uv_mutex_unlock(&engine->lock);
    }
    if (probe->way)
        virtual_way_rest(probe->way);
    set_unable(probe, false);
    count_probes(engine, -1);
    admit(engine);
}

void probe_unsubscribe(struct probe_subscriber *subscriber)
{
    if (!subscriber->link)
        return;
    *subscriber->link = subscriber->next;
    if (subscriber->next)
        subscriber->next->link = subscriber->link;
    subscriber->next = NULL;
    subscriber->link = NULL;
    if (!subscriber->probe->subscribers)
        stop(subscriber->probe);
}
