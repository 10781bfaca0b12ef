/*
 * Ends the orders of a cluster manager with the node's boot. After a crash, their resource runs on
 * another node, and Heartbeat does not stop it on the node that returns.
 */
#include <fcntl.h>
#include <stdlib.h>

#include "agent/orders/internal.h"
#include "base/file.h"
#include "base/string_match.h"

/*
 * The resource agents of all releases begin their reasons with these words, and mark their orders
 * in no other way. So the words are a token of the protocol, and must never be reworded.
 */
#define REASON "ordered by the cluster manager"

uint32_t orders_read_boot(void)
{
    AUTO_FREE char *id = file_read_at(AT_FDCWD, "/proc/sys/kernel/random/boot_id", 64, NULL);
    return id ? (uint32_t)strtoul(id, NULL, 16) : 0;
}

bool orders_follow_boot(const struct orders *orders, struct order *order)
{
    if (!orders->boot || order->marks == orders->boot || !starts_with(order->reason, REASON))
        return false;
    if (order->marks)
        order->kind = orders->type->stopped_kind;
    order->marks = orders->boot;
    return true;
}
