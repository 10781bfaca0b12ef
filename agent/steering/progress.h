/*
 * The progress of drains in a device group. Each member reports its unfinished drains to the
 * other members, so that any member can tell a client whether a drain has ended in the whole group.
 *
 * A member that is away or silent cannot report. Its silence keeps a drain from ending only while a
 * node that is not heard holds a VRRP address, since only then may that member still forward
 * clients.
 *
 * A standby has only copies of the master's connections, which may be missing or outlast them. So
 * its drain ends with the master's (progress_of_master()).
 *
 * Core thread, unless stated otherwise.
 */
#ifndef NORIA_STEERING_PROGRESS_H
#define NORIA_STEERING_PROGRESS_H

#include <jansson.h>

#include "agent/group/group.h"
#include "agent/steering/order_book.h"
#include "agent/steering/steering.h"

struct steering_record;

/** What this node knows about another member's drains. */
struct progress_peer {
    struct group_member member;
    bool heard;       /**< The member is present, and answers. */
    bool may_forward; /**< The member is away or silent, and may still forward clients. */
    json_t *report;   /**< Its last report, or NULL. Owned. */
    int64_t answered; /**< The highest of this node's questions that the member has answered. */
};

/** The drains of the group. The core thread writes `peers` with steering->lock held. */
struct group_progress {
    struct progress_peer peers[GROUP_MEMBERS_MAX];
    size_t peer_count;
    char self[GROUP_NAME_SIZE]; /**< This node's name, or "" outside a group. */
    int64_t question;           /**< The number of the last question. */
    json_t *sent;               /**< This node's last report, or NULL. Owned. */
    uint64_t started;           /**< When the agent started, by uv_hrtime(). */
    bool due;                   /**< The next turn must look at the drains and the members. */
};

/** How far one drain has come. */
struct drain_progress {
    bool drained;
    int64_t connections;        /**< -1 if no member has counted them. */
    uint32_t draining, unheard; /**< Bit N stands for peers[N]. */
    bool draining_here;
    struct steering_loss loss;
    bool has_timed_out; /**< It has lost clients, and its time is over. */
};

/**
 * Note that a drain begins on this node, and ask the other members about it.
 * @return The number of the question, for progress_of_group().
 */
int64_t progress_ask(struct steering *steering);

/** Have the next turn look at the members and the drains, and report a change. */
void progress_soon(struct steering *steering);

/** Like progress_soon(), but report in any case, because members have come or gone. */
void progress_meet(struct steering *steering);

/**
 * Do what is due. Call it once per iteration of the event loop.
 * @return The report that the caller must send to the group, or NULL. Borrowed.
 */
json_t *progress_turn(struct steering *steering);

/** Take another member's report, which is borrowed. */
void progress_take(struct steering *steering, uint32_t sender, json_t *report);

/**
 * Add the other members' progress to this node's. Any thread, with steering->lock held.
 * @param question What progress_ask() returned for this drain, or 0 for a stored drain.
 * @param overdue The drain's time limit has passed.
 * @param[in,out] progress The caller has set `drained` and `connections` for this node.
 */
void progress_of_group(const struct steering *steering, enum order_scope scope, const char *target,
                       int64_t question, bool overdue, struct drain_progress *progress);

/** Return the group's progress of a real server's drain. Any thread, with steering->lock held. */
struct drain_progress progress_of_real(const struct steering *steering,
                                       const struct steering_record *record);

/** How far a drain has come on the VRRP masters of its virtual server, in ascending order. */
enum master_progress {
    MASTER_NONE,    /**< This node may forward clients, or no member reports as master. */
    MASTER_DRAINS,  /**< A master still drains, or is not heard yet after a restart. */
    MASTER_DRAINED, /**< Each master has finished. */
};

/** Return how far the masters have drained a real server. With MASTER_NONE, this node's count
 * decides. The server must have an order. */
enum master_progress progress_of_master(const struct steering *steering,
                                        const struct steering_key *key);

/** Return whether other members are the VRRP masters of all addresses of a virtual server. */
bool progress_is_standby(const struct steering *steering, const struct lyd_node *server);

/** Likewise for a server's virtual server, if the masters report the servers that stay (stays.h).
 */
[[nodiscard]] bool progress_follows_master(const struct steering *steering,
                                           const struct steering_key *key);

/** Return whether this node has other members. */
[[nodiscard]] bool progress_has_company(const struct steering *steering);

/** Return whether the agent has just started, and another member has yet to report. */
[[nodiscard]] bool progress_awaits_reports(const struct steering *steering);

/**
 * Return the most clients that another member reports for a server that drains or stays. Core
 * thread, or with steering->lock held.
 */
[[nodiscard]] int64_t progress_count_elsewhere(const struct steering *steering,
                                               const struct steering_key *key);

/** Add the leaves of the grouping drain-members. Any thread, with steering->lock held. */
void progress_add_members(const struct steering *steering, const struct drain_progress *progress,
                          struct lyd_node *parent);

/** Free what the struct owns. */
void progress_clear(struct group_progress *progress);

#endif
