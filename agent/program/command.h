/*
 * Runs an engine's commands. These are short-lived programs, whose exit status and diagnostics are
 * turned into success or an error.
 *
 *     command_run()     one command, on a thread that may block
 *     command_start()   one command, on the thread of an event loop
 *     queue.h           several commands in order, on the thread of an event loop
 *
 * An engine adds only the wording of its errors.
 */
#ifndef NORIA_PROGRAM_COMMAND_H
#define NORIA_PROGRAM_COMMAND_H

#include "agent/program/arguments.h"
#include "agent/program/program.h"
#include "base/outcome.h"

/** Whether a program ran and exited in time with status 0. Any thread. */
bool command_succeeded(const struct program_result *result);

/** Fill an error with "NAME ended with exit status 1: OUTPUT". Any thread. @return FAILED. */
enum outcome command_fail(struct error *err, const char *path, const char *name,
                          const struct program_result *result);

/**
 * Join a program's diagnostics into one line. Any thread.
 * @param filter Gets a copy of each line without its indent, and returns the part to keep, or NULL.
 * @return The line, to be freed.
 */
char *command_summary(const char *diagnostics, const char *separator, char *(*filter)(char *line));

/**
 * Like program_start(), but if options.arguments is NULL, done() is called at once with a fault. If
 * `output_max` and `errors_max` are both 0, the result's `output` holds the first 4 KiB of standard
 * output and standard error together.
 * @param[out] program Set before done() is called. May be NULL.
 */
void command_start(uv_loop_t *loop, struct program_options options, struct program **program);

/** A command for command_run(), and its result. Set the options, and zero the other fields. */
struct command {
    struct arguments arguments;
    /** Once this flag becomes true, the program has two more seconds to finish. May be NULL. */
    const atomic_bool *hurry;
    unsigned limit_ms;
    /**
     * How many bytes of standard output to capture. With 0, standard output is merged with standard
     * error.
     */
    size_t output_max;
    bool outside; /**< Run in the node's mount namespace, if the agent has its own. */
    /** The program's path comes from the user's configuration. `output_max` must then be 0. */
    bool configured;
    const char *user; /**< The user to run as if `configured` is set. NULL or "" means root. */

    int status;   /**< Out: the exit status, or -1 if the program did not exit by itself. */
    bool missing; /**< Out: the program is not installed. */
    /**
     * Out: the NUL-terminated standard output if output_max is set, otherwise NULL. To be freed.
     */
    char *output;
    size_t size;    /**< Out: the length of `output`. */
    char text[512]; /**< Out: one line on why the command failed, or "". */
};

/** arguments_add() and arguments_format() for a command. */
#define command_add(COMMAND, ...) arguments_add(&(COMMAND)->arguments, __VA_ARGS__)
#define command_format(COMMAND, ...) arguments_format(&(COMMAND)->arguments, __VA_ARGS__)

/**
 * A callback that writes into command->text why the program has failed. The program's diagnostics
 * are in result->errors.
 */
typedef void (*command_explain_fn)(struct command *command, const char *name,
                                   const struct program_result *result);

/**
 * Run a command, wait for it, and return whether it succeeded. Never call it on the core thread. It
 * frees the arguments, so the command can be filled and run again.
 */
bool command_run(struct command *command, command_explain_fn explain);

#endif
