/*
 * Events as sentences, for 'noria log'. Pure, apart from the clock.
 */
#ifndef NORIA_CLIENT_SENTENCE_H
#define NORIA_CLIENT_SENTENCE_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * One sentence for an event. An event without words of its own gets its name and its values.
 * @param event The notification's node, with types.
 * @param whole Name all changes of a commit, not only the first ones.
 * @return To be freed; NULL for want of memory.
 */
char *sentence_of_event(const struct lyd_node *event, bool whole);

/** Whether an event tells people nothing: sessions, and what another event says, too. */
bool sentence_is_noise(const struct lyd_node *event);

#endif
