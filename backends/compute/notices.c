/*
 * Events and log lines of the compute backend.
 */
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/builder.h"
#include "backends/compute/compute.h"

/*
 * If more nodes than this change state at once, only the first EVENTS_MAX get events, and the total
 * is logged.
 */
#define EVENTS_MAX 200

static void notify_node(const struct compute *compute, const struct compute_node *before,
                        const struct compute_node *now)
{
    struct agent *agent = compute->backend->agent;
    struct lyd_node *notice = notice_new(agent, "noria-compute", "compute-node-change");
    log_notice(AREA_COMPUTE, "node %s: from %s to %s%s%s", now->name, before->state, now->state,
               now->reason ? ": " : "", now->reason ? now->reason : "");
    notice_add(notice, "node", now->name);
    notice_add(notice, "state", now->state);
    notice_add(notice, "former-state", before->state);
    notice_add(notice, "reason", now->reason);
    event_emit(agent, notice);
}

/*
 * Return a node's state as a string for detecting changes. A node that is in service and has no
 * flags gives "", whether it is idle or allocated, so that jobs that start and end do not cause
 * events.
 */
static const char *kind(const struct compute_node *node)
{
    return node->state && !strchr(node->state, '+') && compute_node_serves(node) ? "" : node->state;
}

static bool has_changed(const struct compute_node *before, const struct compute_node *now)
{
    const char *a = kind(before), *b = kind(now);
    return a && b && strcmp(a, b) != 0;
}

void compute_notify(struct compute *compute, const struct compute_state *before,
                    const struct compute_state *now)
{
    size_t changed = 0;
    for (size_t i = 0; before && i < now->node_count; i++) {
        const struct compute_node *node = &now->nodes[i];
        const struct compute_node *old = i < before->node_count ? &before->nodes[i] : NULL;
        if (!old || strcmp(old->name, node->name) != 0)
            old = compute_node_find(before, node->name);
        if (old && has_changed(old, node) && ++changed <= EVENTS_MAX)
            notify_node(compute, old, node);
    }
    if (changed > EVENTS_MAX)
        log_notice(AREA_COMPUTE, "%zu nodes have changed their state, of which %d are told of",
                   changed, EVENTS_MAX);
}
