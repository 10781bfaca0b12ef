/*
 * The device group: its members, and the steps by which a node joins or leaves.
 *
 * agent->group is set from the start of group_backend until its stop, even on a node that is in no
 * group. All functions are for the core thread, unless their comment says otherwise.
 */
#ifndef NORIA_GROUP_GROUP_H
#define NORIA_GROUP_GROUP_H

#include "agent/core/backend.h"
#include "agent/group/ring.h"
#include "agent/group/roster.h"
#include "base/log.h"
#include "base/text.h"

/**
 * The built-in backend that manages the device group's members and its corosync ring
 * (agent/parts.c).
 */
extern const struct backend_ops group_backend;

/** The log area "group". */
extern struct log_area log_area_group;
#define AREA_GROUP (&log_area_group)

/** The subfolder of the state folder that holds the group's files. It exists only in a group. */
#define GROUP_FOLDER "group"

/** A member. */
struct group_member {
    uint32_t id; /**< Never 0, and never reused. */
    char name[GROUP_NAME_SIZE];
    bool present; /**< The member is in the corosync ring at present. Always true for this node. */
};

/**
 * Get all members, in ascending order of id. Any thread.
 * @return The number of members, or 0 if the node is in no group.
 */
size_t group_members(const struct group *group, struct group_member members[GROUP_MEMBERS_MAX]);

/**
 * Read from the state folder the name under which this node joined its device group. This also
 * works before the agent starts.
 * @return false if the node is not a member.
 */
bool group_stored_name(const char *state_dir, char name[GROUP_NAME_SIZE]);

/**
 * A setting that would make 'member' use an address that belongs to another member, 'owner'. The
 * pointers are valid only during the callback.
 */
struct group_foreign_address {
    const struct lyd_node *leaf;
    const char *owner, *member;
    /**
     * The address that `member` has on the same corosync link as the offending address. NULL if the
     * offending address is not that of a link.
     */
    const char *instead;
};

/**
 * Call a function for each setting that would make this node use another member's address. Use it
 * while this node is joining a group (GROUP_ENTER).
 * @param for_all Also report such settings for the other members.
 * @return FAILED if out of memory.
 */
enum outcome
group_find_foreign_addresses(const struct group *group, const struct snapshot *snapshot,
                             bool for_all,
                             void (*found)(void *arg, const struct group_foreign_address *foreign),
                             void *arg, struct error *err);

/** Refuse a change that makes a member use another member's address. @param group May be NULL. */
enum outcome group_check_own_settings(const struct group *group, const struct change_set *changes,
                                      struct error *err);

/**
 * A member counts as hung when its last periodic status message is this many seconds old. It has
 * then missed four messages.
 */
#define GROUP_SILENT_SECONDS 20

/** Whether a member is still in the corosync ring, but its agent has stopped answering. */
bool group_member_hangs(struct group *group, uint32_t member);

/**
 * Record whether a member's heartbeats have stopped. While they are stopped, the member's status is
 * shown as unknown. Core thread.
 */
void group_set_stalled(struct group *group, uint32_t member, bool stalled);

/**
 * Record whether the group commits without waiting for a member, because that member does not
 * answer. Core thread.
 */
void group_set_passed_over(struct group *group, uint32_t member, bool passed_over);

/**
 * Return how long corosync takes to drop a dead member, in milliseconds, or 0 if the node is in no
 * group.
 */
unsigned group_member_down_ms(const struct group *group);

/** Return this node's member id, or 0 if the node is in no group. Any thread. */
uint32_t group_self(const struct group *group);

/**
 * Whether the file with this node's group membership is lost or damaged. If so, group_members()
 * lists no members. Core thread.
 */
bool group_is_unreadable(const struct group *group);

/**
 * Record how a member's configuration compares with this node's, for display in the group's state.
 * @param state "level" (in sync), "joining", "behind", "held" (unable to apply the group's commits)
 *     or "conflict". The string is copied.
 * @param reason An explanation for the operator, or NULL. The string is copied.
 */
void group_set_sync_state(struct group *group, uint32_t member, const char *state,
                          const char *reason);

/** Whether a member is held or in conflict, so that its configuration will stay different. */
bool group_member_differs(struct group *group, uint32_t member);

/**
 * Whether another member is in maintenance, as it last reported. The value is kept while the member
 * is absent.
 */
enum group_duty { GROUP_DUTY_UNKNOWN, GROUP_IN_SERVICE, GROUP_IN_MAINTENANCE };

/** Record a member's report of whether it is in maintenance. */
void group_set_duty(struct group *group, uint32_t member, enum group_duty duty);

/**
 * Return the maintenance state that a member has last reported. Any thread.
 * @param group May be NULL.
 */
enum group_duty group_duty_of(struct group *group, const char *member);

/**
 * Whether a member that is away may still be a VRRP backup. It is not in maintenance, and ARP or
 * neighbour discovery has not failed for all of its addresses in the ring.
 */
bool group_may_have_standby(struct group *group);

/** The roles that members report to each other, and that the group's state shows. */
enum group_role {
    /** The node is master of a VRRP instance. Two masters of one instance raise an alarm. */
    GROUP_MASTER,
    GROUP_PRIMARY, /**< The node is primary for a replicated resource. */
    /** The node is a backup of a VRRP instance, and receives its master's advertisements. */
    GROUP_STANDBY,
};

/**
 * Record whether this node holds a role. This also works before the node is in a group.
 * @param group May be NULL.
 */
void group_set_role(struct group *group, enum group_role role, const char *name, bool holds);

/**
 * Record the role GROUP_STANDBY.
 * @param group May be NULL.
 * @param master The address of the instance's master, or "" if it is not known. NULL ends the role.
 */
void group_set_standby(struct group *group, const char *instance, const char *master);

/** Whether another member has recently reported that it holds a role. */
bool group_member_holds(struct group *group, uint32_t member, enum group_role role,
                        const char *name);

/** Return the version that another member has recently reported, or NULL. Borrowed. */
const char *group_member_version(struct group *group, uint32_t member);

/** Likewise, return the last version that it has reported since this agent's start. */
const char *group_member_last_version(struct group *group, uint32_t member);

/** What the members' summaries say about a VRRP master that no member claims to be. */
struct group_master {
    bool heard; /**< A member is its backup. */
    /** The master may be a member whose agent is down, or a node that is about to join. */
    bool may_be_silent;
    const char *foreign; /**< The master's address if no member has it, or NULL. Borrowed. */
};

/** Return what the members know of the master of a VRRP instance. */
struct group_master group_find_master(struct group *group, const char *instance);

/** Whether this node is the backup of a VRRP master that no present member reports to be. */
bool group_has_unheard_master(struct group *group);

/**
 * Stop reading the backends' state for the status messages that this node sends to the other
 * members, and wait for any read in progress. Call it before the backends stop.
 */
void group_end_summaries(struct agent *agent);

/**
 * The points during founding, joining or leaving a group at which the configuration must be
 * processed. A handler (group_on_step()) does that work.
 */
enum group_step_kind {
    /**
     * The node founds a group. When the handler is called, the node is already the group's only
     * member. corosync starts afterwards.
     */
    GROUP_FOUND,
    /**
     * Another node asks to join, and is not a member yet. The handler exports the group's
     * configuration into `configuration`.
     */
    GROUP_EXPORT,
    /**
     * This node joins a group, whose exported configuration is in `configuration`. Unless this is a
     * dry run, the node is already a member when the handler is called, but the other members see
     * it as present only afterwards. If the handler fails, the membership is cancelled.
     */
    GROUP_ENTER,
    /**
     * This node leaves the group. If an operator has requested that on this node, the handler is
     * first called for a dry run, in which it may refuse. At the real call, corosync has stopped,
     * but the node is still listed as a member. The call is retried until it ends with DONE, even
     * after a restart.
     */
    GROUP_LEAVE,
};

/** Whose configuration is kept where a joining node differs from the group. */
enum group_take { GROUP_TAKE_BOTH, GROUP_TAKE_GROUP, GROUP_TAKE_NODE };

/** One step of a change of membership, as passed to the handler of group_on_step(). */
struct group_step {
    enum group_step_kind kind;
    /** Who has requested the change. NULL if another member has removed this node. */
    const struct origin *origin;
    bool dry_run;         /**< Change nothing. */
    enum group_take take; /**< Used only for GROUP_ENTER. */
    const char *name;     /**< The name of the node that founds, joins or leaves. */
    /**
     * The group's exported configuration. It is allocated with malloc(), and the group's code frees
     * it. May be NULL.
     */
    char *configuration;
    size_t size;       /**< The size of 'configuration'. */
    struct text lines; /**< Output for the operator; each line ends in a line feed. */
    /**
     * The result of GROUP_ENTER: the node keeps all its settings and orders as they are, and
     * receives nothing that a person must approve.
     */
    bool only_adds;
    struct error error; /**< Fill this in before done(REFUSED or FAILED). */
    /**
     * The handler must call this exactly once, either at once or later from the event loop. At the
     * latest, it must be called when the handler's backend is stopped.
     */
    void (*done)(struct group_step *step, enum outcome outcome);
};

/**
 * Register the handler that processes the configuration when a node founds, joins or leaves a group
 * (struct group_step).
 * @param run If NULL, no processing is done.
 */
void group_on_step(struct group *group, void (*run)(void *arg, struct group_step *step), void *arg);

/** Where an invited node reaches the NETCONF server. */
struct group_door {
    /** The preferred address on input, and the listener's address on output. */
    char address[GROUP_ADDRESS_SIZE];
    uint16_t port;
    /** The host key's algorithm: "ed25519", "ecdsa" or "rsa". A static string. */
    const char *algorithm;
    unsigned char fingerprint[32]; /**< SHA-256 of the host key. */
};

/**
 * When a member receives a forwarded NETCONF session for a user whom it does not know, it sends
 * this text instead of its <hello>.
 */
#define GROUP_UNKNOWN_USER "<unknown-user/>"

/**
 * Callbacks into the NETCONF server. The group's code is in a lower layer, so it cannot call the
 * server directly.
 */
struct group_server {
    /**
     * Fill in where another node can reach the NETCONF server.
     * @return false if no listener is reachable from another node.
     */
    bool (*door)(struct agent *agent, struct group_door *door);
    /**
     * Serve a NETCONF session that another member forwards.
     * @param socket A stream socket that carries the session. The callback takes ownership.
     * @param recovery True if it is root's session on the other member, so that access control does
     *     not apply.
     */
    void (*serve)(struct agent *agent, int socket, const char *user, const char *host,
                  bool recovery);
};

/**
 * Register the NETCONF server's callbacks.
 * @param server Borrowed. Pass NULL when the server has stopped.
 */
void group_set_server(struct group *group, const struct group_server *server);

/**
 * Open a NETCONF session on another member, on behalf of a user. Any thread.
 * @return A stream socket that the caller closes, or -1 if out of resources. The stream ends at
 *     once if the member does not accept the session.
 */
int group_open_tunnel(struct agent *agent, uint32_t member, const char *user, bool recovery);

/**
 * Return true only if it is certain that none of the node's interfaces has the given address. Any
 * thread.
 */
bool group_lacks_address(const char *address);

/**
 * Whether a password belongs to an invitation to join the group, even a used or expired invitation.
 * Any thread.
 */
bool group_is_invited(const struct group *group, const char *user, const char *password);

#endif
