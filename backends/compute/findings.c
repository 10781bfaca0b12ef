#include "backends/compute/findings.h"

#include "agent/event/findings.h"
#include "backends/compute/compute.h"

void compute_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings)
{
    const struct entry *pool =
        snapshot_find(running, schema_unit_find(backend->schema, COMPUTE_TOP), "");
    struct compute_view view;
    if (!pool || !leaf_value(pool->node, "cluster-name"))
        return;
    compute_view_take(backend->data, &view);
    if (!view.state)
        findings_add(findings, NODE_WARNING, pool->node, "compute-unknown",
                     "The state of the pool is unknown%s%s.", *view.reason ? ": " : "",
                     view.reason);
    compute_view_end(&view);
}
