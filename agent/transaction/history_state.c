/*
 * Provides the revision history of the running configuration, and the pending confirmed commit, as
 * state data.
 */
#include "agent/transaction/history_state.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/history.h"
#include "agent/transaction/confirmed.h"
#include "base/clock.h"
#include "base/log.h"

#define AGENT_STATE "/noria-agent:agent"
#define ROLLBACK_STATE "/noria-history:last-rollback"

static void add_revision(struct lyd_node *history, const struct revision *revision)
{
    char number[24];
    snprintf(number, sizeof(number), "%" PRIu64, revision->number);
    struct lyd_node *node = state_add_row(history, "revision", number, NULL);
    char time[CLOCK_TEXT_SIZE]; /* Show the time as stored, even if the clock has been set since. */
    state_add(node, "committed", clock_text(revision->committed, time));
    state_add(node, "user", *revision->user ? revision->user : NULL);
    state_add(node, "protocol", *revision->protocol ? revision->protocol : NULL);
    state_add(node, "host", *revision->host ? revision->host : NULL);
    state_add(node, "comment", *revision->comment ? revision->comment : NULL);
}

static void add_history(const struct backend *backend, const struct state_request *request,
                        struct lyd_node *history)
{
    struct revision_list *list = NULL;
    CLEANUP(error_clear) struct error cause = {0};
    /* Only log a failure, so that a client that reads all state still gets the rest. */
    if (history_list(backend->agent->options.state_dir, request->running->revision, &list, &cause))
        log_warning(AREA_AGENT, "the history is left out: %s", error_message(&cause));
    for (size_t i = 0; list && i < list->count; i++)
        add_revision(history, &list->revisions[i]);
    history_free(list);
}

static void add_notes(const struct backend *backend, struct lyd_node *top)
{
    AUTO_FREE char *notes = transactions_notes(backend->agent->transactions);
    for (char *line, *rest = notes; (line = strsep(&rest, "\n"));)
        state_add(top, "note", *line ? line : NULL);
}

static enum outcome history_operational(struct backend *backend,
                                        const struct state_request *request, struct error *err)
{
    for (size_t i = 0; i < request->count; i++) {
        if (!strcmp(request->entries[i]->unit->path, AGENT_STATE))
            confirmed_add_state(backend->agent->confirmed, request->nodes[i]);
        else if (!strcmp(request->entries[i]->unit->path, ROLLBACK_STATE))
            add_notes(backend, request->nodes[i]);
        else if (!request->entries[i]->unit->config)
            add_history(backend, request, request->nodes[i]);
    }
    return DONE;
}

static const char *const claims[] = {"/noria-history:history", ROLLBACK_STATE, COMMIT_POLICY, NULL};
static const char *const follows[] = {AGENT_STATE, NULL};

static const struct yang_module modules[] = {{.name = "noria-history"}, {.name = NULL}};

const struct backend_ops history_backend = {
    .name = "history",
    .summary = "the last revisions of the configuration",
    .claims = claims,
    .follows = follows,
    .modules = modules,
    .start = backend_start_at_once,
    .prepare = backend_step_nothing,
    .apply = backend_step_nothing,
    .revert = backend_step_nothing,
    .operational = history_operational,
};
