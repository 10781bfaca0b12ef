#include "backends/vrrp/findings.h"

#include "agent/event/findings.h"
#include "backends/vrrp/configuration/configured.h"

static void judge_instance(struct findings *findings, const struct lyd_node *instance)
{
    if (leaf_is(instance, "enabled", "false"))
        return;
    if (leaf_is(instance, "state", "fault"))
        findings_add(findings, NODE_WARNING, instance, "vrrp-fault",
                     "The instance is in its fault state, and cannot take over.");
    else if (leaf_is(instance, "state", "initialize"))
        findings_add(findings, NODE_WARNING, instance, "vrrp-not-started",
                     "The instance is neither master nor backup yet.");
}

void vrrp_findings(struct backend *backend, const struct snapshot *running,
                   struct findings *findings)
{
    findings_judge(findings, VRRP_INSTANCE, judge_instance);
}
