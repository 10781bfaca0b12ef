#include "backends/compute/findings.h"

#include "agent/datastore/lookup.h"
#include "agent/event/findings.h"
#include "backends/compute/compute.h"

/* A node that is switched off comes back for a job. */
static bool takes_jobs(const struct compute_state *state)
{
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *node = &state->nodes[i];
        if (compute_node_serves(node) || (node->flags == COMPUTE_OFF && node->base != COMPUTE_DOWN))
            return true;
    }
    return false;
}

void compute_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings)
{
    const struct lyd_node *pool = lookup_container(backend->schema, running, COMPUTE_TOP);
    struct compute_view view;
    if (!pool || !leaf_value(pool, "cluster-name"))
        return;
    compute_view_take(backend->data, &view);
    if (!view.state)
        findings_add(findings, NODE_WARNING, pool, "compute-unknown",
                     "The state of the pool is unknown%s%s.", *view.reason ? ": " : "",
                     view.reason);
    else if (!takes_jobs(view.state))
        findings_add(findings, NODE_WARNING, pool, "compute-no-node",
                     "No node of the pool takes jobs.");
    compute_view_end(&view);
}
