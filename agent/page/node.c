/*
 * The status page's section about the node itself: tiles that each show a figure and its graph.
 */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/metric.h"
#include "agent/node/metrics.h"
#include "agent/page/page.h"

#define INTERFACES_MOST 4
#define FULL 0.9 /* a file system fuller than this fraction gets a warning */

/*
 * Open a tile (a box on the status page) that shows `value` with the explanation `about`. The
 * caller may add a graph before end_tile().
 */
static void begin_tile(struct page_writer *page, enum tone tone, const char *title,
                       const char *value, const char *about)
{
    html_put(&page->body,
             "<div class=\"tile %s\"><dt>%s</dt><dd><span class=\"figure\">%s</span> "
             "<span class=\"where\">%s</span>",
             page_class(tone), title, value, about);
}

static void end_tile(struct page_writer *page)
{
    text_add_string(&page->body, "</dd></div>");
}

/*
 * Return the index of the named metric in the source's table, or -1 if the source has no such
 * metric.
 */
static int column_of(const struct metric_source *source, const char *name)
{
    for (int i = 0; source->metrics[i].name; i++)
        if (!strcmp(source->metrics[i].name, name))
            return i;
    return -1;
}

static double value_of(const struct metric_table *table, size_t row, const char *metric)
{
    int column = column_of(table->source, metric);
    return column >= 0 && row < table->count ? table->values[row * table->width + (size_t)column]
                                             : NAN;
}

static struct metric_table read_table(struct page_writer *page, const struct metric_source *source)
{
    struct metric_table table = {.source = source};
    CLEANUP(error_clear) struct error err = {0};
    while (source->metrics[table.width].name)
        table.width++;
    if (source->read(NULL, page->state->parts[0].running, &table, &err) != DONE)
        table.count = 0;
    return table;
}

static void put_load(struct page_writer *page)
{
    CLEANUP(metric_table_free) struct metric_table table = read_table(page, &node_source);
    double load = value_of(&table, 0, "load1"), processors = value_of(&table, 0, "processors");
    if (!isnan(load)) {
        begin_tile(page, TONE_WELL, "Load", show("%.2f", load).text,
                   processors > 0
                       ? show("on %g processor%s", processors, processors > 1 ? "s" : "").text
                       : "");
        page_put_graph(page, "node", "", "load1", "Load of the node");
        end_tile(page);
    }
}

static void put_memory(struct page_writer *page)
{
    CLEANUP(metric_table_free) struct metric_table table = read_table(page, &node_memory_source);
    double total = value_of(&table, 0, "total-bytes"),
           left = value_of(&table, 0, "available-bytes");
    if (total > 0 && left >= 0) {
        begin_tile(page, TONE_WELL, "Memory free", show("%.0f %%", 100 * left / total).text,
                   show("%s of %s", show_octets(left).text, show_octets(total).text).text);
        page_put_graph(page, "node-memory", "", "available-bytes", "Memory that is free");
        end_tile(page);
    }
}

/* Write the tile for the fullest writable file system. */
static void put_disk(struct page_writer *page)
{
    CLEANUP(metric_table_free)
    struct metric_table table = read_table(page, &node_file_system_source);
    size_t label_count = 0;
    const char *label = table.labels, *fullest = NULL;
    double most = -1, room = 0;
    while (table.source->labels[label_count])
        label_count++;
    for (size_t i = 0; i < table.count; i++) {
        double size = value_of(&table, i, "size-bytes"),
               left = value_of(&table, i, "available-bytes");
        const char *name = label;
        for (size_t k = 0; k < label_count; k++) {
            if (!strcmp(table.source->labels[k], "mountpoint"))
                name = label;
            label += strlen(label) + 1;
        }
        if (!(size > 0) || value_of(&table, i, "read-only") > 0 || 1 - left / size <= most)
            continue;
        most = 1 - left / size;
        room = left;
        fullest = name;
    }
    if (fullest) {
        begin_tile(page, most > FULL ? TONE_WARNING : TONE_WELL, "Fullest disk",
                   show("%.0f %%", 100 * most).text,
                   show("%s, %s free", fullest, show_octets(room).text).text);
        end_tile(page);
    }
}

/*
 * Write the tile with an interface's traffic rates, and return whether there was data. The rates
 * come from the graphs' history, because the live metrics are only counters.
 */
static bool put_interface(struct page_writer *page, const char *name)
{
    struct page_graph in, out;
    const struct page_graphs *graphs = page->graphs;
    if (!graphs->find(graphs->arg, "node-interface", name, "received-bytes", &in) ||
        !graphs->find(graphs->arg, "node-interface", name, "sent-bytes", &out) ||
        isnan(page_graph_last(&in)) || isnan(page_graph_last(&out)))
        return false;
    begin_tile(page, TONE_WELL, show("Network %s", name).text,
               show("%s/s", show_octets(page_graph_last(&in)).text).text,
               show("in, %s/s out", show_octets(page_graph_last(&out)).text).text);
    page_graph_draw(&page->body, &in, show("Octets received a second by %s", name).text, 0);
    end_tile(page);
    return true;
}

static void put_interfaces(struct page_writer *page)
{
    CLEANUP(metric_table_free) struct metric_table table = read_table(page, &node_interface_source);
    const char *label = table.labels;
    size_t shown = 0;
    for (size_t i = 0; page->graphs && i < table.count && shown < INTERFACES_MOST; i++) {
        if (strcmp(label, "lo") != 0 && value_of(&table, i, "up") > 0)
            shown += put_interface(page, label);
        label += strlen(label) + 1;
    }
}

void page_put_node(struct page_writer *page)
{
    if (!page->state->metrics)
        return;
    page_begin_section(page, "node", "This node", NULL);
    text_add_string(&page->body, "<dl>");
    put_load(page);
    put_memory(page);
    put_disk(page);
    put_interfaces(page);
    text_add_string(&page->body, "</dl></section>");
}
