/*
 * The device group: its members, and the steps by which a node becomes one or stops being one.
 *
 * agent->group is set from the start of the part until its stop, also on a node that is in no
 * group. Core thread, where nothing else is said.
 */
#ifndef NORIA_GROUP_GROUP_H
#define NORIA_GROUP_GROUP_H

#include "agent/core/backend.h"
#include "agent/group/ring.h"
#include "agent/group/roster.h"
#include "base/log.h"
#include "base/text.h"

/** The part that keeps members and ring (agent/parts.c). */
extern const struct backend_ops group_backend;

/** The log area "group". */
extern struct log_area log_area_group;
#define AREA_GROUP (&log_area_group)

/** The subfolder of the state folder that holds the group's files. It exists only in a group. */
#define GROUP_FOLDER "group"

/** A member. */
struct group_member {
    uint32_t id; /**< Never 0, and never used again. */
    char name[GROUP_NAME_SIZE];
    bool present; /**< In the ring now. The node itself always is. */
};

/** All members, by rising id. Any thread. @return How many; 0: the node is in no group. */
size_t group_members(const struct group *group, struct group_member members[GROUP_MEMBERS_MAX]);

/** The name under which this node has joined, also before the start. @return false: it has none. */
bool group_stored_name(const char *state_dir, char name[GROUP_NAME_SIZE]);

/** A setting that gives a member the address of another one. All is borrowed for a call. */
struct group_foreign_address {
    const struct lyd_node *leaf;
    const char *owner, *member;
    const char
        *instead; /**< The member's address on the same link; NULL: the address is on no link. */
};

/**
 * During the step GROUP_ENTER: call a function for each such setting that this node would get.
 * @param for_all Also for those that the other members would get.
 * @return FAILED for want of memory.
 */
enum outcome
group_find_foreign_addresses(const struct group *group, const struct snapshot *snapshot,
                             bool for_all,
                             void (*found)(void *arg, const struct group_foreign_address *foreign),
                             void *arg, struct error *err);

/** Refuse a change that makes a member use another member's address. @param group May be NULL. */
enum outcome group_check_own_settings(const struct group *group, const struct change_set *changes,
                                      struct error *err);

/** A member whose last summary is so old has missed four, and hangs. */
#define GROUP_SILENT_SECONDS 20

/** Whether a member is in the ring, and its agent has stopped answering. */
bool group_member_hangs(struct group *group, uint32_t member);

/** Say whether a member's heartbeats have stopped. Its status is then unknown. Core thread. */
void group_set_stalled(struct group *group, uint32_t member, bool stalled);

/** Say whether commits pass a member over, as it does not answer. Core thread. */
void group_set_passed_over(struct group *group, uint32_t member, bool passed_over);

/** The time in which the ring drops a dead member. @return 0: the node is in no group. */
unsigned group_member_down_ms(const struct group *group);

/** The node's own id. Any thread. @return 0: the node is in no group. */
uint32_t group_self(const struct group *group);

/** Whether the stored membership is lost or damaged. No member is listed then. Core thread. */
bool group_is_unreadable(const struct group *group);

/**
 * Say how a member's configuration compares with this node's, for the view of the group.
 * @param state "level", "joining", "behind", "held" or "conflict". Copied.
 * @param reason For a person, or NULL. Copied.
 */
void group_set_sync_state(struct group *group, uint32_t member, const char *state,
                          const char *reason);

/** What another member has last said of its maintenance. It holds while the member is away. */
enum group_duty { GROUP_DUTY_UNKNOWN, GROUP_IN_SERVICE, GROUP_IN_MAINTENANCE };

/** Note what a member has said. */
void group_set_duty(struct group *group, uint32_t member, enum group_duty duty);

/** What a member has said since this agent's start. Any thread. @param group May be NULL. */
enum group_duty group_duty_of(struct group *group, const char *member);

/** Roles that the view of the group shows. */
enum group_role {
    GROUP_MASTER,  /**< Of a VRRP instance. Two members that hold it for one name are an alarm. */
    GROUP_PRIMARY, /**< Of a replicated resource. */
    GROUP_STANDBY, /**< Of a VRRP instance whose master the node hears. */
    GROUP_RIVAL,   /**< Of a bound address that the node holds, and a neighbour answers for. */
};

/** Say whether the node holds a role, also before there is a group. @param group May be NULL. */
void group_set_role(struct group *group, enum group_role role, const char *name, bool holds);

/** Whether another member has said lately that it holds a role. */
bool group_member_holds(struct group *group, uint32_t member, enum group_role role,
                        const char *name);

/** Whether another member has lately told a status that is well, or only a warning. */
bool group_member_works(struct group *group, uint32_t member);

/** Read the state of backends no more, and wait for a reading under way. Before backends stop. */
void group_end_summaries(struct agent *agent);

/** What a change of membership asks of the configuration. */
enum group_step_kind {
    /** The node founds a group. It is the only member by now; the ring starts afterwards. */
    GROUP_FOUND,
    /** A node asks to join: fill `configuration`. That node is no member yet. */
    GROUP_EXPORT,
    /**
     * The node enters a group, whose export is in `configuration`. Unless it is a dry run, the node
     * is a member by now, and is present afterwards. A failure ends the membership again.
     */
    GROUP_ENTER,
    /**
     * The node leaves. A dry run comes first if a person asks here, and may refuse. In the real
     * step the ring has ended, and the node is still listed. It is tried again until it is DONE,
     * also after a restart.
     */
    GROUP_LEAVE,
};

/** Whose configuration holds where a node that joins differs from the group. */
enum group_take { GROUP_TAKE_BOTH, GROUP_TAKE_GROUP, GROUP_TAKE_NODE };

/** One such step. */
struct group_step {
    enum group_step_kind kind;
    const struct origin *origin; /**< Who asks; NULL: another member has removed this one. */
    bool dry_run;                /**< Change nothing. */
    enum group_take take;        /**< Of GROUP_ENTER. */
    const char *name;            /**< Of the node that founds, joins or leaves. */
    char *configuration;         /**< From malloc(); freed by the group. NULL: there is none. */
    size_t size;                 /**< Of configuration. */
    struct text lines;           /**< For the person, each ended by a line feed. */
    struct error error;          /**< To be filled before done(REFUSED or FAILED). */
    /** To be called once, at once or later from the loop, at the latest in the part's stop(). */
    void (*done)(struct group_step *step, enum outcome outcome);
};

/** Name the function that carries out such steps. @param run NULL: steps do nothing. */
void group_on_step(struct group *group, void (*run)(void *arg, struct group_step *step), void *arg);

/** Where an invited node reaches the NETCONF server. */
struct group_door {
    char
        address[GROUP_ADDRESS_SIZE]; /**< In: the address that is preferred. Out: the listener's. */
    uint16_t port;
    const char *algorithm; /**< Of the host key: "ed25519", "ecdsa" or "rsa". A static string. */
    unsigned char fingerprint[32]; /**< SHA-256 of the host key. */
};

/** What a member answers in place of its hello if it lacks the user of a forwarded session. */
#define GROUP_UNKNOWN_USER "<unknown-user/>"

/** What the group needs of the NETCONF server, which is on a higher floor. */
struct group_server {
    /** @return false: no listener can be reached from another node. */
    bool (*door)(struct agent *agent, struct group_door *door);
    /**
     * Serve a session that another member forwards.
     * @param socket A stream of its bytes. Taken.
     * @param recovery It is root's there, and so is not under access control.
     */
    void (*serve)(struct agent *agent, int socket, const char *user, const char *host,
                  bool recovery);
};

/** Make the NETCONF server known. @param server Borrowed; NULL: the server has ended. */
void group_set_server(struct group *group, const struct group_server *server);

/**
 * Open a NETCONF session of a user on another member. Any thread.
 * @return A stream socket, to be closed; it ends at once if the member does not take the session.
 *         -1 for want of resources.
 */
int group_open_tunnel(struct agent *agent, uint32_t member, const char *user, bool recovery);

/** Whether it is certain that no interface of the node has an address. Any thread. */
bool group_lacks_address(const char *address);

/** Whether a password is that of an invitation, even a used or expired one. Any thread. */
bool group_is_invited(const struct group *group, const char *user, const char *password);

#endif
