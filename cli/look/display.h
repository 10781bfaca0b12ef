/*
 * What the commands that look have in common.
 */
#ifndef NORIA_CLIENT_DISPLAY_H
#define NORIA_CLIENT_DISPLAY_H

#include "cli/command.h"
#include "cli/look/sentence.h"
#include "cli/terminal.h"
#include "view/table.h"

/** How many alarms, findings or virtual servers a screen lists. */
#define LINES_MOST 15

/** Tell if memory has run out. @return The argument. */
bool look_has_memory(bool has);

/**
 * Read what a screen shows; with --json, have types and no secrets, for look_json().
 * @param filter As of session_get().
 * @return Whether there is an answer; else the error is told.
 */
bool look_read(struct session *session, const char *filter, struct lyd_node **data);

/**
 * Take passwords, keys and communities out of typed data, unless --show-secrets is given. All data
 * that are written whole pass here. @return Whether there were any.
 */
bool look_hide_secrets(struct lyd_node **data);

/** What a command says then. */
#define SECRETS_LEFT_OUT "secrets are set, and not shown without --show-secrets"

/** With --json, write data to standard output. @return Whether that was it. */
bool look_json(const struct lyd_node *data);

/** The worse of two statuses. */
enum status look_worse(enum status one, enum status other);

/** The colour of a status. */
enum colour look_colour(enum status status);

/**
 * A short way to read, show and free: for commands that are a filter and a table.
 * @param show Writes the data, which may be NULL, and says how they are; with --json it is called
 * with its output thrown away, for the status alone.
 */
enum status look_at(struct session *session, const char *filter,
                    enum status (*show)(const struct lyd_node *data, void *arg), void *arg);

/** Names and values of nodes, a line each; what is below a node stands to the right of it. */
void show_tree(const struct lyd_node *node, int depth);

/* The agent's status: node_status.c */

/** A status with the trees that it borrows from. */
struct look_node_status {
    struct view_status view;
    struct lyd_node *trees[2];
};

/**
 * Read the status, by requests of its own, which keep it out of --json.
 * @param section Whose conditions must all be there; may be NULL.
 * @return Whether it is to be ended with look_node_status_free(); else the error is told.
 */
bool look_node_status_read(struct session *session, const struct view_section *section,
                           struct look_node_status *node_status);

/** Free what look_node_status_read() has read. */
void look_node_status_free(struct look_node_status *node_status);

/** look_read() for all conditions of some sections. @param sections Ended by NULL. */
bool look_read_conditions(struct session *session, const struct view_section *const *sections,
                          struct lyd_node **conditions);

/** The exit status of a tone. */
enum status look_status_of(enum tone tone);

/** The colour of a tone. */
enum colour look_colour_of(enum tone tone);

/** Some conditions. If it is empty: all that are no alarms. */
struct look_choice {
    const struct view_section *section; /**< Those of its areas. */
    const struct lyd_node *among;       /**< With a section: not those of objects that it lacks. */
    const char *path;                   /**< Those that count for this object (view_path()). */
};

/** Write a table of reasons and one of notes, each behind an empty line; nothing if there is none.
 */
void show_conditions(const struct view_status *node_status, const struct look_choice *choice);

/** Say so if there is no status, or if access control hides the reasons for a tone. */
void show_missing_reasons(const struct view_status *node_status, enum tone tone);

/* Tables: sections.c */

/** Write rows as a table. */
void show_rows(const struct view_column *columns, const struct view_row *rows, size_t count);

/**
 * Write the tables of a section.
 * @param data The first of some top-level nodes; may be NULL.
 * @param brief As a part of 'noria status': behind an empty line, without details and long lists.
 * @return Whether there was a row.
 */
bool show_section(const struct view_section *section, const struct lyd_node *data,
                  const struct view_status *node_status, bool brief);

/** The command of a section: its tables and its conditions. @return The status of its areas. */
enum status look_section(struct session *session, const struct view_section *section);

/**
 * Write the alarms that are not cleared, the worst first; nothing if there is none.
 * @param most How many lines; 0: all.
 * @return STATUS_UNKNOWN if access control hides them.
 */
enum status show_alarms(const struct lyd_node *alarms, size_t most);

/** The view's path of a virtual server (view_path()). */
struct format look_server_path(const char *name);

/**
 * The virtual server that a word means: its name, its address, or its address and port.
 * @param command The command that was called, for advice.
 * @param room Holds the result, unless that is the word itself.
 * @return Its name, which need not exist if the word is no address; NULL: an error is told.
 */
const char *look_server_name(struct session *session, const char *command, const char *word,
                             struct format *room);

/**
 * The same for a virtual server or a VRRP instance, where the command itself refuses a wrong name.
 * @param list "virtual-server" or "instance".
 * @return The name, else the word. NULL: several have the address, which is told.
 */
const char *look_entry_name(struct session *session, NC_DATASTORE source, const char *list,
                            const char *word, struct format *room);

/**
 * Put the name for the address in a line such as "delete virtual-server 192.0.2.80:80".
 * A real server without a port gets its own, or as a new one the virtual server's.
 * @param room Holds the new words. @return false: an error is told.
 */
bool look_name_entry(struct session *session, int argc, char **argv, struct format room[static 2]);

struct endpoint_address;

/** Whether the leaves address, port and protocol of an entry fit an address. */
bool look_is_at(const struct lyd_node *entry, const struct endpoint_address *address);

/** Subtree filters. */
extern const char filter_alarms[], filter_node_status[];

/* Commands. */
enum status look_status(struct session *session, int argc, char **argv);
enum status look_servers(struct session *session, int argc, char **argv);
enum status look_alarms(struct session *session, int argc, char **argv);
enum status look_connections(struct session *session, int argc, char **argv);
enum status look_top(struct session *session, int argc, char **argv);
enum status look_graph(struct session *session, int argc, char **argv);
enum status look_log(struct session *session, int argc, char **argv);
enum status look_show(struct session *session, int argc, char **argv);

/** Print a warning if the agent holds orders that it could not store. */
void look_warn_of_unstored_orders(struct session *session);

#endif
