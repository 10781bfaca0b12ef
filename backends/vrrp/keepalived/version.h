/*
 * Check the version of the installed keepalived.
 */
#ifndef NORIA_VRRP_VERSION_H
#define NORIA_VRRP_VERSION_H

#include <uv.h>

#include "agent/program/program.h"

/** The oldest keepalived version that supports everything the agent generates: 2.2.0. */
#define VRRP_VERSION_MAJOR 2
#define VRRP_VERSION_MINOR 2

/**
 * Check the output of `keepalived -v`, such as "Keepalived v2.2.7 (01/16,2022)". Pure function. Any
 * thread.
 * @return NULL if the version is acceptable. Otherwise an error message, which the caller frees.
 */
char *vrrp_version_complaint(const char *said);

/** Return the --config-id for the keepalived whose `keepalived -v` has printed `said`. */
const char *vrrp_version_config_id(const char *said);

/**
 * Run `keepalived -v`. Core thread.
 * @param done Called from the event loop with the result, which it should pass to
 *     vrrp_version_judge().
 * @return The program, as program_start() returns it.
 */
struct program *vrrp_version_ask(uv_loop_t *loop,
                                 void (*done)(void *arg, const struct program_result *result),
                                 void *arg);

/**
 * Evaluate the result of vrrp_version_ask().
 * @return NULL if keepalived is installed and new enough. Otherwise an error message, which the
 *     caller frees.
 */
char *vrrp_version_judge(const struct program_result *result);

#endif
