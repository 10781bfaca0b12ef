/*
 * Helpers shared by the commands that show state.
 */
#ifndef NORIA_CLIENT_DISPLAY_H
#define NORIA_CLIENT_DISPLAY_H

#include "cli/command.h"
#include "cli/look/sentence.h"
#include "cli/terminal.h"
#include "view/table.h"

/** The maximum number of alarms, conditions or virtual servers that an overview lists. */
#define LINES_MOST 15

/**
 * Read the data for a command. With --json, the data are parsed with the YANG schema and their
 * secrets are removed, as look_json() needs.
 * @param filter A filter as for session_get().
 * @return Whether the agent has answered. If not, an error has been printed.
 */
bool look_read(struct session *session, const char *filter, struct lyd_node **data);

/**
 * Remove passwords, keys and SNMP communities from data that were parsed with the YANG schema,
 * unless --show-secrets is given. Every data tree that is printed as a whole must pass through this
 * function.
 * @return Whether any secrets were removed.
 */
bool look_hide_secrets(struct lyd_node **data);

/** The notice that a command prints when it has left secrets out. */
#define SECRETS_LEFT_OUT "secrets are set, and not shown without --show-secrets"

/** With --json, write the data to standard output and return true. Otherwise return false. */
bool look_json(const struct lyd_node *data);

/** The worse of two statuses. */
enum status look_worse(enum status one, enum status other);

/** The colour of a status. */
enum colour look_colour(enum status status);

/**
 * Read data, show them and free them. This is all that a command with one filter and one table
 * needs.
 * @param show Prints the data, which may be NULL, and returns their status. With --json it is
 *     called only for the status, and its output is discarded.
 */
enum status look_at(struct session *session, const char *filter,
                    enum status (*show)(const struct lyd_node *data, void *arg), void *arg);

/** Print the names and values of nodes, one per line, with children indented. */
void show_tree(const struct lyd_node *node, int depth);

/* The agent's status: node_status.c */

/** The node's status, with the data trees that it borrows from. */
struct look_node_status {
    struct view_status view;
    struct lyd_node *trees[2];
};

/**
 * Read the node's status. It is read in requests of its own, so that it stays out of the command's
 * --json output.
 * @param section If not NULL, read all conditions (faults and notices) of this engine's section,
 *     even if the status truncates its lists.
 * @return true on success, after which the caller calls look_node_status_free(). Otherwise an error
 *     has been printed.
 */
bool look_node_status_read(struct session *session, const struct view_section *section,
                           struct look_node_status *node_status);

/** Free what look_node_status_read() has read. */
void look_node_status_free(struct look_node_status *node_status);

/**
 * Like look_read(), but read all conditions (faults and notices) that belong to the given engines'
 * sections.
 * @param sections A NULL-terminated array.
 */
bool look_read_conditions(struct session *session, const struct view_section *const *sections,
                          struct lyd_node **conditions);

/** Return the exit status for a tone, which is a severity level of view/node_status.h. */
enum status look_status_of(enum tone tone);

/** Return the colour for a tone, which is a severity level. */
enum colour look_colour_of(enum tone tone);

/**
 * Selects which conditions (faults and notices of the node's status) are printed. If all fields are
 * NULL, it selects every condition that is not an alarm.
 */
struct look_choice {
    /** Selects the conditions that belong to this engine's section. */
    const struct view_section *section;
    /**
     * If set together with `section`, leave out the conditions of objects that are not in this
     * tree.
     */
    const struct lyd_node *among;
    /** Selects the conditions that affect the object with this path, as view_path() gives it. */
    const char *path;
};

/**
 * Print the selected conditions in two tables: the faults, and then the notices that are not
 * faults. An empty line precedes each table. An empty table is left out.
 */
void show_conditions(const struct view_status *node_status, const struct look_choice *choice);

/**
 * Print a notice if the node's status is missing, or if `tone` is a warning or worse and access
 * control hides the reasons.
 */
void show_missing_reasons(const struct view_status *node_status, enum tone tone);

/* Tables: sections.c */

/** Write rows as a table. */
void show_rows(const struct view_column *columns, const struct view_row *rows, size_t count);

/**
 * Print the tables of an engine's section.
 * @param data The first of the top-level nodes. May be NULL.
 * @param brief Print the tables as a part of 'noria status': after an empty line, and without
 *     details and long lists.
 * @return Whether any row was printed.
 */
bool show_section(const struct view_section *section, const struct lyd_node *data,
                  const struct view_status *node_status, bool brief);

/**
 * Run the command that shows one engine's section: print its tables, and then its faults and
 * notices. Return the status of that part of the node.
 */
enum status look_section(struct session *session, const struct view_section *section);

/**
 * Print the active alarms, the worst first. Nothing is printed if there are none.
 * @param most The maximum number of lines, or 0 for no limit.
 * @return The status of the worst alarm, or STATUS_UNKNOWN if access control hides the alarms.
 */
enum status show_alarms(const struct lyd_node *alarms, size_t most);

/** Return the path of a virtual server in the form of view_path(). */
struct format look_server_path(const char *name);

/**
 * Find the virtual server that a word names by its name, its address, or its address and port.
 * @param command The name of the running command, for advice in errors.
 * @param room The buffer for the result, unless the result is `word` itself.
 * @return The server's name. If the word is not an address, the server need not exist. NULL if an
 *     error has been printed.
 */
const char *look_server_name(struct session *session, const char *command, const char *word,
                             struct format *room);

/**
 * Return the name of the virtual server or VRRP instance that a word refers to. Unlike
 * look_server_name(), it leaves the rejection of an unknown word to the command.
 * @param list "virtual-server" or "instance".
 * @return The name, or the word itself if nothing matches. NULL, after printing an error, if
 *     several entries have the address.
 */
const char *look_entry_name(struct session *session, NC_DATASTORE source, const char *list,
                            const char *word, struct format *room);

/**
 * Replace an entry's address by its name in a command line such as "delete virtual-server
 * 192.0.2.80:80". A real server given without a port gets its configured port or, if it is new, the
 * virtual server's port.
 * @param room Storage for the new arguments.
 * @return false after printing an error.
 */
bool look_name_entry(struct session *session, int argc, char **argv, struct format room[static 2]);

struct endpoint_address;

/**
 * Return whether an entry's leaves address, port and protocol match an address. A port or protocol
 * that the address lacks is not compared.
 */
bool look_is_at(const struct lyd_node *entry, const struct endpoint_address *address);

/** The subtree filters that select the active alarms and the node's status. */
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

/**
 * Print a warning if the agent could not store on disk an operator's order that is in force, such
 * as a drain.
 */
void look_warn_of_unstored_orders(struct session *session);

#endif
