/*
 * An engine's commands: short programs whose exit status and diagnostics become an outcome.
 *
 *     command_run()     one command, on a thread that may wait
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

/** Whether a program has run, and has ended in time with status 0. Any thread. */
bool command_succeeded(const struct program_result *result);

/** Fill an error with "NAME ended with exit status 1: OUTPUT". Any thread. @return FAILED. */
enum outcome command_fail(struct error *err, const char *path, const char *name,
                          const struct program_result *result);

/**
 * A program's diagnostics as one line. Any thread.
 * @param filter Gets a copy of each line without its indent; returns the part to keep, or NULL.
 * @return To be freed; NULL for want of memory.
 */
char *command_summary(const char *diagnostics, const char *separator, char *(*filter)(char *line));

/**
 * program_start() that reports every failure to done(), which is called at once without memory.
 * Unless the options keep some output, the result's output has the first 4 KiB of both streams.
 * @param[out] program Set before done() is called; may be NULL.
 */
void command_start(uv_loop_t *loop, struct program_options options, struct program **program);

/** A command for command_run(), and its result. Begin with the options; the rest is zero. */
struct command {
    struct arguments arguments;
    const atomic_bool *hurry; /**< See program_run(). */
    unsigned limit_ms;
    size_t output_max; /**< Bytes of standard output to keep; 0: it joins the diagnostics. */
    bool outside;      /**< Run in the node's mount namespace, if the agent has its own. */
    bool configured;   /**< The configuration names the program. Needs output_max 0. */
    const char *user;  /**< Who runs a configured program; NULL or "": root. */

    int status;     /**< Out: the exit status; -1 if the program did not end by itself. */
    bool missing;   /**< Out: the program is not installed. */
    char *output;   /**< Out: with output_max, ended by a zero; else NULL. To be freed. */
    size_t size;    /**< Out: of that output. */
    char text[512]; /**< Out: why the command failed, as one line; else "". */
};

/** arguments_add() and arguments_format() for a command. */
#define command_add(COMMAND, ...) arguments_add(&(COMMAND)->arguments, __VA_ARGS__)
#define command_format(COMMAND, ...) arguments_format(&(COMMAND)->arguments, __VA_ARGS__)

/** Write command->text for a program that failed. Its diagnostics are in result->errors. */
typedef void (*command_explain_fn)(struct command *command, const char *name,
                                   const struct program_result *result);

/**
 * Run a command and wait for it: never on the core thread. Frees the arguments, so the command can
 * be filled and run again.
 * @return Whether it succeeded.
 */
bool command_run(struct command *command, command_explain_fn explain);

#endif
