/*
 * What a block device holds. Whatever formats, wipes or creates something on a device asks here.
 *
 * Only proof makes a device empty: it has no signature, and its first 64 MiB and its last MiB
 * were read and are zeroes. The functions run programs and wait for them: for threads that may
 * wait, never the core thread.
 */
#ifndef NORIA_DISK_CONTENT_H
#define NORIA_DISK_CONTENT_H

#include <stdatomic.h>
#include <stdbool.h>

#include "agent/disk/user.h"

/** What a look at a device has shown. */
enum disk_state {
    DISK_UNKNOWN, /**< The look has failed, or nobody has looked. */
    DISK_EMPTY,
    DISK_HOLDS,
};

/** The name of data without a signature. */
#define DISK_NO_SIGNATURE "unknown"

/** What a device holds, and what uses it. A plain value. */
struct disk_content {
    enum disk_state state;
    /**
     * The word that permits overwriting it: "ext4", "dos", "ext4-swap" for two signatures,
     * DISK_NO_SIGNATURE. "" unless the verdict is DISK_HOLDS.
     */
    char name[33];
    /** For a sentence: "ext4", "a dos partition table", "ext4 and swap"; or why the look failed. */
    char text[256];
    unsigned signatures;       /**< How many different ones there are. */
    char user[DISK_USER_SIZE]; /**< See disk_find_user(). An empty device can be in use, too. */
};

/**
 * Look at a device, past the page cache. Changes nothing on it.
 * @param hurry Once it is true, each program has two more seconds; NULL is legal.
 */
void disk_judge(const char *device, const atomic_bool *hurry, struct disk_content *content);

/**
 * Erase all signatures of a block device and zero what disk_judge() reads, so that it is empty.
 * The caller has the word for that. A device in use is left alone.
 * @return false with what went wrong.
 */
bool disk_clear(const char *device, const atomic_bool *hurry, char text[512]);

#endif
