/*
 * Files as the node has them: the service's sandbox hides some, and shows others as read-only.
 * Any thread. Paths are whole ones.
 */
#ifndef NORIA_PROGRAM_NODE_FILE_H
#define NORIA_PROGRAM_NODE_FILE_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statfs.h>

/** The most that node_file_read() gives, with the ending zero. */
#define NODE_FILE_READ_SIZE 256

/* These give up after OFFLOAD_MS (base/offload.h), with errno ETIMEDOUT. */

/** Read the start of a regular file, and end it by a zero. @return Its length; -1 with errno. */
ssize_t node_file_read(const char *path, char text[NODE_FILE_READ_SIZE]);

/** As stat(2). @return false with errno. */
bool node_file_stat(const char *path, struct stat *status);

/** As statfs(2). @return false with errno. */
bool node_file_system_stat(const char *path, struct statfs64 *status);

/* These wait as long as the file system does: never on the core thread. */

/** As node_file_read(). */
ssize_t node_file_read_blocking(const char *path, char *text, size_t size);

/** As node_file_stat(). */
bool node_file_stat_blocking(const char *path, struct stat *status);

/** As node_file_system_stat(). */
bool node_file_system_stat_blocking(const char *path, struct statfs64 *status);

/** As inotify_add_watch(2). @return -1 with errno. */
int node_file_watch_blocking(int inotify, const char *path, unsigned events);

/** Open a regular file of /proc for reading. @return To be closed by fclose(); NULL with errno. */
FILE *node_file_open(const char *path);

#endif
