/*
 * What verdict and order come to.
 */
#include "agent/steering/steering.h"

static const struct steering_sum absent = {.present = false};
static const struct steering_sum quiet = {.present = true, .weight = 0};

static const struct steering_sum inhibited = {.present = true, .weight = 0, .inhibited = true};

static struct steering_sum serving(int32_t weight)
{
    return (struct steering_sum){.present = true, .weight = weight};
}

/* While nobody has a say but the checks. */
static struct steering_sum by_checks(const struct steering_verdict *verdict, int32_t weight)
{
    if (verdict->health == STEERING_DOWN)
        return verdict->inhibit ? inhibited : absent;
    return serving(weight);
}

struct steering_sum steering_sum(const struct steering_server *server)
{
    const struct steering_verdict *verdict = &server->verdict;
    const struct steering_order *order = &server->order;
    /* Only who is up has a weight by its checks. */
    int32_t weight = verdict->health == STEERING_UP ? verdict->weight : STEERING_WEIGHT_CONFIGURED;
    switch (order->kind) {
    case STEERING_ORDER_UP:
        return serving(weight);
    case STEERING_ORDER_DOWN:
        return absent;
    case STEERING_ORDER_DRAIN:
        if (order->drained)
            return absent;
        /* A server that stops gracefully fails its checks, and still serves its connections. */
        return verdict->health == STEERING_DOWN ? inhibited : quiet;
    case STEERING_ORDER_LEAVE:
        return order->drained ? absent : quiet;
    case STEERING_ORDER_WEIGHT:
        return by_checks(verdict, order->weight);
    case STEERING_ORDER_NONE:
        break;
    }
    return by_checks(verdict, weight);
}
