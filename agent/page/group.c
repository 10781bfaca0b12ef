/*
 * The members of the device group on the status page.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"

static struct shown roles_of(const struct lyd_node *member)
{
    struct shown roles = show("%s", leaf_is(member, "local", "true") ? "this node" : "");
    const char *before = *roles.text ? ", master of " : "master of ";
    CHILDREN(member, "master-of", instance) {
        roles = show("%s%s%s", roles.text, before, lyd_get_value(instance));
        before = ", ";
    }
    return roles;
}

void page_put_group(struct page_writer *page)
{
    const struct lyd_node *status =
        child_node(page_state_container(page->state, PAGE_GROUP), "status");
    if (!child_node(status, "member"))
        return;
    page_begin_rows(page, "group", "Device group");
    CHILDREN(status, "member", member) {
        const char *state = leaf_value_or(member, "state", ""),
                   *reason = leaf_value_or(member, "reason", "");
        const bool together = !strcmp(state, "level") || !strcmp(state, "present");
        const bool well = leaf_is(member, "verdict", "well");
        /* Another member's trouble is shown, and does not change this node's headline. */
        page_put_row(page,
                     !together ? WORSE
                     : well    ? WELL
                               : UNKNOWN,
                     leaf_value_or(member, "name", ""), roles_of(member).text, state,
                     *reason ? reason
                     : well  ? ""
                             : leaf_value_or(member, "summary", ""));
    }
    page_end_rows(page);
}
