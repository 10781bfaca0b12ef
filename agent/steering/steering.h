/*
 * Steering: what is to hold for real servers beside their configuration.
 *
 * Health checks give check results and operators give orders; the engine that forwards (IPVS) asks
 * for the sum of both. None of them knows another: they meet here. Check results and orders outlive
 * a restart of the agent, so that nothing flaps; an order is on stable storage before its giver is
 * told so.
 *
 * What is said of a virtual server or a real server that is not configured is dropped, and what is
 * known of one that is deleted is forgotten.
 *
 * The core thread writes; any thread may read. Changes are told to those who follow once per turn
 * of the event loop, so that thousands of check results make one batch. A check result that changes
 * the table is stored at once, others every few seconds and at the end.
 *
 * What is said while a transaction runs may be of servers that it configures: it is kept, and
 * dropped at the transaction's end if they are not configured then.
 */
#ifndef NORIA_STEERING_STEERING_H
#define NORIA_STEERING_STEERING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outcome.h"

struct agent;
struct change_set;
struct lyd_node;
struct steering;

/** Room for the address of a real server, with its ending zero. */
#define STEERING_ADDRESS_SIZE 48

/** Room for who gave an order, and why. */
#define STEERING_OWNER_SIZE 64
#define STEERING_REASON_SIZE 256

/** The weight is the one that is configured. */
#define STEERING_WEIGHT_CONFIGURED (-1)

/** Names a real server, or, without an address, its virtual server. Keys of the lists. */
struct steering_key {
    const char *virtual_server;
    const char *address; /**< As configured (canonical); NULL: the virtual server itself. */
    uint16_t port;
};

/** What the checks of a real server say. */
enum steering_health {
    STEERING_UNCHECKED, /**< Nobody checks it: it serves. */
    STEERING_UP,
    STEERING_DOWN,
};

/** A check result on a real server. */
struct steering_verdict {
    enum steering_health health;
    int32_t weight; /**< While it is up: dynamic weights, slow start; or as configured. */
    bool inhibit;   /**< While it is down: stay in the kernel with weight 0. */
    int64_t since;  /**< Of health, in nanoseconds since 1970 UTC. */
    bool otherwise; /**< Not by checks that are configured: it holds without any. */
    bool fresh;     /**< It is up by checks that have passed since the agent started. */
};

/** What an operator has ordered for a real server. */
enum steering_order_kind {
    STEERING_ORDER_NONE,
    STEERING_ORDER_UP,     /**< Serve, whatever the checks say. */
    STEERING_ORDER_DOWN,   /**< Do not serve, at once. */
    STEERING_ORDER_DRAIN,  /**< Weight 0 until its connections have ended, then as DOWN. */
    STEERING_ORDER_WEIGHT, /**< Serve with this weight while the checks do not say down. */
    /**
     * It is gone from the configuration, or not enabled any more: weight 0 as long as the engine
     * has it, until its connections have ended. Given by the engine itself; it ends when the real
     * server is configured again, or its virtual server is not.
     */
    STEERING_ORDER_LEAVE,
};

/** An order on a real server. */
struct steering_order {
    enum steering_order_kind kind;
    int32_t weight; /**< Of STEERING_ORDER_WEIGHT. */
    bool drained;   /**< A drain has come to its end. */
    int64_t since;  /**< Nanoseconds since 1970 UTC. */
    /**
     * When it ends by itself, or 0. Of DRAIN and LEAVE: when waiting ends; the engine that counts
     * the connections sees to that.
     */
    int64_t until;
    char owner[STEERING_OWNER_SIZE];   /**< Login name of who gave it. */
    char reason[STEERING_REASON_SIZE]; /**< Why, in the giver's words. */
    bool configured;                   /**< The configuration gives it (maintenance). */
    bool host;                         /**< It is one for all of the host. */
    uint64_t begun; /**< When it was put, or read after a restart (uv_hrtime()). Steering's. */
    uint64_t due;   /**< Likewise of until; 0: it has none. Steering's. */
    bool ties;      /**< A drain waits for clients that persistence ties to the server, too. */
};

/** All that is known of a real server. */
struct steering_server {
    struct steering_verdict verdict;
    struct steering_order order;
    int64_t connections; /**< While it drains: those that are left; -1: not counted yet. */
};

/** What the engine is to do with a real server. */
struct steering_sum {
    bool present;   /**< To be in the engine's table. */
    int32_t weight; /**< Or STEERING_WEIGHT_CONFIGURED. */
    bool inhibited; /**< It is down, and present for connections that it has, with weight 0. */
};

/** The sum of check result and order: a pure function. Any thread. */
struct steering_sum steering_sum(const struct steering_server *server);

/** The name of a kind of order, as noria-operations has it ("drain"). A static string. */
const char *steering_order_name(enum steering_order_kind kind);

/** Begin, with what was stored. Sets agent->steering. Core thread. */
enum outcome steering_start(struct agent *agent, struct error *err);

/** Store what is left, and end. After all who follow. */
void steering_stop(struct agent *agent);

/**
 * What is known of a real server. Any thread.
 * @param[out] server Zeroed (unchecked, no order, weights as configured) if nothing is known.
 */
void steering_read(struct agent *agent, const struct steering_key *key,
                   struct steering_server *server);

/** steering_sum() of what is known of a real server, without copying it. Any thread. */
struct steering_sum steering_sum_of(struct agent *agent, const struct steering_key *key);

/** Whether a virtual server, or one of its real servers, may have a check result or an order. */
bool steering_knows(struct agent *agent, const char *virtual_server);

/** A real server with an order. */
struct steering_row {
    char address[STEERING_ADDRESS_SIZE];
    uint16_t port;
    struct steering_server server;
};

/**
 * The real servers of a virtual server that have an order, also those that are leaving and so are
 * in no configuration. Any thread.
 * @param[out] rows To be freed; NULL if there are none.
 * @return false for want of memory; then none are given.
 */
bool steering_orders(struct agent *agent, const char *virtual_server, struct steering_row **rows,
                     size_t *count);

/**
 * The virtual servers with an order of some kind. Any thread.
 * @param kind STEERING_ORDER_NONE: of any kind.
 * @param[out] names To be freed with steering_names_free().
 * @return false for want of memory; then none are given.
 */
bool steering_ordered(struct agent *agent, enum steering_order_kind kind, char ***names,
                      size_t *count);

/** Free a list of names; NULL is legal. */
void steering_names_free(char **names, size_t count);

/**
 * Whether the quorum of a virtual server is lost, so that its sorry servers take the place of its
 * real servers. Any thread.
 */
bool steering_quorum_lost(struct agent *agent, const char *virtual_server);

/** Set the check result on a real server. Core thread. */
void steering_set_verdict(struct agent *agent, const struct steering_key *key,
                          const struct steering_verdict *verdict);

/**
 * Set whether the quorum of a virtual server is lost. Core thread.
 * @param otherwise As of a check result.
 */
void steering_set_quorum_lost(struct agent *agent, const char *virtual_server, bool lost,
                              bool otherwise);

/**
 * All that is checked has been told since the start: what else is known by checks from before it is
 * forgotten. A crash may have come between the end of the checks and the storing of it.
 */
void steering_forget_unchecked(struct agent *agent);

/**
 * Give an order, or take it back with STEERING_ORDER_NONE. It holds at once; done() is called when
 * it is on stable storage, and from the event loop; if that fails, what held before holds again.
 * Orders of one turn of the loop are stored at once. Core thread.
 * @param done May be NULL. The error is the caller's to take or leave.
 */
void steering_set_order(struct agent *agent, const struct steering_key *key,
                        const struct steering_order *order,
                        void (*done)(void *arg, enum outcome outcome, struct error *err),
                        void *arg);

/**
 * The order that the running configuration gives on a real server, or else one for its host, which
 * holds where no other one does. Core thread.
 * @param[out] order Kind NONE: it gives none.
 */
void steering_configured_order(const struct agent *agent, const struct steering_key *key,
                               struct steering_order *order);

/**
 * Whether a node with the grouping drain-end of noria-operations has a drain wait for clients that
 * persistence ties to a real server. Any thread.
 */
bool steering_waits_for_ties(const struct lyd_node *drain);

/** Whether a real server is draining, for an order or because it leaves. */
static inline bool steering_drains(const struct steering_order *order)
{
    return (order->kind == STEERING_ORDER_DRAIN || order->kind == STEERING_ORDER_LEAVE) &&
           !order->drained;
}

/** Say how many connections of a real server that drains are left. Core thread; the engine's. */
void steering_set_connections(struct agent *agent, const struct steering_key *key,
                              uint64_t connections);

/**
 * A drain has come to its end: a DRAIN becomes drained, a LEAVE is taken back. Core thread; the
 * engine's.
 * @param timed_out Its time is over; else all of its connections have ended.
 */
void steering_end_drain(struct agent *agent, const struct steering_key *key, bool timed_out);

/** What rises whenever anything changes that followers are told of. Core thread. */
uint64_t steering_generation(const struct agent *agent);

/**
 * An engine that gives work to machines by other ways than virtual servers. An order for a host is
 * for this work, too: the host has drained when none is left.
 */
struct steering_workplace {
    bool (*has)(void *arg, const char *address);  /**< Whether the machine is its. Core thread. */
    bool (*busy)(void *arg, const char *address); /**< Whether it has work left. Any thread. */
    void (*ordered)(void *arg); /**< Orders for hosts have changed. Core thread. */
    void *arg;
    struct steering_workplace *next; /**< Steering's. */
};

/** Make an engine known. Core thread. @param workplace Borrowed until it is removed. */
void steering_add_workplace(struct agent *agent, struct steering_workplace *workplace);

/** Forget it. Core thread. */
void steering_remove_workplace(struct agent *agent, struct steering_workplace *workplace);

/** Work on some machine has ended. Core thread. */
void steering_work_ended(struct agent *agent);

/** Whether a host is to drain. Core thread. @param[out] reason Why. */
bool steering_host_drains(const struct agent *agent, const char *address,
                          char reason[STEERING_REASON_SIZE]);

/** Who wants to know what has changed. */
struct steering_follower {
    /** @param names Virtual servers of which anything changed, each once. Core thread. */
    void (*changed)(void *arg, const char *const *names, size_t count);
    /**
     * A check result on a real server has become fresh. Called at once, also if nothing else
     * changes; it must not call steering. May be NULL. @param name Of the virtual server.
     */
    void (*proven)(void *arg, const char *name);
    /** The health checks' part of steering_check_now(). May be NULL. */
    bool (*check_now)(void *arg, const char *name, uint64_t since);
    void *arg;
    /**
     * Set by a follower that carries changes out after changed() has returned. Replies to orders
     * wait until it calls steering_followed().
     */
    bool busy;
    struct steering_follower *next; /**< Steering's. */
};

/** Be told of changes from now on. Core thread. @param follower Borrowed until unfollowed. */
void steering_follow(struct agent *agent, struct steering_follower *follower);

/** The moment for steering_check_now() with which a result of any age will do. */
#define STEERING_ANY_RESULT 1

/**
 * Run those checks of a virtual server at once that have no result since a moment. Call it again
 * until it returns true. Core thread.
 * @param since By uv_hrtime().
 * @return Whether each real server has such a result, and the engines have followed it.
 */
bool steering_check_now(struct agent *agent, const char *virtual_server, uint64_t since);

/** A busy follower has carried out all changes. Core thread. */
void steering_followed(struct agent *agent, struct steering_follower *follower);

/** Be told no more. Core thread. */
void steering_unfollow(struct agent *agent, struct steering_follower *follower);

#endif
