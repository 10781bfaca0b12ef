/*
 * The sampler keeps the latest values of all metrics, which it reads at intervals aligned to the
 * clock.
 *
 * A thread of its own reads all sources, so that neither the core thread nor a reader waits for the
 * kernel. The result is a struct sample, which is constant, reference-counted, and shared by all
 * readers (OpenMetrics, thresholds, history). If sampling takes much processor time, it is done
 * less often: the thread uses at most a twentieth of a processor.
 *
 *     struct sample *sample = sampler_last(agent->sampler);
 *     for (size_t i = 0; sample && i < sample->count; i++) {
 *         const struct sampled_source *sampled = &sample->sources[i];
 *         for (size_t row = 0; row < sampled->names->count; row++)
 *             for (size_t column = 0; column < sampled->width; column++)
 *                 use(&sampled->source->metrics[column], resource_name(sampled->names, row),
 *                     sampled_value(sampled, row, column), sampled_rate(sampled, row, column));
 *     }
 *     sample_unref(sample);
 */
#ifndef NORIA_METRICS_SAMPLER_H
#define NORIA_METRICS_SAMPLER_H

#include "agent/core/agent.h"
#include "agent/metrics/names.h"

/** The values of a source: a row for each resource, a column for each metric. */
struct sampled_source {
    const struct metric_source *source;
    struct resource_names
        *names;     /**< Shared with the previous sample if the resources are unchanged. */
    size_t width;   /**< How many metrics the source has. */
    bool partial;   /**< Some resources may exist but have no row (see struct metric_table). */
    double *values; /**< Row by row; METRIC_ABSENT marks a missing value. Owned. */
    double *rates;  /**< The counters' rates per second, laid out like 'values'. Owned. */
};

/** The values of all metrics from one sampling. Constant. */
struct sample {
    atomic_uint refs;
    int64_t time; /**< When the sampling began, in nanoseconds since 1970 UTC. */
    /** When the sampling began, from uv_hrtime(), which changes of the clock do not affect. */
    uint64_t moment;
    /** True if enough time has passed since the previous sample to compute meaningful rates. */
    bool apart;
    /**
     * True if all sources were read. If false, the expensive sources (metric_source.costly) were
     * skipped, because nothing is configured to use them.
     */
    bool whole;
    /** The number of sources. All samples have the same sources in the same order. */
    size_t count;
    struct sampled_source *sources;
};

/** The sampler of an agent. */
struct sampler;

/**
 * Start sampling: at once, and then whenever the clock is at a multiple of the interval. Core
 * thread. Call it after all backends have started.
 * @param interval In seconds.
 * @return NULL on failure, which is logged.
 */
struct sampler *sampler_start(struct agent *agent, uint32_t interval);

/**
 * Change the sampling interval. Core thread. Here and in the following functions, 'sampler' may be
 * NULL.
 */
void sampler_set_interval(struct sampler *sampler, uint32_t interval);

/**
 * Take an extra sample soon, for example because the configuration of metrics has changed. Any
 * thread.
 */
void sampler_hurry(struct sampler *sampler);

/**
 * Whether a sampling is stuck, for example on a disk that does not answer. The last sample is then
 * out of date. Any thread.
 */
bool sampler_hangs(struct sampler *sampler);

/**
 * Stop sampling, and wait for a sampling in progress. The last sample stays available. Core thread.
 */
void sampler_stop(struct sampler *sampler);

/** Free the sampler. Call it after sampler_stop(), once no thread asks for samples any more. */
void sampler_free(struct sampler *sampler);

/**
 * Return a reference to the last sample, which the caller releases. If the expensive sources were
 * skipped in that sample (`whole` is false), wait up to a second for the next sample. Any thread
 * except the core thread.
 * @return NULL if there is no complete sample yet.
 */
struct sample *sampler_last(struct sampler *sampler);

/** Take another reference to a sample, and return the sample. */
struct sample *sample_ref(struct sample *sample);

/** Release a reference. The argument may be NULL. */
void sample_unref(struct sample *sample);

/**
 * A callback that runs on the sampler's thread after each sampling. The next sampling waits until
 * it returns. The sample is borrowed; use sample_ref() to keep it. Calls normally come one interval
 * apart, but sampler_hurry() can cause extra calls in between.
 * @param running The configuration with which the sample was taken; the running one may have
 *     changed since. Borrowed.
 */
typedef void (*sampler_fn)(void *arg, struct sample *sample, const struct snapshot *running);

/** Register a callback for each new sample. Core thread. @return false if there is no sampler. */
bool sampler_follow(struct sampler *sampler, sampler_fn function, void *arg);

/** Unregister a callback, and wait for any call of it in progress. Core thread. */
void sampler_leave(struct sampler *sampler, sampler_fn function, void *arg);

/** The value of a metric of a resource, or METRIC_ABSENT. */
static inline double sampled_value(const struct sampled_source *sampled, size_t row, size_t column)
{
    return sampled->values[row * sampled->width + column];
}

/**
 * Return a counter's growth per second since the previous sampling. The result is METRIC_ABSENT if
 * the metric is not a counter, is new, or was reset meanwhile. A sample taken very soon after
 * another keeps the earlier rates.
 */
static inline double sampled_rate(const struct sampled_source *sampled, size_t row, size_t column)
{
    return sampled->rates[row * sampled->width + column];
}

#endif
