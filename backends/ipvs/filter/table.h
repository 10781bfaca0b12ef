/*
 * Writes, watches and repairs the nftables table of one director. It also keeps the IPVS parameter
 * conntrack on while the rules need it, and leaves it on afterwards.
 *
 * Core thread, except for the members that are atomic or constant.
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
    TABLE_MISSING, /**< The table cannot be written. An alarm says why, and it is retried. */
    TABLE_ABSENT,  /**< The namespace does not exist at present. */
};

/** A director's nftables table. Its owner claims the ruleset's objects, and updates the counts. */
struct filter_table {
    struct filter_table *next; /**< For the owner's list. */
    struct ipvs_directors *directors;
    char *director; /**< The director's name. Constant. Owned. */
    char *path;     /**< The namespace's path, or NULL for the agent's own. Constant. Owned. */
    /** Called after the table has checked or repaired itself on its timer. May close the table. */
    void (*acted)(struct ipvs_directors *directors);

    struct filter_ruleset ruleset;
    size_t users[FILTER_SCOPES]; /**< The number of virtual servers that need each scope. */
    size_t tracked;              /**< The number of virtual servers that need conntrack. */
    enum filter_scope scope;     /**< The scope with which the virtual servers were laid out. */
    struct filter_nat_hooks nat;

    struct ipvs_policy policy;
    bool configures_conntrack; /**< The director's configuration sets conntrack to true. */
    bool turned_on; /**< The agent has turned conntrack on since the last commit began. */
    bool tuned;     /**< Conntrack was on at the last check, and the rules need it. */

    _Atomic enum filter_status status;
    /** When the table was first seen or last created, in ns since 1970 UTC. */
    _Atomic int64_t since;
    bool written;               /**< The kernel has had the table, perhaps from an earlier agent. */
    bool removed;               /**< The last write deleted the table, as no rules were needed. */
    struct filter_watch *watch; /**< The handle to the kernel, or NULL if closed. Owned. */
    struct namespace_id id;     /**< The namespace that `watch` is in. */
    uv_timer_t timer;           /**< Fires for the next check. */
    bool doubted;               /**< The next check must compare the rules. */
    bool unreadable;            /**< The last comparison could not read the rules. */
    uint64_t patience_ms;       /**< The delay until the next retry. */
};

/**
 * Create an empty table in memory, without changing the kernel.
 * @param path Is copied, like `director`.
 * @return To be ended with filter_table_close(). NULL if out of memory.
 */
struct filter_table *filter_table_new(struct ipvs_directors *directors, const char *director,
                                      const char *path, void (*acted)(struct ipvs_directors *));

/** Close a table, whose claims must all be released. The kernel's rules stay. */
void filter_table_close(struct filter_table *table);

/** Return the scope that the table's virtual servers need, or SCOPE_NONE if none has settings. */
enum filter_scope filter_table_needs(const struct filter_table *table);

/** Read the director's settings from a configuration. The next write rechecks conntrack. */
void filter_table_configure(struct filter_table *table, const struct snapshot *running);

/**
 * Write the ruleset's changes to the kernel. After a failure, either undo the changes and write
 * again, or call filter_table_give_up().
 */
bool filter_table_write(struct filter_table *table, char reason[FILTER_REASON_SIZE]);

/**
 * Keep the NAT hooks (nat_hooks.h) in place while translated connections may be open.
 * @return Whether the table has to stay open for that.
 */
bool filter_table_keep_nat(struct filter_table *table);

/** After a failed commit, turn conntrack off if only that commit needed it. */
bool filter_table_untune(struct filter_table *table, char reason[FILTER_REASON_SIZE]);

/** Keep the wanted ruleset although the kernel lacks it, raise the alarm, and schedule a retry. */
void filter_table_give_up(struct filter_table *table, const char *reason);

/** Compare the kernel's table with the ruleset, and repair it. Failures are reported. */
void filter_table_reconcile(struct filter_table *table);

/** Report that a director has the rules that it needs, or needs none. */
void filter_report_well(const struct ipvs_directors *directors, const char *director);

/** Reconcile if the namespace has come, gone or been replaced by another. */
void filter_table_follow(struct filter_table *table);

#endif
