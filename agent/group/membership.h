/*
 * A membership is all that a node stores about its group, in the file group/members of the state
 * folder. An inviting member sends the same format to a node that joins.
 *
 * Any thread, but only one thread at a time may use each value.
 */
#ifndef NORIA_GROUP_MEMBERSHIP_H
#define NORIA_GROUP_MEMBERSHIP_H

#include "agent/group/roster.h"
#include "base/outcome.h"

/**
 * The buffer size for a key as hexadecimal text, including the NUL. corosync needs at least 128
 * bytes.
 */
#define GROUP_KEY_SIZE 129

#define GROUP_INVITATIONS_MAX 16

/** A secret key of the group's corosync. */
struct group_key {
    char text[GROUP_KEY_SIZE]; /**< "" if there is no key. */
    uint32_t removals; /**< The number of members that had been removed when the key was made. */
};

/** An invitation to join the group, issued by this member. */
struct group_invitation {
    char hash[65];   /**< SHA-256 of the invitation's password. */
    int64_t expires; /**< Nanoseconds since 1970 UTC. */
    /**
     * When the invitation was issued, in nanoseconds since 1970 UTC. It is 0 if the invitation was
     * stored by an earlier release.
     */
    int64_t given;
    char used_by[GROUP_NAME_SIZE]; /**< The node that has used it, or "" if it is unused. */
};

/** What a node knows of its group, as a plain value. {0} means that the node is in no group. */
struct membership {
    /**
     * This node's id. If the member list `roster` marks this id as removed, the node is leaving.
     */
    uint32_t self;
    uint16_t port; /**< The UDP port of link 0; each further link uses the next port. */
    struct roster roster;
    struct group_key key;   /**< The key in use. */
    struct group_key spare; /**< During a key change, the key that is not in use. */
    struct group_invitation invitations[GROUP_INVITATIONS_MAX];
    size_t invitation_count;
};

/**
 * Return the nanoseconds until an invitation expires. A negative result is the time since it
 * expired.
 */
int64_t group_invitation_rest(const struct group_invitation *invitation);

/** Make a random key. @return false if the kernel gives no random numbers. */
bool group_key_make(struct group_key *key, uint32_t removals);

/** Convert a key to JSON. @return A new reference, or NULL if out of memory. */
struct json_t *group_key_to_json(const struct group_key *key);

/**
 * Parse the JSON of group_key_to_json().
 * @param json May be NULL.
 * @return false if the JSON is not a valid key.
 */
bool group_key_from_json(struct json_t *json, struct group_key *key);

/**
 * Print a membership as text, including its keys. @return A string that the caller frees, or NULL
 * if out of memory.
 */
char *membership_print(const struct membership *membership);

/** Parse the text of membership_print(). @return false if it is not a valid membership. */
bool membership_parse(const char *text, size_t size, struct membership *membership);

/**
 * Load the membership from the state folder. If the file does not exist, the outcome is DONE and
 * the membership is {0}.
 */
enum outcome membership_load(const char *state_dir, struct membership *membership,
                             struct error *err);

/**
 * Replace the membership file, or remove it if the membership is {0}. This blocks as
 * state_folder_change() does.
 */
enum outcome membership_store(const char *state_dir, const struct membership *membership,
                              struct error *err);

/**
 * Generate this member's corosync.conf.
 * @param host_name The current name from uname(2), by which corosync finds its own node.
 * @param timeout_ms The token timeout, or 0 to derive it from the number of members.
 * @return A string that the caller frees.
 */
char *membership_corosync_conf(const struct membership *membership, const char *host_name,
                               unsigned timeout_ms);

#endif
