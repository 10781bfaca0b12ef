/*
 * Logs changes of operator orders, such as drains, and reports them as events.
 */
#include <stdio.h>
#include <string.h>

#include "agent/event/builder.h"
#include "agent/orders/internal.h"
#include "base/path_name.h"

void orders_notify(const struct orders *orders, const char *target, const struct order *order,
                   enum order_cause cause)
{
    const struct orders_type *type = orders->type;
    char resource[ORDER_TARGET_SIZE + 128];
    if (cause == ORDER_STORED)
        return;
    char quote = strchr(target, '\'') ? '"' : '\'';
    snprintf(resource, sizeof(resource), "%s[%s=%c%s%c]", type->unit ? type->unit : type->list,
             type->key ? type->key : "name", quote, target, quote);
    AUTO_FREE char *name = path_name(resource, true);
    log_notice(type->area, "%s: order %s by %s%s%s", name, type->kinds[order->kind].name,
               cause == ORDER_ENDED ? "the end of its time" : order->owner,
               *order->reason ? ": " : "", order->reason);
    struct lyd_node *notice = notice_new(orders->agent, "noria-operations", "resource-order");
    notice_add_nonempty(notice, "resource", resource);
    notice_add_nonempty(notice, "kind", type->kinds[order->kind].name);
    notice_add_nonempty(notice, "owner", cause == ORDER_ENDED ? "" : order->owner);
    notice_add_nonempty(notice, "reason", order->reason);
    notice_add_time(notice, "until", order->until);
    event_emit(orders->agent, notice);
}
