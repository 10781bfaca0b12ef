/*
 * Parse LVM's text format, which both lvm.conf(5) and the metadata backups in /etc/lvm/backup use:
 *
 *     section { name = value  # comment }    section/name = [ "several", 2 ]
 */
#ifndef NORIA_IMPORT_LVM_READ_H
#define NORIA_IMPORT_LVM_READ_H

#include "importer/import.h"

/** A setting, or a section that contains settings. */
struct lvm_node {
    char *name; /**< Owned by this struct. */
    struct place place;
    bool is_section;
    char **values; /**< The values, without their quotes. Owned by this struct. */
    size_t count, room;
    struct lvm_node *child, *next; /**< Owned by this struct. */
};

/**
 * Parse a text, and report its syntax errors.
 * @return The first node, which the caller frees with lvm_free(), or NULL if there is none.
 */
struct lvm_node *lvm_read(struct import *import, const char *text, const char *file);

/** Free a node, its children and all following siblings. The node may be NULL. */
void lvm_free(struct lvm_node *node);

/** Return the last setting or section with this path, such as "global/use_lvmlockd", or NULL. */
const struct lvm_node *lvm_find(const struct lvm_node *first, const char *path);

/** Return the first value of the setting at a path, or NULL. */
const char *lvm_value(const struct lvm_node *first, const char *path);

/** Return whether the setting at a path has this value among its values. */
bool lvm_has(const struct lvm_node *first, const char *path, const char *value);

#endif
