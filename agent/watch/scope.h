/*
 * What a watched commit changes, as far as that matters for its watch. Pure functions. Any thread.
 */
#ifndef NORIA_WATCH_SCOPE_H
#define NORIA_WATCH_SCOPE_H

#include <jansson.h>

#include "agent/datastore/snapshot.h"

/** The scope of one commit. Begin with {0}, and end with watch_scope_clear(). */
struct watch_scope {
    /** For each object's path, an array with the paths of its changed settings. Owned. */
    json_t *changed;
    /** The keys are the paths of the objects that the commit creates or enables. Owned. */
    json_t *fresh;
    bool only_servers; /**< All keys of `changed` are virtual servers. */
    int64_t least_ms;  /**< How long the engines may need to show an effect. */
};

/**
 * Find the scope of the change between two validated snapshots.
 * @return Whether the change could make a running service worse.
 */
bool watch_scope_find(const struct schema *schema, const struct snapshot *before,
                      const struct snapshot *after, struct watch_scope *scope);

/** Whether the commit can be the cause of a new fault of an object. */
bool watch_scope_covers(const struct watch_scope *scope, const char *object);

/**
 * Name the changed settings of an object, or those of the whole commit if the object has none.
 * @param[out] path The path of the first of them. Borrowed from the scope.
 * @return A text that the caller frees.
 */
char *watch_scope_name_settings(const struct watch_scope *scope, const char *object,
                                const char **path);

/** Free what a scope owns. */
void watch_scope_clear(struct watch_scope *scope);

#endif
