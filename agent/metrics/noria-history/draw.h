/*
 * Graphs, drawn by RRDtool's library. One thread.
 */
#ifndef NORIA_HISTORY_DRAW_H
#define NORIA_HISTORY_DRAW_H

#include "agent/metrics/noria-history/store.h"
#include "base/text.h"

/** The maximum number of lines in a graph. */
#define LINES_MAX 8

/** One plotted line of a graph. The strings are borrowed. */
struct line {
    const char *kind, *resource, *metric, *legend;
};

/** A graph. Strings are borrowed. */
struct drawing {
    const char *format; /**< "PNG" or "SVG". */
    unsigned width, height;
    time_t start, end;
    const char *title, *unit;
    bool octets; /**< The values are bytes, so they are scaled by 1024. */
    size_t count;
    struct line lines[LINES_MAX];
};

/**
 * Draw a graph.
 * @param[out] image Gets the contents of the image file.
 * @return NULL on success, or else an error message.
 */
const char *draw(struct store *store, const struct drawing *drawing, struct text *image);

#endif
