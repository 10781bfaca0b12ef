/*
 * The compute pool on the status page.
 */
#include "agent/page/page.h"

#define TOP "/noria-compute:compute-pool"

static void put_section(struct page_writer *page)
{
    const struct lyd_node *pool = page_state_container(page->state, TOP);
    const struct lyd_node *status = child_node(pool, "status");
    const char *name = page_leaf(pool, "cluster-name");
    size_t count = 0;
    if (!*name)
        return;
    page_begin_rows(page, "pool", "Compute pool");
    if (!leaf_is(status, "known", "true"))
        page_put_row(page, WORSE, name, "", "unknown", page_leaf(status, "reason"));
    CHILDREN(status, "partition", partition)
        page_put_row(page, leaf_is(partition, "state", "up") ? WELL : UNKNOWN,
                     page_leaf(partition, "name"),
                     show("nodes: %s; idle CPUs: %s of %s", page_leaf(partition, "total-nodes"),
                          page_leaf(partition, "cpus-idle"), page_leaf(partition, "cpus"))
                         .text,
                     page_leaf(partition, "state"), "");
    CHILDREN(status, "node", node)
        if (leaf_is(node, "serves", "false") && count++ < PAGE_ROWS_MOST)
            page_put_row(page, UNKNOWN, page_leaf(node, "name"), page_leaf(node, "state"),
                         "takes no jobs", page_leaf(node, "reason"));
    if (count > PAGE_ROWS_MOST)
        html_put(&page->body, "<li class=\"more\">and %s more that take no jobs</li>",
                 show("%zu", count - PAGE_ROWS_MOST).text);
    page_end_rows(page);
}

const struct page_section compute_page_section = {.container = TOP, .put = put_section};
