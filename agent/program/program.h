/*
 * Programs: the one way in which the agent runs others.
 *
 * A program gets an argument vector, never a command line for a shell. It leads a session and a
 * process group of its own, has default signals, and gets none of the agent's descriptors but the
 * three standard ones: an input from memory, and /dev/null or a pipe for each output. Its start
 * copies no page tables, so that it costs an agent with much memory no more. Which programs the
 * agent may start by itself needs a grant (privilege/grants.h).
 *
 * A program belongs to an event loop: all functions are called, and all callbacks come, on the
 * thread of that loop. A thread without a loop uses program_run().
 *
 *     static void on_done(void *arg, const struct program_result *result) { ... }
 *
 *     char *arguments[] = {"drbdadm", "status", "r0", NULL};
 *     struct program_options options = {.arguments = arguments, .output_max = 65536,
 *                                       .limit_ms = 10000, .done = on_done, .arg = me};
 *     me->program = program_start(loop, &options);
 */
#ifndef NORIA_PROGRAM_H
#define NORIA_PROGRAM_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <uv.h>

#include "privilege/privilege.h"

/** A program that runs, or is watched. */
struct program;

/** A variable of the environment. */
struct program_variable {
    const char *name;
    const char *value; /**< NULL: the variable is left out. */
};

/** What a program wrote. */
struct program_text {
    const char *text; /**< Ended by a zero; "" if nothing was to be kept. */
    size_t size;      /**< Without that zero. */
    bool cut;         /**< The program wrote more than was to be kept. */
};

/** What became of a program. Everything is borrowed for the call of done(). */
struct program_result {
    enum program_fault fault; /**< Of its start. */
    int error;                /**< The errno of that fault, or 0. */
    int status; /**< Exit status; -1: a signal ended it, or nobody knows (program_adopt()). */
    int signal; /**< The signal that ended it, or 0. */
    bool late;  /**< It took longer than limit_ms, and was ended. */
    struct program_text output, errors;
};

/** What is to be run. Everything is borrowed for the call of program_start() alone. */
struct program_options {
    /**
     * The program and its arguments, ended by NULL. A name without a slash is looked for in PATH. A
     * script without "#!" is run by /bin/sh, as execvp(3) does it.
     */
    char *const *arguments;
    /** The environment beside PATH, ended by the name NULL; NULL: the whole one of the agent. */
    const struct program_variable *variables;
    const char *folder;              /**< Working folder; NULL: "/". */
    const struct program_user *user; /**< NULL: the agent's. */
    bool configured;                 /**< The configuration names the program. */
    bool unconfined;   /**< It runs outside the service's sandbox, as each configured one does. */
    const void *input; /**< What standard input holds; NULL: nothing. */
    size_t input_size;
    const int *socket; /**< In place of it: a descriptor, which stays the caller's. */

    /** Where standard output goes: a descriptor, which stays the caller's. What is said of output
     * here is then true of standard error; with joined and no output_max, both go there. Or NULL.
     */
    const int *into;
    size_t output_max; /**< So many bytes of standard output are kept; 0: it is /dev/null. */
    size_t errors_max; /**< The same of standard error. */
    bool joined;       /**< Standard error goes where standard output goes. */

    uint32_t limit_ms; /**< The time that the program has; 0: no limit. */
    uint32_t grace_ms; /**< From SIGTERM to SIGKILL, when it is ended; 0: a second. */

    /**
     * Called for each line of standard output when it is there; the result has no output then. A
     * line has no line end, and is cut off after output_max bytes. NULL: not called.
     */
    void (*line)(void *arg, const char *line);
    /** Called once, from the loop, when the program has ended or could not be started. Or NULL. */
    void (*done)(void *arg, const struct program_result *result);
    void *arg;
};

/**
 * Start a program.
 *
 * When its time is over, its process group gets SIGTERM, and SIGKILL if anything of it is left
 * after the grace. done() comes when all of the group has gone, or some seconds after SIGKILL if
 * the kernel does not let go of it. A program that ends by itself may leave others of its group
 * behind.
 * @return The program, which is valid until done() is called; NULL for want of memory, and done()
 *         is not called. Every other fault is told by done().
 */
struct program *program_start(uv_loop_t *loop, const struct program_options *options);

/** End a program and its group, as when its time is over, without done(). NULL is legal. */
void program_cancel(struct program *program);

/** Leave a program no more than so much time from now on. */
void program_hasten(struct program *program, uint32_t milliseconds);

/** Let a program run on without the agent, without done(): for the agent's end. NULL is legal. */
void program_leave(struct program *program);

/**
 * Watch a process that was started by somebody else, or by an agent before this one.
 * program_cancel() ends it alone, not its group.
 * @return NULL with errno: ESRCH if there is no such process.
 */
struct program *program_adopt(uv_loop_t *loop, pid_t pid,
                              void (*done)(void *arg, const struct program_result *result),
                              void *arg);

/** Its process; 0 if it could not be started. A configured program starts a little later. */
pid_t program_pid(const struct program *program);

/** Signal a daemon such as keepalived, not its group. @return false with errno. */
bool program_signal(const struct program *program, int number);

/**
 * Run a program and wait for its end: for a thread of its own that may wait, never the core thread.
 * done() is called on this thread, before the return.
 * @param hurry Once it is true, the program has two more seconds; NULL is legal.
 * @return false for want of memory or descriptors, and done() is not called.
 */
bool program_run(const struct program_options *options, const atomic_bool *hurry);

/**
 * Look a user up on this node. While the name service hangs, its last answer counts.
 * @param name The user, with its group and supplementary groups; NULL: the agent's.
 * @param group In place of the user's group; NULL: that.
 * @param[out] missing "user" or "group" if there is none of that name, else NULL.
 * @return NULL if one is missing, or for want of memory. errno is ETIMEDOUT if the user counts
 *         as missing because the name service has never answered.
 */
struct program_user *program_user_new(const char *name, const char *group, const char **missing);

/** Copy a user. @return To be freed; NULL for want of memory. */
struct program_user *program_user_copy(const struct program_user *user);

/** Room for program_ending(), with its ending zero. */
#define PROGRAM_ENDING_SIZE 128

/** How a program ended, to follow its name: "ended with exit status 1". @return text. */
const char *program_ending(const struct program_result *result, char text[PROGRAM_ENDING_SIZE]);

#endif
