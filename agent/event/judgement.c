#include "agent/event/judgement.h"

#include <libyang/libyang.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"

bool resource_is_within(const char *resource, const char *above)
{
    const size_t length = strlen(above);
    return !strncmp(resource, above, length) &&
           (!resource[length] || resource[length] == '/' || resource[length] == '[');
}

void judgement_saw(struct judgement *judgement, const struct lyd_node *object)
{
    if (array_grow(&judgement->objects, judgement->object_count, &judgement->object_room,
                   sizeof(const struct lyd_node *)))
        judgement->objects[judgement->object_count++] = object;
    else
        judgement->failed = true;
}

/* Conditions. */

static void condition_free(struct condition *condition)
{
    free(condition->resource);
    free(condition->qualifier);
    free(condition->text);
    free((char *)condition->impact.names);
}

/*
 * Append a condition, and take ownership of its strings. A NULL resource or text means that an
 * allocation has failed.
 */
static struct condition *append(struct judgement *judgement, struct condition condition)
{
    if (condition.resource && condition.text &&
        array_grow(&judgement->conditions, judgement->count, &judgement->room, sizeof(condition))) {
        judgement->conditions[judgement->count] = condition;
        return &judgement->conditions[judgement->count++];
    }
    condition_free(&condition);
    judgement->failed = true;
    return &judgement->spare;
}

static char *format_text(const char *advice, const char *format, va_list arguments)
{
    char *cause, *whole;
    if (vasprintf(&cause, format, arguments) < 0)
        return NULL;
    if (!advice)
        return cause;
    if (asprintf(&whole, "%s %s", cause, advice) < 0)
        whole = NULL;
    free(cause);
    return whole;
}

/* Add a condition, and take ownership of the string 'resource'. */
static struct condition *add(struct judgement *judgement, int number, char *resource,
                             const char *format, va_list arguments)
{
    const struct condition_kind *kind = &judgement->table->kinds[number];
    struct condition condition = {.kind = kind, .severity = kind->severity, .delay = kind->delay};
    condition.readiness = kind->readiness;
    condition.resource = resource;
    condition.text = format_text(kind->advice, format, arguments);
    return append(judgement, condition);
}

struct condition *judgement_add(struct judgement *judgement, int kind, const char *resource,
                                const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct condition *condition = add(judgement, kind, strdup(resource), format, arguments);
    va_end(arguments);
    return condition;
}

struct condition *judgement_add_for(struct judgement *judgement, int kind,
                                    const struct lyd_node *object, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct condition *condition =
        add(judgement, kind, lyd_path(object, LYD_PATH_STD, NULL, 0), format, arguments);
    va_end(arguments);
    return condition;
}

void judgement_qualify(struct judgement *judgement, const char *qualifier)
{
    if (!judgement->failed && qualifier && *qualifier)
        judgement->failed =
            !(judgement->conditions[judgement->count - 1].qualifier = strdup(qualifier));
}

void judgement_set_impact(struct judgement *judgement, const struct alarm_impact *impact)
{
    if (judgement->failed || !impact || !impact->length)
        return;
    char *names = malloc(impact->length);
    if (names)
        judgement->conditions[judgement->count - 1].impact =
            (struct alarm_impact){memcpy(names, impact->names, impact->length), impact->length};
    else
        judgement->failed = true;
}

struct condition *judgement_add_copy(struct judgement *judgement, const struct condition *other)
{
    struct condition copy = *other;
    copy.resource = strdup(other->resource);
    copy.text = strdup(other->text);
    copy.qualifier = NULL;
    copy.impact = (struct alarm_impact){0};
    struct condition *added = append(judgement, copy);
    judgement_qualify(judgement, other->qualifier);
    judgement_set_impact(judgement, &other->impact);
    return added;
}

/* Carrying over previously published conditions that the new observation says nothing about. */

void judgement_hold(struct judgement *judgement, int kind, const char *resource)
{
    const struct judgement_hold hold = {kind == EVERY_KIND ? NULL : &judgement->table->kinds[kind],
                                        strdup(resource)};
    if (hold.resource &&
        array_grow(&judgement->holds, judgement->hold_count, &judgement->hold_room, sizeof(hold))) {
        judgement->holds[judgement->hold_count++] = hold;
        return;
    }
    free(hold.resource);
    judgement->failed = true;
}

bool judgement_holds(const struct judgement *judgement, const struct condition_kind *kind,
                     const char *resource)
{
    for (size_t i = 0; i < judgement->hold_count; i++) {
        const struct judgement_hold *hold = &judgement->holds[i];
        if ((!hold->kind || hold->kind == kind) && resource_is_within(resource, hold->resource))
            return true;
    }
    return false;
}

void judgement_free(struct judgement *judgement)
{
    for (size_t i = 0; i < judgement->count; i++)
        condition_free(&judgement->conditions[i]);
    for (size_t i = 0; i < judgement->hold_count; i++)
        free(judgement->holds[i].resource);
    free(judgement->conditions);
    free(judgement->objects);
    free(judgement->holds);
    *judgement = (struct judgement){.table = judgement->table, .topic = judgement->topic};
}
