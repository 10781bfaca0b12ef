/*
 * Reads the history as small graphs for the status page. It is for one thread, which may block.
 */
#ifndef NORIA_METRICS_HISTORY_GRAPHS_H
#define NORIA_METRICS_HISTORY_GRAPHS_H

#include "agent/access/access.h"
#include "agent/metrics/history.h"
#include "agent/page/graph.h"

/** The state while the graphs of one page are read. */
struct history_graphs {
    struct page_graphs graphs; /**< The interface that the page's code uses. */
    struct history_client client;
    int64_t start, end;
    uint64_t until; /**< The deadline for all graphs of the page (uv_hrtime()). */
};

/**
 * Connect to the history to read graphs. @return false if no history is kept, or the user may not
 * read it.
 */
bool history_graphs_begin(struct agent *agent, const struct access *access,
                          struct history_graphs *graphs);

/** Close the connection. Call this even if history_graphs_begin() has returned false. */
void history_graphs_end(struct history_graphs *graphs);

#endif
