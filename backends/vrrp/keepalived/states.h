/*
 * The states of instances and groups, as keepalived last said them, and what operators ordered.
 *
 * The core thread writes; readers read with the lock.
 */
#ifndef NORIA_VRRP_STATES_H
#define NORIA_VRRP_STATES_H

#include <stdint.h>
#include <uv.h>

#include "agent/core/backend.h"
#include "agent/orders/orders.h"
#include "backends/vrrp/keepalived/dump.h"
#include "backends/vrrp/keepalived/record.h"

/** What can be ordered of an instance: kinds of struct order, whose value is the priority. */
enum vrrp_order_kind { VRRP_ORDER_NONE, VRRP_ORDER_FAIL_OVER, VRRP_ORDER_PRIORITY };

/** What keeps an instance from preempting (hold.h). Core thread. */
struct vrrp_hold {
    bool held;       /**< It has the lowest priority. */
    bool barred;     /**< Its readiness is the cause. */
    bool steps_down; /**< It is master, and passes through its fault state. */
    bool inherited;  /**< An earlier agent has left it so, and its state is not known yet. */
    bool learning;   /**< The master may have connections that this node does not know. */
    uint64_t learning_since; /**< 0: it does not take part yet. */
    int master_priority;     /**< The highest that was heard since then, or 0. */
    uint64_t grace_until;    /**< It waits until then for the master's agent. */
};

/** An instance or a group. */
struct vrrp_item {
    bool group;
    bool configured; /**< It is in the configuration, and enabled. */
    bool disabled;   /**< It is not told to keepalived, which says nothing more of it. */
    char name[65];
    char member_of[65]; /**< The group of an instance, or nothing. */
    int next_in_group;  /**< Distance to the next item in the ring of a group and its members. */
    char master[46];    /**< Address of the master that it last heard, or nothing. */
    enum vrrp_state state;
    enum vrrp_state wanted;   /**< As keepalived last said; 0: not known. */
    bool placed;              /**< The addresses are, as keepalived last said. */
    enum vrrp_reason reason;  /**< Why it is master. */
    bool reason_due;          /**< It is not known yet. Core thread. */
    int priority;             /**< Effective; -1: not known. */
    int64_t last_change;      /**< Of the state, or 0. */
    int64_t up_since;         /**< When it began to take part, or 0: it does not. */
    uint32_t to_master;       /**< How often it became master. */
    int64_t priority_changed; /**< When the priority last was another, or 0. */
    struct order order;       /**< As it holds. */
    struct vrrp_hold hold;
    bool filed;                 /**< Its file has a number of ours. Core thread. */
    int filed_as;               /**< Which. */
    int64_t order_ended;        /**< When an order last ended, or 0. */
    int64_t removed_at;         /**< When others removed an address. Core thread. */
    char removed[46];           /**< Which. Core thread. */
    bool told_master;           /**< The last state that was told is master. Core thread. */
    bool abandoned;             /**< It was master when keepalived ended. Core thread. */
    bool stripped;              /**< It has lost addresses while keepalived hung. Core thread. */
    bool deposed;               /**< It has lost all of them, and does not count as master. */
    char fault[384];            /**< Why it is in its fault state. Core thread. */
    bool fault_may_pass;        /**< A start or the end of an order has it, too. Core thread. */
    bool due;                   /**< It is to be judged (observe.c). Core thread. */
    bool unsettled;             /**< It is judged again each second. Core thread. */
    uint64_t heard_at;          /**< When it last heard a master, on the loop's clock. */
    int heard_priority;         /**< That master's. Core thread, as the last and the next. */
    char rival[320];            /**< A sentence about another master, or nothing. */
    uint64_t rival_heard;       /**< When another master was, on the loop's clock, or 0. */
    uint64_t rival_since;       /**< When listener.c first heard one, likewise. Core thread. */
    int64_t rival_since_change; /**< What last_change was then. Core thread. */
    char successor[46];         /**< The master last heard since the order changed, or nothing. */
    bool counted;               /**< The counters are known. */
    struct vrrp_counters counters; /**< As keepalived last said. */
    struct vrrp_counters earlier;  /**< As it said some seconds before. Core thread. */
    uint64_t counted_at;           /**< When it last said (uv_hrtime()). Core thread. */
};

/** Something that can be tracked, as keepalived last recorded it. */
struct vrrp_object {
    enum vrrp_kind kind;
    char name[65];
    int number; /**< Result of a script, content of a file, processes, 1 of a session that is up. */
    bool met;   /**< The quorum of processes. */
};

/** All of them. */
struct vrrp_states {
    uv_mutex_t lock;
    struct vrrp_item *items; /**< In the order of their names, groups last. Owned. */
    size_t count, room;
    struct vrrp_object *objects; /**< Owned. */
    size_t object_count, object_room;
    char groups[2][46];    /**< Multicast groups of IPv4 and of IPv6. */
    int64_t running_since; /**< 0: keepalived does not run. */
    uint64_t asked;        /**< When it was last asked for counters (uv_hrtime()); 0: never. */
    uint32_t restarts;
};

/** Link each group with its members, after items were added or member_of changed. With the lock. */
void vrrp_states_link(struct vrrp_states *states);

/** Loop over an item of the states, its sync group, and that group's other members. Core thread. */
#define EACH_IN_SYNC_GROUP(item, other)                                                            \
    for (__typeof__ (&*(item))(other) = (item); (other);                                           \
         (other) = (other) + (other)->next_in_group == (item) ? NULL                               \
                                                              : (other) + (other)->next_in_group)

/** The instance path of an item. */
struct vrrp_path {
    char text[128];
};

/** Make it. Any thread. */
struct vrrp_path vrrp_item_path(const struct vrrp_item *item);

/** An item by its name, made if asked for; NULL if there is none, or for want of memory. It moves
 * when another one is made. With the lock, or on the core thread. */
struct vrrp_item *vrrp_states_find(struct vrrp_states *states, bool group, const char *name,
                                   bool make);

/** What changed by a notice: the state before. @return The item; NULL if nothing has changed. */
struct vrrp_item *vrrp_states_take(struct vrrp_states *states, const struct vrrp_notice *notice,
                                   enum vrrp_state *before);

/** What keepalived says of an instance, all of it. @return As vrrp_states_take(). */
struct vrrp_item *vrrp_states_take_dumped(struct vrrp_states *states,
                                          const struct vrrp_dumped *dumped,
                                          enum vrrp_state *before);

/** Take keepalived's record of what is tracked, and of other masters. */
void vrrp_states_take_record(struct vrrp_states *states, const char *text, size_t length);

/**
 * keepalived has ended: an item takes part no more.
 * @param[out] before Its state before. @return Whether that was another.
 */
bool vrrp_states_reset(struct vrrp_states *states, struct vrrp_item *item, enum vrrp_state *before);

/** Forget what is not configured any more; the members configured are set before. */
void vrrp_states_tidy(struct vrrp_states *states);

/** Add an order to the node of an instance (orders.c). Any thread. */
enum outcome vrrp_order_add(const struct order *order, struct lyd_node *node, struct error *err);

/** Add the state of entries to readers' nodes (backend.h, operational). Any thread. */
enum outcome vrrp_states_add(struct vrrp_states *states, const struct state_request *request,
                             struct error *err);

#endif
