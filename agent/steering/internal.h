/*
 * Internal declarations that the files of agent/steering share.
 */
#ifndef NORIA_STEERING_INTERNAL_H
#define NORIA_STEERING_INTERNAL_H

#include <uv.h>

#include "agent/core/agent.h"
#include "agent/steering/progress.h"
#include "agent/steering/shared.h"
#include "agent/steering/standing.h"
#include "agent/steering/store.h"
#include "agent/steering/target.h"
#include "agent/steering/ways.h"
#include "agent/transaction/renames.h"
#include "agent/transaction/transaction.h"
#include "base/state_file.h"

/** The schema path of the virtual servers. */
#define STEERING_SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/**
 * A named value that one backend publishes for others to act on, such as the role of a VRRP
 * instance (standing.h).
 */
struct standing_fact {
    struct hash_link link; /**< Must be the first field. */
    const char *kind;      /**< A static string. */
    char *name;            /**< Owned. */
    int value;
    /** The VRRP instance is being renamed, so updates under this old name are ignored. */
    bool frozen;
};

/**
 * All values that backends publish for each other, such as VRRP roles, and the subscribers to their
 * changes.
 */
struct standing {
    struct hash_table facts; /**< By kind and name. Owned. */
    struct standing_follower *followers;
};

/** Free all facts (the published values, such as VRRP roles), and leave the struct empty. */
void standing_clear(struct standing *standing);

/**
 * Handle one phase of a VRRP instance's rename. The values published about the instance, such as
 * its role, are first copied to the new name. At the end, the values under the name that is no
 * longer used are dropped.
 */
void standing_rename_instance(struct steering *steering, const struct rename *rename);

/** The kinds of a host's order. */
enum { HOST_NONE, HOST_DRAIN };

/** The bits in the marks of a host's order. Files and the group's messages have them. */
enum host_mark {
    HOST_TIES = 1, /**< The drain also waits for clients that persistence ties to a real server. */
    HOST_MAINTENANCE = 2, /**< The maintenance of a member has ordered the drain. */
};

/**
 * The state of an urgent write of the health check results to disk, which does not wait to batch
 * further changes (verdicts.c).
 */
struct steering_haste {
    struct state_file_waiter waiter; /**< Must be the first field. */
    struct steering *steering;       /**< NULL while no immediate write is in progress. */
    bool again;                      /**< Another write is due after the current one. */
    uint64_t next; /**< The earliest time for the next write, on the clock of uv_hrtime(). */
};

/**
 * Operators' calls, such as drains, that have been stored on disk, but whose replies wait until the
 * backends have applied them (replies.c).
 */
struct replies {
    struct reply {
        void (*send)(void *arg);
        void *arg;
    } *all; /**< The array is owned. */
    size_t count, room;
};

/**
 * The run-time state that steers traffic to real servers: health check results and operators'
 * orders, such as drains. It all belongs to the core thread, except that other threads may read
 * `table` while they hold `lock`.
 */
struct steering {
    struct agent *agent;
    uv_mutex_t lock;
    /** Only the core thread writes it, so that thread may read it without the lock. */
    struct steering_table table;
    uv_idle_t turn;     /**< Runs once, at the start of the next iteration of the event loop. */
    uv_idle_cb on_turn; /**< The callback of `turn` (life.c). It never changes. */
    struct steering_service *changed;
    /** Increases with every change that is reported to the subscribers in `followers`. */
    uint64_t generation;
    struct steering_follower *followers;
    struct steering_workplace *workplaces; /**< Written under the lock. */
    struct transactions_follower transactions;
    struct transactions_follower typed; /**< Follows steering_typed(). */
    bool typed_differed; /**< After the last commit, steering_typed() was not agent->running. */
    struct rename_follower renames;
    struct standing standing;
    const struct connection_table_sender *table_sender; /**< Borrowed, or NULL. */

    struct ways *ways;                   /**< Owned. */
    struct orders *stored[ORDER_SCOPES]; /**< The orders, each under its target. Owned. */
    struct state_file *drains;           /**< The file of the drains' progress. */
    uint64_t order_generation;           /**< See steering_order_generation(). */
    json_int_t serial;                   /**< Numbers this node's questions and claims. */
    struct question *questions;          /**< Those that wait for answers (questions.h). Owned. */
    struct giving *waiting;              /**< The calls that wait for their next look (waits.c). */
    struct claim *claims;                /**< The orders that are under way (underway.h). Owned. */
    struct snapshot *expected;           /**< See underway_expect_commit(). A reference, or NULL. */
    uint64_t expected_until;             /**< By uv_now(). */
    struct member_drain *member_drain;   /**< The drains of this member's maintenance. Owned. */
    struct removed *removed;             /**< See removed.h. Owned. */
    size_t staying;                      /**< The number of records with a stay. */
    struct replies replies;
    /**
     * The operators' orders on real servers and hosts, as shared with the device group. NULL until
     * the first iteration of the event loop.
     */
    struct shared_orders *shared;
    struct group_progress progress;
    uv_timer_t *look; /**< Runs while a member of a device group has any drain (progress.c). */
    /** Operators' orders on whole virtual servers, such as stand-by. Owned. */
    struct serving *serving;
    struct state_file *verdicts; /**< The file of check results. */
    struct steering_haste haste;
    /**
     * `table` holds an update that arrived during a transaction, and must be checked against the
     * configuration afterwards (steering_is_unconfirmed()).
     */
    bool unconfirmed;
    /** An order has changed during a transaction, whose new servers have no records yet. */
    bool changed_amid;
    bool follows_many; /**< The order that is being followed has one event for all its servers. */
    bool starting;     /**< The stored orders are being read. */
    bool stopping;
};

/** Return this node's number in its group, or 0. */
static inline uint32_t steering_self(const struct steering *steering)
{
    return steering->agent->group ? group_self(steering->agent->group) : 0;
}

/* The following functions are in changes.c. */

/**
 * Schedule steering's deferred work for the next iteration of the event loop: notifying the
 * subscribers of changes, and starting the pending writes.
 */
void steering_soon(struct steering *steering);

/** Mark a virtual server as changed. */
void steering_note(struct steering *steering, struct steering_service *service);

/** Notify the subscribers (struct steering_follower) of the virtual servers that have changed. */
void steering_tell(struct steering *steering);

/**
 * Remove a real server's record from the table if it holds no information any more. Call it with
 * steering->lock held.
 */
void steering_tidy(struct steering *steering, struct steering_record *record);

/* The following functions are in orders.c. */

/** Load the stored orders into the table. The servers do not follow them yet. */
void steering_orders_open(struct steering *steering);

/** Store the orders that are not on disk yet, and close their files. */
void steering_orders_close(struct steering *steering);

/** Convert an order to the form in which a scope stores it, or back. */
[[nodiscard]] struct order steering_general_order(enum order_scope scope,
                                                  const struct steering_order *order);
[[nodiscard]] struct steering_order steering_own_order(enum order_scope scope,
                                                       const struct order *general);

/** Return the order that is stored under a target, or NULL. The result is borrowed. */
const struct steering_order *steering_find_order(const struct steering *steering,
                                                 const struct steering_target *target);

/** Return the target of one of a record's own orders. It borrows the record's strings. */
struct steering_target steering_slot_target(const struct steering_record *record,
                                            enum steering_slot slot);

/**
 * Discard the order of a target that is gone, without an event. The servers do not follow yet.
 * @param is_elsewhere Other members still have the target, and keep the order.
 */
void steering_drop_order(struct steering *steering, const struct steering_target *target,
                         bool is_elsewhere);

/* The following functions are in drains.c. */

/** Read the stored progress of the drains. Call it after steering_orders_open(). */
void drains_open(struct steering *steering);

/** Return whether the file of the drains has a line for this order in force. */
bool drains_keeps(const struct steering_order *order);

/** Take an order in force from before a restart or a rename, until cover.c derives it anew. */
void drains_recall(struct steering *steering, const struct steering_key *key,
                   const struct steering_order *order);

/**
 * Add the losses of the servers that a change of a virtual server takes away to the drains of their
 * hosts and tags.
 */
void drains_hand_over(struct steering *steering, const struct change *change);

/* The following functions are in state.c. Any thread. */

/** Add the orders of a virtual server's servers to `copy`, which is a copy of the entry's node. */
enum outcome steering_add_orders(struct steering *steering, const struct entry *entry,
                                 struct lyd_node *copy, struct error *err);

/** Fill the container tag-orders. */
void steering_add_tags(struct steering *steering, struct lyd_node *node);

/** Copies of the orders of all tags, by tag and by date. */
struct tag_orders {
    struct tag_order {
        char *tag, *virtual_server; /**< Owned. The second is "" for a wide order. */
        struct steering_order order;
        bool goes_on; /**< It is the team's order before it, in one more virtual server. */
    } *all;
    size_t count, room;
};

/** Copy the orders of all tags into `list`. End the list with tag_orders_clear(). */
void tag_orders_read(struct steering *steering, struct tag_orders *list);

/** Free the strings and the array of a list of tags' orders. */
void tag_orders_clear(struct tag_orders *list);

/* The following functions are in replies.c. */

/**
 * Call `send` as soon as all subscribed backends (struct steering_follower) have applied the
 * pending changes.
 */
void replies_add(struct steering *steering, void (*send)(void *arg), void *arg);

/**
 * Complete the calls from replies_add() whose changes the backends have applied. During shutdown,
 * complete all of these calls.
 */
void replies_send(struct steering *steering);

/* The following functions are in forget.c. */

/**
 * Drop the check results and operators' orders of servers that are no longer in the running
 * configuration, and let the other servers follow the orders that cover them now.
 * @param changes The configuration changes to examine. If NULL, all known servers are examined.
 */
void steering_forget(struct steering *steering, const struct change_set *changes);

/** Like steering_forget(), but for one virtual server. */
void steering_forget_of(struct steering *steering, const struct entry *server);

/**
 * Drop the operators' orders, such as drains, on the real servers of the virtual server `name`,
 * without sending events. Use it when a virtual server is renamed, since the orders continue under
 * the other name.
 */
void steering_forget_orders(struct steering *steering, const char *name);

/**
 * At the end of a transaction, drop the state of the servers that it has deleted, and apply the
 * maintenance settings, such as drains, that it has configured. This is the callback for
 * transactions_follow().
 */
void steering_transaction_ended(void *arg, const struct change_set *changes);

/** Like steering_transaction_ended(), but for the real servers that only other members have. */
void steering_typed_changed(void *arg, const struct change_set *changes);

/* renames.c */

/**
 * When a virtual server or VRRP instance is renamed, move its run-time state, such as drains and
 * the VRRP role, to the new name. This is the callback for renames_follow().
 */
void steering_renamed(void *arg, const struct rename *rename);

/** Likewise for virtual servers that only other members have, after changes of steering_typed(). */
void steering_rename_elsewhere(struct steering *steering, const struct change_set *changes);

/* The following functions are in workplaces.c. */

/**
 * Return whether a backend that gives hosts other work than load-balanced traffic, such as batch
 * jobs, manages the host with this address.
 */
bool workplaces_have(const struct steering *steering, const char *address);

/**
 * Return whether the host with this address still has work that a drain must wait for, such as
 * batch jobs. Any thread, with steering->lock held.
 */
bool workplaces_busy(const struct steering *steering, const char *address);

/**
 * Notify the backends that give work to hosts, such as batch jobs, that a host's drain has been
 * ordered or has ended.
 */
void workplaces_announce_drain_change(const struct steering *steering);

/* The following functions are in hosts.c. */

/** Return the wide drain of a host, or NULL. Core thread, or with steering->lock held. */
struct steering_selector *hosts_find_drain(const struct steering *steering, const char *address);

/** Likewise, return the host after `host`, or the first one after NULL. */
struct steering_selector *hosts_next_drain(const struct steering *steering,
                                           const struct steering_selector *host);

/** Follow the beginning or the end of a host's wide drain. */
void hosts_follow(struct steering *steering, const char *address, enum order_cause cause);

/** How far the drain of several servers has come. */
struct host_progress {
    uint64_t all, drained; /**< Real servers. */
    struct drain_progress sum;
};

/** Return a host's progress in the whole group. Core thread, or with steering->lock held. */
struct host_progress hosts_progress(const struct steering *steering,
                                    const struct steering_selector *host);

/**
 * Report the hosts that have finished draining. Call it once per iteration of the event loop, if
 * anything has changed.
 */
void hosts_check(struct steering *steering);

/** Like hosts_progress(), but only `loss` of the sum has what other members report. */
struct host_progress hosts_own_progress(const struct steering *steering,
                                        const struct steering_selector *host);

/** Add the state of all host drains to the YANG container host-orders. Any thread. */
void hosts_read(struct steering *steering, struct lyd_node *node);

/* The following functions are in serving.c. */

/** Load the stored operators' orders on whole virtual servers, such as stand-by. */
void serving_open(struct steering *steering);

/**
 * Write the operators' orders on virtual servers that are not on disk yet, complete the waiting
 * calls, and free steering->serving.
 */
void serving_close(struct steering *steering);

/**
 * Apply the pending operators' orders on virtual servers, such as stand-by. Virtual servers that a
 * transaction is changing are left for a later call. Call it once per iteration of the event loop.
 */
void serving_enforce(struct steering *steering);

/**
 * Record that a transaction starts to change virtual servers. This is the `prepare` of struct
 * backend_ops.
 */
void serving_prepare(struct backend *backend, struct backend_step *step);

/** Record that the transaction has ended. This is the `release` of struct backend_ops. */
void serving_release(struct backend *backend, void *plan);

/** Return the changes of the newest such transaction that is no dry run, or NULL. Borrowed. */
const struct change_set *serving_newest_commit(const struct steering *steering);

/**
 * Handle the YANG actions `serve`, `stand-by` and `release` of a virtual server, and the rpc that
 * does the same for several virtual servers at once.
 */
void serving_order(struct backend *backend, struct backend_call *call);

/**
 * Return whether an operator has ordered a virtual server to stand by. The operator's order for
 * that server is copied to `order`. Any thread.
 */
bool serving_stands_by(struct steering *steering, const char *name, struct order *order);

/**
 * Return whether any virtual server might have an operator's order to serve or to stand by. Any
 * thread.
 */
bool serving_has_orders(struct steering *steering);

/**
 * Add the operator's order for a virtual server, such as stand-by, as state data to `server`, which
 * is a copy of the configuration node. Any thread.
 */
void serving_add_state(struct steering *steering, struct lyd_node *server);

/* The following functions are in maintenance.c. */

/**
 * Report the settings maintenance that a transaction has changed, and let each outrank an earlier
 * force-up. The running configuration must already include the transaction.
 * @param elsewhere The changes are those of steering_typed(). Skip this node's real servers.
 */
void steering_maintain(struct steering *steering, const struct change_set *changes, bool elsewhere);

/* The following functions are in configured.c. */

/**
 * Return whether the real server that `key` identifies is configured. A key without an address
 * identifies the virtual server.
 */
bool steering_is_configured(const struct agent *agent, const struct steering_key *key);

/** Return the virtual server that this node has under a name, or NULL. Borrowed. */
const struct lyd_node *steering_find_virtual(const struct agent *agent, const char *name);

/** Return the key under which a real server or a sorry server has its orders. Any thread. */
struct steering_key steering_order_key(const struct lyd_node *node);

/** Return the real server of such a key in a virtual server, or else its sorry server, or NULL. */
const struct lyd_node *steering_find_in(const struct lyd_node *server,
                                        const struct steering_key *key);

/** Likewise in a snapshot. */
const struct lyd_node *steering_find_server(const struct agent *agent,
                                            const struct snapshot *snapshot,
                                            const struct steering_key *key);

/** Return the running datastore, which has the real servers of all members. Borrowed. */
const struct snapshot *steering_typed(const struct agent *agent);

/**
 * Return whether a real server is in the running datastore, even if it applies only to another
 * member of the group.
 */
bool steering_is_typed(const struct agent *agent, const struct steering_key *key);

/**
 * Return whether the server or the virtual server that an order needs is configured for any member,
 * or is removed and stays.
 */
bool steering_takes_order(const struct agent *agent, const struct steering_target *target,
                          const struct steering_order *order);

/**
 * Return whether updates, such as check results, are accepted for the server that `key` identifies.
 * They are accepted if the server is configured for any member, or might be configured once the
 * current transaction ends.
 */
bool steering_is_known(const struct steering *steering, const struct steering_key *key);

/**
 * Return whether an update about a server, such as a check result, must be treated as provisional
 * because a transaction is in progress. The running configuration may then still lack that server,
 * or still show a server that is being deleted and recreated. All provisional updates are checked
 * against the configuration once no transaction is in progress.
 */
bool steering_is_unconfirmed(struct steering *steering);

/**
 * Return the table's record for a real server, creating it if steering_is_known() accepts the key.
 * If the result is NULL, the caller must drop its update about that server.
 */
struct steering_record *steering_record_for(struct steering *steering,
                                            const struct steering_key *key);

/**
 * Return the order, such as a drain, that the `maintenance` setting in a real server's
 * configuration gives. Its kind is STEERING_ORDER_NONE if there is no such setting. `real` may be
 * NULL.
 */
struct steering_order steering_order_in(const struct lyd_node *real);

/** Return the removed one of a server and its twin, or NULL. `node` may be NULL. Any thread. */
const struct lyd_node *steering_find_removed(const struct lyd_node *node);

/** Return the order of a removed server. Its `until` counts from the time 0. Any thread. */
struct steering_order steering_removal_in(const struct lyd_node *node);

#endif
