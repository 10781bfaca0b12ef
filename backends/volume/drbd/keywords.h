/*
 * DRBD's words, which the model has, too (drbdsetup(8)). Constant.
 */
#ifndef NORIA_VOLUME_KEYWORDS_H
#define NORIA_VOLUME_KEYWORDS_H

#include <stdbool.h>

/** The value of any field for which DRBD has printed a word that the agent does not know. */
#define DRBD_UNKNOWN "Unknown"

/** Lists of words, each ended by NULL. */
extern const char *const drbd_roles[],
    *const drbd_disk_states[],
        *const drbd_connection_states[],
            *const drbd_replication_states[],
                *const drbd_orderings[],
                    *const drbd_blocked[],
                        *const drbd_answers[]; /**< "yes" and "no", kept as "true" and "false". */

/** The list's own copy of a word; DRBD_UNKNOWN if the list lacks the word. */
const char *drbd_word(const char *const *words, const char *word);

/** The word itself; NULL if it is NULL or DRBD_UNKNOWN. */
const char *drbd_known(const char *word);

/**
 * Read why something is suspended: "no" or "user,quorum".
 * @param possible The reasons that the field can have. Any other word gives DRBD_OTHER.
 * @return enum drbd_reason.
 */
unsigned drbd_reasons(const char *text, unsigned possible);

#endif
