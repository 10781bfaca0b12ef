/*
 * What a watched commit changes, as far as that matters for its watch. Pure functions. Any thread.
 */
#ifndef NORIA_WATCH_SCOPE_H
#define NORIA_WATCH_SCOPE_H

#include <jansson.h>

#include "agent/datastore/snapshot.h"

/** The scope of one commit. Begin with {0}, and end with watch_scope_clear(). It owns its JSON. */
struct watch_scope {
    /** For each object's path, an array with the paths of its changed settings. */
    json_t *changed;
    json_t *exempt;   /**< The keys are the paths of the services that begin or end. */
    json_t *given_up; /**< The keys are the paths of the services that accept-loss exempts. */
    json_t *renamed;  /**< For the old path of each renamed object, the new path. */
    json_t *blind;    /**< The keys name the changed settings that the watch does not cover. */
    /** If all changed objects are in one list with watch_part.is_separate, its path; or NULL. */
    const char *separate;
    int64_t effect_ms; /**< How long the engines may need to show an effect. */
};

/**
 * Find the scope of the change between two validated snapshots.
 * @param ordered The result of readiness_ordered_entries().
 * @return Whether the commit is to be watched.
 */
bool watch_scope_find(const struct schema *schema, const struct snapshot *before,
                      const struct snapshot *after, uint64_t ordered, struct watch_scope *scope);

/** Whether the commit can be the cause of a new fault of an object. */
bool watch_scope_covers(const struct watch_scope *scope, const char *object);

/**
 * Name the changed settings of an object, or those of the whole commit if the object has none.
 * @param[out] path The path of the first of them. Borrowed from the scope.
 * @return A text that the caller frees.
 */
char *watch_scope_name_settings(const struct watch_scope *scope, const char *object,
                                const char **path);

/** Join the first keys of a JSON object. Return a text for the caller to free, or NULL for none. */
char *watch_join_keys(json_t *names);

/** Free what a scope owns. */
void watch_scope_clear(struct watch_scope *scope);

#endif
