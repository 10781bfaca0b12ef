/*
 * Provides the revision history of the running configuration, and the pending confirmed commit, as
 * state data.
 */
#include "agent/transaction/history_state.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/history.h"
#include "agent/transaction/confirmed.h"
#include "base/clock.h"
#include "base/log.h"

#define AGENT_STATE "/noria-agent:agent"
#define ROLLBACK_STATE "/noria-history:last-rollback"

static enum outcome add_revision(struct lyd_node *history, const struct revision *revision,
                                 struct error *err)
{
    const struct {
        const char *name, *value;
    } texts[] = {{"user", revision->user},
                 {"protocol", revision->protocol},
                 {"host", revision->host},
                 {"comment", revision->comment}};
    struct lyd_node *node;
    char number[24];
    snprintf(number, sizeof(number), "%" PRIu64, revision->number);
    if (lyd_new_list(history, NULL, "revision", 0, &node, number))
        return fail_memory(err);
    char time[CLOCK_TEXT_SIZE]; /* Show the time as stored, even if the clock has been set since. */
    enum outcome outcome = state_add(node, "committed", clock_text(revision->committed, time), err);
    for (size_t i = 0; i < COUNT(texts) && outcome == DONE; i++)
        if (*texts[i].value)
            outcome = state_add(node, texts[i].name, texts[i].value, err);
    return outcome;
}

static enum outcome add_history(const struct backend *backend, const struct state_request *request,
                                struct lyd_node *history, struct error *err)
{
    struct revision_list *list = NULL;
    struct error cause = {0};
    enum outcome outcome = DONE;
    /* Only log a failure, so that a client that reads all state still gets the rest. */
    if (history_list(backend->agent->options.state_dir, request->running->revision, &list, &cause))
        log_warning(AREA_AGENT, "the history is left out: %s", error_message(&cause));
    error_clear(&cause);
    for (size_t i = 0; outcome == DONE && list && i < list->count; i++)
        outcome = add_revision(history, &list->revisions[i], err);
    history_free(list);
    return outcome;
}

static enum outcome add_notes(const struct backend *backend, struct lyd_node *top,
                              struct error *err)
{
    char *rest = NULL, *notes = transactions_notes(backend->agent->transactions);
    enum outcome outcome = DONE;
    for (char *line = notes ? strtok_r(notes, "\n", &rest) : NULL; line && outcome == DONE;
         line = strtok_r(NULL, "\n", &rest))
        outcome = state_add(top, "note", line, err);
    free(notes);
    return outcome;
}

static enum outcome history_operational(struct backend *backend,
                                        const struct state_request *request, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        if (!strcmp(request->entries[i]->unit->path, AGENT_STATE))
            outcome = confirmed_add_state(backend->agent->confirmed, request->nodes[i], err);
        else if (!strcmp(request->entries[i]->unit->path, ROLLBACK_STATE))
            outcome = add_notes(backend, request->nodes[i], err);
        else
            outcome = add_history(backend, request, request->nodes[i], err);
    }
    return outcome;
}

static const char *const claims[] = {"/noria-history:history", ROLLBACK_STATE, NULL};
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
