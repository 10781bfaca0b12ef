/*
 * Runs DRBD's tools and the other programs that volumes need, and builds their error messages.
 */
#ifndef NORIA_VOLUME_COMMANDS_H
#define NORIA_VOLUME_COMMANDS_H

#include "agent/program/queue.h"

/** The timeout of a command. DRBD's own tools wait for the kernel for at most a minute. */
#define COMMAND_MS 90000

/** The timeout of a command that only reads files. */
#define COMMAND_QUICK_MS 15000

/** The value of output_max for a command whose output is read. */
#define VOLUME_OUTPUT_MAX ((size_t)1 << 20)

/** The buffer size for the text of a fault, including its NUL byte. */
#define VOLUME_FAULT_SIZE 1024

/**
 * Return a runner for queues of DRBD commands. A drbdadm that handles several resources in one run
 * needs the option -v, so that a failure can be traced to its resource.
 */
struct command_runner volume_runner(uv_loop_t *loop, struct log_area *area);

/**
 * Run a program with command_run(). Call it on the thread of a worker job. Once *tool->hurry is
 * true, no program is started.
 * @param tool Its `limit_ms` defaults to COMMAND_MS.
 * @param arguments They are appended to the tool's arguments. May be NULL.
 */
bool volume_tool_run(struct command *tool, const char *const *arguments);

/**
 * Format a message into `fault`. Always returns false, so that a caller can write "return
 * volume_fail(...)".
 */
bool volume_fail(char fault[VOLUME_FAULT_SIZE], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** Log a command's failure as a warning. It is a done() of struct command_callbacks. */
void volume_log_failure(void *arg, const struct command_fault *fault);

#endif
