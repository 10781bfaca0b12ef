/*
 * DRBD's commands, one after the other, each with a time limit. On the thread of the loop.
 */
#ifndef NORIA_VOLUME_COMMANDS_H
#define NORIA_VOLUME_COMMANDS_H

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "base/log.h"

/** How long a command may take; DRBD's own tools wait for the kernel a minute at most. */
#define COMMAND_MS 90000

/** The same of a row whose commands only read files. */
#define COMMAND_QUICK_MS 15000

/** A row of commands. */
struct commands;

/** Why a command failed. Borrowed for the call. */
struct command_fault {
    const char *subject; /**< As it was given. */
    const char *text;    /**< What it said, as one line; never empty. */
    bool missing;        /**< The program is not there. */
    bool late;           /**< It did not end in time: nobody knows what it has done. */
    int status;          /**< Exit status, or -1. */
};

/** Who wants to know. */
struct command_asker {
    /** A command failed. @return Whether the others are run all the same. NULL: they are not. */
    bool (*failed)(void *arg, const struct command_fault *fault);
    /** All ended, or one failed for good, which is what the fault says; else it is NULL. */
    void (*done)(void *arg, const struct command_fault *fault);
    void *arg;
    unsigned limit_ms; /**< For each command; 0: COMMAND_MS. */
};

/** Commands that run, so that they can be ended. Zero-initialise before use. */
struct command_list {
    struct log_area *area; /**< Where faults are noted; set it before use. */
    /**
     * The subject that struct complaint names by an object; NULL: none. Set it where
     * commands_join() is used; it may be NULL, and an object is a subject then.
     */
    const char *(*subject_of)(void *arg, const char *object);
    void *arg;
    struct commands *first;
    bool ended; /**< commands_end() was called: further rows fail at once. */
};

/** Begin a row. @return NULL for want of memory; commands_add() and commands_run() see to that. */
struct commands *commands_new(void);

/**
 * Add a command.
 * @param subject What it is about, for command_fault; a short name.
 * @param arguments Ended by NULL; copied. The first one is looked for in PATH.
 */
void commands_add(struct commands *commands, const char *subject, const char *const *arguments);

/** The last command that was added may fail: nobody is told, and the row goes on. */
void commands_allow_failure(struct commands *commands);

/**
 * Add a command that can have many subjects at once, as its last arguments: where the row has the
 * same one already, and nothing after it for this subject, it is that one which gets the subject.
 * All is added for a subject before anything is for the next one. Running it again must do no harm:
 * where it fails, those at fault are told one by one, and it is run for the others. A drbdadm has
 * the option -v, by which those are found (diagnostics.h).
 */
void commands_join(struct commands *commands, const char *subject, const char *const *arguments);

/** Run and free them. done() is called from the loop; at once if there is none, or no memory. */
void commands_run(uv_loop_t *loop, struct command_list *list, struct commands *commands,
                  const struct command_asker *asker);

/** Free a row that is not to be run; NULL is legal. */
void commands_drop(struct commands *commands);

/** End all; done() is called with a fault. */
void commands_end(struct command_list *list);

#endif
