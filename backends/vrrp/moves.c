/*
 * Tells a planned move what the advertisements show. A VRRP backup sends no packets, so only its
 * first advertisement as master proves that it exists.
 */
#include "backends/vrrp/moves.h"

#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/vrrp.h"
#include "base/clock.h"

/* How long the next advertisement of a successor may take, in addition to one interval. */
#define PATIENCE_MS 3000

/* The priority that keepalived reports for an instance that is held. */
#define HELD_PRIORITY 1

static enum move_progress watch_successor(const struct vrrp *vrrp, const struct vrrp_item *item,
                                          const struct lyd_node *node)
{
    const uint64_t now = uv_now(vrrp->backend->loop), limit = PATIENCE_MS + vrrp_interval_ms(node);
    const int64_t left = MAX(item->last_change, item->order.since);
    if (*item->successor && now - item->heard_at <= limit)
        return MOVE_ARRIVED;
    if (now - vrrp->started <= limit || (clock_now() - left) / 1000000 <= (int64_t)limit)
        return MOVE_AWAITED;
    return MOVE_FAILED;
}

static bool will_be_master(const struct vrrp *vrrp, const struct vrrp_item *item,
                           const struct lyd_node *node)
{
    const uint64_t silence = uv_now(vrrp->backend->loop) - MAX(item->heard_at, vrrp->started);
    if (item->state != VRRP_BACKUP)
        return false;
    if (silence > PATIENCE_MS + vrrp_interval_ms(node))
        return !readiness_peers(vrrp->backend->agent, SERVICE_INSTANCE, item->name).serving;
    /* The hold of a node that is ready ends soon. */
    const int priority =
        item->priority > HELD_PRIORITY ? item->priority : (int)leaf_number(node, "priority");
    return leaf_flag(node, "preempt/enabled") && priority > item->heard_priority;
}

enum move_progress vrrp_watch_move(void *arg, const char *name, bool returns, struct text *what)
{
    struct vrrp *vrrp = arg;
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    const struct lyd_node *node =
        lookup_node(vrrp->backend->schema, vrrp->running, VRRP_INSTANCE, name);
    if (!item || !node)
        return MOVE_ARRIVED;
    if (!returns)
        return watch_successor(vrrp, item, node);
    text_printf(what, "the VRRP instance %s has not come back", name);
    return will_be_master(vrrp, item, node) ? MOVE_SETTLING : MOVE_ARRIVED;
}
