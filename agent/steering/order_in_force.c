#include "agent/steering/order_in_force.h"

#include "base/array.h"

/* The server's own order counts first. The compute pool only stands in for operators. */
static int rank_of(const struct steering_order *order)
{
    if (order->source == STEERING_OF_SERVER)
        return 2;
    return order->source != STEERING_OF_POOL;
}

static bool counts_before(const struct steering_order *one, const struct steering_order *other)
{
    if (rank_of(one) != rank_of(other))
        return rank_of(one) > rank_of(other);
    /* No operator's drain cuts the connections that another one has promised to keep. */
    if (one->kind == STEERING_ORDER_DRAIN && one->until != other->until)
        return !one->until || (other->until && one->until > other->until);
    return one->since > other->since;
}

/* Only an action has a date, so a force-up by the setting overrules nothing. */
static bool overrules(const struct steering_order *up, const struct steering_order *order)
{
    if (!up || up->source != STEERING_OF_SERVER)
        return false;
    if (order->source == STEERING_OF_POOL)
        return true;
    return order->source == STEERING_OF_SETTING ? !up->precedes_setting : up->since > order->since;
}

bool order_keeps_out(const struct steering_order *order, const struct steering_order *up)
{
    return steering_takes_out(order->kind) && !overrules(up, order);
}

/* Return the order of a kind that counts, among those that `up` does not overrule. */
static const struct steering_order *choose(const struct steering_order *const *orders, size_t count,
                                           enum steering_order_kind kind,
                                           const struct steering_order *up)
{
    const struct steering_order *best = nullptr;
    for (size_t i = 0; i < count; i++)
        if (orders[i]->kind == kind && !overrules(up, orders[i]) &&
            (!best || counts_before(orders[i], best)))
            best = orders[i];
    return best;
}

struct order_in_force order_in_force(const struct steering_order *const *orders, size_t count)
{
    struct order_in_force found = {.weight = choose(orders, count, STEERING_ORDER_WEIGHT, nullptr),
                                   .up = choose(orders, count, STEERING_ORDER_UP, nullptr),
                                   .removal = choose(orders, count, STEERING_ORDER_LEAVE, nullptr)};
    /* An operator's drain says for how long a removed server keeps its connections. */
    const struct steering_order *const ranked[] = {
        choose(orders, count, STEERING_ORDER_DOWN, found.up),
        choose(orders, count, STEERING_ORDER_DRAIN, found.up), found.removal, found.up,
        found.weight};
    for (size_t i = 0; !found.order && i < COUNT(ranked); i++)
        found.order = ranked[i];
    return found;
}

bool order_binds_sorry_server(const struct steering_order *order)
{
    return steering_takes_out(order->kind) || order->source == STEERING_OF_TAG;
}
