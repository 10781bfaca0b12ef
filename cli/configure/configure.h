/*
 * What the commands that change the configuration have in common.
 */
#ifndef NORIA_CLIENT_CONFIGURE_H
#define NORIA_CLIENT_CONFIGURE_H

#include "cli/command.h"
#include "cli/configure/candidate.h"
#include "cli/grammar/line.h"

/** The first line of a whole configuration that 'config --member' prints. */
#define MEMBER_VIEW_COMMENT "# This is one member's view: its own values stand for the shared ones."

/** Print the difference between two trees in colour. Return whether they differ. */
bool configure_print_difference(const struct lyd_node *old, const struct lyd_node *new);

/**
 * Finish a command that edits: apply `edit` to the candidate, and warn if other users have changes
 * there.
 * @param outcome The result of building the edit. If it is not DONE, nothing is applied, and `err`
 *     is printed.
 */
enum status configure_finish(struct session *session, enum outcome outcome,
                             const struct lyd_node *edit, struct error *err);

/**
 * Free the warnings that were collected while parsing an edit. If `tell` is true, print them first.
 */
void configure_warn(struct line *doubts, bool tell);

/** Print what differs between an old revision and the running configuration. */
enum status configure_compare_revision(struct session *session, const char *number);

/* The handlers of the commands that commands.c lists. */
enum status configure_set(struct session *session, int argc, char **argv);
enum status configure_delete(struct session *session, int argc, char **argv);
enum status configure_rename(struct session *session, int argc, char **argv);
enum status configure_import(struct session *session, int argc, char **argv);
enum status configure_load(struct session *session, int argc, char **argv);
enum status configure_config(struct session *session, int argc, char **argv);
enum status configure_compare(struct session *session, int argc, char **argv);
enum status configure_commit(struct session *session, int argc, char **argv);
enum status configure_discard(struct session *session, int argc, char **argv);
enum status configure_validate(struct session *session, int argc, char **argv);
enum status configure_history(struct session *session, int argc, char **argv);
enum status configure_rollback(struct session *session, int argc, char **argv);
enum status configure_edit(struct session *session, int argc, char **argv);
enum status configure_shell(struct session *session, int argc, char **argv);
enum status configure_complete(struct session *session, int argc, char **argv);

#endif
