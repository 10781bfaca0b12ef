/*
 * Whether the file system of a path answers. A helper thread tries the path before a thread that
 * must not hang uses it, or hands it to a library. Any thread.
 */
#ifndef NORIA_PATH_PROBE_H
#define NORIA_PATH_PROBE_H

#include <stdbool.h>

/** Look a path up, and read from it if it is a regular file. May hang: for offload_call. */
void path_probe(const char *path, void *unused);

/**
 * Probe a path, and wait for OFFLOAD_MS at most. An error, such as a missing file, is an answer.
 * @return false with errno ETIMEDOUT.
 */
bool path_answers(const char *path);

#endif
