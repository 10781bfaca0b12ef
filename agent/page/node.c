/*
 * The status page's section about the node itself: tiles that each show a figure and its graph.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/page/page.h"
#include "base/cleanup_tree.h"
#include "view/data.h"

#define INTERFACES_MOST 4
#define FULL 0.9 /* a file system fuller than this fraction gets a warning */

/* A box with a figure. */
struct tile {
    const char *title, *figure, *about;
    bool warns;
};

/* Open a tile. The caller may add a graph before end_tile(). */
static void begin_tile(struct page_writer *page, struct tile tile)
{
    if (!page->tiles++) {
        page_begin_section(page, "node", "This node", NULL);
        text_add_string(&page->body, "<dl>");
    }
    html_put(&page->body,
             "<div class=\"tile %s\"><dt>%s</dt><dd><span class=\"figure\">%s</span> "
             "<span class=\"where\">%s</span>",
             page_class(tile.warns ? TONE_WARNING : TONE_WELL), tile.title, tile.figure,
             tile.about);
}

static void end_tile(struct page_writer *page)
{
    text_add_string(&page->body, "</dd></div>");
}

/* Return a metric's value for the resource of another metric's sample, or -1 if it has none. */
static double value_for(const struct lyd_node *metrics, const struct lyd_node *sample)
{
    struct lyd_node *own = NULL;
    if (sample)
        lyd_find_sibling_first(lyd_child(data_find(metrics, "metric")), sample, &own);
    return data_find(own, "number") ? strtod(data_text(own, "number"), NULL) : -1;
}

/* Return the value of a metric that has one resource, or -1. */
static double read_value(const struct page_writer *page, const char *name)
{
    AUTO_TREE struct lyd_node *metrics = page_state_read_metric(page->state, name);
    return value_for(metrics, data_find(metrics, "metric/sample"));
}

static void put_load(struct page_writer *page)
{
    const double load = read_value(page, "node-load1"), count = read_value(page, "node-processors");
    if (load < 0)
        return;
    const struct shown about = show("on %g processor%s", count, count > 1 ? "s" : "");
    begin_tile(
        page, (struct tile){"Load", show("%.2f", load).text, .about = count > 0 ? about.text : ""});
    page_put_graph(page, "node", "", "load1", (struct page_unit){0});
    end_tile(page);
}

static void put_memory(struct page_writer *page)
{
    const double total = read_value(page, "node-memory-total-bytes");
    const double left = read_value(page, "node-memory-available-bytes");
    if (total <= 0 || left < 0)
        return;
    const struct shown about =
        show("%s of %s", chart_label(left, true).text, chart_label(total, true).text);
    begin_tile(page, (struct tile){"Memory free", show("%.0f %%", 100 * left / total).text,
                                   .about = about.text});
    page_put_graph(page, "node-memory", "", "available-bytes", (struct page_unit){.octets = true});
    end_tile(page);
}

/* Write the tile for the fullest writable file system. */
static void put_disk(struct page_writer *page)
{
    const struct page_state *state = page->state;
    AUTO_TREE struct lyd_node *sizes = page_state_read_metric(state, "node-file-system-size-bytes");
    AUTO_TREE struct lyd_node *rooms =
        page_state_read_metric(state, "node-file-system-available-bytes");
    AUTO_TREE struct lyd_node *locks = page_state_read_metric(state, "node-file-system-read-only");
    const struct lyd_node *fullest = NULL;
    double most = -1;
    DATA_FOR(sizes, "metric/sample", disk) {
        const double size = value_for(sizes, disk), left = value_for(rooms, disk);
        if (size <= 0 || left < 0 || value_for(locks, disk) > 0 || 1 - left / size <= most)
            continue;
        most = 1 - left / size;
        fullest = disk;
    }
    if (!fullest)
        return;
    const struct shown about = show("%.120s, %s free", data_text(fullest, "resource"),
                                    chart_label(value_for(rooms, fullest), true).text);
    begin_tile(page, (struct tile){"Fullest disk", show("%.0f %%", 100 * most).text, about.text,
                                   most > FULL});
    end_tile(page);
}

/*
 * Write the tile with one rate of an interface, and return whether there was data. The rate comes
 * from the history, because the live metrics are only counters.
 */
static bool put_traffic(struct page_writer *page, const char *interface, const char *direction)
{
    struct page_graph graph;
    if (!page->graphs->find(page->graphs->arg, "node-interface", interface,
                            show("%s-bytes", direction).text, &graph))
        return false;
    const bool known = graph.now >= 0;
    const struct shown rate = show("%s/s", chart_label(known ? graph.now : 0, true).text);
    begin_tile(page, (struct tile){
                         show("%s %s", interface, direction).text, known ? rate.text : "unknown",
                         .about = known ? "recent average" : "the history has no current value"});
    page_graph_draw(&page->body, &graph.chart, (struct page_unit){true, "/s"});
    end_tile(page);
    return true;
}

static void put_interfaces(struct page_writer *page)
{
    AUTO_TREE struct lyd_node *links = page_state_read_metric(page->state, "node-interface-up");
    size_t shown = 0;
    DATA_FOR(links, "metric/sample", link) {
        const char *name = data_text(link, "resource");
        if (shown == INTERFACES_MOST || !strcmp(name, "lo") || value_for(links, link) <= 0)
            continue;
        shown += put_traffic(page, name, "received");
        put_traffic(page, name, "sent");
    }
}

void page_put_node(struct page_writer *page)
{
    put_load(page);
    put_memory(page);
    put_disk(page);
    if (page->graphs)
        put_interfaces(page);
    if (page->tiles)
        text_add_string(&page->body, "</dl></section>");
}
