/*
 * What keepalived makes of a file that is not as it should be: wrong values that it ignores or
 * replaces, settings that exclude each other, and defaults. Statements are changed to what
 * keepalived acts on, and each change is noted, so that the other parts of the import need not know
 * of it.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_CORRECT_H
#define NORIA_IMPORT_KEEPALIVED_CORRECT_H

#include "importer/keepalived/keepalived.h"

/** Correct all statements of a file. @param all The first one; it may become another one. */
void keepalived_correct(struct import *import, struct statement **all);

/* The parts. */

/** What is wrong in single statements. */
void correct_values(struct import *import, struct statement **first);

/** Programs, users and files that this node lacks. global_defs stands first. */
void correct_for_node(struct import *import, struct statement **all);

/** Files of the block SSL that are missing, or hidden from the agent. */
void correct_ssl(struct import *import, struct statement *all);

/** Relations within each virtual server. */
void correct_servers(struct import *import, struct statement **all);

/** The members of a virtual_server_group. */
void correct_members(struct import *import, struct statement *group);

/** The port that all members have, or "0". */
const char *correct_port_of_members(const struct statement *group);

/** The checks of a virtual server. */
void correct_checks(struct import *import, struct statement *server);

/** Scripts, files and the like that are tracked but not there, and how they count. */
void correct_tracked(struct import *import, struct statement **all);

/** Addresses, and rules without a preference. */
void correct_placed(struct import *import, struct statement **all);

/** Relations within each instance of VRRP. */
void correct_instances(struct import *import, struct statement **all);

/** Which addresses have a virtual MAC, or stay off an ipvlan. @param ipv6 The instance's family. */
void correct_own_macs(struct import *import, struct statement *instance, bool ipv6);

/** Leave out each address that an earlier line places, and an instance that has no other. */
void correct_owners(struct import *import, struct statement *all);

/** Members of groups, and weights that do not count in a group or for an owner of addresses. */
void correct_groups(struct import *import, struct statement **all);

/* Changing statements. */

/** Take a statement out of its list. @param at What refers to it; refers to the next one then. */
void statement_drop(struct statement **at);

/** Take all statements with a keyword out. */
void statement_drop_all(struct statement **first, const char *keyword);

/** Put a statement of a keyword and a value (NULL: none) at the end of a list. @return It. */
struct statement *statement_add(struct statement **first, struct place place, const char *keyword,
                                const char *value);

/** Replace a word, or add one behind the last. */
void statement_set(struct statement *statement, size_t at, const char *word);

/** The place of a word in a line; the number of words if the line lacks it. */
size_t statement_index(const struct statement *line, const char *word);

/** The word behind a word, or NULL. */
const char *statement_value(const struct statement *line, const char *word);

/** Remove a word and so many values behind it, unless nothing would stay. @return Whether it did.
 */
bool statement_remove(struct statement *line, const char *word, size_t values);

/** Remove so many words from a place on. They must exist. */
void statement_remove_at(struct statement *line, size_t at, size_t count);

/** Cut off all words from one on. */
void statement_cut(struct statement *statement, size_t from);

#endif
