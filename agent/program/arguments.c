#include "agent/program/arguments.h"

#include <stdarg.h>
#include <stdlib.h>

#include "base/array.h"

void arguments_format(struct arguments *arguments, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    array_grow(&arguments->list, arguments->count + 1, &arguments->room, sizeof(char *));
    arguments->list[arguments->count++] = xvformat(format, values);
    arguments->list[arguments->count] = NULL;
    va_end(values);
}

void arguments_add_array(struct arguments *arguments, const char *const *array, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (array[i])
            arguments_format(arguments, "%s", array[i]);
}

void arguments_add_all(struct arguments *arguments, const char *const *vector)
{
    for (; vector && *vector; vector++)
        arguments_format(arguments, "%s", *vector);
}

void arguments_free(struct arguments *arguments)
{
    while (arguments->count)
        free(arguments->list[--arguments->count]);
    free(arguments->list);
    *arguments = (struct arguments){0};
}
