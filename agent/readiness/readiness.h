/*
 * Readiness: whether this node is fit for a service, and what the other members say of themselves.
 *
 * The conditions decide it (condition_kind.readiness). A condition counts for the VRRP instance,
 * virtual server or replicated resource at or above its resource. That of a director counts for all
 * its virtual servers. An instance includes the virtual servers on its addresses, the volumes and
 * bound addresses that follow the instance, and the sync group.
 *
 * A helper thread assesses all services each second, and less often on a large node. The functions
 * here only look the last result up. Core thread. Without the part (unit tests), all is unknown.
 */
#ifndef NORIA_READINESS_READINESS_H
#define NORIA_READINESS_READINESS_H

#include "agent/event/judgement.h"
#include "base/outcome.h"

struct agent;
struct order;

/** How one node stands to one service. */
struct service_state {
    enum readiness readiness;
    const char *reason; /**< A sentence; "" if it is ready. Valid in this turn of the loop. */
    bool serves;
    bool ordered; /**< An order or a maintenance is why it is not ready. */
};

/** How the other members that are present stand to one service. */
struct service_peers {
    unsigned serving;
    unsigned ready;
    unsigned ready_serving; /**< Those that are both. */
    unsigned unready;       /**< Not ready, or not yet. */
    unsigned not_ready;     /**< Those of them that do not get ready by themselves. */
    unsigned settling;      /**< They serve, and are not ready yet, as after a commit. */
    unsigned gateways;      /**< They have the real servers' gateway, and are or get ready. */
    unsigned away;          /**< Members that are not present. */
    unsigned unknown;       /**< They tell nothing: an earlier version, or an agent that hangs. */
    /** One that is unready, and why; else NULL. Valid in this turn of the loop. */
    const char *member, *reason;
};

/** This node's state. A service that is not assessed yet is NOT_YET; in maintenance, all are NOT.
 */
struct service_state readiness_get(struct agent *agent, enum service_kind kind, const char *name);

/** The other members' states. All is 0 outside a device group. */
struct service_peers readiness_peers(struct agent *agent, enum service_kind kind, const char *name);

/** Whether this node is master of a VRRP instance that a virtual server's bound address follows. */
bool readiness_has_gateway(const struct agent *agent, const char *server);

/**
 * Whether this node may begin to serve an address or a route, or go on with it. Not for volumes.
 *
 * In maintenance it may not; after a hand-over, only a bound address. Otherwise it may whenever no
 * other member is ready. Beside a ready member it begins only when it is ready itself. Other orders
 * are the caller's matter. Followers are called when the answer may differ.
 * @param yields The setting track-readiness: a node that has been not ready for some seconds
 *        stops serving. It then has to stay ready for a while, longer each time, before it returns.
 */
bool readiness_allows(struct agent *agent, enum service_kind kind, const char *name, bool yields);

/** On a person's word, let the node take a service. That holds until it serves or is ready. */
void readiness_override(struct agent *agent, enum service_kind kind, const char *name);

/**
 * Check a planned move away from this node, after readiness_refresh().
 * @return REFUSED if it serves, and each other member that has the service says that it is unready.
 *         A fault that this node has, too, is no obstacle.
 */
enum outcome readiness_check_giving(struct agent *agent, enum service_kind kind, const char *name,
                                    struct error *err);

/**
 * Check a planned move to this node, likewise. Its own orders do not count.
 * @param served Another node is known to serve, which need not be a member.
 * @return REFUSED if it is not ready, and another node may serve. NOT_YET passes: the node waits.
 */
enum outcome readiness_check_taking(struct agent *agent, enum service_kind kind, const char *name,
                                    bool served, struct error *err);

/** Say whether this node serves. standing_set() does that for instances and volumes. */
void readiness_set_serving(struct agent *agent, enum service_kind kind, const char *name,
                           bool serves);

/** Something has changed that backend_ops.judge reads: assess soon. Cheap. */
void readiness_review(struct agent *agent);

/**
 * Have all members assess now, for an order that must not rely on an old result. Waits for some
 * seconds at most.
 * @param done Called once, at once or from the loop, at the latest before the backends stop.
 */
void readiness_refresh(struct agent *agent, void (*done)(void *arg), void *arg);

/** Whether this member is in maintenance. It is known before the backends start. Any thread. */
bool readiness_in_maintenance(const struct agent *agent);

/** The maintenance or hand-over of this member. Borrowed; NULL: it is in service. */
const struct order *readiness_off_duty(const struct agent *agent);

/** End a hand-over, as a person resumes a part of it. A maintenance stays. */
void readiness_end_hand_over(struct agent *agent);

/** Whether a member is in maintenance, by its last word. @param member May be this node. */
bool readiness_member_in_maintenance(struct agent *agent, const char *member);

/** Whether a member has said that, or the opposite, since this agent's start. */
bool readiness_member_has_told(struct agent *agent, const char *member);

/**
 * Say what an engine still has on this member, for the command that waits for a maintenance.
 * Services that the node serves are listed without this.
 * @param what As "2 jobs of Slurm". Copied. NULL: nothing remains.
 */
void readiness_set_remaining(struct agent *agent, const char *engine, const char *what);

/** Who wants to know that readiness, serving or maintenance has changed on any member. */
struct readiness_follower {
    void (*changed)(void *arg); /**< Called from the loop, once for many changes. */
    void *arg;
    struct readiness_follower *next; /**< The part's. */
};

/** Be called from now on. @param follower Borrowed until unfollowed. */
void readiness_follow(struct agent *agent, struct readiness_follower *follower);

/** Be called no more; legal for one that does not follow. */
void readiness_unfollow(struct agent *agent, struct readiness_follower *follower);

#endif
