/*
 * One file of RRDtool's: how it has to look, and its making from nothing or from another one.
 *
 * One thread.
 */
#ifndef NORIA_HISTORY_FILE_H
#define NORIA_HISTORY_FILE_H

#include "agent/metrics/noria-history/store.h"

/** What a file is found to be. */
enum file_state {
    FILE_FITS,
    FILE_MISSING,
    FILE_DIFFERS, /**< Other metrics or archives: it can be made anew from itself. */
    FILE_DAMAGED, /**< It cannot be read. */
};

/** Look at a file. @param[out] last When it was last written to. */
enum file_state file_look(const char *path, const struct store_options *options,
                          char (*metrics)[METRIC_NAME_SIZE], size_t count, time_t *last);

/**
 * Make a file, whole or not at all.
 * @param last From when on it takes values.
 * @param source File whose values it begins with; NULL: it is empty.
 * @return NULL, or what is wrong.
 */
const char *file_make(const char *path, const struct store_options *options,
                      char (*metrics)[METRIC_NAME_SIZE], size_t count, time_t last,
                      const char *source);

#endif
