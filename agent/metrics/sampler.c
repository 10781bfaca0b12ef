#include "agent/metrics/sampler.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "agent/datastore/lookup.h"
#include "agent/metrics/rates.h"
#include "agent/metrics/sources.h"
#include "agent/metrics/threshold.h"
#include "base/array.h"
#include "base/background.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/stall.h"

#define THREAD "metrics"
#define SECOND UINT64_C(1000000000)
#define SHARE 20 /* The thread uses at most 1/SHARE of a processor. */

struct follower {
    sampler_fn function;
    void *arg;
};

struct sampler {
    struct agent *agent;
    uv_thread_t thread;
    /* Protects the array of callbacks `followers`, and is held while they run. */
    uv_mutex_t following;
    struct follower *followers;
    size_t follower_count, follower_room;
    uv_mutex_t lock; /* Protects the fields below. */
    uv_cond_t wake, sampled;
    bool ending, hurried;
    uint64_t interval; /* Nanoseconds. */
    struct sample *last;
    /* Only the sampler's thread uses the fields below. */
    struct sample *baseline; /* The earlier sample from which rates are computed. */
    uint64_t spent;          /* Processor time of the last sampling, in nanoseconds. */
    uint64_t skipped;        /* How many intervals the last pause has skipped. */
};

/* Samples. */

struct sample *sample_ref(struct sample *sample)
{
    atomic_fetch_add(&sample->refs, 1);
    return sample;
}

void sample_unref(struct sample *sample)
{
    if (!sample || atomic_fetch_sub(&sample->refs, 1) != 1)
        return;
    for (size_t i = 0; i < sample->count; i++) {
        resource_names_unref(sample->sources[i].names);
        free(sample->sources[i].values);
        free(sample->sources[i].rates);
    }
    free(sample->sources);
    free(sample);
}

struct sample *sampler_last(struct sampler *sampler)
{
    if (!sampler)
        return NULL;
    uv_mutex_lock(&sampler->lock);
    const uint64_t until = uv_hrtime() + SECOND;
    for (uint64_t now; sampler->last && !sampler->last->whole && (now = uv_hrtime()) < until;)
        uv_cond_timedwait(&sampler->sampled, &sampler->lock, until - now);
    struct sample *last = sampler->last && sampler->last->whole ? sample_ref(sampler->last) : NULL;
    uv_mutex_unlock(&sampler->lock);
    return last;
}

/* A sampling. */

struct sampling {
    struct sample *sample;
    const struct sample *before; /* The previous sample, or NULL. */
    const struct snapshot *running;
    size_t room;
};

static enum outcome sample_source(struct backend *backend, const struct metric_source *source,
                                  void *arg)
{
    struct sampling *sampling = arg;
    struct sample *sample = sampling->sample;
    const struct sample *before = sampling->before;
    CLEANUP(metric_table_free)
    struct metric_table table = {.since = sample->moment, .source = source};
    if (sample->whole || !source->costly)
        metric_table_read(backend, source, sampling->running, &table);
    const struct sampled_source sampled = {
        .source = source,
        .names = resource_names_of(&table, before ? before->sources[sample->count].names : NULL),
        .width = table.width,
        .partial = table.partial,
        .values = TAKE(table.values)};
    ARRAY_APPEND(sample->sources, sample->count, sampling->room, sampled);
    return DONE;
}

/*
 * Whether anything in the configuration uses samples. NETCONF and SNMP do not count, because they
 * read the sources directly.
 */
static bool has_reader(const struct schema *schema, const struct snapshot *running)
{
    return leaf_flag(lookup_container(schema, running, "/noria-metrics:metrics"),
                     "openmetrics/enabled") ||
           leaf_flag(lookup_container(schema, running, "/noria-metrics-history:metrics-history"),
                     "enabled") ||
           lookup_list(schema, running, THRESHOLDS).count;
}

/* Read all sources into a new sample. @param before The previous sample, or NULL. */
static struct sample *take_sample(struct agent *agent, const struct snapshot *running,
                                  const struct sample *before)
{
    struct sample *sample = xcalloc(1, sizeof(*sample));
    atomic_init(&sample->refs, 1);
    sample->time = clock_now();
    sample->moment = uv_hrtime();
    sample->whole = has_reader(agent->schema, running);
    struct sampling sampling = {.sample = sample, .before = before, .running = running};
    metric_sources_each(agent, sample_source, &sampling);
    return sample;
}

static void notify_followers(struct sampler *sampler, struct sample *sample,
                             const struct snapshot *running)
{
    uv_mutex_lock(&sampler->following);
    for (size_t i = 0; i < sampler->follower_count; i++)
        sampler->followers[i].function(sampler->followers[i].arg, sample, running);
    uv_mutex_unlock(&sampler->following);
}

/* Return this thread's processor time in nanoseconds, including its time in the kernel. */
static uint64_t processor_time(void)
{
    struct timespec time = {0};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return (uint64_t)time.tv_sec * SECOND + (uint64_t)time.tv_nsec;
}

/*
 * Take a sample and publish it. Only this thread replaces sampler->last, so it can read that
 * pointer without the lock.
 */
static void take_next(struct sampler *sampler, uint64_t interval)
{
    uint64_t begun = processor_time();
    struct snapshot *running = agent_running(sampler->agent);
    struct sample *old = sampler->last, *sample = take_sample(sampler->agent, running, old);
    bool apart = sampler->baseline && sample->moment - sampler->baseline->moment >= interval / 2;
    sample->apart = apart || !sampler->baseline;
    if (apart)
        rates_make(sample, sampler->baseline);
    else
        rates_keep(sample, old);
    uv_mutex_lock(&sampler->lock);
    sampler->last = sample;
    uv_cond_broadcast(&sampler->sampled);
    uv_mutex_unlock(&sampler->lock);
    if (sample->apart) {
        sample_unref(sampler->baseline);
        sampler->baseline = sample_ref(sample);
    }
    notify_followers(sampler, sample, running);
    sample_unref(old);
    snapshot_unref(running);
    sampler->spent = processor_time() - begun;
}

/* The thread. */

/*
 * Return the pause until the next sampling. It ends at a multiple of the interval, late enough to
 * keep the thread within its share of a processor.
 */
static uint64_t pause_of(struct sampler *sampler)
{
    uint64_t interval = sampler->interval, skipped = 0;
    uint64_t pause = interval - (uint64_t)clock_now() % interval;
    /*
     * A very short pause means that the thread woke slightly early, and has just taken the sample
     * that was due. Wait for the following interval instead.
     */
    if (pause < interval / 8)
        pause += interval;
    for (; pause < sampler->spent * (SHARE - 1); pause += interval)
        skipped++;
    if (skipped > sampler->skipped)
        log_info(AREA_AGENT,
                 "metrics are sampled every %.6g s: a sampling takes %.3f s of processor time",
                 (double)((skipped + 1) * interval) / (double)SECOND,
                 (double)sampler->spent / (double)SECOND);
    sampler->skipped = skipped;
    return pause;
}

static void run(void *arg)
{
    struct sampler *sampler = arg;
    background_enter(BACKGROUND_WORK); /* lower this thread's priority, so that commits go first */
    uv_mutex_lock(&sampler->lock);
    while (!sampler->ending) {
        uint64_t interval = sampler->interval;
        sampler->hurried = false;
        uv_mutex_unlock(&sampler->lock);
        stall_work_begin(THREAD);
        take_next(sampler, interval);
        stall_work_end();
        uv_mutex_lock(&sampler->lock);
        uint64_t until = uv_hrtime() + pause_of(sampler), now;
        while (!sampler->ending && !sampler->hurried && (now = uv_hrtime()) < until)
            uv_cond_timedwait(&sampler->wake, &sampler->lock, until - now);
    }
    uv_mutex_unlock(&sampler->lock);
}

static void wake(struct sampler *sampler, bool *why)
{
    uv_mutex_lock(&sampler->lock);
    *why = true;
    uv_cond_signal(&sampler->wake);
    uv_mutex_unlock(&sampler->lock);
}

struct sampler *sampler_start(struct agent *agent, uint32_t interval)
{
    struct sampler *sampler = xcalloc(1, sizeof(*sampler));
    sampler->agent = agent;
    sampler->interval = interval * SECOND;
    uv_mutex_init(&sampler->following);
    uv_mutex_init(&sampler->lock);
    uv_cond_init(&sampler->wake);
    uv_cond_init(&sampler->sampled);
    if (!uv_thread_create(&sampler->thread, run, sampler))
        return sampler;
    sampler_free(sampler);
    log_warning(AREA_AGENT, "metrics are not sampled: there is no memory, or no thread");
    return NULL;
}

void sampler_set_interval(struct sampler *sampler, uint32_t interval)
{
    if (!sampler || sampler->interval == interval * SECOND)
        return;
    uv_mutex_lock(&sampler->lock);
    sampler->interval = interval * SECOND;
    uv_mutex_unlock(&sampler->lock);
    sampler_hurry(sampler);
}

void sampler_hurry(struct sampler *sampler)
{
    if (sampler)
        wake(sampler, &sampler->hurried);
}

bool sampler_hangs(struct sampler *sampler)
{
    return sampler && stall_stands(THREAD);
}

void sampler_stop(struct sampler *sampler)
{
    if (!sampler)
        return;
    wake(sampler, &sampler->ending);
    uv_thread_join(&sampler->thread);
}

void sampler_free(struct sampler *sampler)
{
    if (!sampler)
        return;
    sample_unref(sampler->last);
    sample_unref(sampler->baseline);
    free(sampler->followers);
    uv_cond_destroy(&sampler->wake);
    uv_cond_destroy(&sampler->sampled);
    uv_mutex_destroy(&sampler->lock);
    uv_mutex_destroy(&sampler->following);
    free(sampler);
}

/* The callbacks that are notified of each sample. */

bool sampler_follow(struct sampler *sampler, sampler_fn function, void *arg)
{
    if (!sampler)
        return false;
    uv_mutex_lock(&sampler->following);
    ARRAY_APPEND(sampler->followers, sampler->follower_count, sampler->follower_room,
                 (struct follower){function, arg});
    uv_mutex_unlock(&sampler->following);
    return true;
}

void sampler_leave(struct sampler *sampler, sampler_fn function, void *arg)
{
    if (!sampler)
        return;
    uv_mutex_lock(&sampler->following);
    for (size_t i = 0; i < sampler->follower_count; i++) {
        struct follower *follower = &sampler->followers[i];
        if (follower->function != function || follower->arg != arg)
            continue;
        *follower = sampler->followers[--sampler->follower_count];
        break;
    }
    uv_mutex_unlock(&sampler->following);
}
