/*
 * What the commands that look have in common.
 */
#ifndef NORIA_CLIENT_LOOK_H
#define NORIA_CLIENT_LOOK_H

#include "cli/command.h"
#include "cli/look/sentence.h"
#include "cli/terminal.h"

/** How many alarms, findings or virtual servers a screen lists. */
#define LINES_MOST 15

/** The path of the list of virtual servers. */
#define SERVER_LIST "/noria-virtual-server:virtual-servers/virtual-server"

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

/* The agent's verdict (verdict.c). Each function takes its container, or NULL if there is none. */

/** look_at() whose function gets the verdict, too. A request of its own keeps it out of --json. */
enum status look_with_verdict(struct session *session, const char *filter,
                              enum status (*show)(const struct lyd_node *data, void *verdict));
/** The status of the verdict, of one of its areas or of a reason. */
enum status verdict_status(const struct lyd_node *node);
/** Whether show_findings() has something to show. */
bool verdict_has_findings(const struct lyd_node *verdict);
/** The heaviest finding on a virtual server that is no alarm; NULL: none. */
const struct lyd_node *verdict_on_server(const struct lyd_node *verdict, const char *name);
/** Write the reasons that are no alarms. @return The node's status. */
enum status show_findings(const struct lyd_node *verdict, size_t most);
/**
 * Write the reasons of an area, if its status is worse than the screen has shown so far.
 * @return The worse of the two.
 */
enum status show_area(const struct lyd_node *verdict, const char *area, enum status shown);

/* Parts of the status that have commands of their own. Each writes nothing if there is nothing. */

/** Alarms that are not cleared, the worst first. @param most How many lines; 0: all. */
enum status show_alarms(const struct lyd_node *alarms, size_t most);
/** The active alarm with the highest severity; NULL: no alarm is active. */
const struct lyd_node *worst_alarm(const struct lyd_node *alarms);
/** Virtual servers, a line for each; those with faults first. @param most As above. */
enum status show_servers(const struct lyd_node *virtual_servers, const struct lyd_node *verdict,
                         size_t most);
/** How a virtual server is. @param verdict May be NULL. @param[out] word That in a word. */
enum status judge_server(const struct lyd_node *server, const struct lyd_node *verdict,
                         const char **word);

/* What they need of the data, for subtree filters. */
extern const char filter_alarms[], filter_verdict[];
/** What is asked of each virtual server, between <virtual-server> and its end. */
#define FILTER_SERVER                                                                              \
    "<name/><description/><enabled/><order/><address/><port/><protocol/><firewall-mark/><member/>" \
    "<oper-status/><statistics/><health xmlns=\"urn:noria:yang:noria-health\"><status/></health>"  \
    "<announce xmlns=\"urn:noria:yang:noria-announce\"><oper-status/></announce>"                  \
    "<packet-filter><oper-status/></packet-filter>"
#define FILTER_SERVERS_BEGIN "<virtual-servers xmlns=\"urn:noria:yang:noria-virtual-server\">"
#define FILTER_SERVERS_END "</virtual-servers>"

/** An engine's section of 'noria status'. The engine defines it in backends/NAME/status/command.c.
 */
struct look_section {
    const char *container; /**< The name of the top-level container whose state it shows. */
    const char *filter;    /**< A subtree filter for what it needs of that. */
    /** Whether there is something to show. The container is NULL if the agent has sent none. */
    bool (*has_content)(const struct lyd_node *container);
    /** Write the section, and say how it is. */
    enum status (*show)(const struct lyd_node *container);
    const struct command *command;          /**< The engine's own command that looks; or NULL. */
    const struct event_sentence *sentences; /**< For its events in 'noria log'; or NULL. */
};

/** Those of all engines in the order of the screen, ended by NULL (backends/registry.cmake). */
extern const struct look_section *const look_registry[];

/* Commands. */
enum status look_status(struct session *session, int argc, char **argv);
enum status look_servers(struct session *session, int argc, char **argv);
enum status look_alarms(struct session *session, int argc, char **argv);
enum status look_connections(struct session *session, int argc, char **argv);
enum status look_top(struct session *session, int argc, char **argv);
enum status look_graph(struct session *session, int argc, char **argv);
enum status look_log(struct session *session, int argc, char **argv);
enum status look_show(struct session *session, int argc, char **argv);

#endif
