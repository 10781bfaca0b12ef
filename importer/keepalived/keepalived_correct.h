/*
 * Correct a faulty keepalived.conf in the way that keepalived itself would interpret it. This
 * covers wrong values that keepalived ignores or replaces, settings that exclude each other, and
 * defaults. The statements are changed to what keepalived acts on, and each change is reported. The
 * other parts of the import therefore need no such checks.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_CORRECT_H
#define NORIA_IMPORT_KEEPALIVED_CORRECT_H

#include "importer/keepalived/keepalived.h"

/**
 * Correct all statements of a file.
 * @param all Points to the first statement, and is updated if that changes.
 */
void keepalived_correct(struct import *import, struct statement **all);

/* The steps of keepalived_correct(). */

/** Correct the errors that concern only a single statement. */
void correct_values(struct import *import, struct statement **first);

/**
 * Drop the scripts and FIFOs that keepalived would not use on this node. With --other-node, report
 * where that cannot be known. The block global_defs must be the first statement.
 */
void correct_for_node(struct import *import, struct statement **all);

/** Drop the files of the SSL block that are missing, or that the agent cannot read. */
void correct_ssl(struct import *import, struct statement *all);

/** For each virtual server, correct the settings that depend on each other. */
void correct_servers(struct import *import, struct statement **all);

/** Correct the members of a virtual_server_group. */
void correct_members(struct import *import, struct statement *group);

/** Return the port that all members of a virtual_server_group share, or "0". */
const char *correct_port_of_members(const struct statement *group);

/** Correct the health checks of a virtual server. */
void correct_checks(struct import *import, struct statement *server);

/**
 * Correct VRRP's tracking of scripts, files and so on: references to objects that do not exist, and
 * the tracking weights.
 */
void correct_tracked(struct import *import, struct statement **all);

/**
 * Correct the addresses that keepalived adds to interfaces, and the routing rules that have no
 * preference.
 */
void correct_placed(struct import *import, struct statement **all);

/** For each VRRP instance, correct the settings that depend on each other. */
void correct_instances(struct import *import, struct statement **all);

/**
 * Mark which addresses of a VRRP instance get a virtual MAC, and which must not be put on the
 * instance's ipvlan interface.
 * @param ipv6 Whether the instance uses IPv6.
 */
void correct_own_macs(struct import *import, struct statement *instance, bool ipv6);

/** Add the word "shared" to each VRRP address that several lines have. */
void correct_owners(struct statement *all);

/**
 * Correct the members of VRRP sync groups, and the tracking weights that keepalived ignores in a
 * group or for an address owner (priority 255).
 */
void correct_groups(struct import *import, struct statement **all);

/* Helpers that change statements. */

/**
 * Remove a statement from its list.
 * @param at The pointer to the statement. It points to the next statement afterwards.
 */
void statement_drop(struct statement **at);

/** Remove all statements with this keyword from a list. */
void statement_drop_all(struct statement **first, const char *keyword);

/**
 * Remove each statement whose words repeat those of an earlier one in a list.
 * @param keyword Remove only the named blocks of this kind, and report them. NULL removes any
 *     statement, without a report.
 */
void statement_drop_repeated(struct import *import, struct statement **first, const char *keyword);

/**
 * Append a statement with a keyword and a value to a list, and return it. The value may be NULL.
 */
struct statement *statement_add(struct statement **first, struct place place, const char *keyword,
                                const char *value);

/** Replace the word at an index. If the index equals the number of words, append the word. */
void statement_set(struct statement *statement, size_t at, const char *word);

/** Return the index of a word in a statement, or the number of words if it does not occur. */
size_t statement_index(const struct statement *line, const char *word);

/** Return the word that follows the given word in a statement, or NULL. */
const char *statement_value(const struct statement *line, const char *word);

/**
 * Remove a word and the given number of values after it, unless that would leave the statement
 * empty. Return whether they were removed.
 */
bool statement_remove(struct statement *line, const char *word, size_t values);

/** Remove `count` words, starting at the index `at`. The words must exist. */
void statement_remove_at(struct statement *line, size_t at, size_t count);

/** Remove all words from the index `from` to the end. */
void statement_cut(struct statement *statement, size_t from);

#endif
