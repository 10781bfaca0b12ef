/*
 * What crm_simulate(8) predicts for the steps of one commit, as one list. One thread at a time.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_FORECAST_H
#define NORIA_CLUSTER_PACEMAKER_FORECAST_H

#include "backends/cluster/model/engine.h"

/** A forecast. Zero-initialise it, and end it with forecast_clear(). */
struct forecast {
    struct lyd_node *results[2]; /**< Of the steps. Owned. */
    struct cluster_move *moves;  /**< Owned; their texts are in the results. */
    size_t count, room;
};

/** Add an action whose texts outlive the forecast. @return false for want of memory. */
bool forecast_add(struct forecast *forecast, struct cluster_move move);

/**
 * Add the actions of the first or second step. A stop and a later start become a restart or a move.
 * @param output The XML of crm_simulate.
 */
enum outcome forecast_read(struct forecast *forecast, const struct ly_ctx *context,
                           const char *output, struct error *err);

/** Free what it owns. */
void forecast_clear(struct forecast *forecast);

#endif
