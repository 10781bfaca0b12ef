#include "base/string_match.h"

#include <string.h>

const char *after_prefix(const char *string, const char *prefix)
{
    const size_t length = strlen(prefix);
    return strncmp(string, prefix, length) ? NULL : string + length;
}

bool starts_with(const char *string, const char *prefix)
{
    return after_prefix(string, prefix) != NULL;
}

bool ends_with(const char *string, const char *suffix)
{
    const size_t length = strlen(string), end = strlen(suffix);
    return length >= end && !strcmp(string + length - end, suffix);
}

bool same_string(const char *a, const char *b)
{
    return a && b ? !strcmp(a, b) : a == b;
}

int string_index(const char *string, const char *const *array, size_t count)
{
    for (size_t i = 0; string && i < count; i++)
        if (same_string(string, array[i]))
            return (int)i;
    return -1;
}

bool string_is_listed(const char *string, const char *const *list)
{
    while (*list && !same_string(string, *list))
        list++;
    return *list != NULL;
}
