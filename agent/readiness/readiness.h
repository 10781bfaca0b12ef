/*
 * Readiness: whether this node is fit to serve a service, and what the other members report about
 * themselves.
 *
 * Readiness follows from conditions, which are faults and other notable states
 * (condition_kind.readiness). A condition counts for the VRRP instance, virtual server or
 * replicated resource at or above the condition's path. A director's condition counts for all its
 * virtual servers. A VRRP instance also inherits the conditions of the virtual servers on its
 * addresses, of the volumes and bound addresses that depend on it, and of its sync group.
 *
 * A helper thread assesses all services every second, or less often on a large node. The functions
 * here only look up the last result. Core thread. If readiness_start() has not been called, as in
 * unit tests, everything is unknown.
 */
#ifndef NORIA_READINESS_READINESS_H
#define NORIA_READINESS_READINESS_H

#include <jansson.h>

#include "agent/event/judgement.h"
#include "base/outcome.h"

struct agent;
struct backend_call;
struct lyd_node;
struct order;
struct question_scope;

/** One node's state for one service. */
struct service_state {
    enum readiness readiness;
    /**
     * Why the node is not ready, as a sentence, or "". Valid during this pass of the event loop.
     */
    const char *reason;
    bool serves;
    /** The node is not ready because of maintenance or an operator's override, such as a drain. */
    bool ordered;
    enum readiness binding; /**< The readiness without advisory conditions (condition.advisory). */
};

/** The states of the other present members for one service, as counts of members. */
struct service_peers {
    unsigned serving;
    unsigned ready;
    unsigned ready_serving; /**< Members that are ready and serve. */
    unsigned unready;       /**< Members that are not ready, or not ready yet. */
    unsigned not_ready;     /**< The unready members that will not become ready by themselves. */
    unsigned outdone;       /**< Members that serve with a binding fault that this node lacks. */
    unsigned settling;      /**< Members that serve but are not ready yet, as after a commit. */
    /**
     * Members that are VRRP master of the real servers' gateway address, and are ready or becoming
     * ready.
     */
    unsigned gateways;
    unsigned present; /**< Members that are present, with or without the service. */
    unsigned away;    /**< Members that are not present. */
    /** Members without a readiness report: their agent starts, hangs, or is too old. */
    unsigned unknown;
    /**
     * The name of one unready member and its reason, or NULL. Valid during this pass of the event
     * loop.
     */
    const char *member, *reason;
};

/**
 * Return this node's state for a service. A service that has not been assessed yet is
 * READINESS_NOT_YET. In maintenance, every service is READINESS_NOT.
 */
struct service_state readiness_get(struct agent *agent, enum service_kind kind, const char *name);

/** Count the other members' states for a service. All counts are 0 outside a device group. */
struct service_peers readiness_peers(struct agent *agent, enum service_kind kind, const char *name);

/**
 * Whether this node is master of a VRRP instance that is the gateway for the real servers of the
 * virtual server named `server`.
 */
bool readiness_has_gateway(const struct agent *agent, const char *server);

/** Whether any member reports such a gateway, for any virtual server. */
bool readiness_knows_gateways(const struct agent *agent);

/**
 * Whether this node may start or continue to serve an address or a route. Do not use it for
 * volumes.
 *
 * In maintenance, the node must serve nothing. After an operator's hand-over, it may serve only a
 * virtual server's bound address. Otherwise it may serve whenever no other member is ready. If
 * another member is ready, this node starts only once it is ready itself. The caller must check
 * other operator overrides, such as drains. Subscribers (readiness_follow()) are notified when the
 * answer may have changed.
 * @param yields The setting track-readiness: a node that has been unready for some seconds stops
 *     serving, once all members have observed anew (readiness_follower.refresh). It must then stay
 *     ready for a while, longer each time, before it serves again.
 */
bool readiness_allows(struct agent *agent, enum service_kind kind, const char *name, bool yields);

/**
 * Let this node take a service at an operator's request, even if it is not ready. The override
 * lasts until the node serves or is ready.
 */
void readiness_override(struct agent *agent, enum service_kind kind, const char *name);

/**
 * Check whether an operator may move a service away from this node. Call readiness_refresh() first.
 * @return REFUSED if this node serves the service or is about to take it over, and every other
 *     member that has it configured reports that it is unready. A fault that this node has too does
 *     not count.
 */
enum outcome readiness_check_giving(struct agent *agent, enum service_kind kind, const char *name,
                                    struct error *err);

/**
 * Check whether an operator may move a service to this node. Call readiness_refresh() first.
 * Operator overrides on this node are ignored.
 * @param served Another node, not necessarily a member, is known to serve.
 * @return REFUSED if this node is not ready and another node might be serving. READINESS_NOT_YET is
 *     accepted: the node then waits until it is ready.
 */
enum outcome readiness_check_taking(struct agent *agent, enum service_kind kind, const char *name,
                                    bool served, struct error *err);

/**
 * Record whether this node serves a service. For VRRP instances and volumes, standing_set() calls
 * this.
 */
void readiness_set_serving(struct agent *agent, enum service_kind kind, const char *name,
                           bool serves);

/**
 * Schedule a new assessment of this node's readiness. Call it when something has changed that a
 * backend's callback judge() reads. The call is cheap.
 */
void readiness_review(struct agent *agent);

/**
 * Make all members assess their readiness now, for an operator's request that must not rely on an
 * old result. It waits a few seconds at most.
 * @param done Called once, either at once or from the event loop, and at the latest before the
 *     backends stop.
 */
void readiness_refresh(struct agent *agent, void (*done)(void *arg), void *arg);

/** Whether this member is in maintenance. It is known before the backends start. Any thread. */
bool readiness_in_maintenance(const struct agent *agent);

/**
 * A mark of the order of a maintenance: the member's own real servers are to drain. An order that
 * 0.3.0 has stored lacks the mark, so an upgrade drains nothing that no check has allowed.
 */
#define READINESS_DRAINS 1

/** A further mark: those real servers were down before, so a take-back does not wait for them. */
#define READINESS_WERE_DOWN 2

/**
 * Return the operator's order that has put this member into maintenance or handed its services
 * over, or NULL if the member is in service. The order is borrowed.
 */
const struct order *readiness_off_duty(const struct agent *agent);

/**
 * Clear this member's state "handed over", because an operator has resumed one of its services. A
 * member in maintenance stays in maintenance. A call with the input "wait" waits for that
 * take-back, or for one that is under way.
 */
void readiness_end_hand_over(struct backend_call *call);

/**
 * Whether a member is in maintenance, according to its last report. The member may be this node.
 */
bool readiness_member_in_maintenance(struct agent *agent, const char *member);

/** Whether this agent knows the maintenance state of a member. */
bool readiness_member_has_told(struct agent *agent, const char *member);

/**
 * Tell the members which entries have an order that decides in place of their leaf "enabled", as
 * under a cluster manager.
 * @param bits The union of faults_hash() of the entries' paths.
 */
void readiness_set_ordered_entries(struct agent *agent, uint64_t bits);

/** Return the union of all members' readiness_set_ordered_entries(). Any thread. */
uint64_t readiness_ordered_entries(const struct agent *agent);

/**
 * Whether an entry is enabled, or may be served by an order. Pure. Any thread.
 * @param ordered The result of readiness_ordered_entries().
 */
bool readiness_may_serve(uint64_t ordered, const struct lyd_node *entry);

/** The engine for readiness_set_remaining() whose work is the connections of clients. */
#define READINESS_REAL_SERVERS "real-servers"

/** The engine for readiness_set_remaining() whose work is the jobs of a compute pool. */
#define READINESS_JOBS "compute"

/** The engine for readiness_set_remaining() whose work may not exist. A forced move ignores it. */
#define READINESS_DOUBT "doubt"

/**
 * Record what an engine still runs on this member. A maintenance is done only when nothing
 * remains. Services that the node serves are listed without this call.
 * @param what A text such as "2 jobs of Slurm", which is copied. NULL means that nothing remains.
 */
void readiness_set_remaining(struct agent *agent, const char *engine, const char *what);

/** A request for fresh observations, on which a move of a service depends. */
struct readiness_question {
    uint64_t since; /**< Observations must be newer than this time of uv_hrtime(). */
    /** A member is about to begin a planned move, or to call it done. No old result may decide. */
    bool decides_move;
    const struct question_scope *scope; /**< Private to agent/readiness. */
};

/**
 * Whether a question needs fresh checks of a virtual server. That is so if some member may have
 * reported it down, or if the move to be decided may take its clients to another member.
 */
bool readiness_doubts_server(const struct readiness_question *question,
                             const struct lyd_node *server);

/** A backend that follows readiness, or on whose observations readiness rests. */
struct readiness_follower {
    /**
     * Called from the event loop when any member's readiness or maintenance state changes, or when
     * a member starts or stops serving. One call may cover many changes. May be NULL.
     */
    void (*changed)(void *arg);
    /**
     * Begin to repeat old observations. It is called again and again until it returns true, which
     * says that the backend's conditions are fresh. May be NULL.
     */
    bool (*refresh)(void *arg, const struct readiness_question *question);
    /** Whether the advertisements of a VRRP instance's master have ceased. May be NULL. */
    bool (*is_master_silent)(void *arg, const char *instance);
    /**
     * Refuse a maintenance of this member, unless the maintenance is forced. May be NULL.
     * @param[out] stranded A JSON array that gets the names of the virtual servers that cannot work
     *     without this member. No waiting would cure that, so they only cause a warning.
     */
    enum outcome (*check_maintenance)(void *arg, json_t *stranded, struct error *err);
    /** Return a static clause that says what keeps a take-back from being done, or NULL. May be
     * NULL. */
    const char *(*find_return_obstacle)(void *arg);
    /**
     * Add to a JSON array the names of the virtual servers that are down only because this member's
     * maintenance drains their real servers. May be NULL.
     */
    void (*list_spare_servers)(void *arg, json_t *names);
    /** Whether this member has real servers of its own, and all of them are down. May be NULL. */
    bool (*are_own_servers_down)(void *arg);
    /** Whether this member serves clients by something that no move hands over. May be NULL. */
    bool (*serves_in_place)(void *arg);
    /** Called often while a commit is watched, to add findings by evidence_add(). May be NULL. */
    void (*add_evidence)(void *arg, json_t *findings);
    void *arg;
    struct readiness_follower *next; /**< Private to agent/readiness. */
};

/** Subscribe to changes of readiness. `follower` is borrowed until readiness_unfollow(). */
void readiness_follow(struct agent *agent, struct readiness_follower *follower);

/** Unsubscribe from changes of readiness. This is harmless if `follower` is not subscribed. */
void readiness_unfollow(struct agent *agent, struct readiness_follower *follower);

#endif
