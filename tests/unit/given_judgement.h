/*
 * For the table tests of judges: what a judgement says, as a line of text that a test compares.
 */
#ifndef NORIA_TESTS_GIVEN_JUDGEMENT_H
#define NORIA_TESTS_GIVEN_JUDGEMENT_H

#include <stdio.h>
#include <string.h>

#include "agent/event/judgement.h"

/** Whether a judgement calls all well: it has no condition that is, or can become, a fault. */
static inline bool judgement_is_well(const struct judgement *judgement)
{
    for (size_t i = 0; i < judgement->count; i++) {
        const enum condition_nature nature = judgement->conditions[i].kind->nature;
        if (nature != CONDITION_ORDERED)
            return false;
    }
    return true;
}

/** The names of a judgement's kinds, without their module, with spaces between. Static. */
static inline const char *judgement_kinds(const struct judgement *judgement)
{
    static char names[1024];
    size_t length = 0;
    *names = '\0';
    for (size_t i = 0; i < judgement->count && length < sizeof(names); i++) {
        const char *name = judgement->conditions[i].kind->name, *colon = strchr(name, ':');
        length += (size_t)snprintf(names + length, sizeof(names) - length, "%s%s", i ? " " : "",
                                   colon ? colon + 1 : name);
    }
    return names;
}

#endif
