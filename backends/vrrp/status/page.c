/*
 * VRRP instances on the status page.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"

#define TOP "/noria-vrrp:vrrp"
#define INSTANCES TOP "/instance"

static void put_section(struct page_writer *page)
{
    const struct lyd_node *instance;
    bool any = false;
    for (size_t place = 0; (instance = page_state_next(page->state, INSTANCES, &place));) {
        const char *state = leaf_value_or(instance, "state", ""),
                   *since = leaf_value_or(instance, "last-change", "");
        const char *address = leaf_value_or(child_node(instance, "virtual-address"), "address", "");
        bool fault = !strcmp(state, "fault"), master = !strcmp(state, "master");
        if (!any)
            page_begin_rows(page, "vrrp", "VRRP");
        any = true;
        page_put_row(page,
                     fault    ? WORSE
                     : master ? WELL
                              : UNKNOWN,
                     leaf_value_or(instance, "name", ""),
                     show("%s%s%s, priority\302\240%s", leaf_value_or(instance, "interface", ""),
                          *address ? ", " : "", address,
                          leaf_value_or(instance, "effective-priority", ""))
                         .text,
                     *since ? show("%s, %s", state, show_age(since).text).text : state,
                     leaf_value_or(instance, "order/reason", ""));
    }
    if (any)
        page_end_rows(page);
}

const struct page_section vrrp_page_section = {.container = TOP, .put = put_section};
