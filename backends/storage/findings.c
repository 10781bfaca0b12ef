#include "backends/storage/findings.h"

#include <string.h>

#include "agent/event/findings.h"
#include "backends/storage/model/group.h"

static void judge_volume(struct findings *findings, const struct lyd_node *volume)
{
    const char *condition = leaf_value(volume, "file-system/condition");
    if (!condition)
        return;
    if (!strcmp(condition, "withdrawn"))
        findings_add(findings, NODE_CRITICAL, volume, "storage-withdrawn",
                     "The file system has withdrawn after an error.");
    else if (!strcmp(condition, "frozen") || !strcmp(condition, "recovering"))
        findings_add(findings, NODE_WARNING, volume, "storage-waits", "The file system is %s.",
                     condition);
}

static void judge_group(struct findings *findings, const struct lyd_node *group)
{
    const char *fault = leaf_value(group, "fault");
    if (leaf_value(group, "order/kind"))
        findings_add(findings, NODE_WARNING, group, "storage-stopped",
                     "The volume group is stopped by an order.");
    else if (fault)
        findings_add(findings, NODE_WARNING, group, "storage-not-as-configured", "%s", fault);
    CHILDREN(group, "logical-volume", volume)
        judge_volume(findings, volume);
}

void storage_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings)
{
    findings_judge(findings, STORAGE_GROUP, judge_group);
}
