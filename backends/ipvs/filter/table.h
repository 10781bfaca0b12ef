/*
 * The table of one director at work: it is written, watched and repaired. It also keeps IPVS's
 * parameter conntrack on while its rules need that, and leaves it on after them.
 *
 * Core thread, but for the members that are atomic or constant.
 */
#ifndef NORIA_IPVS_FILTER_TABLE_H
#define NORIA_IPVS_FILTER_TABLE_H

#include <stdatomic.h>
#include <uv.h>

#include "backends/ipvs/filter/kernel.h"
#include "backends/ipvs/filter/layout.h"
#include "backends/ipvs/filter/nat_hooks.h"
#include "backends/ipvs/model/policy.h"
#include "base/namespace.h"

struct ipvs_directors;

/** What the kernel has. */
enum filter_status {
    TABLE_NEW,     /**< Nothing is known yet. */
    TABLE_ACTIVE,  /**< The kernel has the configured rules, or none are configured. */
    TABLE_DIFFERS, /**< Somebody has changed it, and the director only reports that. */
    TABLE_MISSING, /**< It cannot be written. An alarm says why, and it is tried again. */
    TABLE_ABSENT,  /**< There is no such namespace now. */
};

/** A table. Its owner claims objects of the ruleset, and keeps the counts. */
struct filter_table {
    struct filter_table *next; /**< The owner's. */
    struct ipvs_directors *directors;
    char *director; /**< Its name. Constant. Owned. */
    char *path;     /**< Of its namespace; NULL: our own. Constant. Owned. */
    /** Called when the table has acted by itself; it may close the table. */
    void (*acted)(struct ipvs_directors *directors);

    struct filter_ruleset ruleset;
    size_t users[FILTER_SCOPES]; /**< Virtual servers, by the scope that each needs. */
    size_t tracked;              /**< Those that need conntrack. */
    enum filter_scope scope;     /**< With which they were laid out. */
    struct filter_nat_hooks nat;

    struct ipvs_policy policy;
    bool configures_conntrack; /**< The director has the parameter conntrack true. */
    bool turned_on;            /**< The agent has turned it on since the last commit began. */
    bool tuned;                /**< It was on at the last look, and the rules need it. */

    _Atomic enum filter_status status;
    _Atomic int64_t since;      /**< When it was first seen or last made, in ns since 1970 UTC. */
    bool written;               /**< The kernel has had it, perhaps from an earlier agent. */
    bool removed;               /**< The last writing has deleted it, as no rules were needed. */
    struct filter_watch *watch; /**< The way to the kernel; NULL: it is closed. Owned. */
    struct namespace_id id;     /**< Where that leads. */
    uv_timer_t timer;           /**< For the next look. */
    bool doubted;               /**< That look compares the rules. */
    bool unreadable;            /**< The last comparison could not read the rules. */
    uint64_t patience_ms;       /**< Until the next try. */
};

/**
 * Make an empty table in memory; the kernel is not changed.
 * @param path Copied, as the director's name is.
 * @return To be ended with filter_table_close(); NULL for want of memory.
 */
struct filter_table *filter_table_new(struct ipvs_directors *directors, const char *director,
                                      const char *path, void (*acted)(struct ipvs_directors *));

/** End a table of which nothing is claimed; the kernel's rules stay. */
void filter_table_close(struct filter_table *table);

/** The scope that its virtual servers need now; SCOPE_NONE: none has settings. */
enum filter_scope filter_table_needs(const struct filter_table *table);

/** Take what a configuration says of its director. The next writing looks at conntrack again. */
void filter_table_configure(struct filter_table *table, const struct snapshot *running);

/**
 * Give the kernel what has changed in the ruleset. After a failure, either take the change back and
 * write again, or call filter_table_give_up().
 */
bool filter_table_write(struct filter_table *table, char reason[FILTER_REASON_SIZE]);

/**
 * Keep the hooks of NAT in use while translated connections may be open.
 * @return Whether the table has to stay open for that.
 */
bool filter_table_keep_nat(struct filter_table *table);

/** After a commit that failed: turn conntrack off, if only that commit wanted it on. */
bool filter_table_untune(struct filter_table *table, char reason[FILTER_REASON_SIZE]);

/** Keep what is wanted, though the kernel does not have it: raise the alarm, and try again. */
void filter_table_give_up(struct filter_table *table, const char *reason);

/** Compare the kernel's table with the ruleset, and repair it. What fails is reported. */
void filter_table_reconcile(struct filter_table *table);

/** Report that a director has the rules that it needs, or needs none. */
void filter_report_well(const struct ipvs_directors *directors, const char *director);

/** Reconcile if the namespace has come, gone or been replaced by another. */
void filter_table_follow(struct filter_table *table);

#endif
