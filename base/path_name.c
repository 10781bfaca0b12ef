#include "base/path_name.h"

#include <stdio.h>
#include <string.h>

#include "base/alloc.h"

/* Add the value of a list's second key behind the first: "10.0.0.1:80", "[2001:db8::1]:80". */
static char *add_key(char *first, char *to, int length, const char *value)
{
    if (memchr(first, ':', (size_t)(to - first))) {
        memmove(first + 1, first, (size_t)(to - first));
        *first = '[';
        to[1] = ']';
        to += 2;
    }
    return to + sprintf(to, ":%.*s", length, value);
}

/* Skip the leading "/" and an optional "prefix:", and return the name that follows. */
static const char *name_at(const char *path)
{
    const char *name = path + 1, *colon = memchr(name, ':', strcspn(name, "/["));
    return colon ? colon + 1 : name;
}

char *path_name(const char *path, bool named)
{
    char *result = xmalloc(strlen(path) * 2 + 1), *to = result, *first = NULL;
    const char *name = "";
    while (*path) {
        if (*path == '/') {
            path = name = name_at(path);
            first = NULL;
        } else if (*path == '\'' || *path == '"') {
            const char *value = path + 1, *end = strchr(value, *path);
            int length = (int)(end ? (size_t)(end - value) : strlen(value));
            path = end ? end + 1 : "";
            if (first) {
                to = add_key(first, to, length, value);
                continue;
            }
            if (to != result)
                to = stpcpy(to, named ? ", " : " ");
            if (named)
                to += sprintf(to, "%.*s ", (int)strcspn(name, "/["), name);
            first = to;
            to += sprintf(to, "%.*s", length, value);
        } else {
            path++;
        }
    }
    if (to == result)
        sprintf(to, "%.*s", (int)strcspn(name, "/["), name);
    return result;
}
