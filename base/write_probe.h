/*
 * A probe of whether a file system takes writes. One thread at a time for each file.
 */
#ifndef NORIA_WRITE_PROBE_H
#define NORIA_WRITE_PROBE_H

#include <stdbool.h>

/** The result for a frozen file system. It is no errno. */
#define WRITE_PROBE_FROZEN (-1)

/**
 * Change a scratch file, without waiting for stable storage.
 *
 * A frozen ext4, XFS or Btrfs is found without blocking, if it keeps access times and the file was
 * probed before. On any other frozen file system the call blocks until the thaw.
 *
 * @param path The file. It is made if it is missing, and loses its content.
 * @param room Also find out whether a block is free.
 * @return 0, an errno or WRITE_PROBE_FROZEN.
 */
int write_probe(const char *path, bool room);

#endif
