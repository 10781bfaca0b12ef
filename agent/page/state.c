#include "agent/page/state.h"

#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/datastore/lookup.h"
#include "base/string_match.h"

#define SERVER_LIST "/noria-virtual-server:virtual-servers/virtual-server"
#define NODE_STATUS "/noria-alarms:verdict"
#define CONDITIONS "/noria-alarms:conditions"

/* The containers that are read in addition to the virtual servers and the engines' containers. */
static const char *const containers[] = {"/noria-agent:agent", "/ietf-alarms:alarms", NODE_STATUS,
                                         NULL};

/* Selecting the parts of the data tree to read. */

static void choices_free(const struct schema *schema, struct entry_choice *choices)
{
    for (size_t i = 0; i < schema->unit_count; i++) {
        for (size_t k = 0; k < choices[i].key_count; k++)
            free(choices[i].keys[k]);
        free(choices[i].keys);
    }
    free(choices);
}

static bool is_below(const struct unit *unit, const char *container)
{
    const char *rest = after_prefix(unit->path, container);
    return rest && (!*rest || *rest == '/');
}

static bool is_shown(const struct unit *unit)
{
    for (size_t i = 0; containers[i]; i++)
        if (is_below(unit, containers[i]))
            return true;
    for (size_t i = 0; view_registry[i]; i++)
        if (is_below(unit, view_registry[i]->container))
            return true;
    return is_below(unit, view_group.container);
}

static int compare_keys(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static void choose_faulty(const struct page_state *state, struct entry_choice *choice)
{
    char *names[PAGE_SERVERS_MOST];
    const size_t count = view_faulty_servers(&state->node_status, names, PAGE_SERVERS_MOST);
    choice->keys = xcalloc(count, sizeof(char *));
    for (size_t i = 0; i < count; i++) {
        const char quote = strchr(names[i], '\'') ? '"' : '\'';
        choice->keys[choice->key_count++] = xformat("[name=%c%s%c]", quote, names[i], quote);
        free(names[i]);
    }
    qsort(choice->keys, choice->key_count, sizeof(char *), compare_keys);
}

/* Access control. */

/* Remove from each tree what the user may not read. A tree with nothing readable becomes NULL. */
static void prune(struct access *access, struct operational *part)
{
    for (size_t i = 0; i < part->count; i++) {
        const struct unit *unit = part->entries[i]->unit;
        if (access_covers(access, unit, ACCESS_READ))
            continue;
        part->nodes[i] = NULL;
        if (!access_prune(access, part->trees[i])) {
            part->trees[i] = NULL;
            continue;
        }
        part->nodes[i] = entry_instance_in(unit, part->trees[i]);
    }
}

/* Reading. */

/* Return a top-level container without its lists, or NULL if the user may not read it. */
static const struct lyd_node *find_container(const struct operational *part, const char *path)
{
    for (size_t i = 0; i < part->count; i++)
        if (!strcmp(part->entries[i]->unit->path, path))
            return part->nodes[i];
    return NULL;
}

/*
 * Read one part of the state, and remove what the user may not read.
 * @param named With NODE_STATUS, read the node's status and the other containers that the page
 *     shows. With CONDITIONS, read only the list of conditions.
 */
static enum outcome read_part(struct agent *agent, struct access *access, const char *named,
                              struct operational *part, struct error *err)
{
    const struct schema *schema = agent->schema;
    struct entry_choice *choices = xcalloc(schema->unit_count, sizeof(*choices));
    for (size_t u = 0; u < schema->unit_count; u++) {
        choices[u].named = is_below(&schema->units[u], named);
        choices[u].wanted = choices[u].all =
            choices[u].named || (!strcmp(named, NODE_STATUS) && is_shown(&schema->units[u]));
    }
    enum outcome outcome = operational_read(agent, choices, part, err);
    choices_free(schema, choices);
    if (outcome == DONE)
        prune(access, part);
    return outcome;
}

static enum outcome read_node(struct agent *agent, struct access *access, struct page_state *state,
                              struct error *err)
{
    enum outcome outcome = read_part(agent, access, NODE_STATUS, &state->parts[0], err);
    if (outcome != DONE)
        return outcome;
    const struct lyd_node *node_status = find_container(&state->parts[0], NODE_STATUS);
    state->agent = find_container(&state->parts[0], "/noria-agent:agent");
    state->alarms = find_container(&state->parts[0], "/ietf-alarms:alarms");
    if (view_status_is_cut(node_status))
        outcome = read_part(agent, access, CONDITIONS, &state->parts[2], err);
    if (outcome == DONE)
        view_status_read(&state->node_status, node_status,
                         find_container(&state->parts[2], CONDITIONS), state->alarms);
    return outcome;
}

static enum outcome read_servers(struct agent *agent, struct access *access,
                                 struct page_state *state, struct error *err)
{
    const struct schema *schema = agent->schema;
    const struct unit *unit = schema_unit_find(schema, SERVER_LIST);
    if (!unit || !state->parts[0].running)
        return DONE;
    snapshot_range(state->parts[0].running, unit, &state->server_count);
    struct entry_choice *choices = xcalloc(schema->unit_count, sizeof(*choices));
    struct entry_choice *choice = &choices[unit->rank];
    choice->wanted = true;
    choice->all = state->server_count <= PAGE_SERVERS_MOST;
    enum outcome outcome = DONE;
    if (!choice->all)
        choose_faulty(state, choice);
    if (choice->all || choice->key_count)
        outcome = operational_read(agent, choices, &state->parts[1], err);
    choices_free(schema, choices);
    if (outcome != DONE)
        return outcome;
    prune(access, &state->parts[1]);
    if (!access_covers(access, unit, ACCESS_READ)) {
        state->server_count = 0;
        for (size_t i = 0; i < state->parts[1].count; i++)
            state->server_count += state->parts[1].nodes[i] != NULL;
    }
    return DONE;
}

static bool may_read_metrics(const struct agent *agent, const struct access *access,
                             const struct snapshot *running)
{
    const struct lyd_node *top = lookup_container(agent->schema, running, "/noria-metrics:metrics");
    return top && access_reads(access, top);
}

enum outcome page_state_read(struct agent *agent, const char *user, struct page_state *state,
                             struct error *err)
{
    CLEANUP(access_end) struct access access = {0};
    enum outcome outcome = access_begin(agent, user ? user : "", !user, &access, err);
    *state = (struct page_state){0};
    if (outcome == DONE)
        outcome = read_node(agent, &access, state, err);
    if (outcome == DONE)
        outcome = read_servers(agent, &access, state, err);
    if (outcome == DONE)
        state->metrics = may_read_metrics(agent, &access, state->parts[0].running);
    return outcome;
}

void page_state_rows(const struct page_state *state, const struct view_table *table,
                     struct view_rows *rows)
{
    for (const struct operational *part = state->parts; part < state->parts + 2; part++)
        for (size_t i = 0; i < part->count; i++)
            if (part->nodes[i])
                view_rows_add(rows, table, part->trees[i], &state->node_status);
}

void page_state_free(struct page_state *state)
{
    view_status_free(&state->node_status);
    for (size_t i = 0; i < 3; i++)
        operational_free(&state->parts[i]);
    *state = (struct page_state){0};
}
