/*
 * The command "noria group" and its subcommands. A subcommand is called like a command (command.h),
 * with "group" as argv[0] and its own name removed.
 */
#ifndef NORIA_CLIENT_GROUP_H
#define NORIA_CLIENT_GROUP_H

#include "agent/group/token.h"
#include "cli/command.h"

#define GROUP_NAMESPACE "urn:noria:yang:noria-device-group"
#define GROUP_SYNC_NAMESPACE "urn:noria:yang:noria-group-sync"

/** A subtree filter that selects the status of the group's members. */
#define GROUP_FILTER                                                                               \
    "<device-group xmlns=\"" GROUP_NAMESPACE "\"><status><member/></status></device-group>"

/** The command table with "noria group". An entry without a name ends the array. */
extern const struct command group_commands[];

/* show.c */

/** Run "noria group" without a subcommand. */
enum status group_show(struct session *session, int argc, char **argv);

/**
 * Print the group's line in "noria status", or nothing if there is no group.
 * @param data Data that were read with GROUP_FILTER.
 */
void group_show_line(const struct lyd_node *data);

/**
 * Read the group's container "status".
 * @param[out] data The whole reply. Free it with lyd_free_all().
 * @return The container within `data`, or NULL if it could not be read. An error has then been
 *     printed.
 */
const struct lyd_node *group_read(struct session *session, struct lyd_node **data);

/** Like group_read(), with `part` as the subtree filter within the container device-group. */
const struct lyd_node *group_read_part(struct session *session, const char *part,
                                       struct lyd_node **data);

/**
 * Wait some seconds until all members are present, have answered, and use the same group key.
 * @param only_key If a member is away when the wait begins, return false at once instead of waiting
 *     for it.
 * @return Whether that state was reached.
 */
bool group_wait_until_whole(struct session *session, bool only_key);

/* by_address.c */

/**
 * Return the name of the member that has the address `word`; the name is stored in `room`. Return
 * `word` itself if it is a member's name, if no member has it, or if the group cannot be read.
 */
const char *group_member_name(struct session *session, const char *word, struct format *room);

/**
 * In a command's arguments, replace a member's address by its name, which is stored in `room`.
 * @param session May be NULL.
 */
void group_name_member(struct session *session, int argc, char **argv, struct format *room);

/* members.c */

enum status group_invite_command(struct session *session, int argc, char **argv);
enum status group_leave_command(struct session *session, int argc, char **argv);
enum status group_remove_command(struct session *session, int argc, char **argv);

/** Print the value of each `line` node in an RPC's reply. `reply` may be NULL. */
void group_print_lines(const struct lyd_node *reply);

/**
 * Add the value of an --address option to a list of at most GROUP_LINKS_MAX. If it is refused,
 * print an error and return false.
 */
bool group_add_address(const char **addresses, size_t *count, const char *address);

/* links.c */

/** Run "noria group link", with or without "add" or "remove". */
enum status group_link_command(struct session *session, int argc, char **argv);

/** Return the UDP port of a link. `status` is the result of group_read(). */
unsigned long group_link_port(const struct lyd_node *status, const char *number);

/* conflicts.c */

enum status group_conflicts_command(struct session *session, int argc, char **argv);
enum status group_resolve_command(struct session *session, int argc, char **argv);
enum status group_accept_command(struct session *session, int argc, char **argv);

/**
 * Print which members have applied the last commit, such as " on alpha and bravo".
 * @param sync The state node group-sync, or NULL.
 */
void group_print_holders(const struct lyd_node *sync);

/* member_rows.c */

/** Remove the option --member from a command's words. Return its value, or NULL. */
const char *group_take_member(int *argc, char **argv);

/**
 * Rewrite the tree from a 'set' line so that it applies to one member only. The tree must have been
 * parsed with all YANG modules.
 */
enum outcome group_set_for_member(struct session *session, const char *member,
                                  struct lyd_node **tree, struct error *err);

/**
 * Warn if a 'set' line will not take effect on all group members, because of per-member overrides
 * (member-value) or entries that only some members get (placement).
 * @param member The value of the line's --member, or NULL.
 */
void group_warn_of_rows(struct session *session, const struct lyd_node *edit, const char *member);

/**
 * After "noria --member NAME set" or "delete", warn that the option has chosen a candidate, and has
 * not limited the edit to that member.
 * @param member The value of the --member that follows the command, or NULL.
 */
void group_warn_of_forwarding(struct session *session, const char *command, const char *member);

/**
 * Describe, in one line each, the configuration entries that no remaining member will have after a
 * member is removed, because they are placed only on that member. Call it before the removal.
 * @param gone The member to be removed, or NULL for this node.
 * @return A string that the caller frees.
 */
char *group_describe_orphans(struct session *session, const char *gone);

/**
 * Delete the settings that apply to only one group member (member-value and placement entries), at
 * or below the node that `words` name.
 * @param[out] old, new The candidate's container group-sync before and after. The caller frees
 *     both.
 */
enum outcome group_delete_for_member(struct session *session, const char *member,
                                     char *const *words, size_t count, struct lyd_node **old,
                                     struct lyd_node **new, struct error *err);

/**
 * Read running or the candidate as it applies to one member.
 * @param path A tree that selects a part, or NULL for everything.
 * @param[out] tree The caller frees it.
 */
enum outcome group_read_for_member(struct session *session, const char *member, bool candidate,
                                   const struct lyd_node *path, struct lyd_node **tree,
                                   struct error *err);

/**
 * Print, as "--member" lines, the settings at or below a node that apply only to some group members
 * (member-value and placement entries).
 * @param path The node, as a tree from draft_path().
 * @param leaf A child of that node, to print only its lines. May be NULL.
 * @return Whether there are any.
 */
bool group_print_rows(struct session *session, bool candidate, const struct lyd_node *path,
                      const struct lysc_node *leaf);

/* join.c */

enum status group_join_command(struct session *session, int argc, char **argv);

/**
 * Ask the user at the terminal for confirmation. If it is not given, print a message and return
 * false.
 * @param verb The name of the subcommand.
 */
bool group_is_agreed(const char *verb, const char *question);

/* sync.c */

enum status group_sync_command(struct session *session, int argc, char **argv);

/* hand_over.c */

enum status group_hand_over_command(struct session *session, int argc, char **argv);
enum status group_maintenance_command(struct session *session, int argc, char **argv);
enum status group_take_back_command(struct session *session, int argc, char **argv);

/* others.c */

/**
 * Print the group members that have not received an operator's order, such as a drain. Return
 * whether there are any.
 * @param reply The reply to the RPC that gave the order. May be NULL.
 */
bool group_print_lacking(const struct lyd_node *reply);

/**
 * Open a session with each other member that is present, and run a function in it. Return the worst
 * status.
 */
enum status group_each_other(struct session *session,
                             enum status (*run)(struct session *there, const void *arg),
                             const void *arg);

/* inviter.c */

/** A NETCONF session with the inviter, the member that has issued a join token. */
struct inviter;

/**
 * Connect to the member that has issued a join token, check its SSH host key against the token, and
 * log in.
 * @param[out] inviter Close it with inviter_close(), even after an error.
 */
enum outcome inviter_open(const struct group_token *token, struct inviter **inviter,
                          struct error *err);

/**
 * Return the local address from which this node reaches the member that has issued the join token.
 * The string belongs to `inviter`.
 */
const char *inviter_own_address(const struct inviter *inviter);

/**
 * Send an RPC, given as XML, to the member that has issued the join token.
 * @param[out] reply The element rpc-reply, parsed without a schema. Free it before closing the
 *     session.
 */
enum outcome inviter_call(struct inviter *inviter, const char *xml, struct lyd_node **reply,
                          struct error *err);

/** End the session. `inviter` may be NULL. */
void inviter_close(struct inviter *inviter);

#endif
