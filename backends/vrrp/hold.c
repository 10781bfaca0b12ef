#include "backends/vrrp/hold.h"

/*
 * If there is a master, its advertisement arrives within this many advertisement intervals. An
 * election takes three intervals.
 */
#define LISTENING_INTERVALS 2

/* The longest wait for a master that says that it is still sending its table. */
#define LONGEST_TABLE_MS 300000

static uint64_t get_learning_limit(const struct vrrp_hold_facts *facts)
{
    return facts->table == CONNECTION_TABLE_COMING ? LONGEST_TABLE_MS : facts->learning_ms;
}

/*
 * Return whether the instance has finished receiving the master's IPVS connections from the sync
 * daemon. If no master is advertising, there is nothing to wait for: a later master synchronises
 * each connection from the moment it is opened.
 */
static bool has_learnt(const struct vrrp_item *item, const struct vrrp_hold_facts *facts)
{
    const struct vrrp_hold *hold = &item->hold;
    const uint64_t passed = facts->now - hold->learning_since;
    if (facts->table == CONNECTION_TABLE_RECEIVED)
        return true;
    if (!hold->master_priority)
        return passed >= LISTENING_INTERVALS * facts->interval_ms;
    /* A master that lowers its priority wants another node to take over. */
    return passed >= get_learning_limit(facts) || item->heard_priority < hold->master_priority;
}

static void update_learning(struct vrrp_item *item, const struct vrrp_hold_facts *facts)
{
    struct vrrp_hold *hold = &item->hold;
    const bool listens = item->state == VRRP_BACKUP ||
                         (item->state == VRRP_FAULT && item->order.kind == VRRP_ORDER_FAIL_OVER);
    if (!facts->learning_ms || item->state == VRRP_MASTER)
        hold->learning = false;
    if (!hold->learning || (!listens && !hold->learning_since))
        return;
    if (!hold->learning_since)
        hold->learning_since = facts->now;
    if (item->heard_at >= hold->learning_since && item->heard_priority > hold->master_priority)
        hold->master_priority = item->heard_priority;
    hold->learning = !has_learnt(item, facts);
}

/*
 * Return whether the instance would preempt the master before it has received the master's IPVS
 * connections. keepalived's preemption delay starts only once the full priority is restored, so
 * that delay counts towards the time for receiving them.
 */
static bool would_preempt_too_soon(const struct vrrp_hold *hold,
                                   const struct vrrp_hold_facts *facts)
{
    const uint64_t passed = hold->learning_since ? facts->now - hold->learning_since : 0;
    return facts->preempts && facts->priority > hold->master_priority &&
           passed + facts->preempt_ms < get_learning_limit(facts);
}

/*
 * Return whether the instance keeps the lowest priority because the agent on the master has stopped
 * reporting. A master that serves without its agent is better than a node that knows it cannot
 * serve.
 */
static bool waits_for_agent(const struct vrrp_item *item, const struct vrrp_hold_facts *facts)
{
    const struct service_peers *peers = &facts->peers;
    if (item->state == VRRP_MASTER || facts->readiness == READINESS_READY ||
        (peers->serving && !peers->unknown) || !(peers->away || peers->unknown))
        return false;
    return facts->now < item->hold.grace_until ||
           (facts->tracks && item->hold.grace_until && facts->readiness == READINESS_NOT);
}

/*
 * End the hold of a node that has met no member. That hold only keeps the node from displacing a
 * working master. A master that lowers its priority wants another node to take over.
 */
static void update_stranger(struct vrrp_item *item, const struct vrrp_hold_facts *facts)
{
    struct vrrp_hold *hold = &item->hold;
    if (facts->peers.present || !facts->peers.away || item->state == VRRP_MASTER ||
        item->heard_priority < hold->stranger_heard)
        hold->stranger = false;
    if (item->state == VRRP_BACKUP && facts->now - item->heard_at <= facts->interval_ms)
        hold->stranger_heard = item->heard_priority;
}

bool vrrp_hold_update(struct vrrp_item *item, const struct vrrp_hold_facts *facts)
{
    struct vrrp_hold *hold = &item->hold;
    if (item->state != VRRP_INITIALIZE)
        hold->inherited = false;
    /* Change nothing before keepalived reports a state: the instance may be master. */
    if (hold->inherited)
        return false;
    update_learning(item, facts);
    update_stranger(item, facts);
    const bool only_learns = hold->learning && facts->readiness == READINESS_NOT_YET;
    const bool barred = !facts->allowed && !only_learns;
    /*
     * A master that is no longer allowed to serve must actively step down. A lower priority alone
     * does not move the addresses to a node that does not preempt.
     */
    hold->steps_down = item->state == VRRP_MASTER && !item->deposed && barred &&
                       (hold->steps_down || !hold->barred);
    if (hold->barred && !barred)
        hold->grace_until = facts->now + VRRP_HOLD_GRACE_MS;
    hold->barred = barred;
    const bool waits = waits_for_agent(item, facts);
    if (!waits)
        hold->grace_until = 0;
    hold->held = barred || waits || hold->stranger ||
                 (hold->learning && would_preempt_too_soon(hold, facts));
    return waits || hold->stranger || (hold->learning && hold->learning_since);
}
