#include "agent/event/unobserved.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/published.h"
#include "base/stall.h"

/*
 * How long a backend may take to start before it is reported as down. SNMP needs over ten seconds
 * on a busy node.
 */
#define START_MS 30000

/*
 * An open-addressing hash set of node pointers. It can be large enough to hold every virtual
 * server.
 */
struct nodes {
    const void **slots;
    size_t mask;
};

/* The state of one walk through the configured objects. */
struct walk {
    struct findings *findings;
    const struct snapshot *running;
    /* The next two tables are sets of borrowed paths. */
    struct hash_table covered; /* objects that a backend has published an observation of */
    /* resources whose state is unknown; this extends to everything below them */
    struct hash_table unknown;
    bool stalled; /* the core thread is stalled, so all observations are out of date */
    /* The fields below concern the backend whose objects are being walked. */
    /*
     * nodes that the on-demand check (backend_ops.judge) has observed; each stands for its whole
     * subtree
     */
    struct nodes seen;
    const struct lysc_node **lists; /* the schema nodes of backend_ops.objects, ended by NULL */
    bool starting;
    char text[600]; /* the message that says why an object has not been observed */
};

static void paths_add(struct hash_table *paths, const char *path)
{
    if (!hash_table_find_text(paths, path))
        hash_table_add_text(paths, xmalloc(sizeof(struct hash_link)), path);
}

static void paths_free(struct hash_table *paths)
{
    for (struct hash_link *next, *link = hash_table_next(paths, NULL); link; link = next) {
        next = hash_table_next(paths, link);
        hash_table_remove(paths, link);
        free(link);
    }
    hash_table_clear(paths);
}

static void nodes_open(struct nodes *nodes, size_t most)
{
    for (nodes->mask = 63; nodes->mask < 2 * most;)
        nodes->mask = 2 * nodes->mask + 1;
    nodes->slots = xcalloc(nodes->mask + 1, sizeof(const void *));
}

/* The slot that holds a node, or the empty one where it belongs (Fibonacci hashing). */
static const void **nodes_slot(const struct nodes *nodes, const void *node)
{
    size_t at = (uintptr_t)node * UINT64_C(0x9e3779b97f4a7c15) >> 32 & nodes->mask;
    while (nodes->slots[at] && nodes->slots[at] != node)
        at = (at + 1) & nodes->mask;
    return &nodes->slots[at];
}

static void note_unknown(struct walk *walk, const struct judgement *judgement)
{
    for (size_t i = 0; i < judgement->count; i++)
        if (judgement->conditions[i].kind->nature == CONDITION_UNKNOWN)
            paths_add(&walk->unknown, judgement->conditions[i].resource);
}

static void note_published(struct walk *walk, const struct published *published)
{
    struct findings *findings = walk->findings;
    for (size_t i = 0; !walk->stalled && i < published->object_count; i++)
        paths_add(&walk->covered, published->objects[i]);
    note_unknown(walk, &published->judgement);
    if (!published_is_stale(published, findings->now) ||
        hash_table_find_text(&walk->unknown, published->scope.path))
        return;
    judgement_add(&findings->own, AGENT_STATE_STALE, published->scope.path, AGENT_STALE_TEXT);
    paths_add(&walk->unknown, published->scope.path);
}

/*
 * Whether the resource at a path, or one of its ancestors, is in the set walk->unknown.
 * @param path Is modified temporarily, and restored.
 */
static bool is_unknown(const struct walk *walk, char *path)
{
    bool found = false;
    for (char *end = path; !found && *end;) {
        end += 1 + strcspn(end + 1, "/");
        const char next = *end;
        *end = '\0';
        found = hash_table_find_text(&walk->unknown, path);
        *end = next;
    }
    return found;
}

static void check_object(struct walk *walk, const struct lyd_node *object)
{
    struct judgement *own = &walk->findings->own;
    AUTO_FREE char *path = allocated(lyd_path(object, LYD_PATH_STD, NULL, 0));
    if (!hash_table_find_text(&walk->covered, path) && !is_unknown(walk, path))
        paths_add(&walk->unknown,
                  judgement_add(own, walk->starting ? AGENT_STARTING : AGENT_NOT_OBSERVED, path,
                                "%s", walk->text)
                      ->resource);
}

/* An entry knows its own path, which lyd_path() would take much longer to build. */
static bool is_covered(const struct walk *walk, const struct entry *entry)
{
    char path[256];
    const size_t length = strlen(entry->unit->path);
    if (length + strlen(entry->key) >= sizeof(path))
        return false;
    strcpy(stpcpy(path, entry->unit->path), entry->key);
    return hash_table_find_text(&walk->covered, path);
}

static void check_below(struct walk *walk, const struct entry *entry, const struct lyd_node *node)
{
    bool leads_on = false;
    if (*nodes_slot(&walk->seen, node))
        return;
    for (const struct lysc_node **list = walk->lists; *list; list++) {
        if (*list == node->schema && !(node == entry->node && is_covered(walk, entry)))
            check_object(walk, node);
        for (const struct lysc_node *above = (*list)->parent; above; above = above->parent)
            leads_on |= above == node->schema;
    }
    for (const struct lyd_node *child = leads_on ? lyd_child(node) : NULL; child;
         child = child->next)
        if (child->schema && child->schema->nodetype & (LYS_CONTAINER | LYS_LIST | LYS_LEAFLIST))
            check_below(walk, entry, child);
}

static const struct unit *unit_of(const struct schema *schema, const struct lysc_node *target)
{
    const struct lysc_node *top = schema_child_towards(NULL, target),
                           *list = schema_child_towards(top, target);
    const struct unit *unit = list ? schema_unit_of_list(schema, list) : NULL;
    return unit ? unit : schema_unit_of_top(schema, top);
}

/*
 * Look for unobserved objects in all configuration entries that can contain one of the YANG lists
 * in walk->lists. Each entry is walked only once, even if it contains several of the lists.
 */
static void check_entries(struct walk *walk, const struct schema *schema)
{
    for (const struct lysc_node **list = walk->lists; *list; list++) {
        const struct unit *unit = unit_of(schema, *list);
        const struct lysc_node **first_of_unit = walk->lists;
        while (unit_of(schema, *first_of_unit) != unit)
            first_of_unit++;
        if (!unit || first_of_unit != list)
            continue;
        size_t count, first = snapshot_range(walk->running, unit, &count);
        for (size_t i = first; i < first + count; i++)
            check_below(walk, walk->running->entries[i], walk->running->entries[i]->node);
    }
}

/*
 * Return the schema nodes of backend_ops.objects, as a NULL-terminated array that the caller frees.
 */
static const struct lysc_node **find_lists(const struct backend *backend)
{
    const char *const *paths = backend->ops->objects;
    size_t count = 0, found = 0;
    while (paths[count])
        count++;
    const struct lysc_node **lists = xcalloc(count + 1, sizeof(const struct lysc_node *));
    for (size_t i = 0; i < count; i++)
        if ((lists[found] = lys_find_path(backend->schema->ctx, NULL, paths[i], 0)))
            found++;
    return lists;
}

static void check_objects(struct walk *walk, const struct backend *backend,
                          const struct judgement *asked)
{
    walk->lists = find_lists(backend);
    nodes_open(&walk->seen, asked->object_count);
    for (size_t i = 0; !walk->stalled && i < asked->object_count; i++)
        *nodes_slot(&walk->seen, asked->objects[i]) = asked->objects[i];
    check_entries(walk, backend->schema);
    free(walk->seen.slots);
    free(walk->lists);
}

static void check_backend(struct walk *walk, struct backend *backend, const struct judgement *asked)
{
    const char *name = backend->ops->name;
    uv_mutex_lock(&backend->lock);
    const bool down = backend->reason, silent = !backend->up && !down;
    const int64_t age = walk->findings->now - atomic_load(&backend->changed);
    walk->starting = !down && !walk->stalled && age < UNOBSERVED_GRACE_MS;
    if (down)
        snprintf(walk->text, sizeof(walk->text), "Its state is unknown, as %s is down: %s", name,
                 backend->reason);
    else if (walk->stalled)
        snprintf(walk->text, sizeof(walk->text), "Its state is old, as the agent stands still.");
    else
        snprintf(walk->text, sizeof(walk->text), "The backend %s has not reported %s.", name,
                 walk->starting ? "its state yet" : "its state");
    uv_mutex_unlock(&backend->lock);
    const size_t before = walk->findings->own.count;
    if (backend->ops->objects)
        check_objects(walk, backend, asked);
    if (!silent || walk->findings->own.count != before)
        return;
    char path[BACKEND_PATH_SIZE];
    snprintf(path, sizeof(path), BACKEND_PATH, name);
    judgement_add(&walk->findings->own, age < START_MS ? AGENT_STARTING : AGENT_BACKEND_DOWN, path,
                  "It is starting.");
}

void unobserved_find(struct findings *findings, const struct snapshot *running)
{
    struct agent *agent = findings->agent;
    struct walk walk = {
        .findings = findings, .running = running, .stalled = stall_stands(STALL_CORE)};
    for (size_t i = 0; i < findings->published_count; i++)
        note_published(&walk, findings->published[i]);
    for (size_t i = 0; i < agent->backend_count; i++)
        note_unknown(&walk, &findings->asked[i]);
    for (size_t i = 0; i < agent->backend_count; i++)
        check_backend(&walk, &agent->backends[i], &findings->asked[i]);
    paths_free(&walk.covered);
    paths_free(&walk.unknown);
}
