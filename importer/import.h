/*
 * An import: what other programs' files come to, as a tree of Noria's YANG modules, and what of
 * them could not be carried over.
 *
 * The tree is built piece by piece; a value that the modules do not have is left out, and noted
 * with its place. import_finish() takes out what the rules of the modules refuse, so that what
 * remains is always valid. One thread. Want of memory ends the program.
 */
#ifndef NORIA_IMPORT_H
#define NORIA_IMPORT_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stddef.h>

#include "agent/schema/schema.h"
#include "base/outcome.h"

/** Where something stands in what is imported. */
struct place {
    const char *file; /**< Name of the file; belongs to the import. */
    unsigned line;    /**< From 1. */
};

/** Something that could not be carried over. */
struct leftover {
    struct place place;
    size_t order; /**< When it was noted. */
    size_t file;  /**< Which of the import's files it is in; for import_finish(). */
    char *text;   /**< What, and why. Owned. */
};

/** An import; begin it with import_begin(), end it with import_end(). */
struct import {
    const struct schema *schema;
    const char *config_id; /**< keepalived's --config-id, or NULL. */
    bool for_pacemaker;    /**< Whether a cluster of Heartbeat is to run by pacemaker. */
    bool other_node;       /**< Whether programs, users and files are taken to exist. */
    bool alone;            /**< Whether other files are never read (include). */
    bool recoded;          /**< Whether a file had octets that are not UTF-8. */
    struct lyd_node *tree; /**< The first of the top-level nodes, or NULL. Owned. */
    struct leftover *leftovers;
    size_t leftover_count, leftover_room;
    char **files; /**< Names that places refer to. Owned. */
    size_t file_count, file_room;
    struct place **places; /**< Of nodes, which refer to them by 'priv'. Owned. */
    size_t place_count, place_room;
};

/** 'max-body' of a check that looks at bodies: other programs look at whole ones. */
#define IMPORT_WHOLE_BODY "16777216"

/** Begin. @param schema Must outlive the import. */
void import_begin(struct import *import, const struct schema *schema);

/** Free what the import owns. */
void import_end(struct import *import);

/** Keep the name of a file as long as the import. @return The kept name. */
const char *import_file(struct import *import, const char *name);

/** Note what could not be carried over: "KEYWORD: why". No secret may be in it. */
void import_left(struct import *import, struct place place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/**
 * Find or make a container.
 * @param parent NULL: the top level.
 * @param name "container" of the parent's module or "module:container"; "a/b" is b in a.
 * @return The container; belongs to the tree.
 */
struct lyd_node *import_container(struct import *import, struct place place,
                                  struct lyd_node *parent, const char *name);

/**
 * Make an entry of a list.
 * @param second The second key, NULL if the list has one.
 * @return The entry, or NULL if there is one with these keys or they are not as the module has
 * them; that is noted.
 */
struct lyd_node *import_entry(struct import *import, struct place place, struct lyd_node *parent,
                              const char *list, const char *first, const char *second);

/**
 * Set a leaf; a later value takes the place of an earlier one. For a leaf-list: add a value.
 * @param path Name, or "container/name", where containers are made; a name may be "module:name".
 * @param value NULL: it was refused before, so nothing is set.
 * @return false if the value is not one that the leaf can have; that is noted.
 */
bool import_leaf(struct import *import, struct place place, struct lyd_node *parent,
                 const char *path, const char *value);

/** import_leaf() of a number. */
bool import_number(struct import *import, struct place place, struct lyd_node *parent,
                   const char *path, long value);

/** import_leaf() of a value that is not repeated where it is refused. */
bool import_secret(struct import *import, struct place place, struct lyd_node *parent,
                   const char *path, const char *value);

/** Where the text stands that a node was made from. */
struct place import_place(const struct lyd_node *node);

/** The child with a name, or NULL. */
struct lyd_node *import_find(const struct lyd_node *parent, const char *name);

/**
 * Validate, take out what is refused, note it, and sort what is noted.
 * @return FAILED only if the tree cannot be made valid, which is a defect.
 */
enum outcome import_finish(struct import *import, struct error *err);

/**
 * Why a value is none that a leaf can have, in words.
 * @param message What libyang says of it, or NULL.
 * @return To be freed.
 */
char *import_explain(const struct lysc_node *node, const char *message);

/** Whether a value is a text that YANG can have. */
bool import_is_text(const char *value);

/** Text for printf; ends the program for want of memory. @return To be freed. */
char *import_text(const char *format, ...) __attribute__((format(printf, 1, 2)));

/** Hand memory through, or end the program if there is none. */
void *import_need(void *memory);

/**
 * Make a name that Noria takes: what a name cannot hold becomes '_'. A name of more than 64
 * characters is cut, and ends with a hash of the whole.
 * @return To be freed.
 */
char *import_name(const char *from);

/* The formats. A text is what input.h makes of a file; 'file' is what places name. What is not
 * understood is noted. */

/** keepalived.conf(5) and the files that it includes, from the folder of the file that names them.
 */
void import_keepalived(struct import *import, const char *text, const char *file);

/** The output of ipvsadm -Sn, also with whole commands and long options. */
void import_ipvsadm(struct import *import, const char *text, const char *file);

/** ldirectord(8), its configuration file. */
void import_ldirectord(struct import *import, const char *text, const char *file);

/** drbd.conf(5) and the files that it includes, from the folder of the file that names them. */
void import_drbd(struct import *import, const char *text, const char *file);

/** ha.cf(5), and the file haresources in its folder. */
void import_heartbeat(struct import *import, const char *text, const char *file);

/** The file haresources of Heartbeat alone. */
void import_haresources(struct import *import, const char *text, const char *file);

/** corosync.conf(5). */
void import_corosync(struct import *import, const char *text, const char *file);

/** The output of 'cibadmin --query'. */
void import_cib(struct import *import, const char *text, const char *file);

/** lvm.conf(5), with the groups in 'backup' and the file fstab(5) where they are beside it; or a
 * copy of a group's metadata. */
void import_lvm(struct import *import, const char *text, const char *file);

/** fstab(5), with the volume groups in 'lvm/backup' beside it. */
void import_fstab(struct import *import, const char *text, const char *file);

/** cluster.conf(5) of CMAN and rgmanager. */
void import_cman(struct import *import, const char *text, const char *file);

#endif
