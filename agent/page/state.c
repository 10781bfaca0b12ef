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

/* A list entry is readable only with its key. */
static bool may_read(const struct page_state *state, const struct entry *entry)
{
    return entry && (access_covers(state->access, entry->unit, ACCESS_READ) ||
                     access_reads(state->access, lyd_child(entry->node)));
}

/* Replace the chosen virtual servers by those with the worst faults. */
static void choose_faulty(struct page_state *state, struct entry_choice *choice)
{
    const size_t most = state->node_status.count;
    AUTO_FREE char **names = xcalloc(most, sizeof(*names));
    const size_t count = view_faulty_servers(&state->node_status, names, most);
    while (choice->key_count)
        free(choice->keys[--choice->key_count]);
    for (size_t i = 0; i < count; i++) {
        AUTO_FREE char *name = names[i];
        const struct entry *entry =
            lookup_entry(state->source->schema, state->parts[0].running, SERVER_LIST, name);
        if (!may_read(state, entry))
            continue;
        if (choice->key_count < PAGE_SERVERS_MOST)
            choice->keys[choice->key_count++] = xstrdup(entry->key);
        else
            state->unread_faulty++;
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
    struct entry_choice *choices = xcalloc(schema->unit_count, sizeof(*choices));
    struct entry_choice *choice = &choices[unit->rank];
    choice->wanted = true;
    choice->keys = xcalloc(PAGE_SERVERS_MOST, sizeof(char *));
    EACH_ENTRY(schema, state->parts[0].running, SERVER_LIST, entry)
        if (may_read(state, entry) && state->server_count++ < PAGE_SERVERS_MOST)
            choice->keys[choice->key_count++] = xstrdup(entry->key);
    if (state->server_count > PAGE_SERVERS_MOST)
        choose_faulty(state, choice);
    const enum outcome outcome =
        choice->key_count ? operational_read(agent, choices, &state->parts[1], err) : DONE;
    choices_free(schema, choices);
    if (outcome == DONE)
        prune(access, &state->parts[1]);
    return outcome;
}

enum outcome page_state_read(struct agent *agent, struct access *access, struct page_state *state,
                             struct error *err)
{
    *state = (struct page_state){.source = agent, .access = access};
    const enum outcome outcome = read_node(agent, access, state, err);
    return outcome == DONE ? read_servers(agent, access, state, err) : outcome;
}

struct lyd_node *page_state_read_metric(const struct page_state *state, const char *name)
{
    const struct schema *schema = state->source->schema;
    const struct unit *unit = schema_unit_find(schema, "/noria-metrics:metrics");
    CLEANUP(operational_free) struct operational part = {0};
    CLEANUP(error_clear) struct error err = {0};
    AUTO_FREE struct entry_choice *choices = xcalloc(schema->unit_count, sizeof(*choices));
    AUTO_FREE char *within = xformat("metric[name='%s']", name);
    choices[unit->rank] = (struct entry_choice){.wanted = true, .all = true, .within = within};
    if (operational_read(state->source, choices, &part, &err) != DONE || !part.count)
        return NULL;
    prune(state->access, &part);
    return TAKE(part.trees[0]);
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
