/*
 * The sampler: the last values of all metrics, taken at aligned intervals.
 *
 * A thread of its own reads all sources, so that neither the core thread nor a reader waits for the
 * kernel. What it makes is a struct sample: constant, counted by reference, and the same for all
 * readers (OpenMetrics, thresholds, history). A sampling that takes much processor time is
 * done less often: the thread takes a twentieth of a processor at most.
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
        *names;     /**< The same pointer as before while no resource comes or goes. */
    size_t width;   /**< How many metrics the source has. */
    bool partial;   /**< Some resources are there and have no row (struct metric_table). */
    double *values; /**< Row after row; METRIC_ABSENT where there is none. Owned. */
    double *rates;  /**< The same for counters, a second. Owned. */
};

/** One sampling. Constant. */
struct sample {
    atomic_uint refs;
    int64_t time;    /**< When it was begun, in nanoseconds since 1970 UTC. */
    uint64_t moment; /**< The same as uv_hrtime() has it, which no change of the clock touches. */
    bool apart;      /**< Not close behind another one: it shows how fast values change. */
    bool whole;      /**< false: nothing reads samples, so costly sources have no rows. */
    size_t count;    /**< How many sources: the same in all samples, in the same order. */
    struct sampled_source *sources;
};

/** The sampler of an agent. */
struct sampler;

/**
 * Begin to sample: at once, and then whenever the clock is at a multiple of the interval. Core
 * thread, when all backends have started.
 * @param interval In seconds.
 * @return NULL, with a word in the log: it cannot.
 */
struct sampler *sampler_start(struct agent *agent, uint32_t interval);

/** Sample at another interval from now on. Core thread. NULL is legal, as it is below. */
void sampler_set_interval(struct sampler *sampler, uint32_t interval);

/** Sample soon, too: the configuration of metrics has changed. Any thread. */
void sampler_hurry(struct sampler *sampler);

/** Whether a sampling does not end, as a disk does not answer: the last sample is old. Any thread.
 */
bool sampler_hangs(struct sampler *sampler);

/** End, and wait for a sampling under way; the last sample stays. Core thread. */
void sampler_stop(struct sampler *sampler);

/** Free it, when no thread asks for samples any more. After sampler_stop(). */
void sampler_free(struct sampler *sampler);

/**
 * The last sample, to be given back. If it is not whole, the next one is waited for, a second at
 * most. Any thread but the core's.
 * @return NULL: there is no whole sample yet.
 */
struct sample *sampler_last(struct sampler *sampler);

/** Keep a sample for longer. @return sample. */
struct sample *sample_ref(struct sample *sample);

/** Give a sample back; NULL is legal. */
void sample_unref(struct sample *sample);

/**
 * What is told of each sampling, after it: on the sampler's thread, which waits meanwhile. The
 * sample is borrowed; sample_ref() keeps it. Most samples are an interval after the one before, and
 * one after sampler_hurry() is not.
 * @param running The configuration that the sample was taken with, which may have changed since.
 *        Borrowed.
 */
typedef void (*sampler_fn)(void *arg, struct sample *sample, const struct snapshot *running);

/** Be told. Core thread. @return false for want of memory. */
bool sampler_follow(struct sampler *sampler, sampler_fn function, void *arg);

/** Be told no more; a call under way is waited for. Core thread. */
void sampler_leave(struct sampler *sampler, sampler_fn function, void *arg);

/** The value of a metric of a resource, or METRIC_ABSENT. */
static inline double sampled_value(const struct sampled_source *sampled, size_t row, size_t column)
{
    return sampled->values[row * sampled->width + column];
}

/**
 * How much a counter grew a second since the sampling before. METRIC_ABSENT for what is no counter,
 * is new, or was begun anew since then. Between two samplings that are close together, rates stay.
 */
static inline double sampled_rate(const struct sampled_source *sampled, size_t row, size_t column)
{
    return sampled->rates[row * sampled->width + column];
}

#endif
