/*
 * The states of VRRP instances and sync groups as keepalived last reported them, and the operators'
 * orders on them, such as a fail-over.
 *
 * Only the core thread writes this data. Other threads read it under the lock.
 */
#ifndef NORIA_VRRP_STATES_H
#define NORIA_VRRP_STATES_H

#include <stdint.h>
#include <uv.h>

#include "agent/core/backend.h"
#include "agent/node/addresses.h"
#include "agent/orders/orders.h"
#include "backends/vrrp/keepalived/dump.h"
#include "backends/vrrp/keepalived/record.h"
#include "base/ip_address.h"

/**
 * The kinds of orders (temporary overrides) that an operator can give for an instance. For
 * VRRP_ORDER_PRIORITY, the `value` of struct order is the priority.
 */
enum vrrp_order_kind { VRRP_ORDER_NONE, VRRP_ORDER_FAIL_OVER, VRRP_ORDER_PRIORITY };

/**
 * An instance is isolated from its start, or from the loss of its link, until it hears a peer. A
 * switch port has a carrier long before it forwards, so silence does not show that there is no
 * master. {0} is not isolated. Core thread.
 */
struct vrrp_isolation {
    bool active;
    bool lost_link;      /**< It has begun with the loss of the link. */
    bool was_master;     /**< The instance was master until then. */
    uint64_t since;      /**< When the instance began to listen, or 0. */
    uint64_t link_since; /**< When the link was first seen to work, or 0. */
};

/**
 * The state of an instance's hold: the agent gives the instance the lowest priority, so that it
 * does not preempt (hold.h). Core thread.
 */
struct vrrp_hold {
    bool held;   /**< The instance has the lowest priority. */
    bool barred; /**< The instance is held because this node is not ready to serve it. */
    /** The master is forced into the fault state, so that it gives up its addresses. */
    bool steps_down;
    /** The hold comes from an earlier agent process, and the instance's state is not known yet. */
    bool inherited;
    bool learning; /**< The master may have IPVS connections that this node has not received yet. */
    bool has_part; /**< The master could send only a part of them. */
    bool is_behind; /**< The master's datagrams are lost, and no copy has made up for that. */
    /** When the instance began to receive the master's connections, or 0 if it has not begun. */
    uint64_t learning_since;
    /** The highest priority advertised by a master since `learning_since`, or 0. */
    int master_priority;
    /** The node has met no other member since keepalived's start, and may lack their commits. */
    bool stranger;
    int stranger_heard; /**< The highest priority that a master has advertised meanwhile, or 0. */
    /** Until this time, the hold continues in case the agent on the master is only restarting. */
    uint64_t grace_until;
    struct vrrp_isolation isolation;
    /** The held instance may have clients, so it gets the priority 2 and wins against others. */
    bool outranks;
};

/** The settings that each look at all instances needs. A search of their entries is far slower. */
struct vrrp_settings {
    int priority;
    bool preempts, tracks_readiness;
    bool has_header;     /**< Its advertisements have an authentication header. */
    bool tracks;         /**< It tracks any object. */
    bool tracks_program; /**< It tracks a script or a process. */
    uint64_t preempt_ms, interval_ms;
    int64_t down_ms; /**< From vrrp_down_ms(). */
};

/** The state of one VRRP instance or sync group. */
struct vrrp_item {
    bool group;
    bool configured; /**< The item is in the configuration. */
    /** The instance is left out of keepalived.conf, so keepalived does not report on it. */
    bool disabled;
    char name[65];
    /** Its entry in vrrp->running, or NULL while a commit removes it. Borrowed. Core thread. */
    const struct lyd_node *node;
    struct vrrp_settings settings; /**< From `node`. Core thread. */
    bool notifies;      /**< A command or FIFO learns that it or a member is master. Core thread. */
    char member_of[65]; /**< The sync group of an instance, or "". */
    /**
     * The offset in the item array from this item to the next one of its sync group. The group and
     * its members form a circular list.
     */
    int next_in_group;
    int to_group;    /**< The offset from an instance to its sync group, or 0. */
    char master[46]; /**< The address of the master that was last heard, or "". */
    enum vrrp_state state;
    enum vrrp_state wanted; /**< The target state that keepalived last reported. 0 means unknown. */
    bool placed; /**< keepalived's last report says that the addresses are on their interfaces. */
    enum vrrp_reason reason; /**< Why the instance is master. */
    bool recalled;           /**< Another member undoes its move, and wants it back. Core thread. */
    bool reason_due;         /**< `reason` is still to be determined. Core thread. */
    int priority;            /**< The effective priority, or -1 if it is unknown. */
    int64_t last_change;     /**< When the state last changed, or 0. */
    int64_t up_since; /**< Since when the item has been backup or master, or 0 if it is neither. */
    uint32_t to_master;       /**< How often the item has become master. */
    int64_t priority_changed; /**< When the priority last changed, or 0. */
    struct order order;       /**< The operator's order that is in force, such as a fail-over. */
    struct vrrp_hold hold;
    /**
     * The agent has written `filed_as` into the file that keepalived tracks for this item. Core
     * thread.
     */
    bool filed;
    int filed_as; /**< The priority adjustment that the agent has written into the tracked file. */
    int64_t order_ended; /**< When an operator's order last ended, or 0. */
    int64_t removed_at;  /**< When another program removed a virtual address. Core thread. */
    char removed[46];    /**< The address that was removed. Core thread. */
    bool told_master;    /**< The last state that the agent has announced is master. Core thread. */
    bool abandoned;      /**< The item was master when keepalived exited. Core thread. */
    /**
     * Since when the node serves by copies of the addresses, in a planned move (leftovers.c). It is
     * a time on the loop's clock, or 0. Core thread.
     */
    uint64_t kept_since;
    /** The agent has removed addresses of the item while keepalived hung. Core thread. */
    bool stripped;
    /**
     * The item has lost all its addresses, so it does not count as master, whatever keepalived
     * reports.
     */
    bool deposed;
    char fault[384]; /**< Why the item is in the fault state. Core thread. */
    /**
     * The fault may be transient, as after a start or at the end of an operator's order. Core
     * thread.
     */
    bool fault_may_pass;
    bool fail_over_ended; /**< `fault` is to be found anew, with `due`. Core thread. */
    /**
     * For a sync group: when a search of all members last found no cause of a fault, on the loop's
     * clock, and vrrp->answered at that time. Core thread.
     */
    uint64_t searched_at;
    int64_t searched_answer;
    bool link_failed; /**< The fault is an interface's, so no master may be heard. Core thread. */
    uint64_t overheard_at; /**< Like `heard_at`, but also set in the fault state. Core thread. */
    /* For moves.c, on the core thread. The times are those of milliseconds_now(), or 0. */
    int64_t proven_at;    /**< When another master was last heard, also from behind a router. */
    int64_t whole_at;     /**< The same, for a master that has all addresses of the instance. */
    int64_t changed_at;   /**< When the state or the order last changed. */
    int64_t link_lost_at; /**< When a move last saw the interface without a carrier. */
    bool cut_off;         /**< The last result of vrrp_is_cut_off(). */
    /* For interfaces.c. */
    struct ip_address source; /**< The address that a unicast instance last sent from, or {0}. */
    bool lacks_source;        /**< The node lacks the address to which the peers send. */
    bool keeps_source;        /**< At the last look, the instance was the only master. */
    /* For watch.c, on the core thread. */
    int64_t quiet_since;    /**< Since when the dumps show a backup that receives nothing. */
    unsigned overdue_dumps; /**< How many of them came after it should have taken over. */
    /* For probes.c, on the core thread. */
    bool doubts_link;         /**< A move asks the next round whether the link works. */
    int64_t link_works_since; /**< Since when a neighbour has answered each round, or 0. */
    int contests;             /**< The value of STANDING_CONTESTED. */
    int client_packets;       /**< STANDING_CLIENT_PACKETS at the last round. */
    bool has_reclaimed;       /**< The log has told of the present contest. */
    /** A tracked object had failed at the last evaluation; such an object has no weight. */
    bool has_tracked_failure, has_tracked_fault;
    unsigned sight;    /**< The last mask of enum sight. Core thread. */
    bool due;          /**< The item's health must be evaluated again (observe.c). Core thread. */
    bool unsettled;    /**< The item's health is evaluated again each second. Core thread. */
    uint64_t heard_at; /**< When a master was last heard, on the loop's clock. */
    /**
     * The priority of the master that was last heard. Only the core thread may use this field,
     * `heard_at` and `rival`.
     */
    int heard_priority;
    bool master_silent;   /**< The value of STANDING_MASTER_SILENT. Core thread. */
    bool doubled;         /**< This node and another member are both master. Core thread. */
    char rival[320];      /**< A sentence that describes a second master, or "". */
    uint64_t rival_heard; /**< When a second master was last heard, on the loop's clock, or 0. */
    /** A second master that is not heard after this time has given way at once. Core thread. */
    uint64_t rival_brief_until;
    /** When listener.c first heard a second master, on the loop's clock, or 0. Core thread. */
    uint64_t rival_since;
    /** Without another advertisement until this time, `rival_since` ends. Core thread. */
    uint64_t rival_expires;
    /** The value that `last_change` had when `rival_since` was set. Core thread. */
    int64_t rival_since_change;
    /**
     * The address of the master that was last heard since an operator's order on the item changed,
     * or "".
     */
    char successor[46];
    bool notified; /**< The FIFO has changed `state` since the last dump. Core thread. */
    bool counted;  /**< The counters are known. */
    struct vrrp_counters counters; /**< The counters that keepalived last reported. */
    /** The counters as they were some seconds earlier. Core thread. */
    struct vrrp_counters earlier;
    /** When keepalived last reported counters, by uv_hrtime(). Core thread. */
    uint64_t counted_at;
};

/** A tracked script, file, process or BFD session, as keepalived last reported it. */
struct vrrp_object {
    enum vrrp_kind kind;
    char name[65];
    /**
     * The object's current value: a script's result, a file's content, the number of processes, or
     * 1 for a BFD session that is up.
     */
    int number;
    bool met;     /**< The quorum of tracked processes is met. */
    bool untried; /**< The first run of a script has not ended yet. */
};

/** The states of all instances, groups and tracked objects. */
struct vrrp_states {
    uv_mutex_t lock;
    struct vrrp_item *items; /**< Sorted by name, with groups last. Owned. */
    size_t count, room;
    struct vrrp_object *objects; /**< Sorted by kind and name. Owned. */
    size_t object_count, object_room;
    char groups[2][46];    /**< The IPv4 and IPv6 multicast groups. */
    int64_t running_since; /**< 0 if keepalived is not running. */
    /** When keepalived was last asked for counters, by uv_hrtime(). 0 means never. */
    uint64_t asked;
    uint32_t restarts;
    /** The node's addresses, for all requests of a read. Readers write them, under the lock. */
    struct node_addresses links;
    uint64_t links_since; /**< `links` is no older than this time of uv_hrtime(). */
};

/**
 * Link each group with its members. Call it with the lock held, after items were added or member_of
 * has changed.
 */
void vrrp_states_link(struct vrrp_states *states);

/**
 * Iterate over an item, its sync group, and that group's other members, with `other` as the loop
 * variable. The item must be in `states->items`. Core thread.
 */
#define EACH_IN_SYNC_GROUP(item, other)                                                            \
    for (typeof (&*(item))(other) = (item); (other);                                               \
         (other) = (other) + (other)->next_in_group == (item) ? NULL                               \
                                                              : (other) + (other)->next_in_group)

/**
 * Return whether keepalived calls an instance backup, but neither receives advertisements for it
 * nor lets it take over. Such a backup proves no master, and is no standby. Core thread.
 */
bool vrrp_is_stuck(const struct vrrp_item *item);

/** Return the configuration of an item's sync group, or of a group itself, or NULL. Core thread. */
const struct lyd_node *vrrp_sync_group_node(const struct vrrp_item *item);

/** The YANG instance path of an instance or group. */
struct vrrp_path {
    char text[128];
};

/** Return the YANG instance path of an item. Any thread. */
struct vrrp_path vrrp_item_path(const struct vrrp_item *item);

/**
 * Find an item by name, and add it if it is missing and `make` is set. Adding an item invalidates
 * pointers to other items. Call it with the lock held, or on the core thread.
 * @return NULL if there is no such item and `make` is not set.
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
 * Update an instance from its entry in keepalived's JSON dump.
 * @param[out] before The instance's previous state.
 * @return The instance if its state has changed, and NULL otherwise.
 */
struct vrrp_item *vrrp_states_take_dumped(struct vrrp_states *states,
                                          const struct vrrp_dumped *dumped,
                                          enum vrrp_state *before);

/**
 * Update the states from the text of keepalived.data (record.h), which describes tracked objects
 * and other masters.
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

/**
 * Add an operator's order, such as a fail-over, to the operational state of an instance. Defined in
 * orders.c. Any thread.
 */
void vrrp_order_add(const struct order *order, struct lyd_node *node);

/**
 * Add the operational state to the nodes of a read request (see `operational` in backend.h). Any
 * thread.
 */
void vrrp_states_add(struct vrrp_states *states, const struct state_request *request);

#endif
