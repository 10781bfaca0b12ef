/*
 * Create the process for a program. Only programs.c uses this header.
 *
 * The new process shares the caller's memory until it has executed the program, and the calling
 * thread waits until then. This uses clone(2) with CLONE_VM and CLONE_VFORK, like posix_spawn(3).
 * posix_spawn(3) itself does not suffice, as it can neither switch users nor combine a new session
 * with a working folder. fork(2) would copy the page tables, which for an agent with a gigabyte of
 * memory takes longer than most programs run. Any thread.
 */
#ifndef NORIA_PRIVILEGE_SPAWN_H
#define NORIA_PRIVILEGE_SPAWN_H

#include "privilege/privilege.h"

/**
 * Start a program in a new process.
 * @param file The file to execute: a path, or a name to search for in PATH.
 * @param blocks_sigpipe Start the program with SIGPIPE blocked, so that a write fails with EPIPE
 *     instead.
 * @return The PID, or 0 on failure. After privilege_spawn_for_parent(), a PID can also be returned
 *     with program->fault set. That process has failed to execute the program and exits, and its
 *     parent must reap it.
 */
pid_t privilege_spawn(struct privilege_program *program, const char *file, bool blocks_sigpipe);

/**
 * Make all processes that this process starts from now on children of its own parent
 * (CLONE_PARENT). That parent then sees them exit, and reaps them.
 */
void privilege_spawn_for_parent(void);

#endif
