/*
 * How the rpc resolve-conflicts names a conflict. The command noria shows what the agent decides,
 * so both follow this rule.
 *
 * A pure function; any thread.
 */
#ifndef NORIA_BASE_CONFLICT_NAME_H
#define NORIA_BASE_CONFLICT_NAME_H

#include <stdbool.h>
#include <string.h>

/**
 * Whether a name is the path of a conflict, or names the conflict's entry: by its path, by the
 * value of its first key, or as a container by its name.
 */
static inline bool conflict_is_named(const char *name, const char *path, const char *entry)
{
    const char *key = strchr(entry, '='), *last = strrchr(entry, ':');
    const size_t length = strlen(name);
    if (!strcmp(path, name) || !strcmp(entry, name))
        return true;
    return key ? key[1] && !strncmp(key + 2, name, length) && key[2 + length] == key[1]
               : last && !strcmp(last + 1, name);
}

#endif
