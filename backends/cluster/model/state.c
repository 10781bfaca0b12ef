/*
 * The state of a cluster.
 */
#include "backends/cluster/model/state.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

/* A state's strings are stored in blocks of this size, which are all freed with the state. */
#define BLOCK_SIZE 8192

struct cluster_texts {
    struct cluster_texts *next;
    size_t used, size;
    char text[];
};

struct cluster_state *cluster_state_new(void)
{
    struct cluster_state *state = xcalloc(1, sizeof(*state));
    atomic_init(&state->refs, 1);
    return state;
}

struct cluster_state *cluster_state_ref(struct cluster_state *state)
{
    atomic_fetch_add_explicit(&state->refs, 1, memory_order_relaxed);
    return state;
}

void cluster_state_unref(struct cluster_state *state)
{
    if (!state || atomic_fetch_sub_explicit(&state->refs, 1, memory_order_acq_rel) > 1)
        return;
    for (size_t i = 0; i < state->node_count; i++)
        free(state->nodes[i].links);
    for (size_t i = 0; i < state->resource_count; i++)
        free(state->resources[i].places);
    free(state->nodes);
    free(state->resources);
    free(state->failures);
    free(state->fencings);
    free(state->bans);
    while (state->texts) {
        struct cluster_texts *next = state->texts->next;
        free(state->texts);
        state->texts = next;
    }
    free(state);
}

const char *cluster_text(struct cluster_state *state, const char *text)
{
    if (!text || !*text)
        return NULL;
    size_t length = strlen(text) + 1;
    struct cluster_texts *block = state->texts;
    if (!block || block->size - block->used < length) {
        size_t size = length > BLOCK_SIZE ? length : BLOCK_SIZE;
        block = xmalloc(sizeof(*block) + size);
        *block = (struct cluster_texts){.next = state->texts, .size = size};
        state->texts = block;
    }
    char *copy = memcpy(block->text + block->used, text, length);
    block->used += length;
    return copy;
}

struct cluster_node *cluster_node(struct cluster_state *state, const char *name)
{
    const struct cluster_node *found = cluster_node_find(state, name);
    if (found || !name || !*name)
        return (struct cluster_node *)found;
    const struct cluster_node node = {.name = cluster_text(state, name)};
    ARRAY_APPEND(state->nodes, state->node_count, state->node_room, node);
    return &state->nodes[state->node_count - 1];
}

struct cluster_resource *cluster_resource(struct cluster_state *state, const char *name)
{
    const struct cluster_resource *found = cluster_resource_find(state, name);
    if (found || !name || !*name)
        return (struct cluster_resource *)found;
    const struct cluster_resource resource = {.name = cluster_text(state, name)};
    ARRAY_APPEND(state->resources, state->resource_count, state->resource_room, resource);
    return &state->resources[state->resource_count - 1];
}

struct cluster_place *cluster_place(struct cluster_state *state, struct cluster_resource *resource,
                                    const char *node)
{
    const struct cluster_place *found = cluster_place_find(resource, node);
    if (found || !node || !*node)
        return (struct cluster_place *)found;
    const struct cluster_place place = {.node = cluster_text(state, node),
                                        .state = CLUSTER_RESOURCE_STOPPED};
    ARRAY_APPEND(resource->places, resource->place_count, resource->place_room, place);
    return &resource->places[resource->place_count - 1];
}

struct cluster_link *cluster_link(struct cluster_node *node, unsigned number)
{
    for (size_t i = 0; i < node->link_count; i++)
        if (node->links[i].number == number)
            return &node->links[i];
    ARRAY_APPEND(node->links, node->link_count, node->link_room,
                 (struct cluster_link){.number = number});
    return &node->links[node->link_count - 1];
}

const struct cluster_node *cluster_node_find(const struct cluster_state *state, const char *name)
{
    for (size_t i = 0; state && name && i < state->node_count; i++)
        if (!strcmp(state->nodes[i].name, name))
            return &state->nodes[i];
    return NULL;
}

const struct cluster_node *cluster_node_local(const struct cluster_state *state)
{
    for (size_t i = 0; state && i < state->node_count; i++)
        if (state->nodes[i].local)
            return &state->nodes[i];
    return NULL;
}

const struct cluster_node *cluster_node_by_id(const struct cluster_state *state, uint32_t id)
{
    for (size_t i = 0; state && id && i < state->node_count; i++)
        if (state->nodes[i].id == id)
            return &state->nodes[i];
    return NULL;
}

const struct cluster_resource *cluster_resource_find(const struct cluster_state *state,
                                                     const char *name)
{
    /* Search from the end, because most lookups are for a resource that has just been added. */
    for (size_t i = state && name ? state->resource_count : 0; i--;)
        if (!strcmp(state->resources[i].name, name))
            return &state->resources[i];
    return NULL;
}

const struct cluster_place *cluster_place_find(const struct cluster_resource *resource,
                                               const char *node)
{
    for (size_t i = 0; resource && node && i < resource->place_count; i++)
        if (!strcmp(resource->places[i].node, node))
            return &resource->places[i];
    return NULL;
}

static void copy_node(struct cluster_state *state, const struct cluster_node *from)
{
    struct cluster_node *node = cluster_node(state, from->name);
    node->id = from->id;
    node->local = from->local;
    node->member = from->member;
    node->votes = from->votes;
    for (size_t i = 0; i < from->link_count; i++) {
        struct cluster_link *link = cluster_link(node, from->links[i].number);
        *link = from->links[i];
        link->address = cluster_text(state, from->links[i].address);
    }
}

struct cluster_state *cluster_state_copy_membership(const struct cluster_state *from)
{
    struct cluster_state *state = cluster_state_new();
    state->name = cluster_text(state, from->name);
    state->membership = from->membership;
    state->reason = cluster_text(state, from->reason);
    state->quorate = from->quorate;
    state->votes_expected = from->votes_expected;
    state->votes_total = from->votes_total;
    state->votes_needed = from->votes_needed;
    state->quorum_device = cluster_text(state, from->quorum_device);
    state->device_state = from->device_state;
    for (size_t i = 0; i < from->node_count; i++)
        copy_node(state, &from->nodes[i]);
    return state;
}

const char *cluster_service_name(enum cluster_service state)
{
    static const char *const names[] = {"unknown", "stopped", "starting", "running"};
    return names[state];
}

const char *cluster_node_state_name(enum cluster_node_state state)
{
    static const char *const names[] = {"unknown", "offline",     "pending", "online",
                                        "standby", "maintenance", "unclean"};
    return names[state];
}

const char *cluster_resource_state_name(enum cluster_resource_state state)
{
    static const char *const names[] = {"unknown",    "stopped",  "starting", "started",
                                        "unpromoted", "promoted", "changing", "stopping"};
    return names[state];
}

bool cluster_state_runs(const struct cluster_state *state)
{
    return state->engine && !state->sample;
}
