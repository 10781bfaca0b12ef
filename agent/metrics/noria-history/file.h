/*
 * Checks the layout of one RRD file, and creates such a file, either empty or from the values of
 * another.
 *
 * One thread.
 */
#ifndef NORIA_HISTORY_FILE_H
#define NORIA_HISTORY_FILE_H

#include "agent/metrics/noria-history/store.h"

/** The result of checking an RRD file. */
enum file_state {
    FILE_FITS,
    FILE_MISSING,
    /** The file has other metrics or archives, and can be rebuilt from its own values. */
    FILE_DIFFERS,
    FILE_DAMAGED, /**< The file cannot be read. */
};

/**
 * Check whether an RRD file has the wanted layout.
 * @param[out] last The time of the file's last update.
 */
enum file_state file_look(const char *path, const struct store_options *options,
                          char (*metrics)[METRIC_NAME_SIZE], size_t count, time_t *last);

/**
 * Create an RRD file atomically.
 * @param last The file accepts values after this time.
 * @param source A file from which to copy the initial values, or NULL to start empty.
 * @return NULL on success, or else an error message.
 */
const char *file_make(const char *path, const struct store_options *options,
                      char (*metrics)[METRIC_NAME_SIZE], size_t count, time_t last,
                      const char *source);

#endif
