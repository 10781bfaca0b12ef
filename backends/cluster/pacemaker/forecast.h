/*
 * Collects the resource actions that crm_simulate(8) predicts for a commit. A commit may change the
 * CIB in two steps, and the actions of both go into one list. Only one thread may use a list at a
 * time.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_FORECAST_H
#define NORIA_CLUSTER_PACEMAKER_FORECAST_H

#include "backends/cluster/model/engine.h"

/** A list of predicted actions. Zero-initialise it, and free it with forecast_clear(). */
struct forecast {
    /** The parsed output of crm_simulate for each step. The struct owns it. */
    struct lyd_node *results[2];
    struct cluster_move *moves; /**< The struct owns the array. The strings point into 'results'. */
    size_t count, room;
};

/** Add an action. Its strings must outlive the forecast. */
void forecast_add(struct forecast *forecast, struct cluster_move move);

/**
 * Add the actions that crm_simulate predicts for one CIB update. A commit has at most two updates,
 * so call this at most twice. A stop in the first update and a start in the second are merged into
 * a restart or a move.
 * @param output The XML output of crm_simulate.
 */
enum outcome forecast_read(struct forecast *forecast, const struct ly_ctx *context,
                           const char *output, struct error *err);

/** Free the contents of a forecast. */
void forecast_clear(struct forecast *forecast);

#endif
