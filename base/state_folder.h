/*
 * The health of the state folder, and the gate that each write to it passes.
 *
 * A thread that writes to a frozen file system sleeps until the thaw, and no signal ends it. So a
 * thread of this module probes the folder before each write, and the write fails instead of
 * hanging. The gate also notes writes that fail or are overdue.
 *
 * A process has one state folder. Without state_folder_open(), all writes pass. Any thread.
 */
#ifndef NORIA_STATE_FOLDER_H
#define NORIA_STATE_FOLDER_H

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** The errno of a folder that is frozen, or has an overdue write. */
#define STATE_FOLDER_HANGS ETIME

/** A write that takes longer is overdue. */
#define STATE_FOLDER_OVERDUE_MS 6000

/** The file that the agent locks and probes. Its content has no meaning. */
#define STATE_FOLDER_LOCK "lock"

/** A write under way, on its writer's stack. The members are private. */
struct state_write {
    struct state_write *next;
    const char *name;
    int64_t begun;
};

/** Begin to watch a folder. @return false with errno. */
bool state_folder_open(const char *path);

/** Stop watching. */
void state_folder_close(void);

/**
 * Pass the gate. This waits out a short freeze, and never longer than STATE_FOLDER_OVERDUE_MS.
 * @param name The file or files that are written. Static.
 * @return false with errno STATE_FOLDER_HANGS: do not write, and do not call state_write_end().
 */
bool state_write_begin(struct state_write *write, const char *name);

/** End a write. @param written false: errno has the cause, and is kept. @return written. */
bool state_write_end(struct state_write *write, bool written);

/** file_replace() through the gate, by way of NAME.new. @param name Static. @return false with
 * errno. */
bool state_folder_replace(const char *path, const char *name, const char *data, size_t size);

/** file_remove() through the gate. @param name Static. @return false with errno. */
bool state_folder_remove(const char *path, const char *name);

/**
 * Replace or remove a file for the core thread, which waits until the write is overdue at most.
 * An overdue write may still take effect. The last one that was asked for is the last one made.
 * @param name Static.
 * @param change Does the work on a helper thread; false with errno. It gets a copy of the data, or
 *        NULL if their size is 0.
 * @return false with errno.
 */
bool state_folder_change(const char *path, const char *name, const char *data, size_t size,
                         bool (*change)(int folder, const char *data, size_t size));

/** Pass the gate for work whose time and result do not count. @return As state_write_begin(). */
bool state_folder_answers(void);

/** Start a probe, and do not wait for it. */
void state_folder_probe(void);

/**
 * Why no write can work now: an errno, or 0. A fault is probed again first, for at most a second.
 */
int state_folder_check(void);

/**
 * The last known fault: an errno, or 0. It never waits.
 * @param[out] name The file, if only that one has failed; else NULL.
 */
int state_folder_fault(const char **name);

/** strerror() that knows STATE_FOLDER_HANGS. */
const char *state_folder_strerror(int error);

#endif
