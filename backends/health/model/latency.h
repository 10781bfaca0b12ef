/*
 * A compact histogram of a check's latencies. The functions are pure. Any thread.
 *
 * The buckets ("classes") are logarithmic, four for each doubling, from 32 microseconds to over a
 * minute. When a bucket is full, all counts are halved, so old samples count less and less.
 */
#ifndef NORIA_HEALTH_LATENCY_H
#define NORIA_HEALTH_LATENCY_H

#include <stdint.h>

/** The number of histogram buckets. */
#define LATENCY_CLASSES 88

/** The latency statistics of one check. Initialise them with {0}. */
struct latency {
    uint32_t last, average; /**< In microseconds. The average covers the last few runs. */
    uint32_t least, most;   /**< Microseconds. */
    uint16_t classes[LATENCY_CLASSES];
};

/** Record a latency. 0 microseconds count as 1. */
void latency_note(struct latency *latency, uint64_t microseconds);

/** The combined latencies of several checks. Initialise them with {0}. */
struct latency_sum {
    uint32_t least, most; /**< Microseconds. */
    uint64_t classes[LATENCY_CLASSES];
};

/** Add the latencies of one check to a sum. NULL stands for none, here and below. */
void latency_sum_add(struct latency_sum *sum, const struct latency *latency);

/** Like latency_percentile(), for the combined latencies. */
uint32_t latency_sum_percentile(const struct latency_sum *sum, unsigned share);

/**
 * Return a percentile of a check's latencies.
 * @param share The percentile, such as 50 for the median.
 * @return Microseconds, accurate to within 25%, or 0 if there are no samples.
 */
uint32_t latency_percentile(const struct latency *latency, unsigned share);

#endif
