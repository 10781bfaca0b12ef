/*
 * Graphs, drawn by RRDtool's library. One thread.
 */
#ifndef NORIA_HISTORY_DRAW_H
#define NORIA_HISTORY_DRAW_H

#include "agent/metrics/noria-history/store.h"
#include "base/text.h"

/** Lines in a graph at most. */
#define LINES_MAX 8

/** A line. Strings are borrowed. */
struct line {
    const char *kind, *resource, *metric, *legend;
};

/** A graph. Strings are borrowed. */
struct drawing {
    const char *format; /**< "PNG" or "SVG". */
    unsigned width, height;
    time_t start, end;
    const char *title, *unit;
    bool octets; /**< Units are multiples of 1024. */
    size_t count;
    struct line lines[LINES_MAX];
};

/** Draw. @param[out] image The file's content. @return NULL, or what is wrong. */
const char *draw(struct store *store, const struct drawing *drawing, struct text *image);

#endif
