#include "agent/metrics/history_graphs.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"

#define ANSWER_MS 3000
#define ALL_NS UINT64_C(5000000000) /* the time limit for all graphs of a page */
#define PERIOD 10800                /* the seconds that a graph covers */
#define PERIOD_WORDS "up to 3 h"
#define RESOLUTION 60
#define VALUES_MOST 180 /* the most points in a graph; finer values are averaged */
#define SECOND INT64_C(1000000000)

/*
 * Parse the reply to a "read" request into a graph, averaging adjacent values so that at most
 * VALUES_MOST remain. Unknown values at the start are skipped, so that even a short history is
 * stretched over the graph's full width.
 */
static void read_values(char *answer, struct page_graph *graph)
{
    char *rest;
    strtoll(answer, &answer, 10); /* skip the start time */
    strtoll(answer, &answer, 10); /* skip the resolution */
    size_t count = strtoull(answer, &answer, 10);
    char *word = strtok_r(answer, "\t ", &rest);
    for (; count && word && *word == 'U'; count--)
        word = strtok_r(NULL, " ", &rest);
    const size_t each = (count + VALUES_MOST - 1) / VALUES_MOST;
    *graph = (struct page_graph){0};
    for (size_t i = 0; i < count && word;) {
        double sum = 0;
        size_t known = 0;
        for (size_t k = 0; k < each && i < count && word; k++, i++) {
            if (*word != 'U') {
                sum += strtod(word, NULL);
                known++;
            }
            word = strtok_r(NULL, " ", &rest);
        }
        graph->values[graph->count++] = known ? sum / (double)known : (double)NAN;
    }
    if (graph->count && isnan(graph->values[graph->count - 1]))
        graph->count--; /* The last interval has not ended yet. */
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
    if (answer)
        read_values(answer, graph);
    else if (err.outcome != REFUSED)
        history_client_close(&graphs->client);
    return answer != NULL;
}

bool history_graphs_begin(struct agent *agent, struct history_graphs *graphs)
{
    CLEANUP(error_clear) struct error err = {0};
    *graphs =
        (struct history_graphs){.graphs = {.find = find, .arg = graphs, .period = PERIOD_WORDS},
                                .end = clock_now() / SECOND,
                                .until = uv_hrtime() + ALL_NS};
    graphs->start = graphs->end - PERIOD;
    return history_client_open(agent, ANSWER_MS, &graphs->client, &err) == DONE;
}

void history_graphs_end(struct history_graphs *graphs)
{
    history_client_close(&graphs->client);
}
