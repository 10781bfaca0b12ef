#include "agent/event/published.h"

#include <libyang/libyang.h>
#include <stdlib.h>
#include <string.h>

static int compare_identities(const struct condition *a, const struct condition *b)
{
    if (a->kind != b->kind)
        return a->kind < b->kind ? -1 : 1;
    const int order = strcmp(a->resource, b->resource);
    return order ? order
                 : strcmp(a->qualifier ? a->qualifier : "", b->qualifier ? b->qualifier : "");
}

static int compare_found(const void *a, const void *b)
{
    return compare_identities(*(const struct condition *const *)a,
                              *(const struct condition *const *)b);
}

/*
 * Sort conditions by kind, resource and qualifier. Duplicates stay in the order in which they were
 * added.
 */
static int compare_sorted(const void *a, const void *b)
{
    const struct condition *left = *(const struct condition *const *)a,
                           *right = *(const struct condition *const *)b;
    const int order = compare_identities(left, right);
    return order ? order : (left > right) - (left < right);
}

const struct condition *published_find(const struct published *published,
                                       const struct condition *like)
{
    const struct condition **found =
        published && like && published->sorted_count
            ? bsearch(&like, published->sorted, published->sorted_count,
                      sizeof(const struct condition *), compare_found)
            : NULL;
    return found ? *found : NULL;
}

static void sort_conditions(struct published *published)
{
    const struct judgement *judgement = &published->judgement;
    const struct condition **sorted = xcalloc(judgement->count, sizeof(struct condition *));
    published->sorted = sorted;
    for (size_t i = 0; i < judgement->count; i++)
        sorted[i] = &judgement->conditions[i];
    qsort(sorted, judgement->count, sizeof(const struct condition *), compare_sorted);
    size_t kept = 0;
    for (size_t i = 0; i < judgement->count; i++)
        if (!kept || compare_identities(sorted[kept - 1], sorted[i]))
            sorted[kept++] = sorted[i];
    published->sorted_count = kept;
}

/*
 * Replace the pointers to the observed objects by their paths. The pointers lead into a snapshot of
 * the configuration, which may be freed while the published list still exists.
 */
static void keep_objects(struct published *published)
{
    struct judgement *judgement = &published->judgement;
    published->object_count = judgement->object_count;
    published->objects = xcalloc(judgement->object_count, sizeof(char *));
    for (size_t i = 0; i < judgement->object_count; i++)
        published->objects[i] = allocated(lyd_path(judgement->objects[i], LYD_PATH_STD, NULL, 0));
    judgement->object_count = 0;
}

static void take_over(struct judgement *judgement, const struct published *previous, int64_t now)
{
    for (size_t i = 0; i < judgement->count; i++) {
        const struct condition *before = published_find(previous, &judgement->conditions[i]);
        judgement->conditions[i].since = before ? before->since : now;
    }
    for (size_t i = 0; previous && judgement->hold_count && i < previous->sorted_count; i++) {
        const struct condition *before = previous->sorted[i];
        if (judgement_holds(judgement, before->kind, before->resource))
            judgement_add_copy(judgement, before)->held = true;
    }
}

struct published *published_new(const struct scope *scope, struct judgement *judgement,
                                const struct published *previous, int64_t now)
{
    struct published *published = xcalloc(1, sizeof(*published));
    atomic_init(&published->refs, 1);
    published->scope = *scope;
    published->scope.path = xstrdup(scope->path);
    published->scope.qualifier = xstrdup(scope->qualifier);
    published->judgement = *judgement;
    *judgement = (struct judgement){.table = judgement->table, .topic = judgement->topic};
    take_over(&published->judgement, previous, now);
    published->covers = xcalloc(published->judgement.count, sizeof(*published->covers));
    sort_conditions(published);
    keep_objects(published);
    return published;
}

void published_unref(struct published *published)
{
    if (!published || atomic_fetch_sub(&published->refs, 1) != 1)
        return;
    for (size_t i = 0; i < published->object_count; i++)
        free(published->objects[i]);
    free(published->objects);
    free(published->covers);
    free(published->sorted);
    judgement_free(&published->judgement);
    free((char *)published->scope.path);
    free((char *)published->scope.qualifier);
    free(published);
}

bool published_is_stale(const struct published *published, int64_t now)
{
    return published->judgement.fresh_until && now >= published->judgement.fresh_until;
}

int64_t condition_due(const struct condition *condition)
{
    return condition->since + (int64_t)condition->delay * 1000;
}
