/*
 * The start of a process, for programs.c alone.
 *
 * The new process borrows the agent's memory until it has become the program, and the calling
 * thread waits for that (clone(2) with CLONE_VM and CLONE_VFORK, as posix_spawn(3) does it, which
 * knows neither users nor sessions with folders). fork(2) would copy the page tables: of an agent
 * with a gigabyte that takes longer than most programs run. Any thread.
 */
#ifndef NORIA_PRIVILEGE_SPAWN_H
#define NORIA_PRIVILEGE_SPAWN_H

#include "privilege/privilege.h"

/**
 * Start a process.
 * @param file What is executed: a path, or found by PATH.
 * @param blocks_sigpipe It starts with that signal blocked, so a write fails with EPIPE.
 * @return Its identifier, or 0. With a fault after privilege_spawn_for_parent(), it is one that has
 *         not become the program and ends; its parent has to wait for it.
 */
pid_t privilege_spawn(struct privilege_program *program, const char *file, bool blocks_sigpipe);

/**
 * Have the parent of this process be that of each that it starts from now on: the parent sees their
 * end, and takes their status.
 */
void privilege_spawn_for_parent(void);

#endif
