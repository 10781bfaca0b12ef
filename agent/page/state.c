#include "agent/page/state.h"

#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/page/page.h"
#include "base/array.h"

#define SERVERS "/noria-virtual-server:virtual-servers"
#define SERVER_LIST SERVERS "/virtual-server"

/* What is read beside virtual servers and the containers of the engines' sections. */
static const char *const containers[] = {"/noria-agent:agent", "/ietf-alarms:alarms",
                                         "/noria-alarms:verdict", PAGE_GROUP, NULL};

/* Choices. */

static struct entry_choice *choices_new(const struct schema *schema)
{
    return calloc(schema->unit_count, sizeof(struct entry_choice));
}

static void choices_free(const struct schema *schema, struct entry_choice *choices)
{
    for (size_t i = 0; choices && i < schema->unit_count; i++) {
        for (size_t k = 0; k < choices[i].key_count; k++)
            free(choices[i].keys[k]);
        free(choices[i].keys);
    }
    free(choices);
}

static bool is_below(const struct unit *unit, const char *container)
{
    size_t length = strlen(container);
    return !strncmp(unit->path, container, length) &&
           (!unit->path[length] || unit->path[length] == '/');
}

static bool is_shown(const struct unit *unit)
{
    for (size_t i = 0; containers[i]; i++)
        if (is_below(unit, containers[i]))
            return true;
    for (size_t i = 0; page_registry[i]; i++)
        if (is_below(unit, page_registry[i]->container))
            return true;
    return false;
}

/* Add the key of the virtual server that an alarm is of, if that is new. */
static bool add_key(struct entry_choice *choice, const char *resource)
{
    size_t prefix = strlen(SERVER_LIST);
    if (!resource || strncmp(resource, SERVER_LIST "[", prefix + 1) != 0)
        return true;
    const char *end = strstr(resource + prefix, "']"), *other = strstr(resource + prefix, "\"]");
    end = resource[prefix + strcspn(resource + prefix, "'\"")] == '"' ? other : end;
    char *key = end ? strndup(resource + prefix, (size_t)(end + 2 - resource) - prefix) : NULL;
    for (size_t i = 0; key && i < choice->key_count; i++)
        if (!strcmp(choice->keys[i], key)) {
            free(key);
            return true;
        }
    if (!key || !array_grow(&choice->keys, choice->key_count, &choice->key_room, sizeof(char *))) {
        free(key);
        return !end;
    }
    choice->keys[choice->key_count++] = key;
    return true;
}

static int compare_keys(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static bool choose_by_alarms(const struct page_state *state, struct entry_choice *choice)
{
    CHILDREN(child_node(state->alarms, "alarm-list"), "alarm", alarm) {
        const char *cleared = leaf_value(alarm, "is-cleared");
        if (cleared && !strcmp(cleared, "true"))
            continue;
        if (!add_key(choice, leaf_value(alarm, "resource")))
            return false;
        if (choice->key_count == PAGE_SERVERS_MOST)
            break;
    }
    if (choice->key_count)
        qsort(choice->keys, choice->key_count, sizeof(char *), compare_keys);
    return true;
}

/* Access. */

/* Leave of each tree what may be read; one that may not is NULL from then on. */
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

const struct lyd_node *page_state_container(const struct page_state *state, const char *path)
{
    const struct operational *part = &state->parts[0];
    for (size_t i = 0; i < part->count; i++)
        if (!strcmp(part->entries[i]->unit->path, path))
            return part->nodes[i];
    return NULL;
}

static enum outcome read_node(struct agent *agent, struct access *access, struct page_state *state,
                              struct error *err)
{
    const struct schema *schema = agent->schema;
    struct entry_choice *choices = choices_new(schema);
    if (!choices)
        return fail_memory(err);
    for (size_t u = 0; u < schema->unit_count; u++)
        choices[u].wanted = choices[u].all = is_shown(&schema->units[u]);
    choices[schema_unit_find(schema, "/noria-alarms:verdict")->rank].named = true;
    struct operational *part = &state->parts[0];
    enum outcome outcome = operational_read(agent, choices, part, err);
    choices_free(schema, choices);
    if (outcome != DONE)
        return outcome;
    prune(access, part);
    state->agent = page_state_container(state, "/noria-agent:agent");
    state->alarms = page_state_container(state, "/ietf-alarms:alarms");
    state->verdict = page_state_container(state, "/noria-alarms:verdict");
    return DONE;
}

static enum outcome read_servers(struct agent *agent, struct access *access,
                                 struct page_state *state, struct error *err)
{
    const struct schema *schema = agent->schema;
    const struct unit *unit = schema_unit_find(schema, SERVER_LIST);
    if (!unit || !state->parts[0].running)
        return DONE;
    snapshot_range(state->parts[0].running, unit, &state->server_count);
    struct entry_choice *choices = choices_new(schema);
    if (!choices)
        return fail_memory(err);
    struct entry_choice *choice = &choices[unit->rank];
    choice->wanted = true;
    choice->all = state->server_count <= PAGE_SERVERS_MOST;
    enum outcome outcome = DONE;
    if (!choice->all && !choose_by_alarms(state, choice))
        outcome = fail_memory(err);
    if (outcome == DONE && (choice->all || choice->key_count))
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
    const struct unit *unit = schema_unit_find(agent->schema, "/noria-metrics:metrics");
    const struct entry *entry = unit ? snapshot_find(running, unit, "") : NULL;
    return entry && access_reads(access, entry->node);
}

enum outcome page_state_read(struct agent *agent, const char *user, struct page_state *state,
                             struct error *err)
{
    struct access access = {0};
    enum outcome outcome = access_begin(agent, user ? user : "", !user, &access, err);
    *state = (struct page_state){0};
    if (outcome == DONE)
        outcome = read_node(agent, &access, state, err);
    if (outcome == DONE)
        outcome = read_servers(agent, &access, state, err);
    if (outcome == DONE)
        state->metrics = may_read_metrics(agent, &access, state->parts[0].running);
    access_end(&access);
    return outcome;
}

const struct lyd_node *page_state_next(const struct page_state *state, const char *path,
                                       size_t *place)
{
    const struct operational *part = &state->parts[!strcmp(path, SERVER_LIST)];
    while (*place < part->count) {
        size_t i = (*place)++;
        if (part->nodes[i] && !strcmp(part->entries[i]->unit->path, path))
            return part->nodes[i];
    }
    return NULL;
}

void page_state_free(struct page_state *state)
{
    for (size_t i = 0; i < 2; i++)
        operational_free(&state->parts[i]);
    *state = (struct page_state){0};
}
