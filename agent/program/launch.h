/*
 * Delays the start of a program that the operator has configured, until its file is known to be
 * readable. The program's file system may hang, and execve(2) would hang with it. So a helper
 * thread reads the program's file first, and the program is started when that read has returned.
 *
 * Only program.c uses this, on the event loop's thread.
 */
#ifndef NORIA_PROGRAM_LAUNCH_H
#define NORIA_PROGRAM_LAUNCH_H

#include <uv.h>

#include "privilege/privilege.h"

struct launch;

/**
 * Start reading a program's file on a helper thread.
 * @param start Describes the program to start. It is copied, and on success the launch takes
 *     ownership of its descriptors.
 * @param ready Called from the event loop after the read, with the copy of `start`. The callback
 *     may then start the program.
 * @return A handle that is valid until ready() is called, or NULL with errno set.
 */
struct launch *launch_begin(uv_loop_t *loop, const struct privilege_program *start,
                            void (*ready)(void *arg, struct privilege_program *start), void *arg);

/** Cancel a pending program start without calling ready(). `launch` may be NULL. */
void launch_cancel(struct launch *launch);

/** Close the standard descriptors that were opened for starting a program. */
void launch_close_files(const struct privilege_program *start);

#endif
