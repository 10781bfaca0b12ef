/*
 * Turn events into sentences for 'noria log'. The functions are pure, except that they read the
 * clock.
 */
#ifndef NORIA_CLIENT_SENTENCE_H
#define NORIA_CLIENT_SENTENCE_H

#include <libyang/libyang.h>

/**
 * Describe an event in one sentence. An event that has no sentence template is described by its
 * name and its values.
 * @param event The notification's node, parsed with the schema so that its values have types.
 * @param whole Whether to name all changes of a commit, not only the first few.
 * @return The sentence, which the caller frees.
 */
char *sentence_of_event(const struct lyd_node *event, bool whole);

/**
 * If an event is a commit that has renamed an entry to `name`, return the former name, which
 * belongs to the event. Otherwise return NULL.
 * @param name NULL matches any name.
 */
const char *sentence_former_name(const struct lyd_node *event, const char *name);

/** The types of alarms whose notifications repeat another event. The list ends with NULL. */
extern const char *const sentence_repeated_alarms[];

/**
 * Return whether an event is of no interest to people: it is about a session, or it repeats what
 * another event reports.
 */
bool sentence_is_noise(const struct lyd_node *event);

#endif
