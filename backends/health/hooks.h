/*
 * Hooks: commands of the operator that are run when something has changed.
 *
 * A few run at once and the others wait for their turn, so that ten thousand changes do not make
 * ten thousand processes. One that takes too long is ended with its process group. Core thread.
 */
#ifndef NORIA_HEALTH_HOOKS_H
#define NORIA_HEALTH_HOOKS_H

#include <stdbool.h>
#include <uv.h>

#include "agent/program/program.h"

struct agent;
struct hooks;

/** Arguments of ours at most, and variables of the environment. */
#define HOOK_ARGUMENTS_MAX 8
#define HOOK_VARIABLES_MAX 16

/** What is to be run. Texts are borrowed for the call. */
struct hook_order {
    const char *line; /**< The program and arguments of its own; NULL: nothing happens. */
    const char *leaf; /**< Instance path of the leaf that has the line. */
    const char *user; /**< As whom; NULL: as the agent. */
    const char *arguments[HOOK_ARGUMENTS_MAX + 1]; /**< What follows. Ended by NULL. */
    /** Beside PATH, ended by the name NULL. Names are static. */
    struct program_variable variables[HOOK_VARIABLES_MAX + 1];
};

/** Begin. @return NULL for want of memory. */
struct hooks *hooks_new(struct agent *agent, uv_loop_t *loop);

/** End, once all that was asked for has been run, or ten seconds later. NULL is legal. */
void hooks_free(struct hooks *hooks);

/** Whether a user is known on this node, so that commands can be run as it. */
bool hook_user_known(const char *name);

/** Run a command, soon. What goes wrong is logged, and is the alarm hook-failed. */
void hook_run(struct hooks *hooks, const struct hook_order *order);

#endif
