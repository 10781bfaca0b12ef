#include "agent/page/graph.h"

#include <math.h>

#define WIDTH 160.0
#define HEIGHT 32.0
#define MARGIN 1.5 /* so that the line is not clipped at the top or bottom */

/* Return the larger number, or the first if the second is NaN. */
static double larger(double first, double second)
{
    return second > first ? second : first;
}

double page_graph_last(const struct page_graph *graph)
{
    for (size_t i = graph->count; i; i--)
        if (!isnan(graph->values[i - 1]))
            return graph->values[i - 1];
    return NAN;
}

double page_graph_most(const struct page_graph *graph)
{
    double most = 0;
    for (size_t i = 0; i < graph->count; i++)
        most = larger(most, graph->values[i]);
    return most;
}

/* The coordinates of a value in the graph. */
struct place {
    double x, y;
};

static struct place place_of(const struct page_graph *graph, size_t i, double top)
{
    double room = HEIGHT - 2 * MARGIN;
    return (struct place){graph->count > 1 ? WIDTH * (double)i / (double)(graph->count - 1) : WIDTH,
                          HEIGHT - MARGIN -
                              (top > 0 ? room * larger(0, graph->values[i]) / top : 0)};
}

/*
 * Write an SVG path through all values, with gaps where values are unknown.
 * @param filled Outline the area down to the baseline, instead of drawing a line.
 */
static void add_path(struct text *html, const struct page_graph *graph, double top, bool filled)
{
    bool open = false;
    for (size_t i = 0; i <= graph->count; i++) {
        bool known = i < graph->count && !isnan(graph->values[i]);
        struct place place = place_of(graph, i < graph->count ? i : i - 1, top);
        if (known && !open && filled)
            text_printf(html, "M%.1f %gV%.1f", place.x, HEIGHT, place.y);
        else if (known)
            text_printf(html, "%c%.1f %.1f", open ? 'L' : 'M', place.x, place.y);
        else if (open && filled)
            text_printf(html, "V%gZ", HEIGHT);
        open = known;
    }
}

static bool has_line(const struct page_graph *graph)
{
    for (size_t i = 1; i < graph->count; i++)
        if (!isnan(graph->values[i - 1]) && !isnan(graph->values[i]))
            return true;
    return false;
}

void page_graph_draw(struct text *html, const struct page_graph *graph, const char *label,
                     double least)
{
    double top = larger(page_graph_most(graph), least);
    if (!has_line(graph))
        return;
    html_put(html,
             "<svg class=\"graph\" viewBox=\"0 0 160 32\" preserveAspectRatio=\"none\" "
             "role=\"img\" aria-label=\"%s\"><path class=\"area\" d=\"",
             label);
    add_path(html, graph, top, true);
    text_add_string(html, "\"/><path class=\"line\" d=\"");
    add_path(html, graph, top, false);
    text_add_string(html, "\"/></svg>");
}
