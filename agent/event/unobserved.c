#include "agent/event/unobserved.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/published.h"

/* A set of paths, which are borrowed. */
struct paths {
    struct hash_table table;
    bool failed;
};

/* One walk through the objects. */
struct walk {
    struct findings *findings;
    const struct snapshot *running;
    struct paths covered; /* by a published judgement */
    struct paths unknown; /* with all that is below them */
    /* Of the backend whose objects are walked: */
    const struct judgement *asked; /* its objects are sorted */
    bool starting;
    char text[600]; /* why an object has no judgement */
};

static void paths_add(struct paths *paths, const char *path)
{
    if (!path || hash_table_find_text(&paths->table, path))
        return;
    struct hash_link *link = malloc(sizeof(*link));
    if (link)
        hash_table_add_text(&paths->table, link, path);
    else
        paths->failed = true;
}

static void paths_free(struct paths *paths)
{
    for (struct hash_link *next, *link = hash_table_next(&paths->table, NULL); link; link = next) {
        next = hash_table_next(&paths->table, link);
        hash_table_remove(&paths->table, link);
        free(link);
    }
    hash_table_clear(&paths->table);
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
    for (size_t i = 0; i < published->object_count; i++)
        paths_add(&walk->covered, published->objects[i]);
    note_unknown(walk, &published->judgement);
    if (!published_is_stale(published, findings->now) ||
        hash_table_find_text(&walk->unknown.table, published->scope.path))
        return;
    judgement_add(&findings->own, AGENT_STATE_STALE, published->scope.path, AGENT_STALE_TEXT);
    paths_add(&walk->unknown, published->scope.path);
}

/* Whether a path, or one above it, is unknown. @param path Is put back as it was. */
static bool is_unknown(const struct walk *walk, char *path)
{
    bool found = false;
    for (char *end = path; !found && *end;) {
        end += 1 + strcspn(end + 1, "/");
        const char next = *end;
        *end = '\0';
        found = hash_table_find_text(&walk->unknown.table, path);
        *end = next;
    }
    return found;
}

static int compare_addresses(const void *a, const void *b)
{
    const uintptr_t left = *(const uintptr_t *)a, right = *(const uintptr_t *)b;
    return (left > right) - (left < right);
}

static void check_object(struct walk *walk, const struct lyd_node *object)
{
    const struct judgement *asked = walk->asked;
    struct judgement *own = &walk->findings->own;
    if (asked->object_count && bsearch(&object, asked->objects, asked->object_count,
                                       sizeof(const struct lyd_node *), compare_addresses))
        return;
    char *path = lyd_path(object, LYD_PATH_STD, NULL, 0);
    if (!path)
        own->failed = true;
    else if (!hash_table_find_text(&walk->covered.table, path) && !is_unknown(walk, path))
        paths_add(&walk->unknown,
                  judgement_add(own, walk->starting ? AGENT_STARTING : AGENT_NOT_OBSERVED, path,
                                "%s", walk->text)
                      ->resource);
    free(path);
}

/* The ancestor of a schema node, or the node itself, that is a child of another one; or NULL. */
static const struct lysc_node *step_towards(const struct lysc_node *from,
                                            const struct lysc_node *target)
{
    while (target && lysc_data_parent(target) != from)
        target = lysc_data_parent(target);
    return target;
}

static void check_below(struct walk *walk, const struct lyd_node *node,
                        const struct lysc_node *target)
{
    if (node->schema == target) {
        check_object(walk, node);
        return;
    }
    const struct lysc_node *step = step_towards(node->schema, target);
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (child->schema == step)
            check_below(walk, child, target);
}

static const struct unit *unit_of(const struct schema *schema, const struct lysc_node *target)
{
    const struct lysc_node *top = step_towards(NULL, target), *list = step_towards(top, target);
    const struct unit *unit = list ? schema_unit_of_list(schema, list) : NULL;
    return unit ? unit : schema_unit_of_top(schema, top);
}

static void check_list(struct walk *walk, const struct schema *schema, const char *path)
{
    const struct lysc_node *target = lys_find_path(schema->ctx, NULL, path, 0);
    const struct unit *unit = target ? unit_of(schema, target) : NULL;
    size_t count = 0, first = unit ? snapshot_range(walk->running, unit, &count) : 0;
    for (size_t i = 0; i < count; i++)
        check_below(walk, walk->running->entries[first + i]->node, target);
}

static void check_backend(struct walk *walk, struct backend *backend, struct judgement *asked)
{
    const char *name = backend->ops->name;
    uv_mutex_lock(&backend->lock);
    const bool down = backend->reason, silent = !backend->up && !down;
    walk->starting =
        !down && walk->findings->now - atomic_load(&backend->changed) < UNOBSERVED_GRACE_MS;
    if (down)
        snprintf(walk->text, sizeof(walk->text), "Its state is unknown, as %s is down: %s", name,
                 backend->reason);
    else
        snprintf(walk->text, sizeof(walk->text), "The backend %s has not reported %s.", name,
                 walk->starting ? "its state yet" : "its state");
    uv_mutex_unlock(&backend->lock);
    const size_t before = walk->findings->own.count;
    walk->asked = asked;
    if (asked->object_count)
        qsort(asked->objects, asked->object_count, sizeof(const struct lyd_node *),
              compare_addresses);
    for (const char *const *list = backend->ops->objects; list && *list; list++)
        check_list(walk, backend->schema, *list);
    if (!silent || walk->findings->own.count != before)
        return;
    char path[BACKEND_PATH_SIZE];
    snprintf(path, sizeof(path), BACKEND_PATH, name);
    judgement_add(&walk->findings->own, walk->starting ? AGENT_STARTING : AGENT_BACKEND_DOWN, path,
                  "It is starting.");
}

void unobserved_find(struct findings *findings, const struct snapshot *running)
{
    struct agent *agent = findings->agent;
    struct walk walk = {.findings = findings, .running = running};
    for (size_t i = 0; i < findings->published_count; i++)
        note_published(&walk, findings->published[i]);
    for (size_t i = 0; i < agent->backend_count; i++)
        note_unknown(&walk, &findings->asked[i]);
    for (size_t i = 0; i < agent->backend_count; i++)
        check_backend(&walk, &agent->backends[i], &findings->asked[i]);
    findings->own.failed |= walk.covered.failed || walk.unknown.failed;
    paths_free(&walk.covered);
    paths_free(&walk.unknown);
}
