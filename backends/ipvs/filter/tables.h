/*
 * The tables of all directors, and the virtual servers in them. A file of the run folder names the
 * tables, so that the next agent finds those that it does not need any more, and misses those that
 * were deleted meanwhile.
 *
 * Core thread; readers look with the lock.
 */
#ifndef NORIA_IPVS_FILTER_TABLES_H
#define NORIA_IPVS_FILTER_TABLES_H

#include "agent/steering/serving.h"
#include "backends/ipvs/filter/listing.h"
#include "backends/ipvs/filter/table.h"

/** The number of a virtual server in the tables. */
struct filter_number {
    struct hash_link link;
    uint32_t value;
};

/** A virtual server that has objects in a table. */
struct filter_server {
    struct hash_link link;
    struct filter_number number;
    struct filter_table *table;
    struct filter_needs needs;
    unsigned features; /**< Those of its settings. */
    uint32_t mark;     /**< That of its needs, for readers. */
    int64_t since;     /**< When it last gained one, in nanoseconds since 1970 UTC. */
    char name[];
};

/** The counters of all tables at one time, which readers share. */
struct filter_reading {
    uv_mutex_t lock; /**< Guards the rest, and is taken before that of the filter. */
    struct filter_counters counters; /**< Sorted. */
    uint64_t expires;                /**< By uv_hrtime(). */
    uint64_t begun;                  /**< The same. */
    unsigned generation;             /**< Of the filter, when it was read. */
};

/** The packet filter of the backend. */
struct ipvs_filter {
    struct ipvs_directors *directors;
    uv_mutex_t lock;             /**< Guards the next two, and the policies of the tables. */
    struct filter_table *tables; /**< The newest first. Owned. */
    struct hash_table servers;   /**< By name. Owned. */
    struct hash_table numbers;   /**< Of those. */
    atomic_uint generation;      /**< Rises when a table may have changed. */
    char *notes;                 /**< What the file holds, or NULL. Owned. */
    char boot[37];               /**< The kernel's name for this boot. */
    struct serving_follower serving;
    struct filter_reading reading;
};

/** Add the tables that an earlier agent has left. @return Whether there was memory. */
bool filter_tables_recall(struct ipvs_filter *filter, const struct snapshot *running);

/** Write the file, if it does not name the tables as they are. A failure is logged. */
void filter_tables_note(struct ipvs_filter *filter);

/**
 * Have the rulesets want what a configuration says of one virtual server. The kernel gets nothing.
 * @param gone The node is of another configuration: this one has no such virtual server.
 * @return Whether there was memory.
 */
bool filter_tables_want(struct ipvs_filter *filter, const struct snapshot *running,
                        const struct lyd_node *node, bool gone);

/**
 * End a row of filter_tables_want(): look at all virtual servers if a table's scope has changed.
 * @param all Look at them in any case.
 * @return Whether there was memory.
 */
bool filter_tables_complete(struct ipvs_filter *filter, const struct snapshot *running, bool all);

/** End a change: close the tables that are neither needed nor left in the kernel. */
void filter_tables_tidy(struct ipvs_directors *directors);

/** Close all tables; the kernel's rules and the file stay. */
void filter_tables_close(struct ipvs_filter *filter);

#endif
