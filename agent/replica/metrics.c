/*
 * Metrics of the device group, as this member sees it. Any thread.
 */
#include "agent/core/metric.h"
#include "agent/replica/internal.h"

static enum outcome read_group(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    struct shown_state *shown = &backend->agent->replica->shown;
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = group_members(backend->agent->group, members);
    size_t present = 0;
    double *row = count ? metric_table_add(table, NULL) : NULL;
    if (!row)
        return DONE;
    for (size_t i = 0; i < count; i++)
        present += members[i].present;
    row[0] = metric_whole(count);
    row[1] = metric_whole(present);
    uv_mutex_lock(&shown->lock);
    row[2] = metric_whole(shown->in_sync);
    row[3] = metric_whole(shown->conflict_count);
    row[4] = metric_whole(shown->commits);
    row[5] = metric_whole(shown->commit_ns) / 1e9;
    row[6] = metric_whole(shown->refusals);
    row[7] = metric_whole(shown->catch_ups);
    row[8] = metric_whole(shown->merges);
    uv_mutex_unlock(&shown->lock);
    return DONE;
}

static const struct metric group_metrics[] = {
    {"members", NULL, METRIC_GAUGE, "Members of the group.", false},
    {"members-present", NULL, METRIC_GAUGE, "Members in the ring, with this one.", false},
    {"members-level", NULL, METRIC_GAUGE, "Present members that lack no commit.", false},
    {"conflicts", NULL, METRIC_GAUGE, "Entries whose merge waits for a person.", false},
    {"commits", NULL, METRIC_COUNTER, "Commits of the group that began on this member.", false},
    {"commit-seconds", "seconds", METRIC_COUNTER, "Time that those commits took.", false},
    {"refused-commits", NULL, METRIC_COUNTER,
     "Commits that a member refused, or for which too few members were present.", false},
    {"catch-ups", NULL, METRIC_COUNTER, "How often this member has caught up.", false},
    {"merges", NULL, METRIC_COUNTER, "Merges that this member has made.", false},
    {0},
};

static const struct metric_source group = {
    .resource = "device-group",
    .labels = (const char *const[]){NULL},
    .metrics = group_metrics,
    .read = read_group,
};

const struct metric_source *const replica_metrics[] = {&group, NULL};
