/*
 * Read the settings of a corosync.conf(5) as corosync's own parser does. Looking a setting up marks
 * it as read. corosync_list_unread() reports all other settings, so that none is dropped silently.
 */
#ifndef NORIA_IMPORT_COROSYNC_READ_H
#define NORIA_IMPORT_COROSYNC_READ_H

#include "importer/import.h"

/** A "key: value" line of the file, or the start of a section. */
struct corosync_setting {
    struct place place;
    /** The enclosing sections and the key, such as "totem/token". Owned by this struct. */
    char *path;
    const char *key;   /**< Points to the last component of `path`. */
    const char *value; /**< NULL for a section. Points into the file's text. */
    /** The number of the enclosing nodelist/node section, counted from 1, or 0 if there is none. */
    size_t node;
    bool read;
};

/** A parsed corosync.conf. */
struct corosync_file {
    struct import *import;
    char *text;                        /**< A copy of the file's text, owned by this struct. */
    struct corosync_setting *settings; /**< Owned by this struct. */
    size_t count, room;
    size_t nodes; /**< The number of nodelist/node sections. */
};

/**
 * Parse the text of a corosync.conf, and report the lines that corosync would refuse. Free the
 * result with corosync_file_close().
 */
void corosync_file_open(struct corosync_file *file, struct import *import, const char *text,
                        const char *name);

/** Free what the file owns. */
void corosync_file_close(struct corosync_file *file);

/**
 * Find a setting, and mark it as read. If it occurs several times, the last one counts, as in
 * corosync.
 * @param node The number of the enclosing nodelist/node section, or 0.
 * @return The setting, which the file owns, or NULL if there is none.
 */
const struct corosync_setting *corosync_take(struct corosync_file *file, const char *path,
                                             size_t node);

/**
 * Find the first section with this path. The parameters and the result are as for corosync_take().
 */
const struct corosync_setting *corosync_section(const struct corosync_file *file, const char *path,
                                                size_t node);

/**
 * Mark the settings with this path as read, if they have the given value. The caller passes a value
 * that Noria uses anyway, so nothing needs importing. A NULL value matches any value.
 */
void corosync_accept(struct corosync_file *file, const char *path, const char *value);

/**
 * Report as left out every setting that is not marked as read. The values are not shown.
 * @param explain Returns the reason for a path, or NULL to use the general reason.
 */
void corosync_list_unread(const struct corosync_file *file,
                          const char *(*explain)(const char *path));

#endif
