/*
 * The conflicts of a merge, and the rulings that end them.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/replica/protocol/reconcile.h"
#include "base/array.h"

struct ruling *ruling_for(struct hash_table *rulings, const char *name)
{
    struct ruling *ruling = hash_table_find_text(rulings, name);
    const size_t size = strlen(name) + 1;
    if (ruling || !(ruling = calloc(1, sizeof(*ruling) + size)))
        return ruling;
    ruling->winner = SIDE_UNDECIDED;
    memcpy(ruling->name, name, size);
    hash_table_add_text(rulings, &ruling->link, ruling->name);
    return ruling;
}

void rulings_clear(struct hash_table *rulings)
{
    for (struct ruling *ruling = hash_table_next(rulings, NULL), *next; ruling; ruling = next) {
        next = hash_table_next(rulings, ruling);
        free(ruling);
    }
    hash_table_clear(rulings);
}

struct conflict *conflicts_add(struct conflicts *conflicts)
{
    if (!array_grow(&conflicts->list, conflicts->count, &conflicts->room, sizeof(struct conflict)))
        return NULL;
    conflicts->list[conflicts->count] = (struct conflict){0};
    return &conflicts->list[conflicts->count++];
}

void disagreement_clear(struct disagreement *where)
{
    free(where->path);
    free(where->values[SIDE_OURS]);
    free(where->values[SIDE_THEIRS]);
    *where = (struct disagreement){0};
}

void conflicts_clear(struct conflicts *conflicts)
{
    for (size_t i = 0; i < conflicts->count; i++) {
        struct conflict *conflict = &conflicts->list[i];
        free(conflict->name);
        disagreement_clear(&conflict->where);
        free(conflict->notes[SIDE_OURS]);
        free(conflict->notes[SIDE_THEIRS]);
    }
    free(conflicts->list);
    *conflicts = (struct conflicts){0};
}
