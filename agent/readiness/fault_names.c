#include "agent/readiness/fault_names.h"

#include <string.h>

/* The most names in one report. */
#define NAMES_MAX 5000

const struct fault_names *fault_names_extend(struct pool *pool, struct fault_names more)
{
    if (!more.name && (!more.earlier || !more.added))
        return more.earlier ? more.earlier : more.added;
    return memcpy(pool_take(pool, 1, sizeof(more)), &more, sizeof(more));
}

static void add_names(const struct fault_names *list, json_t *names, size_t room)
{
    for (; list && json_object_size(names) <= room; list = list->earlier) {
        add_names(list->added, names, room);
        if (!list->name)
            continue;
        const json_int_t marks = json_integer_value(json_object_get(names, list->name));
        json_object_set_new(names, list->name, json_integer(marks | list->marks));
    }
}

json_t *fault_names_write(const struct fault_names *list, size_t *count)
{
    json_auto_t *names = json_object();
    add_names(list, names, NAMES_MAX - *count);
    if (*count + json_object_size(names) > NAMES_MAX)
        return NULL;
    *count += json_object_size(names);
    return json_incref(names);
}
