/*
 * VRRP instances on the status page.
 */
#include <string.h>

#include "agent/page/page.h"

#define TOP "/noria-vrrp:vrrp"
#define INSTANCES TOP "/instance"

static void put_section(struct page_writer *page)
{
    const struct lyd_node *instance;
    bool any = false;
    for (size_t place = 0; (instance = page_state_next(page->state, INSTANCES, &place));) {
        const char *state = page_leaf(instance, "state"),
                   *since = page_leaf(instance, "last-change");
        const char *address = page_leaf(child_node(instance, "virtual-address"), "address");
        bool fault = !strcmp(state, "fault"), master = !strcmp(state, "master");
        if (!any)
            page_begin_rows(page, "vrrp", "VRRP");
        any = true;
        page_put_row(page,
                     fault    ? WORSE
                     : master ? WELL
                              : UNKNOWN,
                     page_leaf(instance, "name"),
                     show("%s%s%s, priority\302\240%s", page_leaf(instance, "interface"),
                          *address ? ", " : "", address, page_leaf(instance, "effective-priority"))
                         .text,
                     *since ? show("%s, %s", state, show_age(since).text).text : state,
                     page_leaf(instance, "order/reason"));
    }
    if (any)
        page_end_rows(page);
}

const struct page_section vrrp_page_section = {.container = TOP, .put = put_section};
