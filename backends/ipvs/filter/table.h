/*
 * Writes, watches and repairs the nftables table of one director. It also keeps the IPVS parameter
 * conntrack on while the rules need it, and leaves it on afterwards.
 *
 * Core thread, except for the fields that are atomic or constant.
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

/** The state of the table in the kernel. */
enum filter_status {
    TABLE_NEW,     /**< Nothing is known yet. */
    TABLE_ACTIVE,  /**< The kernel has the configured rules, or none are configured. */
    TABLE_DIFFERS, /**< Somebody has changed the table, and the policy is only to report that. */
    TABLE_MISSING, /**< The table cannot be written. An alarm says why, and the write is retried. */
    TABLE_ABSENT,  /**< The namespace does not exist at present. */
};

/**
 * A director's nftables table. The code that owns the table (tables.c) adds the wanted objects to
 * `ruleset`, and updates the counts of virtual servers.
 */
struct filter_table {
    struct filter_table *next; /**< The next table in the filter's list. */
    struct ipvs_directors *directors;
    char *director; /**< The director's name. Constant. Owned. */
    char *path;     /**< The namespace's path, or NULL for the agent's own. Constant. Owned. */
    /** Called after the table has checked or repaired itself on its timer. May close the table. */
    void (*acted)(struct ipvs_directors *directors);

    struct filter_ruleset ruleset;
    size_t users[FILTER_SCOPES]; /**< The number of virtual servers that need each scope. */
    size_t tracked;              /**< The number of virtual servers that need conntrack. */
    /**
     * The scope that was in force when the virtual servers' nftables objects were last computed.
     */
    enum filter_scope scope;
    struct filter_nat_hooks nat;

    struct ipvs_policy policy;
    bool configures_conntrack; /**< The director's configuration sets conntrack to true. */
    bool turned_on; /**< The agent has turned conntrack on since the last commit began. */
    bool tuned;     /**< Conntrack was on at the last check, and the rules need it. */

    _Atomic enum filter_status status;
    /** When the table was first seen or last created, in ns since 1970 UTC. */
    _Atomic int64_t since;
    bool written; /**< The kernel has had the table, perhaps since an earlier run of the agent. */
    bool removed; /**< The last write deleted the table, as no rules were needed. */
    /** The descriptor for the kernel's nftables, or NULL if closed. Owned. */
    struct filter_watch *watch;
    struct namespace_id id; /**< The namespace that `watch` is in. */
    uv_timer_t *timer;      /**< Fires for the next check. */
    bool doubted;           /**< The rules may have changed, so the next check must compare them. */
    bool unreadable;        /**< The last comparison could not read the rules. */
    uint64_t patience_ms;   /**< The delay until the next retry. */
};

/**
 * Create an empty table in memory, without changing the kernel. `director` and `path` are copied.
 * @return The table, which must be freed with filter_table_close().
 */
struct filter_table *filter_table_new(struct ipvs_directors *directors, const char *director,
                                      const char *path, void (*acted)(struct ipvs_directors *));

/**
 * Close and free a table. All references to the objects of its ruleset must have been released. The
 * rules stay in the kernel.
 */
void filter_table_close(struct filter_table *table);

/**
 * Return which services without filter settings the table must also list (enum filter_scope).
 * Return SCOPE_NONE if no virtual server has filter settings.
 */
enum filter_scope filter_table_needs(const struct filter_table *table);

/** Read the director's settings from a configuration. The next write rechecks conntrack. */
void filter_table_configure(struct filter_table *table, const struct snapshot *running);

/**
 * Write the ruleset's changes to the kernel. After a failure, either undo the changes and write
 * again, or call filter_table_give_up().
 */
bool filter_table_write(struct filter_table *table, char reason[FILTER_REASON_SIZE]);

/**
 * Keep the helper tables of nat_hooks.h in the kernel while connections with source NAT may be
 * open.
 * @return Whether `table` must stay open to maintain these helper tables.
 */
bool filter_table_keep_nat(struct filter_table *table);

/** After a failed commit, turn conntrack off if only that commit needed it. */
bool filter_table_untune(struct filter_table *table, char reason[FILTER_REASON_SIZE]);

/**
 * Handle a failed write: keep the wanted ruleset in memory, raise the alarm, and schedule a retry.
 */
void filter_table_give_up(struct filter_table *table, const char *reason);

/** Compare the kernel's table with the ruleset, and repair it. Failures are reported. */
void filter_table_reconcile(struct filter_table *table);

/**
 * Report that a director's nftables rules are as configured, or that it needs none. This clears the
 * alarms about its rules.
 */
void filter_report_well(const struct ipvs_directors *directors, const char *director);

/** Reconcile the table if its network namespace has been created, deleted or replaced. */
void filter_table_follow(struct filter_table *table);

#endif
