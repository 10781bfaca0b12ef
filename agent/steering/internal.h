/*
 * The inside of steering: what its files share.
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

/** Something that holds just now (standing.h). */
struct standing_fact {
    const char *kind; /**< A constant text. */
    char *name;       /**< Owned. */
    int value;
    bool frozen; /**< Its name is being given up by a rename, so it keeps its value. */
};

/** All of that. */
struct standing {
    struct standing_fact *facts; /**< Owned. */
    size_t count, room;
    struct standing_follower *followers;
};

/** Free what it owns, and empty it. */
void standing_clear(struct standing *standing);

/** Give a VRRP instance its facts under its new name. */
void standing_rename_instance(struct steering *steering, const struct rename *rename);

/** An order for a host. */
struct host {
    char address[STEERING_ADDRESS_SIZE];
    struct order order;
    bool told; /**< That it has drained. */
};

/** The orders for hosts (hosts.c). */
struct hosts {
    struct orders *orders;
    struct host *hosts; /**< Owned. The core thread writes, under the lock of steering. */
    size_t count, room;
};

/** A write of the check results that does not wait for further changes. verdicts.c */
struct steering_haste {
    struct state_file_waiter waiter; /**< First. */
    struct steering *steering;       /**< NULL while no such write is under way. */
    bool again;                      /**< Another is due after it. */
    uint64_t next;                   /**< The earliest time for another (uv_hrtime()). */
};

/** Calls whose orders are stored, and wait for the backends (replies.c). */
struct replies {
    struct backend_call **calls; /**< The array is owned. */
    size_t count, room;
};

/** The service. All belongs to the core thread but the table, which the lock guards for readers. */
struct steering {
    struct agent *agent;
    uv_mutex_t lock;
    struct steering_table table; /**< Written by the core thread alone, so it reads unlocked. */
    uv_idle_t turn;              /**< Runs once at the beginning of the next turn of the loop. */
    uv_idle_cb on_turn;          /**< What it does (life.c). Constant. */
    struct steering_service *changed;
    uint64_t generation; /**< Rises with every change that is told. */
    struct steering_follower *followers;
    struct steering_workplace *workplaces; /**< Written under the lock. */
    struct transactions_follower transactions;
    struct rename_follower renames;
    struct standing standing;
    struct ways *ways;     /**< Owned. */
    struct orders *orders; /**< On real servers, as they are stored. */
    struct hosts hosts;
    struct replies replies;
    struct shared_orders
        *shared;             /**< Of both kinds, in a device group. NULL until the first turn. */
    struct serving *serving; /**< Orders on whole virtual servers. Owned. */
    struct state_file *verdicts; /**< The file of check results. */
    struct steering_haste haste;
    bool unconfirmed; /**< Something in the table is. */
    bool stopping;
};

/* changes.c */

/** Have what has changed told, and what is to be stored written, in the next turn of the loop. */
void steering_soon(struct steering *steering);

/** Note that something of a virtual server has changed. */
void steering_note(struct steering *steering, struct steering_service *service);

/** Tell those who follow what has changed. */
void steering_tell(struct steering *steering);

/** Remove what says nothing any more. Lock held. */
void steering_tidy(struct steering *steering, struct steering_record *record);

/* orders.c */

/** Take the orders over that are stored. @return false for want of memory. */
bool steering_orders_open(struct steering *steering);

/** Whether an operator has given an order on the real server itself. */
static inline bool steering_is_operators(const struct steering_order *order)
{
    return order->kind && order->kind != STEERING_ORDER_LEAVE && !order->configured && !order->host;
}

/** An order in the form of agent/orders. */
struct order steering_general_order(const struct steering_order *order);

/* replies.c */

/** End a call with DONE, as soon as all followers have carried out what has changed. */
void replies_add(struct steering *steering, struct backend_call *call);

/** End the calls that need not wait any longer; all, if steering stops. */
void replies_send(struct steering *steering);

/* forget.c */

/**
 * Forget what is not configured any more in running.
 * @param changes What has changed; NULL: look at all that is known.
 */
void steering_forget(struct steering *steering, const struct change_set *changes);

/** The same for one virtual server. */
void steering_forget_of(struct steering *steering, const struct entry *server);

/** Forget the orders on the real servers of a name, and tell nobody: another name has them. */
void steering_forget_orders(struct steering *steering, const char *name);

/** Forget what a transaction has ended, and bring its orders about: for transactions_follow(). */
void steering_transaction_ended(void *arg, const struct change_set *changes);

/* renames.c */

/** Follow a rename: for renames_follow(). */
void steering_renamed(void *arg, const struct rename *rename);

/* workplaces.c */

/** Whether an engine has a machine. */
bool workplaces_have(const struct steering *steering, const char *address);

/** Whether a machine has work left. Any thread, lock held. */
bool workplaces_busy(const struct steering *steering, const char *address);

/** Tell engines that orders for hosts have changed. */
void workplaces_notify(const struct steering *steering);

/* hosts.c */

/** Take the orders for hosts over that are stored. @return false for want of memory. */
bool hosts_open(struct steering *steering);

/**
 * The order that a real server has from its host, where it has no other one.
 * @return Whether there is one.
 */
bool hosts_order(const struct steering *steering, const char *address,
                 struct steering_order *order);

/** Whether the order for a real server's host is later than its own, and so takes its place. */
bool hosts_overrule(const struct steering *steering, const char *address,
                    const struct steering_order *order);

/** Tell of hosts that have drained. Once a turn of the loop, if anything has changed. */
void hosts_check(struct steering *steering);

/** Add the state of all to the container host-orders. Any thread. */
enum outcome hosts_read(struct steering *steering, struct lyd_node *node, struct error *err);

/** The rpcs. */
void hosts_drain(struct backend *backend, struct backend_call *call);
void hosts_resume(struct backend *backend, struct backend_call *call);

/* serving.c */

/** Take the orders on virtual servers over that are stored. @return false for want of memory. */
bool serving_open(struct steering *steering);

/** Store what is left, answer who waits, and end. */
void serving_close(struct steering *steering);

/** Put the orders into force that wait, as far as transactions allow. Once a turn of the loop. */
void serving_enforce(struct steering *steering);

/** Note that a transaction begins to change virtual servers: prepare of struct backend_ops. */
void serving_prepare(struct backend *backend, struct backend_step *step);

/** Note that it has ended: release of struct backend_ops. */
void serving_release(struct backend *backend, void *plan);

/** The actions serve, stand-by and release, and the rpc that gives them to many. */
void serving_order(struct backend *backend, struct backend_call *call);

/** Whether a virtual server stands by, and by which order. Any thread. */
bool serving_stands_by(struct steering *steering, const char *name, struct order *order);

/** Whether any virtual server may have such an order. Any thread. */
bool serving_has_orders(struct steering *steering);

/** Add the order to a copy of a virtual server. Any thread. */
enum outcome serving_add_state(struct steering *steering, struct lyd_node *server,
                               struct error *err);

/* maintenance.c */

/** Bring the orders about that a transaction has configured; running shows it. */
void steering_maintain(struct steering *steering, const struct change_set *changes);

/** Bring the orders about that running has, after a start. */
void steering_maintain_all(struct steering *steering);

/* configured.c */

/** The node of a real server in a virtual server's, or NULL. Borrowed. */
const struct lyd_node *steering_configured_in(const struct lyd_node *server,
                                              const struct steering_key *key);

/** Whether the virtual server (without an address) or real server of a key is configured. */
bool steering_is_configured(const struct agent *agent, const struct steering_key *key);

/** Whether the running datastore has a real server, be it for another member of the group. */
bool steering_is_typed(const struct agent *agent, const struct steering_key *key);

/**
 * Whether something may be said of a key: it is configured, or may be at the end of the transaction
 * that runs.
 */
bool steering_is_known(const struct steering *steering, const struct steering_key *key);

/**
 * Whether what is said now is unconfirmed: a transaction runs, so running may not show yet what it
 * is said of, or show what is being deleted and created anew. Then all that is unconfirmed is
 * looked at when no transaction runs any more.
 */
bool steering_is_unconfirmed(struct steering *steering);

/** The record of a key, made if it may be; NULL: what was said of it is dropped. */
struct steering_record *steering_record_for(struct steering *steering,
                                            const struct steering_key *key);

/** The key of a real server's node. Borrows from both. */
struct steering_key steering_key_of(const struct lyd_node *real, const char *virtual_server);

/** The order that a real server's node, or NULL, gives; kind NONE: it gives none. */
struct steering_order steering_order_in(const struct lyd_node *real);

/** Whether it is enabled, too, and its virtual server is served. */
bool steering_is_enabled(struct agent *agent, const struct steering_key *key);

#endif
