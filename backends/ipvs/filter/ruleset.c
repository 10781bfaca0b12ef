#include "backends/ipvs/filter/ruleset.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

static struct hash_table *table_of(struct filter_ruleset *ruleset,
                                   const struct filter_object *object)
{
    return object->kind == FILTER_RULE ? &ruleset->rules : &ruleset->others;
}

static bool is_object(const void *item, const void *object)
{
    return !memcmp(&((const struct filter_item *)item)->object, object,
                   sizeof(struct filter_object));
}

static void touch(struct filter_ruleset *ruleset, struct filter_item *item)
{
    if (item->touched)
        return;
    item->touched = true;
    item->next_touched = ruleset->touched;
    ruleset->touched = item;
}

void filter_claim_add(struct filter_claim *claim, struct filter_ruleset *ruleset,
                      const struct filter_object *object)
{
    struct hash_table *table = table_of(ruleset, object);
    const uint64_t hash = hash_bytes(0, object, sizeof *object);
    struct filter_item *item = hash_table_find(table, hash, is_object, object);
    if (!item) {
        item = xcalloc(1, sizeof *item);
        item->object = *object;
        hash_table_add(table, &item->link, hash);
    }
    if (!item->users++)
        touch(ruleset, item);
    ARRAY_APPEND(claim->items, claim->count, claim->room, item);
}

void filter_claim_release(struct filter_claim *claim, struct filter_ruleset *ruleset)
{
    for (size_t i = 0; i < claim->count; i++)
        if (!--claim->items[i]->users)
            touch(ruleset, claim->items[i]);
    free((void *)claim->items);
    *claim = (struct filter_claim){0};
}

bool filter_ruleset_changes(const struct filter_ruleset *ruleset)
{
    for (const struct filter_item *item = ruleset->touched; item; item = item->next_touched)
        if (filter_item_changes(item))
            return true;
    return false;
}

void filter_ruleset_settle(struct filter_ruleset *ruleset)
{
    while (ruleset->touched) {
        struct filter_item *item = ruleset->touched;
        ruleset->touched = item->next_touched;
        item->touched = false;
        item->held = item->users;
        if (!item->users) {
            hash_table_remove(table_of(ruleset, &item->object), &item->link);
            free(item);
        }
    }
}

void filter_ruleset_clear(struct filter_ruleset *ruleset)
{
    filter_ruleset_settle(ruleset);
    hash_table_clear(&ruleset->rules);
    hash_table_clear(&ruleset->others);
}
