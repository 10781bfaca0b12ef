/*
 * Reads the agent's nftables table from the kernel, to compare it with a ruleset and to get its
 * counters. libnftnl must be loaded. The functions use only their arguments. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_LISTING_H
#define NORIA_IPVS_FILTER_LISTING_H

#include "backends/ipvs/filter/batch.h"
#include "backends/ipvs/filter/settings.h"

/**
 * A readable summary of how the kernel's nftables table differs from the wanted one. {0} means no
 * differences.
 */
struct filter_differences {
    size_t count;
    bool absent;    /**< The kernel has no such table. */
    char text[640]; /**< Describes the first few differences. */
};

/** Add a difference. For example, `what` is "the chain requests", and `how` is "is missing". */
void filter_differences_add(struct filter_differences *differences, const char *what,
                            const char *how);

/**
 * Compare the kernel's table with a ruleset, ignoring counter values and the contents of meters.
 * @param path The path of the network namespace, or NULL for the agent's own.
 * @return 0 or an errno.
 */
int filter_compare(const char *path, const struct filter_ruleset *ruleset,
                   struct filter_differences *differences);

/** The buffer size for filter_subject(). */
#define FILTER_SUBJECT_SIZE 128

/**
 * Write a description of what message `number` of a batch refers to, such as "a rule of the chain
 * requests". Return `text`.
 */
const char *filter_subject(const struct filter_batch *batch, uint32_t number,
                           char text[FILTER_SUBJECT_SIZE]);

/** One counter of a virtual server. */
struct filter_counter {
    uint32_t number;  /**< The virtual server's number in the table. */
    uint32_t feature; /**< enum filter_feature. */
    uint64_t packets;
};

/** A list of counters. {0} is empty. */
struct filter_counters {
    struct filter_counter *list; /**< Owned, to be freed with free(). */
    size_t count, room;
};

/** Append all counters of a namespace's table to `counters`. Return 0 or an errno. */
int filter_read_counters(const char *path, struct filter_counters *counters);

#endif
