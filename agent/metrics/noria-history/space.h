/*
 * Keeps the history's files within their size limit. To make room, it removes the oldest files of
 * resources that are gone. One thread.
 */
#ifndef NORIA_HISTORY_SPACE_H
#define NORIA_HISTORY_SPACE_H

#include <time.h>

#include "base/hash_table.h"

/** The disk space of the files. Whoever makes or replaces a file updates `size` and `files`. */
struct space {
    const char *folder;            /**< Borrowed. */
    uint64_t limit;                /**< The limit for `size`. */
    const struct hash_table *used; /**< The files in use, by their paths. Borrowed. */
    uint64_t size;                 /**< The total size of all files, in bytes. */
    size_t files;
    time_t search; /**< Do not search for removable files before this time. */
};

/** Add the files in the folder to `size` and `files`. */
void space_count(struct space *space);

/**
 * Whether one more file of average size fits within the limit. If not, first try to remove files of
 * resources that are gone.
 * @param now The seconds of a clock that does not jump.
 */
bool space_has_room(struct space *space, time_t now);

#endif
