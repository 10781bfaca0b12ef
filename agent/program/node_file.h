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

/** Open a regular file for reading. @return To be closed by fclose(); NULL with errno. */
FILE *node_file_open(const char *path);

/** As stat(2). @return false with errno. */
bool node_file_stat(const char *path, struct stat *status);

/** As statfs(2). @return false with errno. */
bool node_file_system_stat(const char *path, struct statfs64 *status);

/** As inotify_add_watch(2). @return -1 with errno. */
int node_file_watch(int inotify, const char *path, unsigned events);

#endif
