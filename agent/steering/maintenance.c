/*
 * What a change of the setting maintenance needs, besides the order that cover.c derives from it.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"

static bool is_same_setting(const struct steering_order *a, const struct steering_order *b)
{
    return a->kind == b->kind && a->ties == b->ties && !strcmp(a->owner, b->owner) &&
           !strcmp(a->reason, b->reason);
}

/*
 * A setting has no date, so a force-up notes that it has come first. A catch-up does not show which
 * has. The member that has seen the commit then tells, by the group's book.
 */
static void outdate_force_up(struct steering *steering, const struct steering_key *key)
{
    const struct steering_target target = target_of_key(key);
    const struct steering_order *held = steering_find_order(steering, &target);
    if (!held || held->kind != STEERING_ORDER_UP || held->precedes_setting ||
        replica_catches_up(steering->agent))
        return;
    struct steering_order order = *held;
    order.precedes_setting = true;
    if (shared_orders_find_older(steering)) /* That member would put the server back. */
        order.kind = STEERING_ORDER_NONE;
    const struct order general = steering_general_order(ORDER_ON_REAL, &order);
    shared_orders_impose(steering, ORDER_ON_REAL, target_name(&target).text, &general);
}

static void follow_setting(struct steering *steering, const struct steering_key *key,
                           const struct lyd_node *before, const struct lyd_node *after)
{
    const struct steering_order was = steering_order_in(before), now = steering_order_in(after);
    const char *owner = now.kind ? now.owner : was.owner;
    if (is_same_setting(&was, &now))
        return;
    if (steering_takes_out(now.kind))
        outdate_force_up(steering, key);
    notice_order(steering->agent, key, &now, *owner ? owner : "configuration");
}

static void follow_settings(struct steering *steering, const struct lyd_node *before,
                            const struct lyd_node *after, bool elsewhere)
{
    const struct lyd_node *const sides[] = {before, after};
    for (size_t side = 0; side < COUNT(sides); side++)
        CHILDREN(sides[side], "real-server", real) {
            if (!child_node(real, "maintenance"))
                continue;
            const struct steering_key key = steering_key_of(real, leaf_value(after, "name"));
            const struct lyd_node *now = steering_configured_in(after, &key);
            const bool comes_again = now != real && child_node(now, "maintenance");
            if (now && !comes_again &&
                !(elsewhere && steering_is_configured(steering->agent, &key)))
                follow_setting(steering, &key, steering_configured_in(before, &key), now);
        }
}

void steering_maintain(struct steering *steering, const struct change_set *changes, bool elsewhere)
{
    CLEANUP(change_set_free) struct change_set joined;
    renames_join(changes, &joined);
    for (size_t i = 0; i < joined.count; i++) {
        const struct change *change = &joined.changes[i];
        if (change->after && !strcmp(change->unit->path, STEERING_SERVERS))
            follow_settings(steering, change->before ? change->before->node : nullptr,
                            change->after->node, elsewhere);
    }
}
