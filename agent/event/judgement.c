#include "agent/event/judgement.h"

#include <libyang/libyang.h>
#include <stdarg.h>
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
    ARRAY_APPEND(judgement->objects, judgement->object_count, judgement->object_room, object);
}

/* Conditions. */

static void condition_free(struct condition *condition)
{
    free(condition->resource);
    free(condition->qualifier);
    free(condition->text);
    free((char *)condition->impact.names);
}

/* Append a condition, and take ownership of its strings. */
static struct condition *append(struct judgement *judgement, struct condition condition)
{
    ARRAY_APPEND(judgement->conditions, judgement->count, judgement->room, condition);
    return &judgement->conditions[judgement->count - 1];
}

/* Add a condition, and take ownership of the string 'resource'. */
static struct condition *add(struct judgement *judgement, int number, char *resource,
                             const char *format, va_list arguments)
{
    const struct condition_kind *kind = &judgement->table->kinds[number];
    struct condition condition = {.kind = kind, .severity = kind->severity, .delay = kind->delay};
    condition.readiness = kind->readiness;
    condition.resource = resource;
    AUTO_FREE char *cause = xvformat(format, arguments);
    condition.text = kind->advice ? xformat("%s %s", cause, kind->advice) : TAKE(cause);
    return append(judgement, condition);
}

struct condition *judgement_add(struct judgement *judgement, int kind, const char *resource,
                                const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct condition *condition = add(judgement, kind, xstrdup(resource), format, arguments);
    va_end(arguments);
    return condition;
}

struct condition *judgement_add_for(struct judgement *judgement, int kind,
                                    const struct lyd_node *object, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct condition *condition =
        add(judgement, kind, allocated(lyd_path(object, LYD_PATH_STD, NULL, 0)), format, arguments);
    va_end(arguments);
    return condition;
}

void judgement_qualify(struct judgement *judgement, const char *qualifier)
{
    if (qualifier && *qualifier)
        judgement->conditions[judgement->count - 1].qualifier = xstrdup(qualifier);
}

void judgement_set_impact(struct judgement *judgement, const struct alarm_impact *impact)
{
    if (impact && impact->length)
        judgement->conditions[judgement->count - 1].impact =
            (struct alarm_impact){xmemdup(impact->names, impact->length), impact->length};
}

struct condition *judgement_add_copy(struct judgement *judgement, const struct condition *other)
{
    struct condition copy = *other;
    copy.resource = xstrdup(other->resource);
    copy.text = xstrdup(other->text);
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
                                        xstrdup(resource)};
    ARRAY_APPEND(judgement->holds, judgement->hold_count, judgement->hold_room, hold);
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
