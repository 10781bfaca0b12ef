/*
 * Reads and validates the configuration of thresholds on metrics. The functions are pure. Any
 * thread.
 */
#ifndef NORIA_METRICS_THRESHOLD_H
#define NORIA_METRICS_THRESHOLD_H

#include "agent/core/agent.h"
#include "agent/core/metric.h"

/** The path of the list of thresholds in the configuration. */
#define THRESHOLDS "/noria-metrics:metrics/threshold"

/** What raises the alarm: a value over the limit, a value under it, or no value at all. */
enum threshold_kind { THRESHOLD_OVER, THRESHOLD_UNDER, THRESHOLD_ABSENT };

/** A configured threshold. The strings are borrowed from its configuration entry. */
struct threshold {
    const char *name, *metric;
    const char *pattern; /**< A glob pattern that selects resources by name. */
    /**
     * The label that groups resources: each value of the label gets one alarm. "*" means one alarm
     * for all resources, and NULL means one alarm for each resource.
     */
    const char *together;
    enum threshold_kind kind;
    bool change; /**< Compare the value's change per second with the limit, not the value. */
    double limit, clear;
    /** How long the value must be beyond the limit before the alarm, in nanoseconds. */
    uint64_t patience;
    int severity; /**< enum alarm_severity */
};

/** Read a threshold from its node in the configuration. */
struct threshold threshold_read(const struct lyd_node *node);

/**
 * Return the column of a metric in a source, or -1 if the source has no such metric.
 * @param name The metric's name as in the YANG list "metric".
 */
int threshold_column(const struct metric_source *source, const char *name);

/** Refuse thresholds that can never work, such as those that name an unknown metric or label. */
enum outcome thresholds_check(struct agent *agent, const struct snapshot *running,
                              struct error *err);

#endif
