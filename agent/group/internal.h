/*
 * The inside of the device group: what its files share. Core thread, where nothing else is said.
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

/** Room for the names of all members, with commas between them. */
#define GROUP_NAMES_SIZE (GROUP_MEMBERS_MAX * (GROUP_NAME_SIZE + 2))

/** So many small probes without a large one show a link that loses large packets. */
#define GROUP_SMALL_PROBES_MAX 6

/** What a member's probes on one link have shown (probes.c). */
struct group_probed_link {
    unsigned silent_ticks;
    unsigned small_in_a_row;
    int mtu;                 /**< The size of its large probes. */
    json_int_t starts[2];    /**< The last two times at which its agent says that it has started. */
    json_int_t earlier_sent; /**< When the earlier of those two agents last sent a probe. */
    unsigned twin_ticks;     /**< Above 0: two agents have sent as this member lately. */
};

/** The node's own part in the probes. */
struct group_probes {
    uint32_t self; /**< The member that all this is for. */
    json_int_t start;
    unsigned ticks;
    int sockets[GROUP_LINKS_MAX];
    size_t socket_count;
};

/** The search for another machine that acts as this member (twin.c). */
struct group_twin {
    uint32_t found_for; /**< The member that has one, until the agent's end; or 0. */
    int64_t asking_ms;  /**< Since when the link is asked, or 0. */
    struct neighbours neighbours;
};

/** What is known of a member while the agent runs; of the node itself, too. */
struct group_peer {
    uint32_t id;
    char name[GROUP_NAME_SIZE];
    bool present;
    bool was_present;    /**< At any time since the agent's start. */
    int64_t since;       /**< Of `present`, in nanoseconds since 1970 UTC. */
    int64_t since_ms;    /**< The same by milliseconds_now(). */
    uint32_t links;      /**< A bit for each link that reaches it. */
    char sync_state[12]; /**< Of group_set_sync_state(); "": nothing was said. */
    char sync_reason[512];
    enum group_duty duty;
    bool stalled;          /**< Of group_set_stalled(). */
    bool passed_over;      /**< Of group_set_passed_over(). */
    bool has_offer;        /**< It has stored the key that is offered. */
    json_t *summary;       /**< The last one (summary.c), or NULL. One reference; never changed. */
    int64_t heard;         /**< When that came, in nanoseconds since 1970 UTC. */
    int64_t heard_ms;      /**< The same by milliseconds_now(). */
    int64_t clock_off_ms;  /**< Since when its summaries show a clock that is off, or 0. */
    int64_t clock_offset;  /**< By how many nanoseconds, once that is certain; else 0. */
    unsigned silent_ticks; /**< Since its last summary. */
    bool other_roster;     /**< Its last probe had other members than this node. */
    struct group_probed_link probed[GROUP_LINKS_MAX];
};

/** The node's own summary (summary.c). */
struct group_summaries {
    json_t *own;  /**< One reference. */
    bool changed; /**< Since it was sent. */
    unsigned unsent_ticks;
    uv_work_t work; /**< Finds the node's status. */
    bool working;
    json_t *judged;     /**< Its result. */
    int64_t judge_ms;   /**< When it may run again. */
    uv_mutex_t judging; /**< Held while it runs; guards `ended`. */
    bool ended;
};

/** An operation that changes the membership. There is one at a time. */
struct group_task {
    bool busy;
    struct backend_call *call; /**< NULL: the node leaves by itself. */
    struct membership next;    /**< What is to be stored, or the roster that is announced. */
    struct program *check;
    struct group_step step;
    bool stepping;
    json_int_t announced;              /**< The message waited for, or 0. */
    int64_t announced_ms;              /**< When that was sent. */
    void (*then)(struct group *group); /**< After the check or the message. */
    void (*stepped)(struct group *group, enum outcome result); /**< After the step. */
};

/** The part. */
struct group {
    struct agent *agent;
    uv_mutex_t lock; /**< Readers on other threads take it; so does who changes the next four. */
    struct membership membership;
    struct group_peer peers[GROUP_MEMBERS_MAX + 1]; /**< By rising id; a node that leaves, too. */
    size_t peer_count;
    bool up;         /**< The node is in the ring. */
    char fault[640]; /**< Why it is not, or "". Likewise under the lock. */

    struct transport *transport;
    uint32_t in_ring[2 * GROUP_MEMBERS_MAX]; /**< Nodes in the ring, also removed ones. */
    size_t in_ring_count;
    struct ring_listener listeners[RING_CHANNELS];
    unsigned timeout_ms;  /**< failure-timeout, or 0. */
    bool unstored;        /**< The membership could not be written yet. */
    bool unreadable;      /**< See group_is_unreadable(). */
    json_int_t serial;    /**< Of the last roster that was sent. */
    int64_t other_key_ms; /**< When a member that is alone tries its other key; 0: not planned. */
    int64_t offered_ms;   /**< When this member last offered a new key. */

    unsigned away_seconds; /**< away-alarm-delay. */
    bool has_met;          /**< Another member has been present since the agent's start. */
    struct group_stability stability;
    struct group_summaries summaries;
    struct group_probes probes;
    struct group_twin twin;
    bool is_copy; /**< The node may be a copy of the member, and stays out of the ring. */

    struct group_tunnel *tunnels; /**< Sessions that are forwarded (tunnel.c). */
    size_t tunnel_count;
    uint32_t last_tunnel;

    struct group_task task;
    void (*run_step)(void *arg, struct group_step *step);
    void *step_arg;
    const struct group_server *server;
    uv_timer_t tick;    /**< Each second, in a group. */
    uv_timer_t restart; /**< Starts the ring anew, or ends it for a node that leaves. */
    unsigned holders;   /**< Handles and work on the loop; the last one frees the part. */
    bool stopping;
};

/* backend.c */

/** A holder is done. */
void group_release(struct group *group);

/* ring.c */

/** Say why the ring is down; logs if that is new. @param reason "": no fault is known. */
void group_set_fault(struct group *group, const char *reason);

/** A peer by its id. Borrowed; NULL: there is none. */
struct group_peer *group_peer(struct group *group, uint32_t id);

/** How many members are present. */
size_t group_present_count(const struct group *group);

/** The names of the members that are away, with commas. @return Whether there is one. */
bool group_away_names(const struct group *group, char names[GROUP_NAMES_SIZE]);

/** A member that is silent for longer has missed a summary. */
#define GROUP_MISSED_TICKS 7

/** How many members are present and not known to hang, this one too. */
size_t group_answering_count(const struct group *group);

/** Whether fewer members answer than a commit needs, so that a removal needs --alone. */
bool group_has_too_few(const struct group *group);

/** Whether the node is removed, and has not finished leaving. */
bool group_is_leaving(const struct group *group);

/** Put another membership in force, without storing it or telling anybody. */
void group_put(struct group *group, const struct membership *membership);

/** Store a membership, and put it in force if that works. */
enum outcome group_store(struct group *group, const struct membership *membership,
                         struct error *err);

/** Put a membership in force, and store it now or as soon as that works. */
void group_keep(struct group *group, const struct membership *membership);

/** Tell the listeners who is present. */
void group_notify_listeners(struct group *group);

/** Start the ring, unless it runs. */
void group_start_ring(struct group *group);

/** End the ring, and tell the listeners. */
void group_end_ring(struct group *group);

/** End the ring in a moment, when its last messages have arrived, and start it anew. */
void group_restart_ring(struct group *group);

/** Send a JSON message. @param message Taken; NULL is a failure. @return As group_send(). */
bool group_send_json(struct group *group, enum ring_channel channel, json_t *message);

/* exchange.c */

/** Listen to RING_MEMBERS. */
void group_exchange_open(struct group *group);

/** Have all present members merge the task's roster, at one place in the ring's order. */
void group_announce(struct group *group, void (*then)(struct group *group));

/** Give up waiting for a ring that delivers nothing. Each second. */
void group_exchange_tick(struct group *group);

/** Take the roster of a member that is outside the ring. */
void group_take_roster(struct group *group, uint32_t sender, const struct roster *roster);

/* corosync_conf.c */

/** The failure-timeout in use. */
unsigned group_token_ms(const struct group *group);

/* datagram.c */

/** An address with a port. */
union group_endpoint {
    struct sockaddr any;
    struct sockaddr_in narrow;
    struct sockaddr_in6 wide;
};

/** Make one of a numeric address. @return false: it is none. */
bool group_read_endpoint(const char *address, int port, union group_endpoint *endpoint);

/* probes.c */

/** Send the probes that are due, and read those that have come. Each second. */
void group_probes_tick(struct group *group);

/** Take the text of another member's probe, whose HMAC is right. */
void group_take_probe(struct group *group, uint32_t sender, size_t link, const char *text,
                      size_t size);

/** Close the sockets. */
void group_probes_close(struct group *group);

/* identity.c */

/** Whether the node is the member, and no copy of it. Sets is_copy and the ring's fault. */
bool group_check_identity(struct group *group);

/* twin.c */

/** Whether another machine is known to act as this member. */
bool group_has_twin(const struct group *group);

/** Look for one on the link of an own address. @return Whether the answer is still to come. */
bool group_ask_for_twin(struct group *group, const char *address);

/** Close the sockets of that search. */
void group_stop_asking(struct group *group);

/* key_change.c */

/** Offer a new key if one is due, and forget the old one when all have the new. */
void group_key_review(struct group *group);

/** Take a message about the key. */
void group_key_message(struct group *group, uint32_t sender, json_t *message);

/** Have a member that is alone during a change of the key try the other key. Each second. */
void group_key_tick(struct group *group);

/* summary.c */

/** The keys of a summary, by enum group_role. */
extern const char *const group_role_keys[];

/** Listen to RING_SUMMARY. @return false for want of memory. */
bool group_summaries_open(struct group *group);

/** Free all summaries, at the end. */
void group_summaries_free(struct group *group);

/** Find out how the node is, and tell the others what is due. Each second. */
void group_summaries_tick(struct group *group);

/** A member's summary. Borrowed; NULL: there is none, or it is too old to be believed. */
json_t *group_summary_of(const struct group_peer *peer);

/** An object whose keys name what a member holds a role for. Borrowed; NULL: it is not known. */
json_t *group_roles(const struct group_peer *peer, enum group_role role);

/* observe.c */

/** Judge the group, and publish that. Each second, and after each change of a member. */
void group_observe(struct group *group);

/**
 * The addresses of virtual servers with bind-address that this node has on shared links. Any
 * thread.
 * @return An object with them as its keys, with one reference; NULL for want of memory.
 */
json_t *group_bound_addresses(const struct schema *schema, const struct snapshot *running);

/** Note by how many nanoseconds the time in a member's summary was ahead of this node's. */
void group_note_clock(struct group_peer *peer, int64_t offset, int64_t now_ms);

/* tunnel.c */

/** Listen to RING_FORWARD. */
void group_tunnels_open(struct group *group);

/** Close all tunnels, at the end. */
void group_tunnels_close(struct group *group);

/* task.c */

/** Begin a task, with `next` as the membership is. @return false: refused, the call has ended. */
bool group_task_begin(struct group *group, struct backend_call *call);

/** Where the task's error belongs. */
struct error *group_task_error(struct group *group);

/** Go on if the ring of the task's next membership could start here; else end the task. */
void group_task_check(struct group *group, void (*then)(struct group *group));

/** Run a step; its other members are filled before. An error becomes the task's. */
void group_task_step(struct group *group, enum group_step_kind kind, const char *name,
                     void (*stepped)(struct group *group, enum outcome result));

/** End the task and its call; the steps' lines become the output `line`. */
void group_task_end(struct group *group, enum outcome outcome);

/** Add a leaf to the output of the task's call. */
enum outcome group_task_output(struct group *group, const char *name, const char *value);

/* invite.c, join.c, leave.c: the rpcs. */

void group_invite(struct backend *backend, struct backend_call *call);
void group_join(struct backend *backend, struct backend_call *call);
void group_enter(struct backend *backend, struct backend_call *call);
void group_leave(struct backend *backend, struct backend_call *call);
void group_remove_member(struct backend *backend, struct backend_call *call);

/** The place of the invitation with a password. Any thread, lock held. @return -1: none. */
int group_find_invitation(const struct membership *membership, const char *password);

/** Refuse unless the group can take another member now. */
enum outcome group_check_room(const struct group *group, struct error *err);

/** Take a call's leaf-list `address` as a member's. @param[out] count How many. */
enum outcome group_read_addresses(struct backend_call *call, struct roster_member *member,
                                  size_t *count);

/** Give a member an id that the roster has never had. */
enum outcome group_choose_id(const struct roster *roster, struct roster_member *member,
                             struct error *err);

/** Finish leaving, if the node is removed and no task runs. */
void group_finish_leaving(struct group *group);

/* own_address.c */

/** The node's main address: the first one of the interface with the default route, or of any. */
bool group_own_address(char address[GROUP_ADDRESS_SIZE]);

/** Enter each address at which neighbours reach the node into an object, with a name as value. */
void group_add_own_addresses(json_t *owners, const char *name);

/* state.c */

/** The operational() of the part. Any thread. */
enum outcome group_operational(struct backend *backend, const struct state_request *request,
                               struct error *err);

#endif
