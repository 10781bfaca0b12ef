/*
 * Steering holds the run-time state that, besides the configuration, decides how real servers are
 * used.
 *
 * Health checks supply check results. Operators give orders, which are temporary overrides such as
 * drains. Several orders may cover a server, and order_in_force.h says which of them counts. The
 * forwarding engine (IPVS) follows both, by who_serves.h. These three know only steering, not each
 * other. Check results and orders survive a restart of the agent, so that nothing flaps. An order
 * is written to stable storage before the client gets its reply.
 *
 * Updates about a virtual or real server that is not configured are dropped, and the state of a
 * deleted server is discarded.
 *
 * Only the core thread writes, but any thread may read. Subscribers are notified of changes once
 * per iteration of the event loop, so that thousands of check results form one batch. A check
 * result that changes the IPVS table is stored immediately. Other check results are stored every
 * few seconds, and at shutdown.
 *
 * An update that arrives during a transaction may be about a server that the transaction creates.
 * The update is therefore kept, and dropped at the end of the transaction if the server is not
 * configured by then.
 */
#ifndef NORIA_STEERING_STEERING_H
#define NORIA_STEERING_STEERING_H

#include <stddef.h>
#include <stdint.h>

#include "base/outcome.h"

struct agent;
struct change_set;
struct lyd_node;
struct steering;

/** The buffer size for a real server's address, including the terminating NUL. */
#define STEERING_ADDRESS_SIZE 48

/**
 * The buffer sizes for the name of the operator who gave an order, such as a drain, and for the
 * operator's reason.
 */
#define STEERING_OWNER_SIZE 64
#define STEERING_REASON_SIZE 256

/** A special weight, which means that the configured weight applies. */
#define STEERING_WEIGHT_CONFIGURED (-1)

/**
 * Identifies a real server or a sorry server by its YANG list keys. Without an address, it
 * identifies the virtual server.
 */
struct steering_key {
    const char *virtual_server;
    /** In canonical form, as configured. NULL stands for the virtual server itself. */
    const char *address;
    uint16_t port;
    /**
     * A sorry server has its own check result. Its order is kept under the key without this flag,
     * because IPVS has one destination for a real and a sorry server of equal address and port.
     */
    bool sorry;
};

/** The health of a real server according to its checks. */
enum steering_health {
    STEERING_UNCHECKED, /**< The server has no health check, so it gets traffic. */
    STEERING_UP,
    STEERING_DOWN,
};

/** Why the checks of a server fail. */
enum steering_failure : uint8_t {
    STEERING_FAILURE_UNKNOWN, /**< No run has failed yet, or the check uses no network. */
    STEERING_WRONG_ANSWER,
    STEERING_NO_ANSWER, /**< The server has taken the connection, and then stayed silent. */
    STEERING_REFUSED,   /**< Its host has refused the connection. */
    STEERING_UNREACHED, /**< No connection came about: its host is silent, or has no route. */
};

/** The number of steps of a slow start. */
#define STEERING_RAMP_STEPS 10

/** The check result of a real server. */
struct steering_verdict {
    enum steering_health health;
    /** The weight while up: a weight from the checks, or STEERING_WEIGHT_CONFIGURED. */
    int32_t weight;
    bool inhibit;  /**< While the server is down, keep it in the kernel with weight 0. */
    int64_t since; /**< When `health` last changed, in nanoseconds since 1970 UTC. */
    /**
     * The result was not produced by a configured health check, and so stays valid even if the
     * server has no checks.
     */
    bool otherwise;
    /**
     * The server is up, and checks have confirmed this since the agent started. A result that was
     * only loaded from disk is not fresh.
     */
    bool fresh;
    /**
     * A commit has added the real server, and it has no result yet. It gets clients only if no
     * other server works. This is not stored on disk.
     */
    bool is_new;
    /** The server is down, but has not left service since it failed. See farm.floor. */
    bool may_stay;
    /** The step of its slow start, from 1 on, or 0. This is not stored on disk. */
    uint8_t ramp_step;
    /* The other fields are set only while the server is down. They are not stored on disk. */
    enum steering_failure failure;
    bool port_is_dead;   /**< The port to which the clients go takes no connection. */
    bool has_other_role; /**< With the setting selects-role, the server is not meant to pass. */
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
    /**
     * Serve with the weight that the operator has given, unless the checks report the server down.
     */
    STEERING_ORDER_WEIGHT,
    /**
     * The server is removed (steering_is_removed()). It gets weight 0 until its connections have
     * ended. This order comes from the server's row, not from an operator.
     */
    STEERING_ORDER_LEAVE,
};

/** Return whether an operator's order of this kind keeps new clients off a server. */
static inline bool steering_takes_out(enum steering_order_kind kind)
{
    return kind == STEERING_ORDER_DRAIN || kind == STEERING_ORDER_DOWN;
}

/** Where an order comes from. The YANG type order-source describes each. */
enum steering_source : uint8_t {
    STEERING_OF_SERVER,
    STEERING_OF_TAG,
    STEERING_OF_HOST,
    STEERING_OF_MEMBER,
    STEERING_OF_SETTING,
    STEERING_OF_REMOVAL,
    STEERING_OF_POOL,
};

/** The clients that a server still has when it leaves the table. */
struct steering_loss {
    uint64_t cut;   /**< Connections, which break. */
    uint64_t moved; /**< UDP flows, which go to another server. */
};

/** Add one loss to another. */
static inline void steering_loss_add(struct steering_loss *sum, struct steering_loss more)
{
    sum->cut += more.cut;
    sum->moved += more.moved;
}

/**
 * An order that covers a real server: a temporary override of its configuration and health checks,
 * such as an operator's drain.
 */
struct steering_order {
    enum steering_order_kind kind;
    enum steering_source source;
    /** The weight of STEERING_ORDER_WEIGHT, or that beside a force-up that is in force. */
    int32_t weight;
    int64_t since; /**< When the order was given, in nanoseconds since 1970 UTC. */
    /**
     * When the order expires, or 0 for never. For DRAIN and LEAVE, it is the deadline for the
     * connections to end. The backend that counts the connections enforces that deadline.
     */
    int64_t until;
    char owner[STEERING_OWNER_SIZE];   /**< The login name of the user who gave the order. */
    char reason[STEERING_REASON_SIZE]; /**< The reason that the user gave. */
    bool ties;    /**< The drain also waits for clients that IPVS persistence ties to the server. */
    bool is_team; /**< The order of a tag or a host covers only some virtual servers. */
    /** The server's setting maintenance has changed since this force-up. A setting has no date. */
    bool precedes_setting;
    /** Release 0.8.0 has stored this order of a tag or a team under one of its servers. */
    bool is_copy;
    uint16_t tag_hash; /**< Tells to which tag such a copy belongs. */

    /* The other fields are set only in the order that is in force on one server. */
    bool leaves;               /**< The server is removed, and stays only for its connections. */
    bool drained;              /**< The drain has finished. */
    struct steering_loss loss; /**< Of the drain or the removal. Only `cut` is stored on disk. */
    uint64_t begun; /**< When the order came into force or was loaded, from uv_hrtime(). */
    uint64_t due;   /**< `until` on the clock of uv_hrtime(), or 0 if there is no deadline. */
};

/** The owner of each order of STEERING_OF_POOL. */
#define STEERING_POOL_OWNER "compute-pool"

/** The seconds for which a removed server keeps its connections, without graceful-removal. */
#define STEERING_LEAVE_SECONDS 300

/** Whether a server that who_serves() has placed aside is in the table for its clients. */
enum steering_stay : uint8_t {
    STAY_NONE,    /**< Nobody has decided, so the counts in this node's kernel do. */
    STAY_HELD,    /**< It has connections, here or on another member. */
    STAY_IDLE,    /**< Likewise, or it has UDP flows or sticky clients, which are meant to stay. */
    STAY_SERVING, /**< It is a backup with connections, to which other clients may return, too. */
    STAY_OVER,    /**< Its clients have left, or its time is over. */
};

/** Return whether a server is to be in the table for its clients. */
static inline bool steering_stays(enum steering_stay stay)
{
    return stay != STAY_NONE && stay != STAY_OVER;
}

/**
 * The run-time state of a real server: its check result, and an operator's order such as a drain.
 */
struct steering_server {
    struct steering_verdict verdict;
    struct steering_order order;
    enum steering_stay stay;
    /** During a drain or a stay, the number of remaining connections; -1 until they are counted. */
    int64_t connections;
};

/**
 * Return the name that the YANG module noria-operations uses for `kind`, such as "drain". The
 * string is static.
 */
const char *steering_order_name(enum steering_order_kind kind);

/** Return the kind for which steering_order_name() gives `name`, or else STEERING_ORDER_NONE. */
enum steering_order_kind steering_order_kind_of(const char *name);

/** Load the stored check results and operators' orders, and set agent->steering. Core thread. */
void steering_start(struct agent *agent);

/**
 * Store pending changes, and free agent->steering. Call it after all subscribers (struct
 * steering_follower) have stopped.
 */
void steering_stop(struct agent *agent);

/**
 * Get a server's check result, and the order that is in force on it in the running configuration.
 * Any thread.
 * @param[out] server For an unknown real server, it is set to unchecked, without an order, and with
 *     the configured weight.
 */
void steering_read(struct agent *agent, const struct steering_key *key,
                   struct steering_server *server);

/** What who_serves() needs of the order in force. */
struct steering_effect {
    enum steering_order_kind kind;
    int32_t weight; /**< The weight that counts, or STEERING_WEIGHT_CONFIGURED. */
    bool drained;
};

/**
 * Return the order in force on a server with steering_takes_part(). The node may be of a
 * configuration that is not running yet. Any thread.
 * @param name The name under which steering knows the virtual server.
 */
[[nodiscard]] struct steering_effect steering_read_effect(struct agent *agent, const char *name,
                                                          const struct lyd_node *node);

/**
 * Return whether a server of this virtual server might have a check result or an order. The node
 * may be of a configuration that is not running yet. Any thread.
 */
bool steering_knows(struct agent *agent, const struct lyd_node *server, const char *name);

/** Return a counter that increases whenever an order is given, ends, or drains. Core thread. */
[[nodiscard]] uint64_t steering_order_generation(const struct agent *agent);

/** A real server that is under an order, such as an operator's drain, with its state. */
struct steering_row {
    char address[STEERING_ADDRESS_SIZE];
    uint16_t port;
    struct steering_server server;
};

/**
 * List those servers of a virtual server that are under an order, such as an operator's drain, or
 * that have a stay. Any thread.
 * @param[out] rows An array that the caller frees, or NULL if the list is empty.
 */
void steering_orders(struct agent *agent, const char *virtual_server, struct steering_row **rows,
                     size_t *count);

/**
 * List the virtual servers in which some real server is under an order (an override such as a
 * drain) of the given kind. Any thread.
 * @param kind STEERING_ORDER_NONE matches every kind, and each stay.
 * @param[out] names Free them with steering_names_free().
 */
void steering_ordered(struct agent *agent, enum steering_order_kind kind, char ***names,
                      size_t *count);

/** Free a list of names. `names` may be NULL. */
void steering_names_free(char **names, size_t count);

/** Whether the health checks have found the quorum of a virtual server lost. Any thread. */
bool steering_quorum_lost(struct agent *agent, const char *virtual_server);

/** Set the check result of a real server. Core thread. */
void steering_set_verdict(struct agent *agent, const struct steering_key *key,
                          const struct steering_verdict *verdict);

/**
 * Set whether the quorum of a virtual server is lost. Core thread.
 * @param otherwise True if `lost` was not determined by configured health checks, like the field of
 *     the same name in struct steering_verdict.
 */
void steering_set_quorum_lost(struct agent *agent, const char *virtual_server, bool lost,
                              bool otherwise);

/**
 * Discard the check results that were loaded at start-up and that no health check has reported
 * again. Call it once all configured checks have been started. Such stale results exist if the
 * agent crashed after a check was removed, but before the file of results was updated.
 */
void steering_forget_unchecked(struct agent *agent);

/**
 * Set the compute pool's order on one real server, or end it by STEERING_ORDER_NONE. It takes
 * effect at once, is stored soon, and is not sent to other members. Core thread.
 */
void steering_set_pool_order(struct agent *agent, const struct steering_key *key,
                             const struct steering_order *order);

/** Return what steering_set_pool_order() has set. Core thread. */
[[nodiscard]] struct steering_order steering_get_pool_order(const struct agent *agent,
                                                            const struct steering_key *key);

/**
 * Return whether a drain must also wait for clients that IPVS persistence ties to the real server.
 * `drain` is a node that uses the grouping drain-end of noria-operations. Any thread.
 */
bool steering_waits_for_ties(const struct lyd_node *drain);

/** Return whether an order of this kind keeps new clients off a server, or it is a removal. */
static inline bool steering_keeps_away(enum steering_order_kind kind)
{
    return steering_takes_out(kind) || kind == STEERING_ORDER_LEAVE;
}

/**
 * Return whether a real server is draining, either at an operator's request or because it is being
 * removed.
 */
static inline bool steering_drains(const struct steering_order *order)
{
    return (order->kind == STEERING_ORDER_DRAIN || order->kind == STEERING_ORDER_LEAVE) &&
           !order->drained;
}

/** Return whether there is an order, and it lets the connections of a removed server go on. */
static inline bool steering_keeps_connections(const struct steering_order *order)
{
    return order->kind && order->kind != STEERING_ORDER_DOWN && !order->drained;
}

/**
 * Report how many connections a server still has that drains or stays. The forwarding engine calls
 * it. Core thread.
 */
void steering_set_connections(struct agent *agent, const struct steering_key *key,
                              uint64_t connections);

/**
 * Report that a server's drain, removal or stay has finished. The forwarding engine calls it. Core
 * thread.
 * @param timed_out True if the drain's deadline has passed, false if all connections have ended.
 */
void steering_end_drain(struct agent *agent, const struct steering_key *key, bool timed_out,
                        struct steering_loss loss);

/**
 * Report that a server has left the table with clients, as after a failed check. That counts only
 * during its drain or its removal. Core thread.
 */
void steering_count_loss(struct agent *agent, const struct steering_key *key,
                         struct steering_loss loss);

/** Set a server's stay. The key is that of its orders. Core thread. */
void steering_set_stay(struct agent *agent, const struct steering_key *key,
                       enum steering_stay stay);

/**
 * Return a counter that increases with every change that is reported to the subscribers
 * (steering_follow()). Core thread.
 */
uint64_t steering_generation(const struct agent *agent);

/**
 * The callbacks of a backend that gives hosts other work than load-balanced traffic, such as batch
 * jobs. A drain of a host covers this work too: the host has drained only when no work is left.
 */
struct steering_workplace {
    /** Return whether the backend manages the host. Core thread. */
    bool (*has)(void *arg, const char *address);
    /** Return whether the host has work left. Any thread. */
    bool (*busy)(void *arg, const char *address);
    /** Called when a drain of any host has been ordered or has ended. Core thread. */
    void (*ordered)(void *arg);
    void *arg;
    struct steering_workplace *next; /**< Private to steering. */
};

/**
 * Register a backend that gives work to hosts, such as batch jobs, so that a host's drain waits for
 * that work. Core thread.
 * @param workplace Borrowed until steering_remove_workplace().
 */
void steering_add_workplace(struct agent *agent, struct steering_workplace *workplace);

/** Unregister a backend that steering_add_workplace() has registered. Core thread. */
void steering_remove_workplace(struct agent *agent, struct steering_workplace *workplace);

/**
 * Report that work on some host, such as a batch job, has ended. The draining hosts are then
 * checked for whether they have finished. Core thread.
 */
void steering_work_ended(struct agent *agent);

/**
 * Return whether an operator has ordered a host to drain. Core thread.
 * @param[out] reason The reason that the operator gave.
 */
bool steering_host_drains(const struct agent *agent, const char *address,
                          char reason[STEERING_REASON_SIZE]);

/** Return whether a host drains because it is a member in maintenance. Core thread. */
bool steering_host_in_maintenance(const struct agent *agent, const char *address);

/** A server that a commit removes, and what the forwarding engine says of it. */
struct steering_leaver {
    const struct lyd_node *node; /**< In the configuration before the commit. */
    bool stays;                  /**< It may have clients, and can keep them. */
    bool is_on_standby;          /**< It stays, but another member knows its clients. */
    bool has_closing; /**< It has connections that are closed, or perhaps only half so. */
    uint64_t connections, flows;
};

/** A subscriber to changes of real servers' check results and operators' orders, such as drains. */
struct steering_follower {
    /**
     * Called with the names of the virtual servers in which anything has changed, each name once.
     * Core thread.
     */
    void (*changed)(void *arg, const char *const *names, size_t count);
    /**
     * Called immediately when checks first confirm, since the agent's start, that a real server is
     * up (steering_verdict.fresh), even if nothing else changes. The callback must not call the
     * steering_*() functions. May be NULL.
     * @param name The name of the virtual server.
     */
    void (*proven)(void *arg, const char *name);
    /** The health checks implement steering_check_now() with this callback. May be NULL. */
    bool (*check_now)(void *arg, const char *name, uint64_t since);
    /**
     * The health checks say by this callback whether a server has yet to pass its checks, since
     * none has passed in the last milliseconds. May be NULL.
     * @return NULL if nobody has to wait, and else a check's last error or "". Borrowed.
     */
    const char *(*find_doubt)(void *arg, const struct steering_key *key, uint64_t milliseconds);
    /**
     * The forwarding engine fills in each leaver by this callback. May be NULL.
     * @param server The virtual server after the commit.
     */
    void (*judge_leavers)(void *arg, const struct lyd_node *server, struct steering_leaver *leavers,
                          size_t count);
    void *arg;
    /**
     * The subscriber sets this flag if it is still applying changes after changed() has returned.
     * Replies to operators' calls, such as drains, then wait until it calls steering_followed().
     */
    bool busy;
    struct steering_follower *next; /**< Private to steering. */
};

/**
 * Subscribe to changes of check results and operators' orders, such as drains. Core thread.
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

/** Report that a subscriber that had set its `busy` flag has applied all changes. Core thread. */
void steering_followed(struct agent *agent, struct steering_follower *follower);

/** Cancel a subscription made with steering_follow(). Core thread. */
void steering_unfollow(struct agent *agent, struct steering_follower *follower);

/** Return the name of the YANG list that holds a key's server. */
static inline const char *steering_list_of(const struct steering_key *key)
{
    return key->sorry ? "sorry-server" : "real-server";
}

/**
 * Return whether a real or sorry server is deleted or disabled, and stays for its clients
 * (removed_rows.h). `node` may be NULL. Any thread.
 */
[[nodiscard]] bool steering_is_removed(const struct lyd_node *node);

/** Return whether a real or sorry server is enabled, or removed. Any thread. */
[[nodiscard]] bool steering_takes_part(const struct lyd_node *node);

/** Return whether a sorry server gets the checks of its virtual server. Any thread. */
bool steering_sorry_inherits(const struct lyd_node *server, const struct lyd_node *sorry);

/**
 * Return whether a sorry server has health checks. Only such a sorry server follows the drain of
 * its host. Any thread.
 * @param sorry May be NULL.
 */
bool steering_sorry_is_checked(const struct lyd_node *server, const struct lyd_node *sorry);

/** Return whether any check runs for a real or sorry server of `server`. Any thread. */
bool steering_has_checks(const struct lyd_node *server, const struct lyd_node *node);

/** Return whether a sorry server has checks, and those of its virtual server too. Any thread. */
static inline bool steering_is_backup(const struct lyd_node *server, const struct lyd_node *sorry)
{
    return steering_sorry_inherits(server, sorry) && steering_has_checks(server, sorry);
}

/** Find a key's server in the node of its virtual server. The result is borrowed, or NULL. */
const struct lyd_node *steering_configured_in(const struct lyd_node *server,
                                              const struct steering_key *key);

/**
 * Return the sorry server with the address and port of a real server, or the reverse. The two share
 * one order. The result is borrowed, or NULL.
 */
const struct lyd_node *steering_find_twin(const struct lyd_node *node);

/** Return the key of a real or sorry server's node. The key borrows strings from both arguments. */
struct steering_key steering_key_of(const struct lyd_node *real, const char *virtual_server);

#endif
