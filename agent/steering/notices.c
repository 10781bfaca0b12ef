/*
 * What steering tells.
 */
#include "agent/steering/notices.h"

#include <inttypes.h>

#include "agent/core/agent.h"
#include "agent/event/builder.h"
#include "base/log.h"

static struct lyd_node *begin(const struct agent *agent, const char *name,
                              const struct steering_key *key)
{
    struct lyd_node *notice = notice_new(agent, "noria-operations", name);
    notice_add_nonempty(notice, "virtual-server", key->virtual_server);
    if (key->address) {
        notice_add_nonempty(notice, "address", key->address);
        notice_add_number(notice, "port", key->port);
    }
    return notice;
}

static void emit_order(struct agent *agent, struct lyd_node *notice,
                       const struct steering_order *order, const char *owner)
{
    notice_add_nonempty(notice, "kind", steering_order_name(order->kind));
    if (order->kind == STEERING_ORDER_WEIGHT)
        notice_add_number(notice, "weight", order->weight);
    notice_add_nonempty(notice, "owner", owner);
    notice_add_nonempty(notice, "reason", order->reason);
    notice_add_time(notice, "until", order->until);
    event_emit(agent, notice);
}

void notice_order(struct agent *agent, const struct steering_key *key,
                  const struct steering_order *order, const char *owner)
{
    log_notice(AREA_STEERING, "%s, %s port %u: order %s by %s%s%s", key->virtual_server,
               key->address ? key->address : "all real servers,", (unsigned)key->port,
               steering_order_name(order->kind), owner ? owner : "the end of its time",
               *order->reason ? ": " : "", order->reason);
    emit_order(agent, begin(agent, "order-change", key), order, owner);
}

void notice_selection(struct agent *agent, const struct steering_target *target, json_t *reached,
                      const struct steering_order *order, const char *owner)
{
    const char *by = target->source == STEERING_OF_TAG ? "tag" : "address", *name;
    const json_t *unused;
    log_notice(AREA_STEERING, "the servers with the %s %s: order %s by %s%s%s", by, target->word,
               steering_order_name(order->kind), owner ? owner : "the end of its time",
               *order->reason ? ": " : "", order->reason);
    struct lyd_node *notice = notice_new(agent, "noria-operations", "order-change");
    notice_add(notice, by, target->word);
    json_object_foreach(reached, name, unused) notice_add(notice, "reached", name);
    emit_order(agent, notice, order, owner);
}

void notice_drain(struct agent *agent, const struct steering_key *key,
                  const struct steering_order *order, const char *event, int64_t connections)
{
    const struct steering_loss loss = order->loss;
    const char *kind = steering_order_name(order->kind);
    log_info(AREA_STEERING, "%s, %s port %u: %s: %s, %" PRId64 " connections left",
             key->virtual_server, key->address, (unsigned)key->port, kind, event, connections);
    struct lyd_node *notice = begin(agent, "drain-progress", key);
    notice_add_nonempty(notice, "event", event);
    notice_add_nonempty(notice, "kind", kind);
    if (connections >= 0)
        notice_add_number(notice, "connections-left", connections);
    if (loss.cut)
        notice_add_number(notice, "connections-cut", (int64_t)loss.cut);
    if (loss.moved)
        notice_add_number(notice, "flows-moved", (int64_t)loss.moved);
    event_emit(agent, notice);
}
