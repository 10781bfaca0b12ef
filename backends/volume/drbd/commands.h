/*
 * Running DRBD's tools and the programs of volumes, and the wording of their errors.
 */
#ifndef NORIA_VOLUME_COMMANDS_H
#define NORIA_VOLUME_COMMANDS_H

#include "agent/program/queue.h"

/** How long a command may take; DRBD's own tools wait for the kernel a minute at most. */
#define COMMAND_MS 90000

/** The same for commands that only read files. */
#define COMMAND_QUICK_MS 15000

/** For output_max of a command whose output is read. */
#define VOLUME_OUTPUT_MAX ((size_t)1 << 20)

/** Room for the text of a fault, with its zero byte. */
#define VOLUME_FAULT_SIZE 1024

/** A runner for queues of DRBD's commands. A joined drbdadm needs the option -v. */
struct command_runner volume_runner(uv_loop_t *loop, struct log_area *area);

/**
 * command_run(), on the thread of a job. Once tool->hurry is true, no program starts.
 * @param tool Its limit_ms defaults to COMMAND_MS.
 * @param arguments Appended to the tool's; NULL is legal.
 */
bool volume_tool_run(struct command *tool, const char *const *arguments);

/** Write the text of a fault. @return false, so that a function can end with it. */
bool volume_fail(char fault[VOLUME_FAULT_SIZE], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
