/*
 * Internal declarations that the files of agent/steering share.
 */
#ifndef NORIA_STEERING_INTERNAL_H
#define NORIA_STEERING_INTERNAL_H

#include <uv.h>

#include "agent/core/agent.h"
#include "agent/steering/shared.h"
#include "agent/steering/standing.h"
#include "agent/steering/store.h"
#include "agent/steering/ways.h"
#include "agent/transaction/renames.h"
#include "agent/transaction/transaction.h"
#include "base/state_file.h"

/** A current fact about one engine that other engines follow, such as a VRRP role (standing.h). */
struct standing_fact {
    const char *kind; /**< A static string. */
    char *name;       /**< Owned. */
    int value;
    bool frozen; /**< A rename is replacing the fact's name, so the value must not change. */
};

/** All current standing facts, and their followers. */
struct standing {
    struct standing_fact *facts; /**< Owned. */
    size_t count, room;
    struct standing_follower *followers;
};

/** Free the standing facts, and leave the struct empty. */
void standing_clear(struct standing *standing);

/**
 * Handle one phase of a VRRP instance's rename: copy the facts about the instance to its new name,
 * and finally drop those of the unused name.
 */
void standing_rename_instance(struct steering *steering, const struct rename *rename);

/** An order for a host. */
struct host {
    char address[STEERING_ADDRESS_SIZE];
    struct order order;
    bool told; /**< It has been reported that the host has drained. */
};

/** The orders for hosts (hosts.c). */
struct hosts {
    struct orders *orders;
    struct host *hosts; /**< Owned. Only the core thread writes it, with steering->lock held. */
    size_t count, room;
};

/**
 * An immediate write of the check results, which does not wait to batch further changes
 * (verdicts.c).
 */
struct steering_haste {
    struct state_file_waiter waiter; /**< Must be the first member. */
    struct steering *steering;       /**< NULL while no immediate write is in progress. */
    bool again;                      /**< Another write is due after the current one. */
    uint64_t next; /**< The earliest time for the next write, on the clock of uv_hrtime(). */
};

/** The calls whose orders are stored, but whose replies still wait for the backends (replies.c). */
struct replies {
    struct backend_call **calls; /**< The array is owned. */
    size_t count, room;
};

/**
 * The state of steering. It all belongs to the core thread, except that other threads may read the
 * table while they hold the lock.
 */
struct steering {
    struct agent *agent;
    uv_mutex_t lock;
    /** Only the core thread writes it, so that thread may read it without the lock. */
    struct steering_table table;
    uv_idle_t turn;     /**< Runs once, at the start of the next iteration of the event loop. */
    uv_idle_cb on_turn; /**< The callback of `turn` (life.c). It never changes. */
    struct steering_service *changed;
    uint64_t generation; /**< Increases with every change that is reported to the followers. */
    struct steering_follower *followers;
    struct steering_workplace *workplaces; /**< Written under the lock. */
    struct transactions_follower transactions;
    struct rename_follower renames;
    struct standing standing;
    struct ways *ways;     /**< Owned. */
    struct orders *orders; /**< The stored orders on real servers. */
    struct hosts hosts;
    struct replies replies;
    struct shared_orders *shared; /**< The device group's orders on real servers and hosts. NULL
                                     until the first iteration of the event loop. */
    struct serving *serving;      /**< Orders on whole virtual servers. Owned. */
    struct state_file *verdicts;  /**< The file of check results. */
    struct steering_haste haste;
    /**
     * The table holds something that must be checked after the transaction
     * (steering_is_unconfirmed()).
     */
    bool unconfirmed;
    bool stopping;
};

/* The following functions are in changes.c. */

/**
 * Schedule the reporting of changes and the pending writes for the next iteration of the event
 * loop.
 */
void steering_soon(struct steering *steering);

/** Mark a virtual server as changed. */
void steering_note(struct steering *steering, struct steering_service *service);

/** Report the changes to the followers. */
void steering_tell(struct steering *steering);

/** Remove a record if it holds no information any more. Call it with the lock held. */
void steering_tidy(struct steering *steering, struct steering_record *record);

/* The following functions are in orders.c. */

/** Load the stored orders on real servers. Return false if out of memory. */
bool steering_orders_open(struct steering *steering);

/**
 * Return whether an operator gave this order for the real server itself, rather than through its
 * host or the configuration.
 */
static inline bool steering_is_operators(const struct steering_order *order)
{
    return order->kind && order->kind != STEERING_ORDER_LEAVE && !order->configured && !order->host;
}

/** Convert a steering order to the generic struct order of agent/orders. */
struct order steering_general_order(const struct steering_order *order);

/* The following functions are in replies.c. */

/** Complete a call with DONE as soon as all followers have applied the pending changes. */
void replies_add(struct steering *steering, struct backend_call *call);

/**
 * Complete the calls that need not wait any longer. If steering is stopping, complete all calls.
 */
void replies_send(struct steering *steering);

/* The following functions are in forget.c. */

/**
 * Drop what steering knows about servers that are no longer in the running configuration.
 * @param changes The changes to examine. NULL examines everything that steering knows.
 */
void steering_forget(struct steering *steering, const struct change_set *changes);

/** Like steering_forget(), but for one virtual server. */
void steering_forget_of(struct steering *steering, const struct entry *server);

/**
 * Drop the orders on the real servers of the virtual server 'name', without sending events. It is
 * for renames, where the orders live on under the other name.
 */
void steering_forget_orders(struct steering *steering, const char *name);

/**
 * Drop the state of what a transaction has deleted, and apply the orders that it has configured.
 * This is the callback for transactions_follow().
 */
void steering_transaction_ended(void *arg, const struct change_set *changes);

/* renames.c */

/** Callback for renames_follow(): move orders and VRRP facts to an entry's new name. */
void steering_renamed(void *arg, const struct rename *rename);

/* The following functions are in workplaces.c. */

/** Return whether any engine runs work on the host with this address. */
bool workplaces_have(const struct steering *steering, const char *address);

/**
 * Return whether any engine still has work on the host with this address. Any thread, with the lock
 * held.
 */
bool workplaces_busy(const struct steering *steering, const char *address);

/** Notify the engines that the orders for hosts have changed. */
void workplaces_notify(const struct steering *steering);

/* The following functions are in hosts.c. */

/** Load the stored orders for hosts. Return false if out of memory. */
bool hosts_open(struct steering *steering);

/**
 * Get the order that a real server inherits from its host, for use when it has no other order.
 * @return Whether the host has an order.
 */
bool hosts_order(const struct steering *steering, const char *address,
                 struct steering_order *order);

/**
 * Return whether the host's order replaces a real server's own `order`. It does if it is at least
 * as recent, and the own order does not already keep clients away.
 */
bool hosts_overrule(const struct steering *steering, const char *address,
                    const struct steering_order *order);

/**
 * Report the hosts that have finished draining. Call it once per iteration of the event loop, if
 * anything has changed.
 */
void hosts_check(struct steering *steering);

/** Add the state of all host orders to the container host-orders. Any thread. */
enum outcome hosts_read(struct steering *steering, struct lyd_node *node, struct error *err);

/** The handlers of the rpcs that drain and resume a host. */
void hosts_drain(struct backend *backend, struct backend_call *call);
void hosts_resume(struct backend *backend, struct backend_call *call);

/* The following functions are in serving.c. */

/** Load the stored orders on virtual servers. Return false if out of memory. */
bool serving_open(struct steering *steering);

/** Store the remaining orders, complete the waiting calls, and free steering->serving. */
void serving_close(struct steering *steering);

/**
 * Put the pending orders into force, except on virtual servers that a transaction is changing. Call
 * it once per iteration of the event loop.
 */
void serving_enforce(struct steering *steering);

/**
 * Record that a transaction starts to change virtual servers. This is the `prepare` of struct
 * backend_ops.
 */
void serving_prepare(struct backend *backend, struct backend_step *step);

/** Record that the transaction has ended. This is the `release` of struct backend_ops. */
void serving_release(struct backend *backend, void *plan);

/**
 * Handle the actions serve, stand-by and release, and the rpc that gives these orders to several
 * virtual servers.
 */
void serving_order(struct backend *backend, struct backend_call *call);

/**
 * Return whether a virtual server has a stand-by order, and copy its order to `order`. Any thread.
 */
bool serving_stands_by(struct steering *steering, const char *name, struct order *order);

/** Return whether any virtual server may have an order to serve or to stand by. Any thread. */
bool serving_has_orders(struct steering *steering);

/** Add a virtual server's order, as state data, to a copy of its node. Any thread. */
enum outcome serving_add_state(struct steering *steering, struct lyd_node *server,
                               struct error *err);

/* The following functions are in maintenance.c. */

/**
 * Apply the orders that a transaction has configured. The running configuration must already
 * include the transaction.
 */
void steering_maintain(struct steering *steering, const struct change_set *changes);

/** Apply all orders in the running configuration. Call it at start-up. */
void steering_maintain_all(struct steering *steering);

/* The following functions are in configured.c. */

/** Find a real server's node in the node of its virtual server. The result is borrowed, or NULL. */
const struct lyd_node *steering_configured_in(const struct lyd_node *server,
                                              const struct steering_key *key);

/**
 * Return whether the real server of a key is configured. A key without an address refers to the
 * virtual server.
 */
bool steering_is_configured(const struct agent *agent, const struct steering_key *key);

/**
 * Return whether a real server is in the running datastore, even if it applies only to another
 * member of the group.
 */
bool steering_is_typed(const struct agent *agent, const struct steering_key *key);

/**
 * Return whether steering accepts reports about a key. It does if the key is configured, or may be
 * once the current transaction ends.
 */
bool steering_is_known(const struct steering *steering, const struct steering_key *key);

/**
 * Return whether a report that arrives now is unconfirmed, because a transaction is in progress.
 * The running configuration may then still lack the report's server, or still show a server that is
 * being deleted and recreated. All unconfirmed reports are checked once no transaction is in
 * progress.
 */
bool steering_is_unconfirmed(struct steering *steering);

/**
 * Return the record of a key, creating it if that is allowed. NULL means that the report about the
 * key must be dropped.
 */
struct steering_record *steering_record_for(struct steering *steering,
                                            const struct steering_key *key);

/** Return the key of a real server's node. The key borrows strings from both arguments. */
struct steering_key steering_key_of(const struct lyd_node *real, const char *virtual_server);

/**
 * Return the order that a real server's configuration gives, with kind STEERING_ORDER_NONE if it
 * gives none. The node may be NULL.
 */
struct steering_order steering_order_in(const struct lyd_node *real);

/**
 * Return whether the server of a key is configured and enabled, and this node serves its virtual
 * server.
 */
bool steering_is_enabled(struct agent *agent, const struct steering_key *key);

#endif
