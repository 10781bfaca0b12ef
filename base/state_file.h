/*
 * State files: a little state that outlives the agent, in a file of its own.
 *
 * The file is read whole when it is opened, and replaced whole after changes: written beside its
 * place, made durable, and renamed. So it is there as it was or as it is to be, whenever the agent
 * is killed. Changes are stored late (state_file_changed()): together, some seconds afterwards. Or
 * somebody waits for them (state_file_store()) and answers when they are on stable storage. One
 * write is under way at a time, on a thread of its own; all that comes meanwhile goes into the next
 * one.
 *
 * A file that is damaged, or that a newer version wrote, is told in the log, and its content is
 * kept as NAME.kept before another one takes its place. A write that fails is told once, and tried
 * again. Nobody waits for a write that is overdue (state_folder.h).
 *
 * Core thread, where nothing else is said.
 */
#ifndef NORIA_STATE_FILE_H
#define NORIA_STATE_FILE_H

#include <stdbool.h>
#include <stdio.h>
#include <uv.h>

#include "base/log.h"
#include "base/outcome.h"

/** The place of the checksum in the first line of a text. */
#define STATE_FILE_SUM "XXXXXXXX"

/** What a file holds, and how. Constant. */
struct state_file_type {
    const char *name;   /**< Of the file; NAME.new and NAME.kept are used, too. */
    const char *what;   /**< What it holds, for messages: "verdicts". */
    const char *advice; /**< What to do when it cannot be read, a sentence; may be NULL. */
    struct log_area *area;
    size_t limit;      /**< Octets. A longer file is neither written nor read. */
    unsigned delay_ms; /**< How long changes wait to be stored with others. */
    /**
     * NULL: the file is a record (record.h). Files of the first release are text, and stay so for a
     * downgrade. This is their first line, which that release skips; it holds STATE_FILE_SUM.
     */
    const char *text;
    /** write() runs on the helper thread, and has a lock for what it reads. */
    bool apart;
    /** Print all that is to be stored. @return false for want of memory. */
    bool (*write)(FILE *stream, const void *arg);
    /**
     * Take what was stored. Its checksum is right, so what is not understood is of a newer version.
     * @param data Ended by a zero byte; may be changed.
     * @return FAILED if it cannot be taken whole; what was taken until then stays.
     */
    enum outcome (*read)(void *arg, char *data, size_t size, struct error *err);
    /** A write has worked after one that failed. May be NULL. */
    void (*recovered)(void *arg);
};

/** A file at work. */
struct state_file;

/** Who waits until a change is stored. Part of a structure of the one who waits. */
struct state_file_waiter {
    /** Called from the event loop. The error is the waiter's to take or leave. */
    void (*stored)(struct state_file_waiter *waiter, enum outcome outcome, struct error *err);
    struct state_file_waiter *next; /**< The file's. */
};

/**
 * Read what is stored, and be ready to store. What cannot be read is no reason not to start.
 * @param folder The state folder; borrowed.
 * @param arg For the functions of the type.
 * @return To be ended with state_file_close(); NULL for want of memory.
 */
struct state_file *state_file_open(const struct state_file_type *type, uv_loop_t *loop,
                                   const char *folder, void *arg);

/**
 * Look for the file that this start or an earlier one could not read.
 * @return NAME.kept, or NAME if it could not be kept; borrowed. NULL: there is none any more.
 */
const char *state_file_damaged(const struct state_file *file);

/** Something has changed: store it with other changes, in some seconds. */
void state_file_changed(struct state_file *file);

/** Something has changed: store it at once, with all changes of this turn of the loop. */
void state_file_store(struct state_file *file, struct state_file_waiter *waiter);

/**
 * Store what is left, tell those who wait, and end; NULL is legal. The loop must run out
 * afterwards. After the return none of the type's functions is called any more.
 */
void state_file_close(struct state_file *file);

#endif
