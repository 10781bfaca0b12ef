#include "agent/page/graph.h"

#define HEIGHT 32.0
#define MARGIN 1.5 /* so that the line is not clipped at the top or bottom */

/*
 * Write an SVG path through all values, with gaps where values are unknown. A column is 1 wide.
 * @param filled Outline the area down to the baseline, instead of drawing a line.
 */
static void add_path(struct text *html, const struct chart *chart, bool filled)
{
    bool open = false;
    for (int i = 0; i <= chart->width; i++) {
        const bool known = i < chart->width && chart->values[i] >= 0;
        const double y =
            known ? HEIGHT - MARGIN - (HEIGHT - 2 * MARGIN) * chart->values[i] / chart->peak : 0;
        if (known && !open && filled)
            text_printf(html, "M%d %gV%.1f", i, HEIGHT, y);
        else if (known)
            text_printf(html, "%c%d %.1f", open ? 'L' : 'M', i, y);
        else if (open)
            text_printf(html, filled ? "h1V%gZ" : "h1", HEIGHT);
        open = known;
    }
}

void page_graph_draw(struct text *html, const struct chart *chart, struct page_unit unit)
{
    if (chart->peak <= 0)
        return;
    text_printf(html,
                "<figure><svg class=\"graph\" viewBox=\"0 0 %d %g\" preserveAspectRatio=\"none\" "
                "aria-hidden=\"true\"><path class=\"area\" d=\"",
                chart->width, HEIGHT);
    add_path(html, chart, true);
    text_add_string(html, "\"/><path class=\"line\" d=\"");
    add_path(html, chart, false);
    html_put(html,
             "\"/></svg><figcaption><span>last " PAGE_GRAPH_SPAN "</span> <span>peak %s%s</span>"
             "</figcaption></figure>",
             chart_label(chart->peak, unit.octets).text, unit.suffix);
}
