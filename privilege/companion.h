/*
 * Programs that come with the agent. Any thread.
 */
#ifndef NORIA_PRIVILEGE_COMPANION_H
#define NORIA_PRIVILEGE_COMPANION_H

#include <limits.h>

/** Find one: beside the agent in a build, and in ../libexec/noria where it is installed. */
void privilege_find_companion(const char *name, char path[PATH_MAX]);

/**
 * Continue the stopped child programs of agents that have ended, in this network namespace. They
 * then notice that their agent is gone, and release their ports. Needs the rights of root.
 */
void privilege_continue_orphans(void);

#endif
