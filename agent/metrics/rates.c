#include "agent/metrics/rates.h"

#define SECOND 1e9

static double rate_of(const struct metric_source *source, size_t column, double before,
                      double value, double seconds)
{
    double wraps = source->wraps ? source->wraps[column] : 0;
    if (value < before && before < wraps && value + wraps - before < wraps / 2)
        value += wraps;
    return value >= before ? (value - before) / seconds : METRIC_ABSENT;
}

/*
 * Set the counters' rates for one resource (`row`).
 * @param seconds The time between the samples, or 0 to copy the earlier rates.
 */
static void set_row(struct sampled_source *sampled, size_t row, const struct sampled_source *before,
                    size_t old, double seconds)
{
    const struct metric_source *source = sampled->source;
    double *rates = sampled->rates + row * sampled->width;
    for (size_t i = 0; i < sampled->width; i++) {
        if (old == NO_RESOURCE || source->metrics[i].kind != METRIC_COUNTER)
            rates[i] = METRIC_ABSENT;
        else if (seconds > 0)
            rates[i] = rate_of(source, i, sampled_value(before, old, i),
                               sampled_value(sampled, row, i), seconds);
        else
            rates[i] = sampled_rate(before, old, i);
    }
}

static void set_source(struct sampled_source *sampled, const struct sampled_source *before,
                       double seconds)
{
    bool same = before && before->names == sampled->names;
    AUTO_FREE size_t *old =
        before && !same ? resource_names_find(sampled->names, before->names) : NULL;
    sampled->rates = xreallocarray(NULL, sampled->names->count * sampled->width, sizeof(double));
    for (size_t i = 0; i < sampled->names->count; i++)
        set_row(sampled, i, before, same ? i : old ? old[i] : NO_RESOURCE, seconds);
}

static void set_all(struct sample *sample, const struct sample *before, double seconds)
{
    for (size_t i = 0; i < sample->count; i++)
        set_source(&sample->sources[i], before ? &before->sources[i] : NULL, seconds);
}

void rates_make(struct sample *sample, const struct sample *before)
{
    set_all(sample, before, (double)(sample->moment - before->moment) / SECOND);
}

void rates_keep(struct sample *sample, const struct sample *before)
{
    set_all(sample, before, 0);
}
