/*
 * The start of a program that the operator names. Its file system may hang, and execve(2) with it.
 * So a helper thread reads the program's file first, and the start follows when that has answered.
 * For program.c, on the thread of the loop.
 */
#ifndef NORIA_PROGRAM_LAUNCH_H
#define NORIA_PROGRAM_LAUNCH_H

#include <uv.h>

#include "privilege/privilege.h"

struct launch;

/**
 * Begin to wait for the file of a program.
 * @param start Copied. Its descriptors are taken over, unless this fails.
 * @param ready Called from the loop with the copy, which it may start.
 * @return Valid until ready() is called; NULL with errno.
 */
struct launch *launch_begin(uv_loop_t *loop, const struct privilege_program *start,
                            void (*ready)(void *arg, struct privilege_program *start), void *arg);

/** Give a start up, without ready(). NULL is legal. */
void launch_cancel(struct launch *launch);

/** Close the descriptors that were opened for a start. */
void launch_close_files(const struct privilege_program *start);

#endif
