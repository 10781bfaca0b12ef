/*
 * The helper programs ("companions") that are installed together with the agent. Any thread.
 */
#ifndef NORIA_PRIVILEGE_COMPANION_H
#define NORIA_PRIVILEGE_COMPANION_H

#include <limits.h>

/**
 * Find the path of a helper program: next to the agent in a build tree, and in ../libexec/noria in
 * an installation.
 */
void privilege_find_companion(const char *name, char path[PATH_MAX]);

/**
 * Send SIGCONT to stopped child programs whose agent has exited, in this network namespace. The
 * programs then notice that their agent is gone, and release their ports. Needs root privileges.
 */
void privilege_continue_orphans(void);

#endif
