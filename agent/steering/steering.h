/*
 * Steering holds the run-time state that, besides the configuration, decides how real servers are
 * used.
 *
 * Health checks supply check results, operators give orders, and the forwarding engine (IPVS) reads
 * the combination of both. These three know only steering, not each other. Check results and orders
 * survive a restart of the agent, so that nothing flaps. An order is written to stable storage
 * before the client gets its reply.
 *
 * Reports about a virtual or real server that is not configured are dropped, and the state of a
 * deleted server is discarded.
 *
 * Only the core thread writes, but any thread may read. Followers are notified of changes once per
 * iteration of the event loop, so that thousands of check results form one batch. A check result
 * that changes the table is stored immediately. Other check results are stored every few seconds,
 * and at shutdown.
 *
 * A report that arrives during a transaction may be about a server that the transaction creates. It
 * is therefore kept, and dropped at the end of the transaction if the server is not configured by
 * then.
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

/** The buffer size for a real server's address, including the terminating NUL. */
#define STEERING_ADDRESS_SIZE 48

/** The buffer sizes for the name of the user who gave an order, and for the reason. */
#define STEERING_OWNER_SIZE 64
#define STEERING_REASON_SIZE 256

/** A special weight, which means that the configured weight applies. */
#define STEERING_WEIGHT_CONFIGURED (-1)

/**
 * Identifies a real server by its YANG list keys. Without an address, it identifies the virtual
 * server.
 */
struct steering_key {
    const char *virtual_server;
    /** In canonical form, as configured. NULL stands for the virtual server itself. */
    const char *address;
    uint16_t port;
};

/** The health of a real server according to its checks. */
enum steering_health {
    STEERING_UNCHECKED, /**< The server has no check, so it serves. */
    STEERING_UP,
    STEERING_DOWN,
};

/** The check result of a real server. */
struct steering_verdict {
    enum steering_health health;
    /** The weight while up: a dynamic or slow-start weight, or STEERING_WEIGHT_CONFIGURED. */
    int32_t weight;
    bool inhibit;  /**< While the server is down, keep it in the kernel with weight 0. */
    int64_t since; /**< When `health` last changed, in nanoseconds since 1970 UTC. */
    /** The result does not come from configured checks, so it stays valid without any. */
    bool otherwise;
    /** The server is up according to checks that have passed since the agent started. */
    bool fresh;
};

/** What an operator has ordered for a real server. */
enum steering_order_kind {
    STEERING_ORDER_NONE,
    STEERING_ORDER_UP,   /**< Serve, regardless of the check results. */
    STEERING_ORDER_DOWN, /**< Stop serving immediately. */
    /**
     * Use weight 0 until the server's connections have ended, and then act as STEERING_ORDER_DOWN.
     */
    STEERING_ORDER_DRAIN,
    /** Serve with the order's weight, unless the checks report the server down. */
    STEERING_ORDER_WEIGHT,
    /**
     * The real server has been removed from the configuration, or disabled. While the engine still
     * has it, it gets weight 0 until its connections have ended. The engine gives this order
     * itself. The order ends when the real server is configured again, or when its virtual server
     * is removed.
     */
    STEERING_ORDER_LEAVE,
};

/** An order on a real server. */
struct steering_order {
    enum steering_order_kind kind;
    int32_t weight; /**< The weight for STEERING_ORDER_WEIGHT. */
    bool drained;   /**< The drain has finished. */
    int64_t since;  /**< When the order was given, in nanoseconds since 1970 UTC. */
    /**
     * When the order expires, or 0 for never. For DRAIN and LEAVE, it is the deadline for waiting
     * on connections, which the engine that counts them enforces.
     */
    int64_t until;
    char owner[STEERING_OWNER_SIZE];   /**< The login name of the user who gave the order. */
    char reason[STEERING_REASON_SIZE]; /**< The reason that the user gave. */
    bool configured; /**< The order comes from the configuration (the node "maintenance"). */
    bool host;       /**< The order comes from an order for the whole host. */
    /** When the order was set, or loaded after a restart, from uv_hrtime(). Steering sets it. */
    uint64_t begun;
    /** `until` on the clock of uv_hrtime(), or 0 if there is none. Steering sets it. */
    uint64_t due;
    bool ties; /**< The drain also waits for clients that IPVS persistence ties to the server. */
};

/** Everything that steering knows about a real server. */
struct steering_server {
    struct steering_verdict verdict;
    struct steering_order order;
    /** During a drain, the number of remaining connections; -1 until they are counted. */
    int64_t connections;
};

/** What the engine is to do with a real server. */
struct steering_sum {
    bool present;   /**< The server belongs in the engine's table. */
    int32_t weight; /**< May be STEERING_WEIGHT_CONFIGURED. */
    /** The server is down, but stays in the table with weight 0 for its existing connections. */
    bool inhibited;
};

/**
 * Combine a real server's check result and order into what the engine must do. The function is
 * pure. Any thread.
 */
struct steering_sum steering_sum(const struct steering_server *server);

/** Return the name of a kind of order in noria-operations, such as "drain", as a static string. */
const char *steering_order_name(enum steering_order_kind kind);

/** Start steering from its stored state, and set agent->steering. Core thread. */
enum outcome steering_start(struct agent *agent, struct error *err);

/** Store pending changes, and stop steering. Call it after all followers have stopped. */
void steering_stop(struct agent *agent);

/**
 * Get what steering knows about a real server. Any thread.
 * @param[out] server If nothing is known, it says: unchecked, no order, weights as configured.
 */
void steering_read(struct agent *agent, const struct steering_key *key,
                   struct steering_server *server);

/** Return steering_sum() for a real server, without copying its state. Any thread. */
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
 * List the real servers of a virtual server that have an order. This includes those that are being
 * removed, and so are no longer configured. Any thread.
 * @param[out] rows An array that the caller frees, or NULL if there are none.
 * @return false if out of memory. No rows are returned then.
 */
bool steering_orders(struct agent *agent, const char *virtual_server, struct steering_row **rows,
                     size_t *count);

/**
 * List the virtual servers that have a real server with an order of the given kind. Any thread.
 * @param kind STEERING_ORDER_NONE matches every kind.
 * @param[out] names Free them with steering_names_free().
 * @return false if out of memory. No names are returned then.
 */
bool steering_ordered(struct agent *agent, enum steering_order_kind kind, char ***names,
                      size_t *count);

/** Free a list of names. It may be NULL. */
void steering_names_free(char **names, size_t count);

/**
 * Whether the quorum of a virtual server is lost, so that its sorry servers take the place of its
 * real servers. Any thread.
 */
bool steering_quorum_lost(struct agent *agent, const char *virtual_server);

/** Set the check result of a real server. Core thread. */
void steering_set_verdict(struct agent *agent, const struct steering_key *key,
                          const struct steering_verdict *verdict);

/**
 * Set whether the quorum of a virtual server is lost. Core thread.
 * @param otherwise True if the value does not come from configured checks, as in struct
 *     steering_verdict.
 */
void steering_set_quorum_lost(struct agent *agent, const char *virtual_server, bool lost,
                              bool otherwise);

/**
 * Discard the check results from before the restart that no check has claimed since. Call it once
 * all configured checks have been started. Such stale results exist if the agent crashed after a
 * check was removed, but before that was stored.
 */
void steering_forget_unchecked(struct agent *agent);

/**
 * Give an order, or revoke one with STEERING_ORDER_NONE. If `done` is NULL or the kind is
 * STEERING_ORDER_LEAVE, the order takes effect immediately, and is stored soon. Otherwise it takes
 * effect when its write has ended. An order that cannot be stored takes effect anyway. Orders from
 * one iteration of the event loop are stored together. Core thread.
 * @param done Called from the event loop after the write, or immediately if the order is refused.
 *     It may take over the error. May be NULL.
 */
void steering_set_order(struct agent *agent, const struct steering_key *key,
                        const struct steering_order *order,
                        void (*done)(void *arg, enum outcome outcome, struct error *err),
                        void *arg);

/**
 * Get the order that the running configuration gives for a real server, or else the order of its
 * host, which applies where there is no other. Core thread.
 * @param[out] order Has the kind STEERING_ORDER_NONE if there is neither.
 */
void steering_configured_order(const struct agent *agent, const struct steering_key *key,
                               struct steering_order *order);

/**
 * Return whether a drain must also wait for clients that IPVS persistence ties to the real server.
 * `drain` is a node that uses the grouping drain-end of noria-operations. Any thread.
 */
bool steering_waits_for_ties(const struct lyd_node *drain);

/** Return whether a real server is draining, because of an order or because it is being removed. */
static inline bool steering_drains(const struct steering_order *order)
{
    return (order->kind == STEERING_ORDER_DRAIN || order->kind == STEERING_ORDER_LEAVE) &&
           !order->drained;
}

/**
 * Report how many connections a draining real server still has. The forwarding engine calls it.
 * Core thread.
 */
void steering_set_connections(struct agent *agent, const struct steering_key *key,
                              uint64_t connections);

/**
 * Report that a drain has finished. A DRAIN order is marked as drained, and a LEAVE order is
 * removed. The forwarding engine calls it. Core thread.
 * @param timed_out True if the drain's deadline has passed, false if all connections have ended.
 */
void steering_end_drain(struct agent *agent, const struct steering_key *key, bool timed_out);

/**
 * Return a counter that increases with every change that is reported to the followers. Core thread.
 */
uint64_t steering_generation(const struct agent *agent);

/**
 * The callbacks of an engine that gives work to hosts without virtual servers, such as batch jobs.
 * A host order covers this work too: the host has drained only when none is left.
 */
struct steering_workplace {
    /** Return whether the engine manages the host. Core thread. */
    bool (*has)(void *arg, const char *address);
    /** Return whether the host has work left. Any thread. */
    bool (*busy)(void *arg, const char *address);
    void (*ordered)(void *arg); /**< Called when the orders for hosts have changed. Core thread. */
    void *arg;
    struct steering_workplace *next; /**< Private to steering. */
};

/**
 * Register an engine that gives work to hosts. Core thread.
 * @param workplace Borrowed until steering_remove_workplace().
 */
void steering_add_workplace(struct agent *agent, struct steering_workplace *workplace);

/** Unregister an engine that steering_add_workplace() has registered. Core thread. */
void steering_remove_workplace(struct agent *agent, struct steering_workplace *workplace);

/**
 * Report that work on some host has ended, so that steering checks the hosts' drains. Core thread.
 */
void steering_work_ended(struct agent *agent);

/**
 * Return whether a host has an order to drain. Core thread.
 * @param[out] reason The order's reason.
 */
bool steering_host_drains(const struct agent *agent, const char *address,
                          char reason[STEERING_REASON_SIZE]);

/** A subscriber to changes of check results and orders. */
struct steering_follower {
    /**
     * Called with the names of the virtual servers in which anything has changed, each name once.
     * Core thread.
     */
    void (*changed)(void *arg, const char *const *names, size_t count);
    /**
     * Called immediately when a real server's check result becomes `fresh`, even if nothing else
     * changes. The callback must not call steering. May be NULL.
     * @param name The name of the virtual server.
     */
    void (*proven)(void *arg, const char *name);
    /** The health checks implement steering_check_now() with this callback. May be NULL. */
    bool (*check_now)(void *arg, const char *name, uint64_t since);
    void *arg;
    /**
     * A follower sets this flag if it applies changes after changed() has returned. Replies to
     * orders then wait until the follower calls steering_followed().
     */
    bool busy;
    struct steering_follower *next; /**< Private to steering. */
};

/**
 * Subscribe to steering's changes. Core thread.
 * @param follower Borrowed until steering_unfollow().
 */
void steering_follow(struct agent *agent, struct steering_follower *follower);

/** The value of `since` with which steering_check_now() accepts a result of any age. */
#define STEERING_ANY_RESULT 1

/**
 * Immediately run those checks of a virtual server that have no result newer than `since`. Call it
 * repeatedly until it returns true. Core thread.
 * @param since A time from uv_hrtime().
 * @return Whether every real server has such a result, and the engines have applied it.
 */
bool steering_check_now(struct agent *agent, const char *virtual_server, uint64_t since);

/** Report that a busy follower has applied all changes. Core thread. */
void steering_followed(struct agent *agent, struct steering_follower *follower);

/** Unsubscribe from steering's changes. Core thread. */
void steering_unfollow(struct agent *agent, struct steering_follower *follower);

#endif
