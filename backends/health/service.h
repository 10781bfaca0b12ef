/*
 * The health checks' view of virtual servers ("services") and their real servers.
 *
 * plan.c builds a service from a configuration entry, without side effects. service_begin()
 * activates it in place of the old service. server.c turns the runs of checks into check results.
 * Core thread. Data that readers access is changed only under health_engine.lock.
 */
#ifndef NORIA_HEALTH_SERVICE_H
#define NORIA_HEALTH_SERVICE_H

#include <stddef.h>

#include "agent/core/metric.h"
#include "agent/steering/who_serves.h"
#include "backends/health/engine.h"
#include "backends/health/model/availability.h"
#include "backends/health/model/verdict.h"
#include "backends/health/probe.h"

/** The number of changes that a real server's history keeps. */
#define HEALTH_HISTORY 8

/** The highest weight that a check can give. */
#define HEALTH_WEIGHT_MAX 65535

/** A check of a real server. */
struct health_check {
    struct probe_subscriber subscriber; /**< Holds a reference to the check's probe. */
    struct health_server *server;
    const char *name; /**< Borrowed from health_service.entry. */
    uint32_t number;  /**< Unique within the virtual server, and stable across commits. */
    struct verdict_rule rule;
    struct verdict_check verdict;
    struct reason_streak reason;
    enum reason_aim aim;
    bool only_connects; /**< See struct reason_check. */
    /** When the check result last changed, in nanoseconds since 1970 UTC, or 0 if unknown. */
    int64_t since;
    bool alpha;        /**< The check counts as failed until it has passed once. */
    bool log_failures; /**< Log each failed run while the check does not yet count as failed. */
    bool was_paused;   /**< The check has not passed since ha-suspend paused it. */
    bool by_way;       /**< The check is addressed to the virtual IP address. */
    int32_t weight;    /**< The weight that the check requests, or CHECK_WEIGHT_NONE. */
    int32_t adjust;    /**< The amount that the check adds to the weight. */
};

/** Why a check result changes. */
enum health_cause {
    HEALTH_BY_CHECK,         /**< A run of a check has changed the result. */
    HEALTH_BY_CONFIGURATION, /**< The configuration has changed. */
    HEALTH_BY_DAMPING,       /**< The real server was flapping, and is steady again. */
    HEALTH_BY_ROLE, /**< The server stays down, but answers again. Only events get this cause. */
    HEALTH_BY_STOP, /**< The agent is stopping. Only hook commands get this cause. */
};

/** A change of a check result, and its cause. */
struct health_occasion {
    enum health_cause cause;
    const struct health_check *check;  /**< The check that caused the change, or NULL. */
    const struct probe_result *result; /**< The result of the check's run, or NULL. */
    enum steering_health health;       /**< The new check result. */
    bool is_repeat; /**< The server stays down, but has ceased or begun to answer. */
    bool first;     /**< This is the server's first check result. */
    bool planned;   /**< An operator's order explains the change. */
};

/** A change of a quorum. */
struct health_quorum {
    bool lost;
    uint64_t weight_up; /**< The total weight of the real servers that serve. */
};

/** An entry in a real server's history: one change of its check result. */
struct health_change {
    int64_t time; /**< In nanoseconds since 1970 UTC, or 0 if the entry is unused. */
    enum steering_health health;
    enum health_cause cause;
    uint32_t latency;    /**< The duration of the run in microseconds, or 0 if there was no run. */
    bool planned;        /**< An operator's order explains the change. */
    char *check, *error; /**< Both are owned, and may be NULL. */
};

struct announcement;

/** A real server or a sorry server that is checked. */
struct health_server {
    struct health_service *service;
    const struct lyd_node *node; /**< Borrowed from health_service.entry. */
    const char *address;         /**< As configured. Borrowed from health_service.entry. */
    uint32_t weight;             /**< As configured. */
    uint16_t port;
    bool sorry;     /**< A sorry server counts for no quorum, and has no hooks and no slow start. */
    bool is_backup; /**< See steering_is_backup(). */
    bool is_removed; /**< See steering_is_removed(). It counts neither as up nor as down. */
    bool inhibit;    /**< The server stays in the IPVS table while it is down. */
    bool by_way;     /**< One of its checks is addressed to the virtual IP address. */
    /** What keeps clients from a real server that a commit has added, until it has a result. */
    enum { NEW_NEVER, NEW_IF_SLOW, NEW_HELD } newness;
    /** The server's own hook commands, or NULL to use those of the service. Owned. */
    char *notify_up, *notify_down;
    size_t check_count;
    struct health_check *checks; /**< Owned. */
    enum steering_health raw;    /**< The combined result of the checks, before flap damping. */
    /** The effective check result, which is down while the server flaps. */
    enum steering_health health;
    enum steering_order_kind order; /**< An operator's override, such as a drain. */
    int32_t order_weight;           /**< The weight from the operator's override, if it sets one. */
    bool was_out;                   /**< server_is_out() before the orders were last read. */
    bool resumed;   /**< The server was down when its order ended, and no check has failed since. */
    bool told_once; /**< `told` is valid. */
    bool is_quiet;  /**< Its conditions have been published, and were none. */
    bool is_down_told; /**< A trap has told that the server is down, and none that it is up. */
    int64_t since;     /**< When `health` last changed, in nanoseconds since 1970 UTC. */
    bool had_role;     /**< It was up when an order took it out. */
    bool may_stay;     /**< See struct steering_verdict. */
    struct reason_server why; /**< Why it is down. All zero while it is not. */
    /** It is known to be out of service, so its return begins a slow start. */
    bool is_cold;
    /** When its slow start began, in uv_hrtime() time, or 0. */
    uint64_t up_at;
    struct verdict_flap *flap; /**< Owned. NULL if flap damping is off. */
    struct health_timer timer; /**< For NEW_IF_SLOW, a slow start step, or the end of flapping. */
    /**
     * The last changes, newest first, or NULL if there are none. There are at most HEALTH_HISTORY,
     * and an unused entry ends them. Owned.
     */
    struct health_change *history;
    struct steering_verdict told; /**< The check result that was last passed to agent/steering. */
};

/** A virtual server whose real servers are checked. */
struct health_service {
    struct hash_link link; /**< In engine->services. */
    struct health_engine *engine;
    char *name;          /**< Owned. */
    struct entry *entry; /**< Its configuration. One reference. */
    bool inhibit, alpha, omega;
    /**
     * The virtual server is a group of several addresses. The address fields below hold those of
     * the first entry in its list "member".
     */
    bool group;
    /** Run the checks only while this node holds one of the service's addresses. */
    bool ha_suspend;
    bool suspended; /**< The checks are paused, because this node holds none of the addresses. */
    struct address_range *held; /**< The service's addresses, if `ha_suspend` is set. Owned. */
    size_t held_count;
    char *protocol; /**< "tcp", "udp", "sctp" or "fwm". Owned. */
    /** For a service with a firewall mark, these are the mark and "0". Owned. */
    char *virtual_address, *virtual_port;
    /** Commands that are run when something has changed, or NULL. Owned. */
    char *notify_up, *notify_down, *quorum_up, *quorum_down, *fallback_command;
    char *hook_user; /**< The user that runs the commands, or NULL. Owned. */
    /**
     * Run the commands without the arguments that the agent normally appends. fallback_command
     * still gets them.
     */
    bool hooks_bare;
    bool hook_at_start; /**< Also run the quorum command when the service starts. */
    unsigned needed;    /**< How many checks must pass. 0 means all. */
    uint32_t quorum, hysteresis;
    uint32_t floor;      /**< The setting min-servers. */
    bool selects_role;   /**< Only some servers are meant to pass. */
    uint64_t slow_start; /**< Nanoseconds. */
    struct verdict_flap_rule flap_rule;
    size_t server_count;           /**< The number of real servers. */
    size_t total_count;            /**< The number of real servers and checked sorry servers. */
    struct health_server *servers; /**< Ordered by server_compare(). Owned. */
    uint64_t weight_up;            /**< The total weight of the real servers that serve. */
    unsigned up, down; /**< The number of real servers that are not down, and of those that are. */
    bool lost;         /**< The quorum is lost. */
    bool was_lost;     /**< It was lost before the last commit, too. */
    enum farm_answer answer; /**< What the clients get. See service_needs_answer(). */
    unsigned kept;           /**< The number of failed servers that the floor keeps. */
    bool is_loss_told; /**< A trap has told that the quorum is lost, and none that it is met. */
    bool tried;        /**< No real server awaits its first check. Set by watch.c. */
    /** When `lost` last changed, in nanoseconds since 1970 UTC, or 0 if it was never lost. */
    int64_t lost_since;
    uint64_t watched_since; /**< When the checks began, in health_time() time. */
    /**
     * The periods without quorum. Owned. NULL if the quorum has not changed since `watched_since`.
     */
    struct availability *availability;
    struct former_checks *former; /**< Exists only during a watched commit. Owned. */
    struct histogram latencies;   /**< The latencies of the passed runs of all its checks. */
    /** The service's pending reports, oldest first (announcements.c). */
    struct announcement *untold, *last_untold;
    uint64_t order_generation; /**< steering_order_generation() when the orders were last read. */
};

/**
 * Check that service_new() would accept a virtual server. In plan.c.
 * @param running Its present service, whose unchanged real servers need no check. May be NULL.
 */
enum outcome service_check(struct health_engine *engine, const struct entry *entry,
                           const struct health_service *running, struct error *err);

/**
 * Build a service from a virtual server, even one that this node does not serve. No check runs yet.
 * In plan.c.
 * @param[out] service NULL if the virtual server has no health checks.
 */
enum outcome service_new(struct health_engine *engine, const struct entry *entry,
                         struct health_service **service, struct error *err);

/** Free an inactive service, which may be NULL. */
void service_free(struct health_service *service);

/**
 * Start a virtual server's new service (its set of health checks) in place of the old one.
 * service_settle() completes the switch. State that both have in common is carried over.
 *
 * A check without a result takes over the result that another service has for an identical check.
 * For that to work, call this for all services of a commit before calling service_settle() for any.
 *
 * It cannot fail, and a call with `from` and `to` swapped undoes it. Defined in service.c.
 * @param from The active service, which becomes inactive. NULL if there was none.
 * @param to The new service. NULL if the virtual server is no longer checked.
 */
void service_begin(struct health_engine *engine, struct health_service *from,
                   struct health_service *to);

/** Complete service_begin(): report the state of `to`, and stop the checks of `from`. */
void service_settle(struct health_engine *engine, struct health_service *from,
                    struct health_service *to);

/**
 * Run a service's checks at once unless their results are newer than `since`, and end its slow
 * starts. This implements steering_check_now() for one service. In service.c.
 */
bool service_check_now(struct health_service *service, uint64_t since);

/**
 * Run a service's checks at once unless their results are newer than `since`. In service.c.
 * @return Whether each real server that is not down has such a result, the status has all results,
 *     and none is about to change. A server that is down is not awaited, since its check may take
 *     its whole timeout.
 */
bool service_confirm(struct health_service *service, uint64_t since);

/**
 * Stop a service's checks at shutdown. Their last results stay in effect in agent/steering. In
 * service.c.
 */
void service_rest(struct health_service *service);

/**
 * Find a server, or return NULL. The key's virtual server is ignored. Needs the lock, except on the
 * core thread. In quorum.c.
 */
struct health_server *service_find_server(const struct health_service *service,
                                          struct steering_key key);

/** Return the key by which agent/steering knows a server. It borrows the server's strings. */
static inline struct steering_key server_key(const struct health_server *server)
{
    return (struct steering_key){server->service->name, server->address, server->port,
                                 server->sorry};
}

/** Return the word for a server's kind in messages: "real" or "sorry". */
static inline const char *server_kind(const struct health_server *server)
{
    return server->sorry ? "sorry" : "real";
}

/** Compare two servers by address and port, for qsort(). Sorry servers come last. */
int server_compare(const void *a, const void *b);

/** Return the check that embeds a subscriber. */
static inline struct health_check *check_of(struct probe_subscriber *subscriber)
{
    return (struct health_check *)((char *)subscriber - offsetof(struct health_check, subscriber));
}

/** Whether an operator has taken a server out of service or removed it, so that it may be stopped.
 */
static inline bool server_is_out(const struct health_server *server)
{
    return steering_keeps_away(server->order);
}

/** Process the result of a run. Implements probe_subscriber.noted. In server.c. */
bool check_noted(struct probe_subscriber *subscriber, const struct probe_result *result);

/** Handle a real server's timer. In server.c. */
void server_tick(struct health_timer *timer);

/** Begin the wait for a new real server's first result, if it has none. In server.c. */
void server_await_first_result(struct health_server *server);

/** Re-evaluate a real server after its configuration has changed. In server.c. */
void server_review(struct health_server *server);

/** Pass a real server's check result and weight to agent/steering if they changed. In server.c. */
void server_update_steering(struct health_server *server);

/** Return the fraction of a window in which the quorum was met. Needs the lock. In quorum.c. */
double service_availability(const struct health_service *service, enum availability_window window);

/** Return whether the conditions need more than the sum of the weights. */
static inline bool service_needs_answer(const struct health_service *service)
{
    return service->lost || service->floor;
}

/**
 * Return whether a server is down only because it has another role. That is assumed until a run
 * tells the reason.
 */
static inline bool server_has_other_role(const struct health_server *server)
{
    return server->service->selects_role && server->health == STEERING_DOWN &&
           (!server->sorry || server->is_backup) && !server->why.is_mute;
}

/**
 * Set a service's `answer` and `kept`, if it needs them. A failed server that the floor does not
 * keep now may not return before it passes. In quorum.c.
 */
void service_ask_who_serves(struct health_service *service);

/** Re-evaluate a service's quorum, and report it. In quorum.c. */
void service_note_quorum(struct health_service *service);

/**
 * Return the weight that a real server contributes to the quorum. While the quorum is lost, that is
 * 0 until a check has passed. In quorum.c.
 */
uint32_t server_weight_up(const struct health_server *server);

/** Recompute a service's `up`, `down` and `weight_up`. Needs the lock. In quorum.c. */
void service_count_servers(struct health_service *service);

/**
 * Fetch the operators' overrides, such as drains, for a service's real servers. In quorum.c.
 * @return Whether there are any overrides, or were any before.
 */
bool service_read_orders(struct health_service *service);

/**
 * Update a service after the operators' overrides of its real servers, such as drains, may have
 * changed. In quorum.c.
 */
void service_note_orders(struct health_service *service);

/** Suspend or resume a service's checks after the node's addresses changed. In suspension.c. */
void service_review_addresses(struct health_service *service);

/**
 * Call service_review_addresses() for all services. It is the callback for address_watch_new().
 * @param arg The engine.
 */
void services_review_addresses(void *arg);

/** Read the settings and addresses that ha-suspend needs from a virtual server. In suspension.c. */
enum outcome service_fill_addresses(struct health_service *service, const struct lyd_node *node,
                                    struct error *err);

/**
 * Return whether a service's checks must pause. Starts the address watch if needed. In
 * suspension.c.
 */
bool service_is_suspended(const struct health_service *service);

/** Call `act` for each check of a service, for example to subscribe or unsubscribe it. */
static inline void service_for_each_check(struct health_service *service,
                                          void (*act)(struct probe_subscriber *))
{
    for (size_t i = 0; i < service->total_count; i++)
        for (size_t c = 0; c < service->servers[i].check_count; c++)
            act(&service->servers[i].checks[c].subscriber);
}

/** Run the hook command for a changed check result. In service_hooks.c. */
void hook_server(const struct health_server *server, const struct health_occasion *occasion);

/** Run the hook commands for a changed quorum. In service_hooks.c. */
void hook_quorum(const struct health_service *service, const struct health_quorum *quorum);

/* Events and log lines, in notices.c. */

/**
 * Return the name that the YANG module noria-health uses for a check result, or for the cause of a
 * change. The strings are static. In names.c.
 */
const char *health_state_name(enum steering_health health);
const char *health_cause_name(enum health_cause cause);

/** Return the YANG name of a reason, which is static, or NULL if it has none. In names.c. */
const char *health_reason_name(enum reason reason);

/** Log a failed run, whether or not it changes the check result. */
void notice_failure(const struct health_check *check, const struct probe_result *result);

/** Report a changed check result: send its notification, log it, and update the alarm. */
void emit_server_event(struct health_server *server, const struct health_occasion *occasion);

/** Report a changed quorum: send quorum-change, log it, and update the alarm. */
void emit_quorum_event(struct health_service *service, const struct health_quorum *quorum);

/** Log that a real server has started or stopped flapping. */
void notice_flapping(const struct health_server *server, bool flapping);

#endif
