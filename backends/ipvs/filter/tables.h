/*
 * The nftables tables of all directors, and the virtual servers in them. A file in the run folder
 * lists the tables. After a restart, the agent uses that file to find the tables that are not
 * needed any more, and to notice those that were deleted meanwhile.
 *
 * Core thread. Other threads may read the tables while they hold the lock of struct ipvs_filter.
 */
#ifndef NORIA_IPVS_FILTER_TABLES_H
#define NORIA_IPVS_FILTER_TABLES_H

#include "agent/steering/serving.h"
#include "backends/ipvs/filter/listing.h"
#include "backends/ipvs/filter/table.h"

/** The number that identifies a virtual server in the nftables tables. */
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
    unsigned features; /**< The features that its settings use. */
    uint32_t mark;     /**< A copy of needs.mark, for readers. */
    int64_t since;     /**< When the server last gained a feature, in nanoseconds since 1970 UTC. */
    char name[];
};

/** A cached reading of the counters of all tables, which readers share. */
struct filter_reading {
    uv_mutex_t lock;                 /**< Guards this struct. Take it before the filter's lock. */
    struct filter_counters counters; /**< Sorted. */
    uint64_t expires;                /**< When the reading becomes stale, in uv_hrtime() time. */
    uint64_t begun;                  /**< When the reading began, in uv_hrtime() time. */
    unsigned generation;             /**< The filter's change counter at the time of the reading. */
};

/** The packet filter of the backend. */
struct ipvs_filter {
    struct ipvs_directors *directors;
    uv_mutex_t lock;             /**< Guards `tables`, `servers`, and the tables' policies. */
    struct filter_table *tables; /**< The newest first. Owned. */
    struct hash_table servers;   /**< By name. Owned. */
    struct hash_table numbers;   /**< The servers' numbers that are in use. */
    atomic_uint generation;      /**< Incremented when a table may have changed. */
    char *notes;                 /**< The text of the file that lists the tables, or NULL. Owned. */
    char boot[37];               /**< The kernel's boot_id. */
    struct serving_follower serving;
    struct filter_reading reading;
};

/** Add the tables that an earlier run of the agent has listed in the run folder. */
void filter_tables_recall(struct ipvs_filter *filter, const struct snapshot *running);

/** Update the file that lists the tables, if it is out of date. A failure is logged. */
void filter_tables_note(struct ipvs_filter *filter);

/**
 * Update the rulesets for one virtual server. Nothing is written to the kernel.
 * @param gone True if the virtual server is being removed. `node` then belongs to another
 *     configuration than `running`.
 */
void filter_tables_want(struct ipvs_filter *filter, const struct snapshot *running,
                        const struct lyd_node *node, bool gone);

/**
 * Finish a series of filter_tables_want() calls. If a table's scope (enum filter_scope) has
 * changed, the nftables objects of all virtual servers are computed again.
 * @param all Compute the objects of all virtual servers in any case.
 */
void filter_tables_complete(struct ipvs_filter *filter, const struct snapshot *running, bool all);

/**
 * Clean up after a change: close each table that is not needed and has been removed from the
 * kernel.
 */
void filter_tables_tidy(struct ipvs_directors *directors);

/** Close all tables. The rules stay in the kernel, and the file that lists the tables stays too. */
void filter_tables_close(struct ipvs_filter *filter);

#endif
