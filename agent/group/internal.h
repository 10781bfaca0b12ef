/*
 * Private definitions that the source files of the device group share. All are for the core thread,
 * unless their comment says otherwise.
 */
#ifndef NORIA_GROUP_INTERNAL_H
#define NORIA_GROUP_INTERNAL_H

#include <jansson.h>

#include "agent/core/agent.h"
#include "agent/group/group.h"
#include "agent/group/membership.h"
#include "agent/group/stability.h"
#include "agent/group/transport.h"
#include "agent/node/neighbours.h"

#define GROUP_MODULE "noria-device-group"
#define GROUP_PATH "/" GROUP_MODULE ":device-group"
#define GROUP_SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

#define GROUP_SECOND INT64_C(1000000000)

/** The buffer size for a comma-separated list of all members' names. */
#define GROUP_NAMES_SIZE (GROUP_MEMBERS_MAX * (GROUP_NAME_SIZE + 2))

/** If this many small probes arrive without a large probe, the link is losing large packets. */
#define GROUP_SMALL_PROBES_MAX 6

/** What a member's probes on one link have shown (probes.c). */
struct group_probed_link {
    unsigned silent_ticks;
    unsigned small_in_a_row;
    int mtu; /**< The size of the member's large probes. */
    /** The last two different agent start times that the member's probes have reported. */
    json_int_t starts[2];
    json_int_t earlier_sent; /**< When the agent with the earlier start time last sent a probe. */
    unsigned twin_ticks;     /**< Above 0 if two agents have recently sent probes as this member. */
};

/** This node's state for sending and receiving probe datagrams. */
struct group_probes {
    uint32_t self; /**< The member id that this state was set up for. */
    json_int_t start;
    unsigned ticks;
    int sockets[GROUP_LINKS_MAX];
    size_t socket_count;
};

/** The search for a twin: another machine that acts as this member (twin.c). */
struct group_twin {
    /** Id of the member for which a twin was found, or 0. It stays set until the agent exits. */
    uint32_t found_for;
    /** When the ARP or neighbour discovery queries began, or 0 if none are running. */
    int64_t asking_ms;
    struct neighbours neighbours;
};

/** The run-time state of one member, which can be this node itself. */
struct group_peer {
    uint32_t id;
    char name[GROUP_NAME_SIZE];
    bool present;
    bool was_present;    /**< The member has been present at some time since the agent started. */
    int64_t since;       /**< When `present` last changed, in nanoseconds since 1970 UTC. */
    int64_t since_ms;    /**< `since` on the clock of milliseconds_now(). */
    uint32_t links;      /**< A bit for each link that reaches the member. */
    char sync_state[12]; /**< Set by group_set_sync_state(); "" before its first call. */
    char sync_reason[512];
    enum group_duty duty;
    bool stalled;     /**< Set by group_set_stalled(). */
    bool passed_over; /**< Set by group_set_passed_over(). */
    bool has_offer;   /**< The member has stored the new ring key that is being offered. */
    /** The member's latest status summary (summary.c), or NULL. Immutable; holds one reference. */
    json_t *summary;
    int64_t heard;        /**< When the summary arrived, in nanoseconds since 1970 UTC. */
    int64_t heard_ms;     /**< `heard` on the clock of milliseconds_now(). */
    int64_t clock_off_ms; /**< Since when the member's summaries have shown a wrong clock, or 0. */
    /** The member's clock offset in nanoseconds, once it has persisted; otherwise 0. */
    int64_t clock_offset;
    unsigned silent_ticks; /**< Ticks since the member's last summary. */
    /** The member's last probe listed different members than this node's roster. */
    bool other_roster;
    struct group_probed_link probed[GROUP_LINKS_MAX];
};

/** The status summary that this node sends to the other members (summary.c). */
struct group_summaries {
    json_t *own;  /**< The current summary; holds one reference. */
    bool changed; /**< The summary has changed since it was last sent. */
    unsigned unsent_ticks;
    uv_work_t work; /**< Computes the node's status on a helper thread. */
    bool working;
    json_t *judged;     /**< The result of `work`. */
    int64_t judge_ms;   /**< The earliest time at which `work` may run again. */
    uv_mutex_t judging; /**< Held while `work` runs; protects `ended`. */
    bool ended;
};

/** An operation that changes the membership. Only one runs at a time. */
struct group_task {
    bool busy;
    struct backend_call *call; /**< NULL if the node leaves without an rpc. */
    struct membership next; /**< The membership to be stored, or whose roster is being announced. */
    struct program *check;
    struct group_step step;
    bool stepping;
    /** The serial number of the roster message that the task waits for, or 0. */
    json_int_t announced;
    int64_t announced_ms; /**< When the roster message was sent. */
    /** Called after the check, or when the roster message has come back. */
    void (*then)(struct group *group);
    void (*stepped)(struct group *group, enum outcome result); /**< Called when `step` has ended. */
};

/** The state of the device group on this node. */
struct group {
    struct agent *agent;
    /** The core thread holds it to change the next four members, and other threads to read them. */
    uv_mutex_t lock;
    struct membership membership;
    /** In ascending order of id. Includes this node while it is leaving. */
    struct group_peer peers[GROUP_MEMBERS_MAX + 1];
    size_t peer_count;
    bool up;         /**< The node is in the ring. */
    char fault[640]; /**< Why the node is not in the ring, or "". Also protected by `lock`. */

    struct transport *transport;
    /** The ids of the nodes in the ring, including removed members. */
    uint32_t in_ring[2 * GROUP_MEMBERS_MAX];
    size_t in_ring_count;
    struct ring_listener listeners[RING_CHANNELS];
    unsigned timeout_ms; /**< The setting failure-timeout, or 0 if it is not set. */
    bool unstored;       /**< The membership could not be written yet. */
    bool unreadable;     /**< See group_is_unreadable(). */
    json_int_t serial;   /**< The serial number of the last roster that was sent. */
    /**
     * During a key change, when this member, if alone, will try its other key; 0 if that is not
     * planned.
     */
    int64_t other_key_ms;
    int64_t offered_ms; /**< When this member last offered a new key. */

    unsigned away_seconds; /**< The setting away-alarm-delay. */
    bool has_met;          /**< Another member has been present since the agent's start. */
    struct group_stability stability;
    struct group_summaries summaries;
    struct group_probes probes;
    struct group_twin twin;
    bool is_copy; /**< The node may be a clone of the real member, so it stays out of the ring. */

    struct group_tunnel *tunnels; /**< The forwarded NETCONF sessions (tunnel.c). */
    size_t tunnel_count;
    uint32_t last_tunnel;

    struct group_task task;
    void (*run_step)(void *arg, struct group_step *step);
    void *step_arg;
    const struct group_server *server;
    uv_timer_t tick;    /**< Fires every second while the node is in a group. */
    uv_timer_t restart; /**< Restarts the ring, or stops it if the node is leaving. */
    /**
     * Reference count of handles and work requests on the loop. The last release frees this struct.
     */
    unsigned holders;
    bool stopping;
};

/* backend.c */

/** Release one reference in group->holders. The last release frees the group. */
void group_release(struct group *group);

/* ring.c */

/**
 * Record why the ring is down, and log the reason if it is new. @param reason "" if no fault is
 * known.
 */
void group_set_fault(struct group *group, const char *reason);

/** Return the peer with the given id, borrowed, or NULL if there is none. */
struct group_peer *group_peer(struct group *group, uint32_t id);

/** How many members are present. */
size_t group_present_count(const struct group *group);

/**
 * Write the names of the absent members, separated by commas. @return true if any member is absent.
 */
bool group_away_names(const struct group *group, char names[GROUP_NAMES_SIZE]);

/** A member that is silent for more ticks than this has missed a summary. */
#define GROUP_MISSED_TICKS 7

/** Return how many members, including this node, are present and not known to hang. */
size_t group_answering_count(const struct group *group);

/**
 * Whether fewer members answer than a commit needs. Removing a member then requires the option
 * --alone.
 */
bool group_has_too_few(const struct group *group);

/** Whether this node has been removed from the group, but has not finished leaving. */
bool group_is_leaving(const struct group *group);

/** Make a membership the current one, without storing it or notifying anybody. */
void group_put(struct group *group, const struct membership *membership);

/** Store a membership, and make it the current one if that succeeds. */
enum outcome group_store(struct group *group, const struct membership *membership,
                         struct error *err);

/** Make a membership the current one at once. Store it now, and retry later if that fails. */
void group_keep(struct group *group, const struct membership *membership);

/** Notify the ring's listeners of which members are present. */
void group_notify_listeners(struct group *group);

/** Start the ring, unless it is already running. */
void group_start_ring(struct group *group);

/** Stop the ring, and notify its listeners. */
void group_end_ring(struct group *group);

/** Restart the ring after a short delay, which lets its last messages arrive. */
void group_restart_ring(struct group *group);

/**
 * Send a JSON message over the ring.
 * @param message The function takes ownership. NULL makes the call fail.
 * @return See group_send().
 */
bool group_send_json(struct group *group, enum ring_channel channel, json_t *message);

/* exchange.c */

/** Listen to RING_MEMBERS. */
void group_exchange_open(struct group *group);

/**
 * Send the task's roster over the ring, so that all present members merge it at the same point in
 * the message order. Call `then` afterwards.
 */
void group_announce(struct group *group, void (*then)(struct group *group));

/** Time out a roster announcement that the ring does not deliver. Call it every second. */
void group_exchange_tick(struct group *group);

/** Handle a roster received from a member that is outside the ring. */
void group_take_roster(struct group *group, uint32_t sender, const struct roster *roster);

/* corosync_conf.c */

/**
 * Return corosync's token timeout: the setting failure-timeout, or else the default for the group's
 * size.
 */
unsigned group_token_ms(const struct group *group);

/* datagram.c */

/** An address with a port. */
union group_endpoint {
    struct sockaddr any;
    struct sockaddr_in narrow;
    struct sockaddr_in6 wide;
};

/**
 * Convert a numeric IP address and a port to an endpoint. @return false if the text is not an
 * address.
 */
bool group_read_endpoint(const char *address, int port, union group_endpoint *endpoint);

/* probes.c */

/** Send the probes that are due, and read those that have arrived. Call it every second. */
void group_probes_tick(struct group *group);

/** Handle the text of another member's probe, after its HMAC has been verified. */
void group_take_probe(struct group *group, uint32_t sender, size_t link, const char *text,
                      size_t size);

/** Close the probes' sockets. */
void group_probes_close(struct group *group);

/* identity.c */

/**
 * Check that this node is the real member and not a clone of it. Sets group->is_copy and
 * group->fault.
 */
bool group_check_identity(struct group *group);

/* twin.c */

/** Return whether this member is known to have a twin: another machine that acts as this member. */
bool group_has_twin(const struct group *group);

/**
 * Search for a twin by ARP or neighbour discovery for one of this node's own addresses.
 * @return true while the search still waits for a reply.
 */
bool group_ask_for_twin(struct group *group, const char *address);

/** Close the sockets that group_ask_for_twin() has opened. */
void group_stop_asking(struct group *group);

/* key_change.c */

/**
 * Offer a new ring key if one is due, and discard the old key once all members have the new one.
 */
void group_key_review(struct group *group);

/** Handle a ring message about a change of the key. */
void group_key_message(struct group *group, uint32_t sender, json_t *message);

/** If this member is alone during a key change, try the other key. Call it every second. */
void group_key_tick(struct group *group);

/* summary.c */

/** The JSON keys under which a summary lists each role, indexed by enum group_role. */
extern const char *const group_role_keys[];

/** Start listening to the channel RING_SUMMARY. @return false if out of memory. */
bool group_summaries_open(struct group *group);

/** Free all summaries at shutdown. */
void group_summaries_free(struct group *group);

/**
 * Update this node's status summary, and send it to the other members if that is due. Call it every
 * second.
 */
void group_summaries_tick(struct group *group);

/**
 * Return a member's latest summary, borrowed, or NULL if there is none or it is too old to trust.
 */
json_t *group_summary_of(const struct group_peer *peer);

/**
 * Return a JSON object whose keys are the names for which a member holds a role. Borrowed; NULL if
 * this is not known.
 */
json_t *group_roles(const struct group_peer *peer, enum group_role role);

/* observe.c */

/**
 * Judge the group's health, and publish the judgement. Call it every second, and after each change
 * of a member.
 */
void group_observe(struct group *group);

/**
 * Find the addresses of virtual servers with bind-address that this node holds on shared links. Any
 * thread.
 * @return A new JSON object with the addresses as its keys, or NULL if out of memory.
 */
json_t *group_bound_addresses(const struct schema *schema, const struct snapshot *running);

/** Note by how many nanoseconds the time in a member's summary was ahead of this node's. */
void group_note_clock(struct group_peer *peer, int64_t offset, int64_t now_ms);

/* tunnel.c */

/** Listen to RING_FORWARD. */
void group_tunnels_open(struct group *group);

/** Close all tunnels at shutdown. */
void group_tunnels_close(struct group *group);

/* task.c */

/**
 * Begin a task, and set task.next to the current membership. @return false if the task is refused;
 * the call has then been ended.
 */
bool group_task_begin(struct group *group, struct backend_call *call);

/** Return the struct in which the current task's error must be stored. */
struct error *group_task_error(struct group *group);

/**
 * Check that the ring of task.next could start on this node. If so, call `then`; otherwise end the
 * task.
 */
void group_task_check(struct group *group, void (*then)(struct group *group));

/**
 * Run task.step, and call `stepped` when it has ended. Set the step's other members first. An error
 * of the step becomes the task's error.
 */
void group_task_step(struct group *group, enum group_step_kind kind, const char *name,
                     void (*stepped)(struct group *group, enum outcome result));

/**
 * End the task and its rpc call. The lines that the steps have written become the rpc's output
 * `line`.
 */
void group_task_end(struct group *group, enum outcome outcome);

/** Add a leaf to the output of the task's call. */
enum outcome group_task_output(struct group *group, const char *name, const char *value);

/* invite.c, join.c, leave.c: the rpcs. */

void group_invite(struct backend *backend, struct backend_call *call);
void group_join(struct backend *backend, struct backend_call *call);
void group_enter(struct backend *backend, struct backend_call *call);
void group_leave(struct backend *backend, struct backend_call *call);
void group_remove_member(struct backend *backend, struct backend_call *call);

/**
 * Return the index of the invitation with the given password, or -1 if there is none. Any thread,
 * with the group's lock held.
 */
int group_find_invitation(const struct membership *membership, const char *password);

/** Refuse unless the group can take another member now. */
enum outcome group_check_room(const struct group *group, struct error *err);

/**
 * Copy the leaf-list `address` from a call's input into a member's addresses. @param[out] count The
 * number of addresses.
 */
enum outcome group_read_addresses(struct backend_call *call, struct roster_member *member,
                                  size_t *count);

/** Give a member an id that the roster has never had. */
enum outcome group_choose_id(const struct roster *roster, struct roster_member *member,
                             struct error *err);

/** Finish leaving the group, if this node has been removed and no task is running. */
void group_finish_leaving(struct group *group);

/* own_address.c */

/**
 * Find the node's main address: the first address of the interface with the default route, or else
 * of any interface.
 */
bool group_own_address(char address[GROUP_ADDRESS_SIZE]);

/**
 * Add each address at which neighbours can reach this node to a JSON object, as a key whose value
 * is `name`.
 */
void group_add_own_addresses(json_t *owners, const char *name);

/* state.c */

/** The group's backend_ops.operational callback. Any thread. */
enum outcome group_operational(struct backend *backend, const struct state_request *request,
                               struct error *err);

#endif
