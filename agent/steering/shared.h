/*
 * Shared orders: in a device group, orders on real servers and hosts hold on all members.
 *
 * The giver's member holds and stores an order as a single node does, notes it in its order book,
 * and sends the page. The others merge it, hold and store the order, and answer. Members that meet
 * send their whole books. Nobody vetoes, and no majority is needed.
 *
 * Core thread.
 */
#ifndef NORIA_STEERING_SHARED_H
#define NORIA_STEERING_SHARED_H

#include "agent/replica/orders.h"
#include "agent/steering/order_book.h"

struct backend_call;
struct steering;

/** The book, and its way to the other members. */
struct shared_orders;

/** Read the book, and listen to the ring. Once agent->group is set. @return false: no memory. */
bool shared_orders_open(struct steering *steering);

/** Answer who waits, and store the book. After the orders are closed. */
void shared_orders_close(struct steering *steering);

/** Bring about orders that have waited for their real servers. Once a turn of the loop. */
void shared_orders_turn(struct steering *steering);

/** Note what holds for a target from now on. @param since Of an operator's order; 0: none holds. */
void shared_orders_note(struct steering *steering, enum order_scope scope, const char *target,
                        int64_t since);

/** Note that an order is forgotten with its real server. */
void shared_orders_forget(struct steering *steering, const char *target, bool is_elsewhere);

/** A real server has got its order by a rename: enter it under that target, and tell the members.
 */
void shared_orders_adopt(struct steering *steering, const char *target);

/**
 * Share what a call has ordered, which holds here and is stored, and end the call: when all members
 * that are present hold it, or after two seconds, and the backends here have carried it out. Its
 * output names the members that lack it.
 * @param targets One after another, each ended by a zero; `size` octets in all.
 */
void shared_orders_give(struct steering *steering, struct backend_call *call,
                        enum order_scope scope, const char *targets, size_t size,
                        const struct order *order);

/** The book. Borrowed. */
const struct order_book *shared_orders_book(const struct steering *steering);

/** Hold an order, or end one with kind ORDER_NONE, and tell the other members. Nobody waits. */
void shared_orders_impose(struct steering *steering, enum order_scope scope, const char *target,
                          const struct order *order);

/** The orders for a join and a sync (comparison.c). */
extern const struct replica_orders shared_comparison;

/** What became of another member's order here. */
enum shared_result {
    SHARED_HELD,
    SHARED_LATER,     /**< The real server is not configured here, or it leaves. */
    SHARED_OVERRULED, /**< Its time is over, or a later order for its host takes its place. */
};

/** How the orders of one scope are read and brought about. */
struct shared_scope {
    /** The order of an operator that holds for a target. @return false: none does. */
    bool (*held)(struct steering *steering, const char *target, struct order *order);
    /** Call a function for each target that may have one. */
    void (*each)(struct steering *steering, void (*function)(void *arg, const char *target),
                 void *arg);
    /**
     * Hold an order at once, or end the one that holds with kind ORDER_NONE.
     * @param done As of orders_set(); called only with SHARED_HELD.
     */
    enum shared_result (*put)(struct steering *steering, const char *target,
                              const struct order *order,
                              void (*done)(void *arg, enum outcome outcome, struct error *err),
                              void *arg);
};

/** Those of hosts (hosts.c) and of real servers (orders.c). */
extern const struct shared_scope shared_hosts, shared_reals;

#endif
