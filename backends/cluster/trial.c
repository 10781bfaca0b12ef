/*
 * A trial that a start of the agent has taken back. A start changes nothing in the cluster, which
 * all nodes share, so the cluster still has what was tried.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/history.h"
#include "backends/cluster/cluster.h"

static bool was_taken_back_at_start(const struct agent *agent, const struct snapshot *running)
{
    struct revision_list *list = NULL;
    if (running->committed < agent->started ||
        history_list(agent->options.state_dir, running->revision, &list, NULL) != DONE)
        return false;
    const bool back = list->count && !strcmp(list->revisions[list->count - 1].protocol, "rollback");
    history_free(list);
    return back;
}

static bool changes_cluster(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (!strncmp(change->unit->path, CLUSTER_TOP "/", strlen(CLUSTER_TOP "/")) &&
            change->unit->config &&
            !(change->before && change->after && entry_same(change->before, change->after)))
            return true;
    }
    return false;
}

void cluster_tell_kept_trial(struct backend *backend, const struct snapshot *running)
{
    const struct agent *agent = backend->agent;
    struct snapshot *tried = NULL;
    struct change_set changes = {0};
    char text[256];
    if (!was_taken_back_at_start(agent, running))
        return;
    const unsigned long long revision = running->revision - 1;
    snprintf(text, sizeof(text),
             "The agent ended during a trial, and the cluster keeps what was tried. Make that the "
             "configuration by 'noria rollback %llu; noria commit', and then undo it by a commit.",
             revision);
    if (history_read(backend->schema, agent->options.state_dir, revision, &tried, NULL) == DONE &&
        change_set_make(tried, running, &changes, NULL) == DONE && changes_cluster(&changes))
        backend_report_not_restored(backend, text);
    change_set_free(&changes);
    snapshot_unref(tried);
}
