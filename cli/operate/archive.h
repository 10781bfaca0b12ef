/*
 * An archive of texts: a tar file (POSIX.1-1988, ustar) that gzip(1) compresses, and what programs
 * write, to be put there. One thread.
 */
#ifndef NORIA_CLIENT_ARCHIVE_H
#define NORIA_CLIENT_ARCHIVE_H

#include <stdbool.h>
#include <stddef.h>

struct archive;

/** @param folder In which all files stand, a short name. Borrowed. @return NULL with errno. */
struct archive *archive_new(const char *folder);

/** Add a file. @return false with errno. */
bool archive_add(struct archive *archive, const char *name, const char *text, size_t size);

/**
 * Compress it into a new file, which its user alone can read.
 * @return false with errno; EEXIST: there is such a file. Nothing is left of it then.
 */
bool archive_write(struct archive *archive, const char *path);

/** Free it; NULL is legal. */
void archive_free(struct archive *archive);

/**
 * Run a program, and wait for its end, 20 seconds at most.
 * @param output Descriptor for what it writes; input likewise, -1: nothing.
 * @return Whether it ended with status 0; else errno, or 0 where it has said why itself.
 */
bool archive_run(const char *const *arguments, int input, int output);

#endif
