/*
 * The command "noria group" and its subcommands. Each is called as a command is (command.h), with
 * "group" as argv[0] and its own name taken out.
 */
#ifndef NORIA_CLIENT_GROUP_H
#define NORIA_CLIENT_GROUP_H

#include "agent/group/token.h"
#include "cli/command.h"

#define GROUP_NAMESPACE "urn:noria:yang:noria-device-group"
#define GROUP_SYNC_NAMESPACE "urn:noria:yang:noria-group-sync"

/** A subtree filter for the members. */
#define GROUP_FILTER                                                                               \
    "<device-group xmlns=\"" GROUP_NAMESPACE "\"><status><member/></status></device-group>"

/** The command itself, ended by one without a name. */
extern const struct command group_commands[];

/* show.c */

/** "noria group" alone. */
enum status group_show(struct session *session, int argc, char **argv);

/** The line of "noria status"; nothing without a group. @param data Read by GROUP_FILTER. */
void group_show_line(const struct lyd_node *data);

/**
 * Read the container status of the group.
 * @param[out] data To be freed with lyd_free_all().
 * @return Part of that; NULL: it could not be read, which is told.
 */
const struct lyd_node *group_read(struct session *session, struct lyd_node **data);

/**
 * Wait until all members are present, have answered, and use one key.
 * @param only_key Do not wait for members that are away at first.
 * @return Whether they are, within some seconds.
 */
bool group_wait_until_whole(struct session *session, bool only_key);

/* members.c */

enum status group_invite_command(struct session *session, int argc, char **argv);
enum status group_leave_command(struct session *session, int argc, char **argv);
enum status group_remove_command(struct session *session, int argc, char **argv);

/** Write the output `line` of an operation. @param reply May be NULL. */
void group_print_lines(const struct lyd_node *reply);

/** Add an option --address to a list of GROUP_LINKS_MAX. @return false: refused, which is told. */
bool group_add_address(const char **addresses, size_t *count, const char *address);

/* conflicts.c */

enum status group_conflicts_command(struct session *session, int argc, char **argv);
enum status group_resolve_command(struct session *session, int argc, char **argv);
enum status group_accept_command(struct session *session, int argc, char **argv);

/** Write " on alpha and bravo" of the last commit. @param sync The node group-sync, or NULL. */
void group_print_holders(const struct lyd_node *sync);

/* member_rows.c */

/** Take the option --member out of a command's words. @return Its value, or NULL. */
const char *group_take_member(int *argc, char **argv);

/** Change what a line of 'set' has made, with all modules, so that it holds for one member. */
enum outcome group_set_for_member(struct session *session, const char *member,
                                  struct lyd_node **tree, struct error *err);

/** Say where rows keep a line of 'set' from holding on all members. @param member Its option. */
void group_warn_of_rows(struct session *session, const struct lyd_node *edit, const char *member);

/**
 * A line for each entry that no member gets when one has gone. Call it before that member goes.
 * @param gone NULL: this node.
 * @return To be freed; NULL for want of memory.
 */
char *group_describe_orphans(struct session *session, const char *gone);

/**
 * Delete a member's own values at or below the place that words name, and its placements there.
 * @param[out] old, new The candidate's rows before and after; to be freed.
 */
enum outcome group_delete_for_member(struct session *session, const char *member,
                                     char *const *words, size_t count, struct lyd_node **old,
                                     struct lyd_node **new, struct error *err);

/** Read running or the candidate as a member has it. @param path Or NULL. @param[out] tree To be
 * freed. */
enum outcome group_read_for_member(struct session *session, const char *member, bool candidate,
                                   const struct lyd_node *path, struct lyd_node **tree,
                                   struct error *err);

/**
 * Write the lines of the member values and placements at or below a place.
 * @param path Of draft_path().
 * @return Whether there are any.
 */
bool group_print_rows(struct session *session, bool candidate, const struct lyd_node *path);

/* join.c */

enum status group_join_command(struct session *session, int argc, char **argv);

/** Ask a person at the terminal. @param verb The subcommand. @return false: no, which is told. */
bool group_is_agreed(const char *verb, const char *question);

/* sync.c */

enum status group_sync_command(struct session *session, int argc, char **argv);

/* hand_over.c */

enum status group_hand_over_command(struct session *session, int argc, char **argv);
enum status group_maintenance_command(struct session *session, int argc, char **argv);
enum status group_take_back_command(struct session *session, int argc, char **argv);

/* others.c */

/** Tell which members lack an order. @param reply The order's; may be NULL. @return Whether one
 * does. */
bool group_print_lacking(const struct lyd_node *reply);

/** Run a function in a session with each other member that is present. @return The worst status. */
enum status group_each_other(struct session *session,
                             enum status (*run)(struct session *there, const void *arg),
                             const void *arg);

/* inviter.c */

/** A NETCONF session with the member that has given a token. */
struct inviter;

/** Connect, compare the host key with the token's, and log in. @param[out] inviter To be closed. */
enum outcome inviter_open(const struct group_token *token, struct inviter **inviter,
                          struct error *err);

/** The address from which this node reaches the inviter. Belongs to the session. */
const char *inviter_own_address(const struct inviter *inviter);

/**
 * Call an operation that is given as XML.
 * @param[out] reply The element rpc-reply, without types; to be freed before the session is closed.
 */
enum outcome inviter_call(struct inviter *inviter, const char *xml, struct lyd_node **reply,
                          struct error *err);

/** End the session; NULL is legal. */
void inviter_close(struct inviter *inviter);

#endif
