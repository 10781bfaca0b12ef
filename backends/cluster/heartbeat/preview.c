#include "backends/cluster/heartbeat/preview.h"

#include <stdlib.h>
#include <string.h>

#include "backends/cluster/heartbeat/groups.h"
#include "backends/cluster/heartbeat/haresources.h"
#include "base/array.h"

struct preview {
    const struct heartbeat_watch *watch;
    bool grouped; /* The commit also reaches the other node. */
    struct heartbeat_groups old, new;
    /*
     * The planned resource moves. Their strings point into the old and new haresources, and into
     * the cluster state.
     */
    struct cluster_move *moves;
    size_t count, room;
};

/*
 * Return the node on which the commit starts or stops a resource's group, or NULL if the commit
 * does not affect that group.
 */
static const char *find_node(const struct preview *preview, const struct haresource *resource,
                             const struct heartbeat_groups *own,
                             const struct heartbeat_groups *others)
{
    const struct cluster_state *state = preview->watch->state;
    const bool here = heartbeat_holds(preview->watch, resource->node);
    for (size_t i = 0; i < own->count; i++)
        if (!strcmp(own->groups[i].key, resource->group) &&
            heartbeat_groups_have(others, &own->groups[i]))
            return NULL;
    for (size_t i = 0; i < state->node_count && (here || preview->grouped); i++)
        if (state->nodes[i].local == here)
            return state->nodes[i].name;
    return NULL;
}

static void add(struct preview *preview, struct cluster_move move)
{
    ARRAY_APPEND(preview->moves, preview->count, preview->room, move);
}

static void add_stop(void *arg, const struct haresource *resource)
{
    struct preview *preview = arg;
    const char *node = find_node(preview, resource, &preview->old, &preview->new);
    if (node)
        add(preview,
            (struct cluster_move){.resource = resource->name, .action = "stop", .from = node});
}

static void add_start(void *arg, const struct haresource *resource)
{
    struct preview *preview = arg;
    const char *node = find_node(preview, resource, &preview->new, &preview->old);
    if (!node)
        return;
    for (size_t i = 0; i < preview->count; i++) {
        struct cluster_move *stop = &preview->moves[i];
        if (stop->from && !strcmp(stop->resource, resource->name)) {
            stop->action = strcmp(stop->from, node) ? "move" : "restart";
            stop->to = node;
            return;
        }
    }
    add(preview, (struct cluster_move){.resource = resource->name, .action = "start", .to = node});
}

/*
 * Find the resources that the commit stops, starts or moves. Both versions of haresources are split
 * in place.
 * @param present The text of the current haresources, or NULL.
 */
static void find_moves(struct preview *preview, char *present, struct heartbeat_files *files)
{
    preview->old = heartbeat_groups_read(present, NULL);
    preview->new = heartbeat_groups_read(files->haresources, files);
    if (present)
        haresources_each(present, add_stop, preview);
    haresources_each(files->haresources, add_start, preview);
}

void heartbeat_preview(const struct heartbeat_watch *watch, const struct cluster_question *question)
{
    struct preview preview = {.watch = watch, .grouped = question->peers.grouped};
    CLEANUP(heartbeat_files_free) struct heartbeat_files files = {0};
    CLEANUP(error_clear) struct error err = {0};
    AUTO_FREE char *present = haresources_read();
    enum outcome outcome = DONE;
    if (question->without)
        outcome = refuse(
            &err, TAG_OPERATION_NOT_SUPPORTED, NULL,
            "Heartbeat has no preview for the loss of a node: the other node takes all groups.");
    else if (question->changes->count)
        outcome = heartbeat_files_make(watch->host->schema, question->changes->after, &files, &err);
    if (outcome == DONE && files.haresources)
        find_moves(&preview, present, &files);
    question->done(question->arg, outcome, preview.moves, preview.count, &err);
    free(preview.moves);
    heartbeat_groups_free(&preview.old);
    heartbeat_groups_free(&preview.new);
}
