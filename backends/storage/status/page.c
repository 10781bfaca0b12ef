/*
 * Volume groups on the status page.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"

#define TOP "/noria-storage:storage"
#define GROUPS TOP "/volume-group"

#define MEBIBYTE 1048576.0

/* The status that the agent's verdict has for a node of the state, or for a part of it. */
static enum condition condition_of(const struct page_writer *page, const struct lyd_node *node)
{
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    enum condition condition = path && child_node(page->state->verdict, "summary") ? WELL : UNKNOWN;
    CHILDREN(page->state->verdict, "reason", reason)
        if (condition == WELL &&
            !strncmp(leaf_value_or(reason, "resource", ""), path, strlen(path)))
            condition = leaf_is(reason, "status", "critical") ? URGENT : WORSE;
    free(path);
    return condition;
}

static void put_group(struct page_writer *page, const struct lyd_node *group)
{
    const char *fault = leaf_value_or(group, "fault", ""), *size = leaf_value_or(group, "size", "");
    const enum condition condition = condition_of(page, group);
    const struct shown room =
        show("%s of %s free",
             show_octets(strtod(leaf_value_or(group, "free", ""), NULL) * MEBIBYTE).text,
             show_octets(strtod(size, NULL) * MEBIBYTE).text);
    page_put_row(page, condition, leaf_value_or(group, "name", ""), *size ? room.text : "",
                 *leaf_value_or(group, "order/kind", "") ? "stopped by order"
                 : *fault                                ? "not as configured"
                 : condition == WELL                     ? "well"
                 : condition == UNKNOWN                  ? "unknown"
                                                         : "degraded",
                 fault);
}

static void put_section(struct page_writer *page)
{
    const struct lyd_node *group;
    bool any = false;
    for (size_t place = 0; (group = page_state_next(page->state, GROUPS, &place)); any = true) {
        if (!any)
            page_begin_rows(page, "storage", "Storage");
        put_group(page, group);
    }
    if (any)
        page_end_rows(page);
}

const struct page_section storage_page_section = {.container = TOP, .put = put_section};
