/*
 * Small graphs of the page, as SVG in its text.
 */
#ifndef NORIA_PAGE_GRAPH_H
#define NORIA_PAGE_GRAPH_H

#include <stdbool.h>
#include <stddef.h>

#include "agent/page/html.h"

/** Values that a graph has at most. */
#define PAGE_GRAPH_MOST 400

/** A metric of a resource over time. */
struct page_graph {
    size_t count;
    double values[PAGE_GRAPH_MOST]; /**< The oldest first; not a number: nothing is known. */
};

/** Where graphs come from. */
struct page_graphs {
    /**
     * @param kind Kind of resource, as "virtual-server". @param resource Its name, or "".
     * @return false: there is none.
     */
    bool (*find)(void *arg, const char *kind, const char *resource, const char *metric,
                 struct page_graph *graph);
    void *arg;
    const char *period; /**< Of all graphs: "last day". */
};

/** The last value that is known; not a number: none is. */
double page_graph_last(const struct page_graph *graph);

/** The largest value; 0 if none is known. */
double page_graph_most(const struct page_graph *graph);

/**
 * Draw a graph; nothing if it has no two values in a row.
 * @param label Text for screen readers, which says what the graph shows.
 * @param least The value that reaches the top, if none is larger; 0: the largest one does.
 */
void page_graph_draw(struct text *html, const struct page_graph *graph, const char *label,
                     double least);

#endif
