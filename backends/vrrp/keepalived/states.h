/*
 * The states of instances and groups as keepalived last reported them, and the operators' orders on
 * them.
 *
 * Only the core thread writes them. Other threads read them under the lock.
 */
#ifndef NORIA_VRRP_STATES_H
#define NORIA_VRRP_STATES_H

#include <stdint.h>
#include <uv.h>

#include "agent/core/backend.h"
#include "agent/orders/orders.h"
#include "backends/vrrp/keepalived/dump.h"
#include "backends/vrrp/keepalived/record.h"

/**
 * The kinds of struct order for an instance. For VRRP_ORDER_PRIORITY, the order's value is the
 * priority.
 */
enum vrrp_order_kind { VRRP_ORDER_NONE, VRRP_ORDER_FAIL_OVER, VRRP_ORDER_PRIORITY };

/** The state of a hold, which keeps an instance from preempting (hold.h). Core thread. */
struct vrrp_hold {
    bool held;       /**< The instance has the lowest priority. */
    bool barred;     /**< The instance is held because it is not ready. */
    bool steps_down; /**< The instance is master, and is put through its fault state to give up. */
    /** The hold comes from an earlier agent process, and the instance's state is not known yet. */
    bool inherited;
    bool learning;           /**< The master may have connections that this node does not know. */
    uint64_t learning_since; /**< When learning began. 0 while the instance is not listening yet. */
    int master_priority;     /**< The highest priority that was heard since learning_since, or 0. */
    uint64_t grace_until;    /**< The hold waits for the master's agent until this time. */
};

/** An instance or a group. */
struct vrrp_item {
    bool group;
    bool configured; /**< The item is in the configuration. */
    /** The instance is left out of keepalived.conf, so keepalived does not report on it. */
    bool disabled;
    char name[65];
    char member_of[65]; /**< The sync group of an instance, or "". */
    /** The array offset to the next item in the circular list of a group and its members. */
    int next_in_group;
    char master[46]; /**< The address of the master that was last heard, or "". */
    enum vrrp_state state;
    enum vrrp_state wanted; /**< The target state that keepalived last reported. 0 means unknown. */
    bool placed; /**< keepalived last reported the addresses as being on their interfaces. */
    enum vrrp_reason reason; /**< Why the instance is master. */
    bool reason_due;         /**< `reason` is not known yet. Core thread. */
    int priority;            /**< The effective priority, or -1 if it is unknown. */
    int64_t last_change;     /**< When the state last changed, or 0. */
    int64_t up_since; /**< Since when the item has been backup or master, or 0 if it is neither. */
    uint32_t to_master;       /**< How often the item has become master. */
    int64_t priority_changed; /**< When the priority last changed, or 0. */
    struct order order;       /**< The operator's order that is in force. */
    struct vrrp_hold hold;
    bool filed; /**< The agent has written `filed_as` into the item's tracked file. Core thread. */
    int filed_as;        /**< The number in the tracked file. */
    int64_t order_ended; /**< When an order last ended, or 0. */
    int64_t removed_at;  /**< When another program removed a virtual address. Core thread. */
    char removed[46];    /**< The address that was removed. Core thread. */
    bool told_master;    /**< The last state that the agent has announced is master. Core thread. */
    bool abandoned;      /**< The item was master when keepalived exited. Core thread. */
    bool stripped;       /**< The item has lost addresses while keepalived hung. Core thread. */
    bool deposed;        /**< The item has lost all its addresses, and does not count as master. */
    char fault[384];     /**< Why the item is in the fault state. Core thread. */
    /** The fault may be transient, as after a start or at the end of an order. Core thread. */
    bool fault_may_pass;
    bool due;          /**< The item needs to be judged (observe.c). Core thread. */
    bool unsettled;    /**< The item is judged again each second. Core thread. */
    uint64_t heard_at; /**< When a master was last heard, on the loop's clock. */
    /**
     * The priority of the master that was last heard. Like heard_at and rival, it is for the core
     * thread only.
     */
    int heard_priority;
    char rival[320];      /**< A sentence that describes a second master, or "". */
    uint64_t rival_heard; /**< When a second master was last heard, on the loop's clock, or 0. */
    /** When listener.c first heard a second master, on the loop's clock, or 0. Core thread. */
    uint64_t rival_since;
    /** The value of last_change at the time rival_since. Core thread. */
    int64_t rival_since_change;
    /** The address of the master that was last heard since the order changed, or "". */
    char successor[46];
    bool counted;                  /**< The counters are known. */
    struct vrrp_counters counters; /**< The counters that keepalived last reported. */
    struct vrrp_counters earlier;  /**< The counters of some seconds before. Core thread. */
    /** When keepalived last reported counters, by uv_hrtime(). Core thread. */
    uint64_t counted_at;
};

/** A tracked script, file, process or BFD session, as keepalived last reported it. */
struct vrrp_object {
    enum vrrp_kind kind;
    char name[65];
    /**
     * A script's result, a file's content, the number of processes, or 1 for a BFD session that is
     * up.
     */
    int number;
    bool met; /**< The quorum of tracked processes is met. */
};

/** The states of all instances, groups and tracked objects. */
struct vrrp_states {
    uv_mutex_t lock;
    struct vrrp_item *items; /**< Sorted by name, with groups last. Owned. */
    size_t count, room;
    struct vrrp_object *objects; /**< Owned. */
    size_t object_count, object_room;
    char groups[2][46];    /**< The IPv4 and IPv6 multicast groups. */
    int64_t running_since; /**< 0 if keepalived is not running. */
    /** When keepalived was last asked for counters, by uv_hrtime(). 0 means never. */
    uint64_t asked;
    uint32_t restarts;
};

/**
 * Link each group with its members. Call it with the lock held, after items were added or member_of
 * has changed.
 */
void vrrp_states_link(struct vrrp_states *states);

/**
 * Loop `other` over an item, its sync group, and that group's other members. The item must be in
 * states->items. Core thread.
 */
#define EACH_IN_SYNC_GROUP(item, other)                                                            \
    for (__typeof__ (&*(item))(other) = (item); (other);                                           \
         (other) = (other) + (other)->next_in_group == (item) ? NULL                               \
                                                              : (other) + (other)->next_in_group)

/** The YANG instance path of an instance or group. */
struct vrrp_path {
    char text[128];
};

/** Return the YANG instance path of an item. Any thread. */
struct vrrp_path vrrp_item_path(const struct vrrp_item *item);

/**
 * Find an item by name, and add it if it is missing and `make` is set. Adding an item invalidates
 * pointers to other items. Call it with the lock held, or on the core thread.
 * @return NULL if there is no such item, or if out of memory.
 */
struct vrrp_item *vrrp_states_find(struct vrrp_states *states, bool group, const char *name,
                                   bool make);

/**
 * Apply a notification from keepalived's FIFO.
 * @param[out] before The item's previous state.
 * @return The item if its state has changed, and NULL otherwise.
 */
struct vrrp_item *vrrp_states_take(struct vrrp_states *states, const struct vrrp_notice *notice,
                                   enum vrrp_state *before);

/**
 * Apply an instance's entry in keepalived's dump. `before` and the result are as for
 * vrrp_states_take().
 */
struct vrrp_item *vrrp_states_take_dumped(struct vrrp_states *states,
                                          const struct vrrp_dumped *dumped,
                                          enum vrrp_state *before);

/**
 * Apply the text of keepalived's record (record.h), which describes tracked objects and other
 * masters.
 */
void vrrp_states_take_record(struct vrrp_states *states, const char *text, size_t length);

/**
 * Reset an item to VRRP_INITIALIZE, for example because keepalived has exited.
 * @param[out] before The previous state.
 * @return Whether the state has changed.
 */
bool vrrp_states_reset(struct vrrp_states *states, struct vrrp_item *item, enum vrrp_state *before);

/**
 * Remove the items that are not configured. The caller must first update each item's `configured`.
 */
void vrrp_states_tidy(struct vrrp_states *states);

/** Add an order to the operational state of an instance. Defined in orders.c. Any thread. */
enum outcome vrrp_order_add(const struct order *order, struct lyd_node *node, struct error *err);

/**
 * Add the operational state to the nodes of a read request (see `operational` in backend.h). Any
 * thread.
 */
enum outcome vrrp_states_add(struct vrrp_states *states, const struct state_request *request,
                             struct error *err);

#endif
