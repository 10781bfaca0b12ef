/*
 * A metric's history as columns of equal time, for 'noria graph' and the status page. The functions
 * are pure. Any thread.
 */
#ifndef NORIA_VIEW_CHART_H
#define NORIA_VIEW_CHART_H

#include "view/format.h"

#define CHART_COLUMNS_MAX 400

/** A chart. Times are in seconds since 1970 UTC. */
struct chart {
    int64_t start, seconds;
    int width;
    double values[CHART_COLUMNS_MAX]; /**< One for each column. A negative value means unknown. */
    double peak;
};

/** Return a chart without values. `width` is at most CHART_COLUMNS_MAX. */
struct chart chart_new(int64_t start, int64_t seconds, int width);

/** Add the value of the interval that ends at `end`. A column keeps its highest value. */
void chart_add(struct chart *chart, int64_t end, int64_t interval, double value);

/** Format a value for a chart's scale: "0.25", "12.3k" or, for bytes, "1.5 MiB". */
struct format chart_label(double value, bool octets);

#endif
