/*
 * What the kernel has in the table: how it differs from a ruleset, and its counters. Any thread, on
 * the caller's values, once libnftnl is open.
 */
#ifndef NORIA_IPVS_FILTER_LISTING_H
#define NORIA_IPVS_FILTER_LISTING_H

#include "backends/ipvs/filter/batch.h"
#include "backends/ipvs/filter/settings.h"

/** Differences for people; {0}: none. */
struct filter_differences {
    size_t count;
    bool absent;    /**< There is no table. */
    char text[640]; /**< The first ones. */
};

/** Add a difference: "the chain requests" and "is missing". */
void filter_differences_add(struct filter_differences *differences, const char *what,
                            const char *how);

/**
 * Compare the kernel's table with what a ruleset wants. Counters and meters do not count.
 * @param path Of the network namespace; NULL: our own.
 * @return 0 or an errno.
 */
int filter_compare(const char *path, const struct filter_ruleset *ruleset,
                   struct filter_differences *differences);

/** Room for what a message is about. */
#define FILTER_SUBJECT_SIZE 128

/** Say what the message with a number is about: "a rule of the chain requests". @return text. */
const char *filter_subject(const struct filter_batch *batch, uint32_t number,
                           char text[FILTER_SUBJECT_SIZE]);

/** One counter of a virtual server. */
struct filter_counter {
    uint32_t number;  /**< Of the virtual server in the table. */
    uint32_t feature; /**< enum filter_feature. */
    uint64_t packets;
};

/** Counters; {0}: none. */
struct filter_counters {
    struct filter_counter *list; /**< Owned, to be freed with free(). */
    size_t count, room;
};

/** Add all counters of a namespace's table. @return 0 or an errno. */
int filter_read_counters(const char *path, struct filter_counters *counters);

#endif
