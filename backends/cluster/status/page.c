/*
 * The cluster on the status page.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"

#define TOP "/noria-cluster:cluster"

static void put_resource(struct page_writer *page, const struct lyd_node *resource, bool faulty)
{
    const char *state = leaf_value_or(resource, "state", ""), *where = "";
    CHILDREN(resource, "on-node", place)
        if (!*where && !leaf_is(place, "state", "stopped") && !leaf_is(place, "state", "unknown"))
            where = leaf_value_or(place, "node", "");
    page_put_row(
        page,
        faulty                      ? WORSE
        : !strcmp(state, "stopped") ? UNKNOWN
                                    : WELL,
        leaf_value_or(resource, "name", ""),
        show("%s%s%s", leaf_value_or(resource, "agent", ""), *where ? ", on " : "", where).text,
        faulty ? "failed" : state, "");
}

/* Those that have failed, and then the others, as far as there is room. */
static void put_resources(struct page_writer *page, const struct lyd_node *status)
{
    size_t count = 0;
    for (int faulty = 1; faulty >= 0; faulty--)
        CHILDREN(status, "resource", resource) {
            bool failed =
                leaf_is(resource, "failed", "true") || leaf_is(resource, "blocked", "true");
            if (failed == faulty && count++ < PAGE_ROWS_MOST)
                put_resource(page, resource, faulty);
        }
    if (count > PAGE_ROWS_MOST)
        html_put(&page->body, "<li class=\"more\">and %s more: <code>noria cluster</code></li>",
                 show("%zu", count - PAGE_ROWS_MOST).text);
}

static void put_section(struct page_writer *page)
{
    const struct lyd_node *status = child_node(page_state_container(page->state, TOP), "status");
    const char *engine = leaf_value_or(status, "engine", ""),
               *name = leaf_value_or(status, "name", "");
    if (!*engine || !strcmp(engine, "none"))
        return;
    const char *reason = leaf_value_or(status, "reason", ""),
               *quorate = leaf_value_or(status, "quorate", "");
    bool lost = !strcmp(quorate, "false"), held = leaf_is(status, "maintenance", "true");
    page_begin_rows(page, "cluster", "Cluster");
    page_put_row(page,
                 lost      ? BAD
                 : *reason ? WORSE
                           : WELL,
                 *name ? name : "cluster", engine,
                 lost       ? "no quorum"
                 : held     ? "in maintenance"
                 : *quorate ? "quorate"
                            : "runs",
                 reason);
    CHILDREN(status, "node", node) {
        const char *state = leaf_value_or(node, "state", ""),
                   *resources = leaf_value_or(node, "resources", "");
        bool ordered = !strcmp(state, "standby") || !strcmp(state, "maintenance");
        page_put_row(page,
                     !strcmp(state, "online") ? WELL
                     : ordered                ? UNKNOWN
                                              : WORSE,
                     leaf_value_or(node, "name", ""),
                     show("%s%s%s", leaf_is(node, "local", "true") ? "this node, " : "",
                          *resources ? resources : "0",
                          !strcmp(resources, "1") ? " resource" : " resources")
                         .text,
                     state, leaf_value_or(node, "order/reason", ""));
    }
    put_resources(page, status);
    page_end_rows(page);
}

const struct page_section cluster_page_section = {.container = TOP, .put = put_section};
