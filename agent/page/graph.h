/*
 * Draws the status page's small graphs as inline SVG.
 */
#ifndef NORIA_PAGE_GRAPH_H
#define NORIA_PAGE_GRAPH_H

#include "agent/page/html.h"
#include "view/chart.h"

/** The time that each graph covers, and the same for its caption. */
#define PAGE_GRAPH_SECONDS 10800
#define PAGE_GRAPH_SPAN "3 h"

/** A metric of a resource over time. */
struct page_graph {
    struct chart chart;
    double now; /**< The newest value. It is negative if the history has no current one. */
};

/** The source of the data for the status page's graphs. */
struct page_graphs {
    /**
     * Fill in the graph of one metric of a resource, and return false if it has no value.
     * @param kind The kind of resource, such as "virtual-server".
     * @param resource The resource's name, or "".
     */
    bool (*find)(void *arg, const char *kind, const char *resource, const char *metric,
                 struct page_graph *graph);
    void *arg;
};

/** What a graph measures. */
struct page_unit {
    bool octets;
    const char *suffix; /**< What follows a value, such as "/s". */
};

/** Append a graph with its time span and its peak. Append nothing if no value is above 0. */
void page_graph_draw(struct text *html, const struct chart *chart, struct page_unit unit);

#endif
