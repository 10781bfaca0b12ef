/*
 * A console is a long-running scontrol that executes queues of commands (agent/program/queue.h).
 *
 * A command therefore costs a message to slurmctld, not a new process. scontrol also caches its
 * last reading, so slurmctld does not resend data that has not changed. libslurm could do both
 * inside the agent, but it blocks, and it exits the process when slurm.conf is invalid.
 *
 * The first command starts scontrol. A command gets no reply if it times out or scontrol exits, and
 * the next command then starts a new scontrol. Core thread.
 */
#ifndef NORIA_COMPUTE_SLURM_CONSOLE_H
#define NORIA_COMPUTE_SLURM_CONSOLE_H

#include "agent/program/queue.h"

struct console;

/** Create a console, to be freed with console_free(). */
struct console *console_new(uv_loop_t *loop, struct log_area *area);

/**
 * Run a queue of commands after the earlier queues have finished. Each command has one argument: a
 * line for scontrol. A command succeeds if scontrol replies, even with an error line.
 * @param file The path of slurm.conf. If the path has changed, a new scontrol is started. NULL
 *     means that the pool has been deleted since the caller began, and makes the queue fail.
 */
void console_run_queue(struct console *console, const char *file, struct command_queue *queue,
                       const struct command_callbacks *callbacks);

/**
 * Run a single command, like console_run_queue().
 * @param text The command, without a newline.
 */
void console_run(struct console *console, const char *file, const char *text,
                 const struct command_callbacks *callbacks);

/** Make the next command start a new scontrol, which rereads slurm.conf. */
void console_renew(struct console *console);

/** Free the console, and fail all pending queues. */
void console_free(struct console *console);

#endif
