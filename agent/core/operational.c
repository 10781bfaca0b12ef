/*
 * The operational state.
 */
#include "agent/core/operational.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/digest.h"
#include "agent/datastore/journal.h"
#include "base/memory.h"

/* The trees of so many virtual servers fit into a processor's cache. */
#define BATCH 32

static enum outcome count_entry(const struct entry *entry, void *arg)
{
    ++*(size_t *)arg;
    return DONE;
}

static enum outcome pick_entry(const struct entry *entry, void *arg)
{
    struct operational *state = arg;
    state->entries[state->count++] = entry;
    return DONE;
}

static void each_entry(const struct agent *agent, const struct entry_choice *choices,
                       const struct snapshot *running,
                       enum outcome (*function)(const struct entry *entry, void *arg), void *arg)
{
    for (size_t u = 0; u < agent->schema->unit_count; u++)
        snapshot_each(running, &agent->schema->units[u], &choices[u], function, arg);
}

static void pick_entries(const struct agent *agent, const struct operational_walk *walk,
                         struct operational *state)
{
    size_t room = 0;
    each_entry(agent, walk->choices, walk->running, count_entry, &room);
    state->entries = xcalloc(room, sizeof(*state->entries));
    state->trees = xcalloc(room, sizeof(*state->trees));
    state->nodes = xcalloc(room, sizeof(*state->nodes));
    each_entry(agent, walk->choices, walk->running, pick_entry, state);
}

static void add_backend_status(struct lyd_node *container, struct backend *backend)
{
    struct lyd_node *node = state_add_row(container, "backend", backend->ops->name, NULL);
    uv_mutex_lock(&backend->lock);
    state_add(node, "oper-status", backend->up ? "up" : "down");
    state_add(node, "reason", backend->last_change ? backend->reason : "It is starting.");
    state_add_time(node, "last-change", backend->last_change);
    uv_mutex_unlock(&backend->lock);
}

static void add_journal_state(const struct agent *agent, struct lyd_node *node)
{
    struct journal_sizes sizes;
    journal_sizes(agent->journal, &sizes);
    state_add_number(node, "journal/size", sizes.journal);
    state_add_number(node, "journal/running-size", sizes.running);
    state_add(node, "journal/lost-file", journal_loss(agent->journal));
}

/* How long the lists are that have an entry for each instance. */
static void add_list_lengths(const struct agent *agent, const struct snapshot *running,
                             struct lyd_node *container)
{
    for (size_t i = 0; i < agent->schema->unit_count; i++) {
        const struct unit *unit = &agent->schema->units[i];
        size_t count;
        snapshot_range(running, unit, &count);
        if (unit->list && count)
            state_add_number(state_add_row(container, "configured-list", unit->path, NULL),
                             "entries", count);
    }
}

/* /noria-agent:agent, which no backend claims. */
static enum outcome add_agent_state(struct agent *agent, const struct snapshot *running,
                                    struct lyd_node *node, struct error *err)
{
    char digest[DIGEST_TEXT_SIZE];
    AUTO_SNAPSHOT struct snapshot *intended = agent_intended(agent);
    /* The added rows are no configuration. A later commit must not change this revision's hash. */
    if (snapshot_digest(intended->revision == running->revision ? intended : running, digest,
                        err) != DONE)
        return FAILED;
    state_add(node, "version", NORIA_VERSION);
    state_add_time(node, "start-time", agent->started);
    state_add_flag(node, "has-verdict", true);
    state_add_number(node, "revision", running->revision);
    state_add_time(node, "last-commit-time", running->committed);
    state_add(node, "configuration-hash", digest);
    add_journal_state(agent, node);
    add_list_lengths(agent, running, node);
    for (size_t i = 0; i < agent->backend_count; i++)
        add_backend_status(node, &agent->backends[i]);
    return DONE;
}

/* Ask a backend for those entries of a request that concern it, and whose state is wanted. */
static enum outcome ask_backend(struct backend *backend, const struct state_request *all,
                                struct error *err)
{
    AUTO_FREE const struct entry **entries = xcalloc(all->count, sizeof(*entries));
    AUTO_FREE struct lyd_node **nodes = xcalloc(all->count, sizeof(*nodes));
    struct state_request request = *all;
    request.count = 0;
    request.entries = entries;
    request.nodes = nodes;
    for (size_t i = 0; i < all->count; i++) {
        const struct unit *unit = all->entries[i]->unit;
        const struct entry_choice *choice = &all->choices[unit->rank];
        if ((unit->list && choice->part_count && !choice->state_in_parts) ||
            !agent_concerns(backend->agent, backend, unit))
            continue;
        entries[request.count] = all->entries[i];
        nodes[request.count++] = all->nodes[i];
    }
    return request.count ? backend->ops->operational(backend, &request, err) : DONE;
}

/* Make the trees of a request's entries, with their state. */
static enum outcome make_trees(struct agent *agent, const struct state_request *request, bool bare,
                               struct lyd_node **trees, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        const struct entry *entry = request->entries[i];
        const size_t rank = entry->unit->rank;
        if (!entry_copy_chosen(entry, &request->choices[rank], !bare, &trees[i],
                               &request->nodes[i]))
            outcome = fail_memory(err);
        else if (!agent->owners[rank])
            outcome = add_agent_state(agent, request->running, request->nodes[i], err);
    }
    for (size_t i = 0; i < agent->backend_count && outcome == DONE; i++)
        if (agent->backends[i].ops->operational)
            outcome = ask_backend(&agent->backends[i], request, err);
    return outcome;
}

/* A batch ends only within a list, so a backend is asked once unless one of its lists is long. */
static size_t batch_length(const struct entry *const *entries, size_t left)
{
    size_t count = 0, of_one_list = 0;
    for (; count < left; count++) {
        of_one_list =
            count && entries[count]->unit == entries[count - 1]->unit ? of_one_list + 1 : 0;
        if (of_one_list == BATCH)
            break;
    }
    return count;
}

/* Without a function to visit them, all trees are made at once, and stay in `state`. */
static enum outcome read_state(struct agent *agent, const struct operational_walk *walk,
                               struct operational *state, struct error *err)
{
    struct state_request request = {
        .running = walk->running, .choices = walk->choices, .begun = uv_hrtime()};
    enum outcome outcome = DONE;
    pick_entries(agent, walk, state);
    for (size_t first = 0; first < state->count && outcome == DONE; first += request.count) {
        struct lyd_node **trees = state->trees + first;
        request.entries = state->entries + first;
        request.nodes = state->nodes + first;
        request.count =
            walk->visit ? batch_length(request.entries, state->count - first) : state->count;
        outcome = make_trees(agent, &request, walk->bare, trees, err);
        for (size_t i = 0; walk->visit && i < request.count && outcome == DONE; i++) {
            outcome = walk->visit(request.entries[i], &trees[i], walk->arg);
            lyd_free_all(trees[i]);
            trees[i] = NULL;
        }
    }
    return outcome;
}

static enum outcome read_at_once(struct agent *agent, const struct entry_choice *choices, bool bare,
                                 struct operational *state, struct error *err)
{
    *state = (struct operational){.running = agent_running(agent)};
    const struct operational_walk walk = {
        .running = state->running, .choices = choices, .bare = bare};
    const enum outcome outcome = read_state(agent, &walk, state, err);
    if (outcome != DONE)
        operational_free(state);
    return outcome;
}

enum outcome operational_read(struct agent *agent, const struct entry_choice *choices,
                              struct operational *state, struct error *err)
{
    return read_at_once(agent, choices, false, state, err);
}

enum outcome operational_read_bare(struct agent *agent, const struct entry_choice *choices,
                                   struct operational *state, struct error *err)
{
    return read_at_once(agent, choices, true, state, err);
}

enum outcome operational_each(struct agent *agent, const struct operational_walk *walk,
                              struct error *err)
{
    CLEANUP(operational_free) struct operational state = {0};
    return read_state(agent, walk, &state, err);
}

void operational_free(struct operational *state)
{
    for (size_t i = 0; state->trees && i < state->count; i++)
        lyd_free_all(state->trees[i]);
    free(state->trees);
    free(state->nodes);
    free(state->entries);
    snapshot_unref(state->running);
    memory_freed(state->count);
    *state = (struct operational){0};
}
