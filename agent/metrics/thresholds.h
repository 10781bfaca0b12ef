/*
 * Thresholds raise an alarm for each resource whose metric stays beyond a limit for some time, or
 * one alarm for all resources that share a label.
 *
 * The thresholds are evaluated on the sampler's thread for each new sample, using the configuration
 * with which that sample was taken.
 */
#ifndef NORIA_METRICS_THRESHOLDS_H
#define NORIA_METRICS_THRESHOLDS_H

#include "agent/core/agent.h"

/** The state that is kept between samples to evaluate the thresholds. */
struct thresholds;

/**
 * Start evaluating thresholds. Call it after the sampler has started. Core thread.
 * @return NULL on failure, which is logged.
 */
struct thresholds *thresholds_start(struct agent *agent);

/**
 * Stop evaluating thresholds; their alarms stay active. Call it before the sampler stops. The
 * argument may be NULL. Core thread.
 */
void thresholds_stop(struct thresholds *thresholds);

#endif
