/*
 * The file of a backup: the line "noria backup 1", then one record (base/record.h) with
 *
 *     TIME HOST
 *     NAME SIZE
 *     the file's bytes, and so on for each file
 *
 * TIME is in seconds since 1970, NAME a path in the state folder. Pure functions; any thread.
 */
#ifndef NORIA_BACKUP_FORMAT_H
#define NORIA_BACKUP_FORMAT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outcome.h"

#define BACKUP_FIRST_LINE "noria backup 1\n"

/** Room for a name, and for that of the host. */
#define BACKUP_NAME_SIZE 128

/** A file of the state folder. */
struct backup_file {
    char name[BACKUP_NAME_SIZE];
    char *data; /**< Owned. */
    size_t size;
};

/** What a backup holds. Zero-initialise it; end it with backup_clear(). */
struct backup {
    int64_t time;
    char host[BACKUP_NAME_SIZE];
    struct backup_file *files; /**< Owned. */
    size_t count, room;
};

/**
 * Whether a backup holds a file: configuration and its history, host keys, SNMP's engine, the
 * device group. Not what describes the machine or the moment: disks, orders, alarms, metrics.
 */
bool backup_holds(const char *name);

/** Whether a name in the state folder is one of the folders whose files a backup holds. */
bool backup_holds_folder(const char *name);

/** Add a file. @param data Taken, also if this fails. @return false for want of memory. */
bool backup_add(struct backup *backup, const char *name, char *data, size_t size);

/** A file of a backup, or NULL. */
struct backup_file *backup_find(const struct backup *backup, const char *name);

/** Write a backup. @param[out] data To be freed. */
enum outcome backup_write(const struct backup *backup, char **data, size_t *size,
                          struct error *err);

/** Read a backup. @return REFUSED: it is none, is damaged, or is of a newer version. */
enum outcome backup_read(const char *data, size_t size, struct backup *backup, struct error *err);

/** Wipe and free the files. */
void backup_clear(struct backup *backup);

#endif
