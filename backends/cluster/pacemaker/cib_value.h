/*
 * Values of the CIB, read as pacemaker reads them. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_VALUE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_VALUE_H

#include <stdbool.h>
#include <stdint.h>

/** Pacemaker's INFINITY. */
#define CIB_INFINITY 1000000

/** Room for what cib_value_normal() writes. */
#define CIB_VALUE_SIZE 24

/** Whether a value is one of the words for true. NULL is legal. */
bool cib_is_true(const char *value);

/** Whether a value is one of the words for false. NULL is legal. */
bool cib_is_false(const char *value);

/**
 * A time: "10", "10s", "2min", "500ms".
 * @param interval It may be a duration of ISO 8601, too: "PT30S".
 * @return Milliseconds; -1: it is no time.
 */
int64_t cib_milliseconds(const char *value, bool interval);

/** A score, from -CIB_INFINITY to CIB_INFINITY. NULL is 0. */
long cib_score(const char *value);

/** The present name of a role: "Promoted" for "Master". @return The role, or a static string. */
const char *cib_role(const char *role);

/** Whether an attribute holds a role. */
bool cib_holds_role(const char *attribute);

/**
 * The value of an attribute as Noria's model spells it: times in seconds, "true" for "yes".
 * @return The value, the text or a static string; NULL: it is no time of whole seconds.
 */
const char *cib_value_normal(const char *attribute, const char *value, char text[CIB_VALUE_SIZE]);

/** Whether two values of an attribute mean the same. NULL is an attribute that is absent. */
bool cib_value_same(const char *attribute, const char *one, const char *other);

/** Whether two values of an option mean the same. NULL is an option that is absent. */
bool cib_option_same(const char *name, const char *one, const char *other);

/** Whether an option of the cluster with this value turns fencing off. */
bool cib_turns_fencing_off(const char *name, const char *value);

#endif
