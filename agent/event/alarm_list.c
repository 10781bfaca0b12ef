/*
 * The list of alarms.
 */
#include "agent/event/alarm_list.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

#define MILLISECOND INT64_C(1000000)

/* Versions. */

struct alarm *alarm_ref(struct alarm *alarm)
{
    atomic_fetch_add(&alarm->refs, 1);
    return alarm;
}

void alarm_unref(struct alarm *alarm)
{
    if (!alarm || atomic_fetch_sub(&alarm->refs, 1) != 1)
        return;
    for (size_t i = 0; i < alarm->change_count; i++)
        free(alarm->changes[i].text);
    for (size_t i = 0; i < alarm->action_count; i++) {
        free(alarm->actions[i].who);
        free(alarm->actions[i].text);
    }
    free(alarm->changes);
    free(alarm->actions);
    free(alarm->resource);
    free(alarm->type);
    free(alarm->qualifier);
    free((char *)alarm->impact.names);
    free(alarm);
}

struct alarm *alarm_new(const struct alarm_id *id, int64_t now)
{
    struct alarm *alarm = xcalloc(1, sizeof(*alarm));
    atomic_init(&alarm->refs, 1);
    alarm->created = alarm->raised = alarm_time(NULL, now);
    alarm->severity = ALARM_INDETERMINATE;
    alarm->resource = xstrdup(id->resource);
    alarm->type = xstrdup(id->type);
    alarm->qualifier = xstrdup(id->qualifier ? id->qualifier : "");
    return alarm;
}

void alarm_add_change(struct alarm *alarm, int64_t time, int severity, const char *text)
{
    alarm->changes =
        xreallocarray(alarm->changes, alarm->change_count + 1, sizeof(*alarm->changes));
    alarm->changes[alarm->change_count++] = (struct alarm_change){time, severity, xstrdup(text)};
}

void alarm_add_action(struct alarm *alarm, const struct alarm_action *action)
{
    alarm->actions = xreallocarray(alarm->actions, alarm->action_count + 1, sizeof(*action));
    alarm->actions[alarm->action_count++] = (struct alarm_action){
        action->time, action->state, xstrdup(action->who), xstrdup(action->text)};
}

void alarm_set_impact(struct alarm *alarm, const struct alarm_impact *impact)
{
    free((char *)alarm->impact.names);
    alarm->impact = (struct alarm_impact){xmemdup(impact->names, impact->length), impact->length};
}

struct alarm *alarm_copy(const struct alarm *from, size_t limit)
{
    struct alarm_id id = {from->resource, from->type, from->qualifier};
    struct alarm *copy = alarm_new(&id, from->created);
    size_t change = from->change_count > limit ? from->change_count - limit : 0;
    size_t action = from->action_count > limit ? from->action_count - limit : 0;
    copy->number = from->number;
    copy->raised = from->raised;
    copy->cleared = from->cleared;
    copy->severity = from->severity;
    alarm_set_impact(copy, &from->impact);
    for (; change < from->change_count; change++)
        alarm_add_change(copy, from->changes[change].time, from->changes[change].severity,
                         from->changes[change].text);
    for (; action < from->action_count; action++)
        alarm_add_action(copy, &from->actions[action]);
    return copy;
}

const struct alarm_change *alarm_last(const struct alarm *alarm)
{
    return &alarm->changes[alarm->change_count - 1];
}

int64_t alarm_time(const struct alarm *alarm, int64_t now)
{
    int64_t time = now - now % MILLISECOND;
    if (alarm && alarm->change_count && time <= alarm_last(alarm)->time)
        time = alarm_last(alarm)->time + MILLISECOND;
    return time;
}

/* The list. */

uint64_t alarm_id_hash(const struct alarm_id *id)
{
    uint64_t hash = hash_text(hash_text(0, id->resource), id->type);
    return hash_text(hash, id->qualifier ? id->qualifier : "");
}

static bool is(const void *thing, const void *wanted)
{
    const struct alarm *alarm = thing;
    const struct alarm_id *id = wanted;
    return !strcmp(alarm->resource, id->resource) && !strcmp(alarm->type, id->type) &&
           !strcmp(alarm->qualifier, id->qualifier ? id->qualifier : "");
}

struct alarm **alarm_list_find(const struct alarm_list *list, const struct alarm_id *id)
{
    const struct alarm *alarm = hash_table_find(&list->table, alarm_id_hash(id), is, id);
    return alarm ? &list->alarms[alarm->place] : NULL;
}

/* Let go of an alarm that has no place any more. */
static void drop(struct alarm_list *list, struct alarm *alarm)
{
    hash_table_remove(&list->table, &alarm->link);
    list->cleared -= alarm->cleared;
    alarm_unref(alarm);
}

static void put_at(struct alarm_list *list, struct alarm *alarm, size_t place)
{
    struct alarm_id id = {alarm->resource, alarm->type, alarm->qualifier};
    alarm->place = place;
    list->alarms[place] = alarm;
    list->cleared += alarm->cleared;
    hash_table_add(&list->table, &alarm->link, alarm_id_hash(&id));
}

void alarm_list_put(struct alarm_list *list, struct alarm *alarm)
{
    struct alarm_id id = {alarm->resource, alarm->type, alarm->qualifier};
    struct alarm **before = alarm_list_find(list, &id);
    if (before) {
        size_t place = (*before)->place;
        drop(list, *before);
        put_at(list, alarm, place);
        return;
    }
    array_grow(&list->alarms, list->count, &list->room, sizeof(*list->alarms));
    if (!alarm->number)
        alarm->number = list->last_number + 1;
    if (list->last_number < alarm->number)
        list->last_number = alarm->number;
    put_at(list, alarm, list->count++);
}

size_t alarm_list_remove(struct alarm_list *list,
                         bool (*unwanted)(const struct alarm *alarm, void *arg), void *arg)
{
    size_t kept = 0, count = list->count;
    for (size_t i = 0; i < count; i++) {
        struct alarm *alarm = list->alarms[i];
        if (unwanted(alarm, arg)) {
            drop(list, alarm);
            continue;
        }
        alarm->place = kept;
        list->alarms[kept++] = alarm;
    }
    list->count = kept;
    return count - kept;
}

void alarm_list_clear(struct alarm_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        alarm_unref(list->alarms[i]);
    free(list->alarms);
    hash_table_clear(&list->table);
    *list = (struct alarm_list){0};
}
