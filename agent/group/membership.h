/*
 * A membership: all that a node stores of its group, in the file group/members of the state
 * folder. The inviter sends the same text to a node that joins.
 *
 * Any thread, each value by one at a time.
 */
#ifndef NORIA_GROUP_MEMBERSHIP_H
#define NORIA_GROUP_MEMBERSHIP_H

#include "agent/group/roster.h"
#include "base/outcome.h"

/** A key as hexadecimal text, with its ending zero. corosync wants 128 octets or more. */
#define GROUP_KEY_SIZE 129

#define GROUP_INVITATIONS_MAX 16

/** A key of the ring. */
struct group_key {
    char text[GROUP_KEY_SIZE]; /**< "": there is none. */
    uint32_t removals;         /**< So many members had been removed when it was made. */
};

/** An invitation that this member has given. */
struct group_invitation {
    char hash[65];                 /**< SHA-256 of its password. */
    int64_t expires;               /**< Nanoseconds since 1970 UTC. */
    int64_t given;                 /**< Likewise; 0 if an earlier release has stored it. */
    char used_by[GROUP_NAME_SIZE]; /**< "": it is not used. */
};

/** A plain value; {0}: the node is in no group. */
struct membership {
    uint32_t self; /**< Removed in the roster: the node is leaving. */
    uint16_t port; /**< Of link 0; each further link has the next one. */
    struct roster roster;
    struct group_key key;   /**< In use. */
    struct group_key spare; /**< During a change of the key: the one that is not in use. */
    struct group_invitation invitations[GROUP_INVITATIONS_MAX];
    size_t invitation_count;
};

/** Nanoseconds until an invitation expires; negative: since it has expired. */
int64_t group_invitation_rest(const struct group_invitation *invitation);

/** Make a random key. @return false: the kernel gives no random numbers. */
bool group_key_make(struct group_key *key, uint32_t removals);

/** A key as JSON. @return One reference; NULL for want of memory. */
struct json_t *group_key_to_json(const struct group_key *key);

/** Read that. @param json May be NULL. @return false: it is no key. */
bool group_key_from_json(struct json_t *json, struct group_key *key);

/** A membership as text, with its keys. @return To be freed; NULL for want of memory. */
char *membership_print(const struct membership *membership);

/** Read that. @return false: it is no membership. */
bool membership_parse(const char *text, size_t size, struct membership *membership);

/** Read the file. Without a file the result is DONE and {0}. */
enum outcome membership_load(const char *state_dir, struct membership *membership,
                             struct error *err);

/** Replace the file, or remove it for {0}. Waits as state_folder_change() does. */
enum outcome membership_store(const char *state_dir, const struct membership *membership,
                              struct error *err);

/**
 * The configuration of the member's corosync.
 * @param host_name What uname(2) says now: corosync finds its own node by that name.
 * @param timeout_ms The token's time-out; 0: by the number of members.
 * @return To be freed; NULL for want of memory.
 */
char *membership_corosync_conf(const struct membership *membership, const char *host_name,
                               unsigned timeout_ms);

#endif
