/*
 * The files of the history: one of RRDtool's for each resource, with a source for each metric.
 *
 * Samples are gathered in memory and written some at a time. What cannot be written stays in memory
 * for as long as there is room, and is written later. One thread.
 */
#ifndef NORIA_HISTORY_STORE_H
#define NORIA_HISTORY_STORE_H

#include <rrd.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

/** Archives, and metrics of a resource, at most. */
#define ARCHIVES_MAX 16
#define METRICS_MAX 32

/** How long a file may take to be written: then the process gets SIGALRM. */
#define HANG_SECONDS 30

/** Room for a metric's name with its ending zero, as RRDtool limits it. */
#define METRIC_NAME_SIZE 20

/** For how long values of some resolution are kept. */
struct archive {
    unsigned resolution, rows; /**< Seconds of each, and how many. */
};

/** How the history is kept. Strings are borrowed. */
struct store_options {
    const char *folder;
    const char *rrdcached; /**< Address of that daemon; NULL: files are written without it. */
    uint64_t size_max;     /**< Octets of all files together. */
    unsigned gather;       /**< Seconds after which all files are written. */
    unsigned patience;     /**< Seconds after which a clock that has jumped is believed. */
    size_t archive_count;
    struct archive archives[ARCHIVES_MAX]; /**< The finest first; its resolution is the step. */
};

/** The store. */
struct store;

/** Open it. @return NULL, with a message on standard error. */
struct store *store_open(const struct store_options *options);

/** Say which metrics a group of values has. @param names Separated by blanks. */
bool store_define(struct store *store, unsigned group, const char *kind, char *names);

/**
 * Begin the samples of a moment, which all have its time.
 * @param again They come from the journal: their time is right.
 */
void store_begin(struct store *store, time_t now, bool again);

/** Keep the values of a resource. @param values Numbers, or "U", separated by blanks. */
bool store_put(struct store *store, unsigned group, const char *resource, char *values);

/** End the samples of a moment: resources that are new get their files. */
void store_end(struct store *store);

/** Whether all files are to be written, which store_write() does from then on. */
bool store_is_due(struct store *store);

/** Write files for a moment. @return false: all have been written. */
bool store_write(struct store *store);

/** What is wrong; "" if nothing is. */
const char *store_trouble(const struct store *store);

/** Values of a metric. */
struct values {
    time_t start;       /**< Of the first one's interval. */
    unsigned long step; /**< Seconds of each. */
    size_t count;
    rrd_value_t *values; /**< Not a number: unknown. To be freed with free(). */
};

/**
 * Read values.
 * @param function "AVERAGE" or "MAX".
 * @return NULL, or what is wrong.
 */
const char *store_read(struct store *store, const char *kind, const char *resource,
                       const char *metric, const char *function, time_t start, time_t end,
                       unsigned long resolution, struct values *values);

/** Write what is in memory of a resource, so that its file can be read. @return Its file. */
const char *store_file(struct store *store, const char *kind, const char *resource, char *path,
                       size_t size);

/** Give a resource's file the name of another resource, whose own file it replaces. */
void store_rename(struct store *store, const char *kind, const char *from, const char *to);

/** Write everything, and free the store. @return Whether all could be written. */
bool store_close(struct store *store);

#endif
