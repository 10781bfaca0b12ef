/*
 * LVM's text format, which lvm.conf(5) and the copies of metadata in /etc/lvm/backup share:
 *
 *     section { name = value  # comment }    section/name = [ "several", 2 ]
 */
#ifndef NORIA_IMPORT_LVM_READ_H
#define NORIA_IMPORT_LVM_READ_H

#include "importer/import.h"

/** A setting, or a section of them. */
struct lvm_node {
    char *name; /**< Owned. */
    struct place place;
    bool is_section;
    char **values; /**< Without quotes. Owned. */
    size_t count, room;
    struct lvm_node *child, *next; /**< Owned. */
};

/** Read a text; what is not understood is noted. @return To be freed with lvm_free(), or NULL. */
struct lvm_node *lvm_read(struct import *import, const char *text, const char *file);

/** Free a node with those below and after it; NULL is legal. */
void lvm_free(struct lvm_node *node);

/** The last setting or section with a path, as "global/use_lvmlockd", or NULL. */
const struct lvm_node *lvm_find(const struct lvm_node *first, const char *path);

/** The first value at a path, or NULL. */
const char *lvm_value(const struct lvm_node *first, const char *path);

/** Whether one of the values at a path is this one. */
bool lvm_has(const struct lvm_node *first, const char *path, const char *value);

#endif
