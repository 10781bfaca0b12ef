#include "agent/metrics/history_graphs.h"

#include <stdlib.h>
#include <string.h>

#include "agent/metrics/state.h"
#include "base/cleanup_tree.h"
#include "base/clock.h"

#define ANSWER_MS 3000
#define ALL_NS UINT64_C(5000000000) /* the time limit for all graphs of a page */
#define RESOLUTION 60               /* the seconds of a column */
#define SECOND INT64_C(1000000000)

/*
 * Parse the reply to a "read" request into a graph, and return whether it has a value. An interval
 * gets its value with the first sample after its end. So the last two intervals count as current.
 */
static bool read_values(const struct history_graphs *graphs, char *answer, struct page_graph *graph)
{
    char *rest;
    int64_t end = strtoll(answer, &answer, 10);
    const int64_t interval = strtoll(answer, &answer, 10);
    bool any = false;
    strtoll(answer, &answer, 10); /* skip the count */
    *graph = (struct page_graph){
        chart_new(graphs->start, PAGE_GRAPH_SECONDS, PAGE_GRAPH_SECONDS / RESOLUTION), .now = -1};
    for (char *word = strtok_r(answer, "\t ", &rest); word; word = strtok_r(NULL, " ", &rest)) {
        end += interval;
        if (*word == 'U')
            continue;
        const double value = strtod(word, NULL);
        chart_add(&graph->chart, end, interval, value);
        graph->now = end >= graphs->end - 2 * interval ? value : -1;
        any = true;
    }
    return any;
}

static bool find(void *arg, const char *kind, const char *resource, const char *metric,
                 struct page_graph *graph)
{
    struct history_graphs *graphs = arg;
    CLEANUP(text_free) struct text request = {0};
    CLEANUP(error_clear) struct error err = {0};
    char name[HISTORY_METRIC_SIZE];
    if (graphs->client.fd < 0 || uv_hrtime() > graphs->until)
        return false;
    text_printf(&request, "read\t%s\t", kind);
    history_add_resource(&request, resource);
    text_printf(&request, "\t%s\tAVERAGE\t%lld\t%lld\t%d", history_metric_name(metric, name),
                (long long)graphs->start, (long long)graphs->end, RESOLUTION);
    char *answer = history_client_ask(&graphs->client, request.data, &err);
    if (!answer && err.outcome != REFUSED)
        history_client_close(&graphs->client);
    return answer && read_values(graphs, answer, graph);
}

/* The graphs show the data of this rpc, so they need the same rights. */
static bool may_read(struct agent *agent, const struct access *access)
{
    AUTO_TREE struct lyd_node *rpc = NULL;
    return !lyd_new_path(NULL, agent->schema->ctx, "/noria-metrics-history:read-metrics-history",
                         NULL, 0, &rpc) &&
           access_executes(access, rpc) && metrics_are_readable(agent, access);
}

bool history_graphs_begin(struct agent *agent, const struct access *access,
                          struct history_graphs *graphs)
{
    CLEANUP(error_clear) struct error err = {0};
    *graphs = (struct history_graphs){.graphs = {.find = find, .arg = graphs},
                                      .client.fd = -1,
                                      .end = clock_now() / SECOND,
                                      .until = uv_hrtime() + ALL_NS};
    graphs->start = graphs->end - PAGE_GRAPH_SECONDS;
    return may_read(agent, access) &&
           history_client_open(agent, ANSWER_MS, &graphs->client, &err) == DONE;
}

void history_graphs_end(struct history_graphs *graphs)
{
    history_client_close(&graphs->client);
}
