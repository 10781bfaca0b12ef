/*
 * Rates of counters, from two samples. On the sampler's thread.
 */
#ifndef NORIA_METRICS_RATES_H
#define NORIA_METRICS_RATES_H

#include "agent/metrics/sampler.h"

/**
 * Set the rates of a new sample, from the growth of its counters since an earlier sample. A counter
 * that has decreased has wrapped, if its source gives a wrap value. Otherwise the counter was
 * reset, and it gets no rate, so that a restart causes no spike.
 */
void rates_make(struct sample *sample, const struct sample *before);

/**
 * Copy the rates of an earlier sample into a new sample. If 'before' is NULL, all rates are absent.
 */
void rates_keep(struct sample *sample, const struct sample *before);

#endif
