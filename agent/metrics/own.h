/*
 * The operator's custom metrics whose values come from commands.
 *
 * Each command runs independently at its interval, with a time limit. Its last number is cached for
 * the sampler, so a command that hangs delays nobody. All functions are for the core thread, except
 * own_commands_value().
 */
#ifndef NORIA_METRICS_OWN_H
#define NORIA_METRICS_OWN_H

#include "agent/core/agent.h"

/** The set of commands that are being run. */
struct own_commands;

/** Create an empty set of commands. */
struct own_commands *own_commands_new(struct agent *agent);

/** Start the commands that are configured in 'running', and stop all others. */
void own_commands_follow(struct own_commands *commands, const struct snapshot *running);

/** Stop all commands, and free the set. The argument may be NULL. */
void own_commands_free(struct own_commands *commands);

/**
 * Get the last number that a command has printed, or METRIC_ABSENT. Any thread.
 * @return false if the command's first run has not ended yet.
 */
bool own_commands_value(struct own_commands *commands, const char *name, double *value);

/** Refuse a configuration in which a command's user does not exist on this node. */
enum outcome own_commands_check(struct agent *agent, const struct snapshot *running,
                                struct error *err);

/**
 * Parse a text that holds one number and otherwise only white space. Return METRIC_ABSENT for any
 * other text. Any thread.
 */
double own_number(const char *text);

#endif
