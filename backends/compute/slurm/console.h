/*
 * A scontrol that runs all the time, and is fed the commands of queues (agent/program/queue.h).
 *
 * So a command takes a message to slurmctld and no new process, and what has not changed since the
 * last reading is not sent again: scontrol keeps it. libslurm does the same within a process, but
 * ends it when slurm.conf is wrong, and blocks.
 *
 * scontrol is started with the first command. One that takes too long, or whose scontrol ends, has
 * no answer; the next command starts another scontrol. Core thread.
 */
#ifndef NORIA_COMPUTE_SLURM_CONSOLE_H
#define NORIA_COMPUTE_SLURM_CONSOLE_H

#include "agent/program/queue.h"

struct console;

/** @return To be ended with console_free(); NULL for want of memory. */
struct console *console_new(uv_loop_t *loop, struct log_area *area);

/**
 * Run a queue whose commands are one argument each: a line for scontrol. The queue waits for those
 * before it. A command that scontrol has answered succeeds, even if the answer is an error line.
 * @param file The slurm.conf. Another one than before is read by a new scontrol. NULL: the pool has
 *        been deleted since the caller began, and the queue fails.
 */
void console_run_queue(struct console *console, const char *file, struct command_queue *queue,
                       const struct command_callbacks *callbacks);

/** The same for one command. @param text Without a line end; NULL: memory has run out. */
void console_run(struct console *console, const char *file, const char *text,
                 const struct command_callbacks *callbacks);

/** The file has changed: the next command is to be for a scontrol that has read it. */
void console_renew(struct console *console);

/** End the console; each queue that waits gets a fault. NULL is legal. */
void console_free(struct console *console);

#endif
