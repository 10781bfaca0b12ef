/*
 * Translates Heartbeat's terms for nodes, links and resources.
 *
 * Heartbeat reports which resources this node holds: those of the groups that prefer it ("local"),
 * those of the other groups ("foreign"), all, or none. By Heartbeat's protocol, while no resources
 * are moving, the other node holds the rest if it is active.
 */
#include "backends/cluster/heartbeat/status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "backends/cluster/heartbeat/haresources.h"

/* The context of parsing a report. */
struct reading {
    struct cluster_state *state;
    const char *local; /**< Name of this node. */
    const char *held;
    bool moves; /**< Resources are moving between the nodes. */
};

static void read_node(struct reading *reading, const char *name, const char *status, bool planned)
{
    struct cluster_node *node = cluster_node(reading->state, name);
    bool dead = !strcmp(status, "dead"), heard = !dead && strcmp(status, "init") != 0;
    node->local = reading->local && !strcmp(name, reading->local);
    node->managed = true;
    node->planned = planned;
    node->member = heard ? CLUSTER_YES : CLUSTER_NO;
    node->state = dead                        ? CLUSTER_NODE_OFFLINE
                  : !heard                    ? CLUSTER_NODE_UNKNOWN
                  : !strcmp(status, "active") ? CLUSTER_NODE_ONLINE
                                              : CLUSTER_NODE_PENDING;
}

static void read_link(struct reading *reading, const char *name, const char *interface,
                      const char *status)
{
    struct cluster_node *node = cluster_node(reading->state, name);
    struct cluster_link *link = cluster_link(node, (unsigned)node->link_count);
    link->address = cluster_text(reading->state, interface);
    link->connected = !strcmp(status, "up");
}

static void read_line(struct reading *reading, char *line)
{
    char *rest = NULL, *words[4] = {NULL};
    for (size_t i = 0; i < 4; i++)
        words[i] = strtok_r(i ? NULL : line, " ", &rest);
    if (!words[0] || !words[1])
        return;
    if (!strcmp(words[0], "cluster"))
        reading->state->name = cluster_text(reading->state, words[1]);
    else if (!strcmp(words[0], "local"))
        reading->local = words[1];
    else if (!strcmp(words[0], "node") && words[3])
        read_node(reading, words[1], words[2], !strcmp(words[3], "1"));
    else if (!strcmp(words[0], "link") && words[3])
        read_link(reading, words[1], words[2], words[3]);
    else if (!strcmp(words[0], "resources"))
        reading->held = words[1];
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct cluster_node *)a)->name, ((const struct cluster_node *)b)->name);
}

static int by_interface(const void *a, const void *b)
{
    const char *one = ((const struct cluster_link *)a)->address;
    const char *other = ((const struct cluster_link *)b)->address;
    return strcmp(one ? one : "", other ? other : "");
}

/*
 * Sort the nodes and their links by name, and number them. Heartbeat provides neither numbers nor a
 * fixed sequence, and sorting by name gives the same numbers on all nodes.
 */
static void number(struct cluster_state *state)
{
    if (state->node_count)
        qsort(state->nodes, state->node_count, sizeof(*state->nodes), by_name);
    for (size_t i = 0; i < state->node_count; i++) {
        struct cluster_node *node = &state->nodes[i];
        node->id = (uint32_t)i + 1;
        if (node->link_count)
            qsort(node->links, node->link_count, sizeof(*node->links), by_interface);
        for (size_t j = 0; j < node->link_count; j++)
            node->links[j].number = (unsigned)j;
    }
}

/*
 * Return the node that currently runs the groups whose preferred node is `preferred`. Return NULL
 * if no node does, or if that is unknown.
 */
static struct cluster_node *active_node(const struct reading *reading, const char *preferred)
{
    bool local = reading->local && !strcasecmp(preferred, reading->local);
    bool here =
        !strcmp(reading->held, "all") || !strcmp(reading->held, local ? "local" : "foreign");
    for (size_t i = 0; i < reading->state->node_count; i++) {
        struct cluster_node *node = &reading->state->nodes[i];
        if (node->local == here && node->state == CLUSTER_NODE_ONLINE)
            return node;
    }
    return NULL;
}

static void add_resource(void *arg, const struct haresource *found)
{
    struct reading *reading = arg;
    struct cluster_state *state = reading->state;
    struct cluster_resource *resource = cluster_resource(state, found->name);
    char agent[256];
    bool address = strspn(found->name, "0123456789./") >= 7;
    snprintf(agent, sizeof(agent), "heartbeat:%.*s",
             address ? 6 : (int)(strcspn(found->name, ":") % 200),
             address ? "IPaddr" : found->name);
    resource->agent = cluster_text(state, agent);
    resource->member_of = found->alone ? NULL : cluster_text(state, found->group);
    resource->managed = true;
    if (!*reading->held)
        return;
    struct cluster_node *node = active_node(reading, found->node);
    struct cluster_place *place = node ? cluster_place(state, resource, node->name) : NULL;
    if (place) {
        place->state = CLUSTER_RESOURCE_STARTED;
        node->resources++;
    }
    resource->state = reading->moves ? CLUSTER_RESOURCE_CHANGING
                      : place        ? CLUSTER_RESOURCE_STARTED
                                     : CLUSTER_RESOURCE_STOPPED;
}

void heartbeat_status_add(char *report, char *haresources, char held[16],
                          struct cluster_state *state)
{
    struct reading reading = {.state = state, .held = ""};
    char *rest = NULL;
    for (char *line = strtok_r(report, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
        read_line(&reading, line);
    number(state);
    state->membership = CLUSTER_SERVICE_RUNNING;
    state->manager = *reading.held ? CLUSTER_SERVICE_RUNNING : CLUSTER_SERVICE_UNKNOWN;
    if (!*reading.held)
        state->reason = "Heartbeat does not manage resources here: ha.cf leaves them to another "
                        "program.";
    reading.moves = !strcmp(reading.held, "transition");
    if (!reading.moves)
        snprintf(held, 16, "%s", reading.held);
    reading.held = held;
    if (haresources && state->manager == CLUSTER_SERVICE_RUNNING)
        haresources_each(haresources, add_resource, &reading);
}
