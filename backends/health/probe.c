/*
 * Schedules the runs of probes, and passes their results on.
 */
#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/health/drops.h"
#include "backends/health/io/area.h"
#include "backends/health/io/certificate_dates.h"
#include "backends/health/io/credentials.h"
#include "backends/health/judge.h"
#include "backends/health/probe_internal.h"
#include "backends/health/tls_files.h"
#include "backends/health/virtual_way.h"
#include "base/clock.h"

/* How much earlier than due a run may begin: this, and no more than such a part of the interval. */
#define EARLY_MAX (25 * HEALTH_MS)
#define EARLY_PART 20

/* Until it is looked again whether the way of a check is ready. */
#define WAY_SOON (20 * HEALTH_MS)

/* How many new probes of a running agent may have their first run at once, in one second. */
#define EAGER_MAX 100

/* How late a result may be, as on a busy node, before the last one counts as too old. */
#define OVERDUE (10 * HEALTH_SECOND)

const struct probe_status *probe_status(const struct health_probe *probe)
{
    return &probe->status;
}

uint64_t probe_due(const struct health_probe *probe)
{
    return probe->due;
}

/* Figures, and what readers see, of one run that has ended. @param age Nanoseconds since then. */
static void note_result(struct health_probe *probe, const struct probe_result *result, uint64_t age)
{
    struct health_engine *engine = probe->settings->engine;
    struct probe_status *status = &probe->status;
    char *error = NULL;
    if (result->error && (!status->error || strcmp(status->error, result->error) != 0))
        error = xstrdup(result->error);
    if (error && result->ending == CHECK_PASSED)
        log_warning(AREA_HEALTH, "a check passes, but %s", error);
    uv_mutex_lock(&engine->lock);
    engine->figures.running--;
    engine->figures.runs++;
    engine->figures.failures += result->ending == CHECK_FAILED;
    engine->figures.unable += result->ending == CHECK_UNABLE;
    status->runs++;
    status->failures += result->ending == CHECK_FAILED;
    status->last_run = clock_in(-(int64_t)age);
    status->passed_at = result->ending == CHECK_PASSED ? probe->known_at : 0;
    status->answered_at = result->ending == CHECK_FAILED && result->reason == REASON_WRONG_ANSWER
                              ? probe->known_at
                              : 0;
    if (result->ending == CHECK_PASSED && !status->latency)
        status->latency = xcalloc(1, sizeof(*status->latency));
    if (result->ending == CHECK_PASSED)
        latency_note(status->latency, result->latency / 1000);
    if (error) {
        free(status->error);
        status->error = error;
    }
    uv_mutex_unlock(&engine->lock);
}

/* Keep the dates of a certificate that a run has seen. @return Whether readers see a change. */
static bool note_certificate(struct health_probe *probe, const struct check_certificate *seen)
{
    const int64_t second = HEALTH_SECOND, latest = INT64_MAX / second;
    struct probe_status *status = &probe->status;
    if (seen->end <= 0 || !status->needs_certificate)
        return false;
    const int64_t end = (seen->end < latest ? seen->end : latest) * second;
    const bool expiring =
        health_certificate_ends_soon(seen->begin, seen->end, clock_now() / second);
    if (end == status->certificate_end && expiring == status->expiring &&
        seen->role == status->certificate_role)
        return false;
    uv_mutex_lock(&probe->settings->engine->lock);
    status->certificate_end = end;
    status->certificate_role = (uint8_t)seen->role;
    status->expiring = expiring;
    uv_mutex_unlock(&probe->settings->engine->lock);
    return true;
}

/* The time of the next run: the beat goes on, whatever this one took; what was missed is left. */
static uint64_t next_due(const struct health_probe *probe, uint64_t now, bool soon)
{
    if (soon)
        return now + probe->settings->timing.retry;
    if (probe->child.lost)
        return now + (probe->settings->timing.interval < CHILD_AGAIN
                          ? probe->settings->timing.interval
                          : CHILD_AGAIN);
    uint64_t missed = now > probe->due ? (now - probe->due) / probe->settings->timing.interval : 0;
    return probe->due + (missed + 1) * probe->settings->timing.interval;
}

/*
 * Where too many run at once, the others begin in the order in which they were due: each of them is
 * late, and none is left out.
 */
static void wait_turn(struct health_probe *probe)
{
    probe->turn = PROBE_WAITS;
    STAILQ_INSERT_TAIL(&probe->settings->engine->queue.waiting, probe, in_queue);
}

/* Let those that wait begin, as far as there is room; from the timers, not from here. */
static void admit(struct health_engine *engine)
{
    struct health_queue *queue = &engine->queue;
    struct health_probe *probe;
    while ((probe = STAILQ_FIRST(&queue->waiting)) &&
           engine->figures.running + queue->admitted < engine->running_max) {
        STAILQ_REMOVE_HEAD(&queue->waiting, in_queue);
        queue->admitted++;
        probe->turn = PROBE_ADMITTED;
        health_timer_set(engine->timers, &probe->timer, probe->due);
    }
}

/* It does not wait any more, whether it begins or is given up. */
static void leave_queue(struct health_probe *probe)
{
    struct health_queue *queue = &probe->settings->engine->queue;
    if (probe->turn == PROBE_ADMITTED)
        queue->admitted--;
    if (probe->turn == PROBE_WAITS)
        STAILQ_REMOVE(&queue->waiting, probe, health_probe, in_queue);
    probe->turn = PROBE_FREE;
}

/* Have the next run begin when it is due, or with others a little earlier. */
static void schedule(struct health_probe *probe)
{
    uint64_t early = probe->settings->timing.interval / EARLY_PART;
    probe->timer.early = early < EARLY_MAX ? early : EARLY_MAX;
    health_timer_set(probe->settings->engine->timers, &probe->timer, probe->due);
}

static void expect_result(struct health_probe *probe)
{
    probe->status.overdue = probe->due + probe->settings->timing.timeout + OVERDUE;
}

/* While one is unable, the alarm stands, however seldom that one runs. */
static void set_unable(struct health_probe *probe, bool unable)
{
    probe->settings->engine->unable += (unsigned)unable - (unsigned)probe->unable;
    probe->unable = unable;
}

/* Raise the alarm with the check whose run could not be begun, and why. */
static void tell_lack(const struct probe_run *run, const struct probe_result *result)
{
    struct health_probe *probe = run->probe;
    char address[INET6_ADDRSTRLEN], error[CHECK_ERROR_SIZE + 2 * INET6_ADDRSTRLEN];
    set_unable(probe, result->ending == CHECK_UNABLE);
    if (result->ending != CHECK_UNABLE)
        return;
    snprintf(error, sizeof(error), "%s of %s port %" PRIu16 ": %s", run->job.checker->name,
             check_address_text(&run->target.address, address),
             socket_address_port(&run->target.address), result->error);
    health_engine_lacks(probe->settings->engine, error);
    struct probe_subscriber *one;
    LIST_FOREACH(one, &probe->subscribers, link)
        if (one->unable)
            one->unable(one);
}

/* The checker may still be at work further up the stack, so the run is freed later. */
static void end_run(struct health_probe *probe)
{
    struct health_engine *engine = probe->settings->engine;
    probe->running = false;
    if (probe_run_lasts(probe->run))
        return;
    probe->run->next_ended = engine->ended_runs;
    engine->ended_runs = probe->run;
    probe->run = NULL;
}

void probe_free_ended_runs(struct health_engine *engine)
{
    while (engine->ended_runs) {
        struct probe_run *run = engine->ended_runs;
        engine->ended_runs = run->next_ended;
        free(run);
    }
}

static void finish(struct health_probe *probe, struct probe_result result)
{
    struct probe_run *run = probe->run;
    uint64_t now = uv_hrtime(), took = now - run->started;
    struct probe_subscriber *one;
    bool soon = false;
    char of_source[CHECK_ERROR_SIZE], of_way[CHECK_ERROR_SIZE];
    bool told = probe->child.latency && probe->child.latency < took;
    result.latency = told ? probe->child.latency : took;
    result.silence = run->job.refused   ? PROBE_REFUSED
                     : run->job.unheard ? PROBE_SILENT
                                        : PROBE_HEARD;
    result.reason = run->job.reason              ? run->job.reason
                    : run->job.checker->portless ? REASON_LOCAL
                                                 : REASON_WRONG_ANSWER;
    end_run(probe);
    health_drops_excuse(&probe->settings->engine->drops, &run->job, run->started, &result);
    health_source_excuse(probe->settings->engine, &run->job, &probe->answered, &result, of_source);
    if (run->way)
        virtual_way_judge(run->way, &run->target, &result, of_way);
    probe->known_at = result.ending == CHECK_PASSED ? now : run->started;
    note_result(probe, &result, took - result.latency);
    tell_lack(run, &result);
    if (result.ending == CHECK_PASSED || result.ending == CHECK_FAILED) {
        result.certificate_changed = note_certificate(probe, &run->job.certificate);
        LIST_FOREACH(one, &probe->subscribers, link)
            soon = one->noted(one, &result) || soon;
    }
    probe->due = next_due(probe, now, soon);
    probe->decided |= result.ending == CHECK_PASSED || result.ending == CHECK_FAILED;
    if (probe->decided && result.ending != CHECK_UNABLE) /* an undecided run confirms the last */
        expect_result(probe);
    probe->child.awaited = soon || result.ending != CHECK_PASSED;
    schedule(probe);
    admit(probe->settings->engine);
}

static struct health_probe *probe_of(struct check_job *job)
{
    return ((struct probe_run *)job)->probe;
}

static void on_ended(struct check_job *job, const struct check_result *result)
{
    finish(probe_of(job), (struct probe_result){.ending = result->ending,
                                                .weight = result->weight,
                                                .adjust = result->adjust,
                                                .error = result->error});
}

static void run_soon(struct health_probe *probe)
{
    if (probe->running || probe->turn != PROBE_FREE || LIST_EMPTY(&probe->subscribers))
        return;
    probe->due = uv_hrtime();
    schedule(probe);
}

static void on_again(struct check_job *job)
{
    run_soon(probe_of(job));
}

bool probe_refresh(struct health_probe *probe, uint64_t since)
{
    if (probe->known_at >= since)
        return true;
    probe->child.awaited = true;
    run_soon(probe);
    return false;
}

static void on_crowded(struct check_job *job)
{
    health_engine_crowded(probe_of(job)->settings->engine);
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
    struct health_engine *engine = probe->settings->engine;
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

bool probe_has_library(const struct checker *checker, char missing[CHECK_ERROR_SIZE])
{
    return !checker->library || library_open(checker->library, missing, CHECK_ERROR_SIZE);
}

void probe_move_to_child(struct health_probe *probe, const struct lyd_node *config)
{
    const struct probe_settings *settings = probe->settings;
    struct check_job *job = &probe->run->job;
    if (health_child_may_run(job, config) &&
        health_child_add(settings->engine->child, &probe->child, settings->xml) &&
        job->parameters) {
        job->checker->free_parameters(job->parameters); /* it was to find faults in them */
        job->parameters = NULL;
    }
}

/* @param missing What the node still lacks, if this fails. */
static bool parse_again(struct probe_run *run, char missing[CHECK_ERROR_SIZE])
{
    const struct checker *checker = run->job.checker;
    struct error err = {0};
    if (run->job.parameters)
        checker->free_parameters(run->job.parameters);
    run->job.parameters = NULL;
    credentials_free(run->job.secrets);
    run->job.secrets = NULL;
    health_child_remove(&run->probe->child);
    run->unparsed = true;
    if (credentials_parse(&run->job, run->config, &run->target, &err) != DONE) {
        snprintf(missing, CHECK_ERROR_SIZE, "%s", error_message(&err));
        if (*missing && missing[strlen(missing) - 1] == '.') /* it becomes part of a sentence */
            missing[strlen(missing) - 1] = '\0';
        error_clear(&err);
        return false;
    }
    probe_move_to_child(run->probe, run->config);
    run->unparsed = false;
    return true;
}

static void time_out(struct health_probe *probe)
{
    struct probe_run *run = probe->run;
    const uint64_t later = probe->child.number ? 0 : check_extension(&run->job, run->started);
    if (later) {
        health_timer_set(probe->settings->engine->timers, &probe->timer, later);
        return;
    }
    const char *file = tls_files_cancel(run->files);
    if (file) /* the fault is this node's, and says nothing of the server */
        check_end(&run->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "timed out while reading %s", file);
    else if (probe->child.number)
        health_child_lost(&probe->child);
    else
        check_time_out(&run->job);
}

void probe_begin_run(struct health_probe *probe)
{
    const struct probe_settings *settings = probe->settings;
    struct health_engine *engine = settings->engine;
    struct probe_run *run = xcalloc(1, sizeof(*run) + settings->checker->state);
    run->probe = probe;
    run->target = settings->target;
    run->target.address = probe->address;
    run->job = (struct check_job){
        .checker = settings->checker,
        .runner = &runner,
        .poller = engine->poller,
        .silences = engine->silences,
        .loop = engine->backend->loop,
        .target = &run->target,
        .shared = health_shares_get(&engine->shares, settings->checker, engine->poller,
                                    engine->backend->loop),
        .timeout = (uint32_t)(settings->timing.timeout / HEALTH_MS),
        .server = settings->names[0],
        .server_port = settings->names[1],
        .virtual_name = settings->names[2],
        .virtual_address = settings->names[3],
        .virtual_port = settings->names[4],
        .state = run->state,
    };
    probe->run = run;
}

static void set_time_out(struct health_probe *probe, uint64_t now)
{
    probe->timer.early = 0;
    health_timer_set(probe->settings->engine->timers, &probe->timer,
                     now + probe->settings->timing.timeout +
                         (probe->child.number ? CHILD_PATIENCE : 0));
}

static void start_checker(struct check_job *job)
{
    struct health_probe *probe = probe_of(job);
    char missing[CHECK_ERROR_SIZE];
    if (probe->run->files && tls_files_have_new_secret(probe->run->files) &&
        !parse_again(probe->run, missing)) {
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "%s", missing);
        return;
    }
    if (probe->run->files) { /* The wait for the files does not count against the server. */
        probe->run->started = uv_hrtime();
        set_time_out(probe, probe->run->started);
    }
    if (!probe->child.number) {
        job->checker->start(job);
        return;
    }
    tls_files_send(probe->run->files, probe->child.child);
    health_child_start(&probe->child, job, probe->settings->timing.interval, probe->settings->xml);
}

/* @param lost Whether the check's way to its virtual address is missing. */
static void start(struct health_probe *probe, uint64_t now, bool lost)
{
    struct probe_run *run = probe->run;
    char missing[CHECK_ERROR_SIZE];
    note_start(probe, now);
    probe->running = true;
    run->started = now;
    run->job.phase = "connecting";
    run->job.silence = CHECK_FAILED;
    run->job.reason = REASON_UNTOLD;
    run->job.unheard = run->job.refused = run->job.extended = false;
    run->job.certificate = (struct check_certificate){0};
    if (lost) {
        check_end(&run->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "%s", virtual_way_lack(run->way));
        return;
    }
    if (!probe->child.number && (!probe_has_library(run->job.checker, missing) ||
                                 (run->unparsed && !parse_again(run, missing)))) {
        check_end(&run->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "%s", missing);
        return;
    }
    memset(run->state, 0, run->job.checker->state);
    set_time_out(probe, now);
    tls_files_read(run->files, &run->job, start_checker);
}

static struct virtual_way *way_of(const struct health_probe *probe)
{
    return probe->run ? probe->run->way : NULL;
}

static void on_timer(struct health_timer *timer)
{
    struct health_probe *probe =
        (struct health_probe *)((char *)timer - offsetof(struct health_probe, timer));
    struct health_engine *engine = probe->settings->engine;
    uint64_t now = uv_hrtime();
    probe_free_ended_runs(engine);
    if (probe->running) {
        time_out(probe);
        return;
    }
    struct virtual_way *way = way_of(probe);
    bool lost = way && !virtual_way_take(way, &probe->run->target);
    if (lost && probe->turn == PROBE_FREE && virtual_way_waits(way, now)) {
        probe->due = now + WAY_SOON;
        schedule(probe);
        return;
    }
    if (probe->turn == PROBE_FREE &&
        (!STAILQ_EMPTY(&engine->queue.waiting) ||
         engine->figures.running + engine->queue.admitted >= engine->running_max)) {
        health_engine_lacks(engine, HEALTH_LACK_CROWDED);
        wait_turn(probe);
        admit(engine);
        return;
    }
    leave_queue(probe);
    if (!probe->run)
        probe_begin_run(probe);
    start(probe, now, lost);
}

void probe_init(struct health_probe *probe)
{
    probe->timer.run = on_timer;
    probe->status.counting_since = clock_now();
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

static bool may_run_at_once(struct health_engine *engine)
{
    const uint64_t now = uv_hrtime();
    if (now - engine->eager_since >= HEALTH_SECOND) {
        engine->eager_since = now;
        engine->eager_count = 0;
    }
    return engine->begun && engine->eager_count++ < EAGER_MAX;
}

void probe_subscribe(struct probe_subscriber *subscriber)
{
    struct health_probe *probe = subscriber->probe;
    if (subscriber->link.le_prev)
        return;
    bool idle = LIST_EMPTY(&probe->subscribers);
    LIST_INSERT_HEAD(&probe->subscribers, subscriber, link);
    probe->child.awaited = true;
    if (!idle)
        return;
    count_probes(probe->settings->engine, 1);
    const bool at_once = subscriber->is_eager && may_run_at_once(probe->settings->engine);
    probe->due = first_due(probe->settings->engine, at_once ? 0 : subscriber->warmup);
    expect_result(probe);
    schedule(probe);
}

static void stop(struct health_probe *probe)
{
    struct health_engine *engine = probe->settings->engine;
    health_timer_unset(engine->timers, &probe->timer);
    leave_queue(probe);
    if (probe->running) {
        if (probe->child.running)
            health_child_cancel(&probe->child);
        else if (!tls_files_cancel(probe->run->files))
            probe->run->job.checker->cancel(&probe->run->job);
        end_run(probe);
        uv_mutex_lock(&engine->lock);
        engine->figures.running--;
        uv_mutex_unlock(&engine->lock);
    }
    if (way_of(probe))
        virtual_way_rest(way_of(probe));
    set_unable(probe, false);
    count_probes(engine, -1);
    admit(engine);
}

void probe_unsubscribe(struct probe_subscriber *subscriber)
{
    if (!subscriber->link.le_prev)
        return;
    LIST_REMOVE(subscriber, link);
    subscriber->link.le_next = NULL;
    subscriber->link.le_prev = NULL;
    if (LIST_EMPTY(&subscriber->probe->subscribers))
        stop(subscriber->probe);
}
