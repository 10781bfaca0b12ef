/*
 * The rule by which the RPC resolve-conflicts matches a name to a conflict. The agent and the
 * command noria share it, because the command shows what the agent will decide.
 *
 * Pure function. Any thread.
 */
#ifndef NORIA_BASE_CONFLICT_NAME_H
#define NORIA_BASE_CONFLICT_NAME_H

#include <stdbool.h>
#include <string.h>

/**
 * Return whether `name` identifies a conflict. It may be the conflict's `path`, the path of the
 * conflict's `entry`, the value of that entry's first key, or the entry's name if it is a
 * container.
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
