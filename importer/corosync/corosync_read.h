/*
 * The settings of a corosync.conf(5), as corosync's parser reads them. Whoever asks for a setting
 * marks it; corosync_list_unread() lists the others, so no setting is dropped without a word.
 */
#ifndef NORIA_IMPORT_COROSYNC_READ_H
#define NORIA_IMPORT_COROSYNC_READ_H

#include "importer/import.h"

/** A line "key: value", or the beginning of a section. */
struct corosync_setting {
    struct place place;
    char *path;        /**< Its sections and its key: "totem/token". Owned. */
    const char *key;   /**< The end of the path. */
    const char *value; /**< NULL: it is a section. Belongs to the file. */
    size_t node;       /**< The section nodelist/node that it is in, from 1; 0: none. */
    bool read;
};

/** A file. */
struct corosync_file {
    struct import *import;
    char *text;                        /**< Owned. */
    struct corosync_setting *settings; /**< Owned. */
    size_t count, room;
    size_t nodes; /**< Number of the sections nodelist/node. */
};

/** Read a text; lines that corosync refuses are listed. End with corosync_file_close(). */
void corosync_file_open(struct corosync_file *file, struct import *import, const char *text,
                        const char *name);

/** Free what the file owns. */
void corosync_file_close(struct corosync_file *file);

/**
 * Find a setting, and mark it. Of several, the last one holds, as in corosync.
 * @param node As in struct corosync_setting.
 * @return Belongs to the file; NULL: there is none.
 */
const struct corosync_setting *corosync_take(struct corosync_file *file, const char *path,
                                             size_t node);

/** Find the first section of a path, as corosync_take() finds a setting. */
const struct corosync_setting *corosync_section(const struct corosync_file *file, const char *path,
                                                size_t node);

/** Mark the settings of a path that have a value which needs no configuration; NULL: any value. */
void corosync_accept(struct corosync_file *file, const char *path, const char *value);

/**
 * List the settings that nobody has marked, without their values.
 * @param explain Gives the reason for a path, or NULL for the general one.
 */
void corosync_list_unread(const struct corosync_file *file,
                          const char *(*explain)(const char *path));

#endif
