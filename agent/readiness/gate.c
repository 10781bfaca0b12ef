#include "agent/readiness/gate.h"

#include <sys/param.h>

#define DOUBLINGS_MAX 6U

/* Return whether wait * 2^doublings milliseconds have passed. The first call starts the wait. */
static bool has_waited(struct gate *gate, int64_t now, int64_t wait, unsigned doublings)
{
    if (!gate->due)
        gate->due = now + (wait << doublings);
    return now >= gate->due;
}

static bool answer(struct gate *gate, bool allows)
{
    gate->closed = !allows;
    gate->yielded = gate->yielded && !allows;
    gate->doubts = false;
    gate->due = gate->question = 0;
    return allows;
}

/*
 * Whether another member can take the service over. For a route, only members that already announce
 * it count. Members announce a route as soon as they are ready, so a ready member that does not
 * announce it now will not do so later either.
 */
static bool has_taker(const struct gate_facts *facts)
{
    return facts->kind == SERVICE_ROUTE ? facts->peers.ready_serving : facts->peers.ready;
}

static bool may_go_on(struct gate *gate, const struct gate_facts *facts)
{
    if (!facts->yields || facts->own.readiness != READINESS_NOT || !has_taker(facts))
        return answer(gate, true);
    gate->closed = false;
    if (facts->now - gate->last_yield > GATE_MEMORY_MS)
        gate->yields = 0;
    /* The taker may share the fault and not know it yet, or this node's fault may be over. */
    gate->doubts = true;
    if (!has_waited(gate, facts->now, GATE_PATIENCE_MS, 0) || !facts->answered)
        return true;
    gate->yielded = true;
    gate->yields++;
    gate->last_yield = facts->now;
    return answer(gate, false);
}

/*
 * Whether another member has taken the service over, or is about to. Shortly after a handover, a
 * ready member counts even if it does not serve yet, because this node's fault may vanish as soon
 * as it stops serving.
 */
static bool is_relieved(const struct gate *gate, const struct gate_facts *facts)
{
    return facts->peers.ready_serving || facts->peers.settling ||
           (has_taker(facts) && facts->now - gate->last_yield < GATE_PATIENCE_MS);
}

static bool may_begin(struct gate *gate, const struct gate_facts *facts)
{
    const struct service_peers *peers = &facts->peers;
    if (facts->own.readiness == READINESS_READY) {
        if (gate->yielded && is_relieved(gate, facts) &&
            !has_waited(gate, facts->now, GATE_CALM_MS, MIN(gate->yields - 1, DOUBLINGS_MAX)))
            return false;
        return answer(gate, true);
    }
    if (facts->own.readiness == READINESS_NOT || gate->closed)
        return answer(gate, !has_taker(facts) && !peers->settling);
    /*
     * This node is not ready yet, but may start unless a ready member already serves. Otherwise,
     * when members start together, the first one to get ready would become master.
     */
    return answer(gate, !peers->ready_serving);
}

bool gate_allows(struct gate *gate, const struct gate_facts *facts)
{
    gate->yielded = gate->yielded && facts->yields;
    if (gate->forced) {
        gate->forced = !facts->own.serves && facts->own.readiness != READINESS_READY;
        return answer(gate, true);
    }
    return facts->own.serves && !gate->yielded ? may_go_on(gate, facts) : may_begin(gate, facts);
}
