#include "backends/cluster/pacemaker/forecast.h"

#include <stdlib.h>
#include <string.h>

#include "backends/cluster/pacemaker/document.h"
#include "base/array.h"
#include "base/string_match.h"

void forecast_add(struct forecast *forecast, struct cluster_move move)
{
    ARRAY_APPEND(forecast->moves, forecast->count, forecast->room, move);
}

/*
 * Parse one action from crm_simulate's output. The result's 'action' is NULL if nothing would
 * happen.
 */
static struct cluster_move read_move(const struct lyd_node *element)
{
    const char *node = document_attribute(element, "node");
    const char *task = document_attribute(element, "task");
    struct cluster_move move = {.resource = document_attribute(element, "resource"),
                                .action = document_attribute(element, "action"),
                                .from = document_attribute(element, "source"),
                                .to = document_attribute(element, "dest")};
    /* "Fence (on)" is unfencing, which lets a node use its disks again. */
    if (task && starts_with(task, "Fence") && !strstr(task, "(on)"))
        return (struct cluster_move){.action = "fence", .from = node};
    if (!move.resource || !move.action || document_says(element, "blocked"))
        return (struct cluster_move){0};
    const char **place = strcmp(move.action, "stop") ? &move.to : &move.from;
    if (!*place)
        *place = node;
    return move;
}

/*
 * Return whether a stop and a start concern the same resource instance. Each run of crm_simulate
 * renumbers the instances of a clone, so they are matched by node instead of by number.
 */
static bool is_stop_before(const struct cluster_move *stop, const struct cluster_move *start)
{
    const size_t length = strcspn(start->resource, ":");
    return !strcmp(stop->action, "stop") && stop->from && start->to &&
           !strncmp(stop->resource, start->resource, length + 1) &&
           (!start->resource[length] || !strcmp(stop->from, start->to));
}

/*
 * If `move` is a start, merge it with a matching stop into a restart or a move. Only the actions at
 * indexes below `earlier` are searched.
 * @return Whether a matching stop was found.
 */
static bool join(struct forecast *forecast, size_t earlier, const struct cluster_move *move)
{
    for (size_t i = 0; i < earlier && move->resource && !strcmp(move->action, "start"); i++) {
        struct cluster_move *stop = &forecast->moves[i];
        if (!is_stop_before(stop, move))
            continue;
        stop->action = strcmp(stop->from, move->to) ? "move" : "restart";
        stop->to = move->to;
        return true;
    }
    return false;
}

/*
 * Add the missing stop actions for a resource that is active on several nodes. pacemaker stops the
 * resource on all of these nodes, but crm_simulate's restart or move action names only one of them.
 */
static void add_other_stops(struct forecast *forecast, size_t first,
                            const struct lyd_node *resource)
{
    const char *name = document_attribute(resource, "id");
    for (size_t i = first; name && i < forecast->count; i++) {
        const struct cluster_move move = forecast->moves[i];
        if (!move.resource || strcmp(move.resource, name) != 0 || !strcmp(move.action, "stop"))
            continue;
        DOCUMENT_EACH(child, resource) {
            const char *node = document_attribute(child, "name");
            const struct cluster_move stop = {.resource = name, .action = "stop", .from = node};
            if (node && !same_string(move.from ? move.from : move.to, node))
                forecast_add(forecast, stop);
        }
    }
}

static void walk_status(struct forecast *forecast, size_t first, const struct lyd_node *element)
{
    if (document_number(element, "nodes_running_on") > 1)
        add_other_stops(forecast, first, element);
    else
        DOCUMENT_EACH(child, element)
            walk_status(forecast, first, child);
}

enum outcome forecast_read(struct forecast *forecast, const struct ly_ctx *context,
                           const char *output, struct error *err)
{
    const size_t earlier = forecast->count;
    struct lyd_node *result = document_parse(context, output);
    if (!result)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read the answer of crm_simulate.");
    forecast->results[forecast->results[0] ? 1 : 0] = result;
    DOCUMENT_EACH(child, document_child(result, "actions")) {
        const struct cluster_move move = read_move(child);
        if (move.action && !join(forecast, earlier, &move))
            forecast_add(forecast, move);
    }
    walk_status(forecast, earlier, document_child(result, "cluster_status"));
    return DONE;
}

void forecast_clear(struct forecast *forecast)
{
    lyd_free_all(forecast->results[0]);
    lyd_free_all(forecast->results[1]);
    free(forecast->moves);
}
