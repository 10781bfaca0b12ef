/*
 * The compute pool on the status page.
 */
#include "agent/page/page.h"
#include "agent/datastore/lookup.h"

#define TOP "/noria-compute:compute-pool"

static void put_section(struct page_writer *page)
{
    const struct lyd_node *pool = page_state_container(page->state, TOP);
    const struct lyd_node *status = child_node(pool, "status");
    const char *name = leaf_value_or(pool, "cluster-name", "");
    size_t count = 0;
    if (!*name)
        return;
    page_begin_rows(page, "pool", "Compute pool");
    if (!leaf_is(status, "known", "true"))
        page_put_row(page, WORSE, name, "", "unknown", leaf_value_or(status, "reason", ""));
    CHILDREN(status, "partition", partition)
        page_put_row(
            page, leaf_is(partition, "state", "up") ? WELL : UNKNOWN,
            leaf_value_or(partition, "name", ""),
            show("nodes: %s; idle CPUs: %s of %s", leaf_value_or(partition, "total-nodes", ""),
                 leaf_value_or(partition, "cpus-idle", ""), leaf_value_or(partition, "cpus", ""))
                .text,
            leaf_value_or(partition, "state", ""), "");
    CHILDREN(status, "node", node)
        if (leaf_is(node, "serves", "false") && count++ < PAGE_ROWS_MOST)
            page_put_row(page, UNKNOWN, leaf_value_or(node, "name", ""),
                         leaf_value_or(node, "state", ""), "takes no jobs",
                         leaf_value_or(node, "reason", ""));
    if (count > PAGE_ROWS_MOST)
        html_put(&page->body, "<li class=\"more\">and %s more that take no jobs</li>",
                 show("%zu", count - PAGE_ROWS_MOST).text);
    page_end_rows(page);
}

const struct page_section compute_page_section = {.container = TOP, .put = put_section};
