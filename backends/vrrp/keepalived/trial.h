/*
 * Trials: dry runs in which `keepalived -t` checks a configuration before the running keepalived
 * gets it.
 */
#ifndef NORIA_VRRP_TRIAL_H
#define NORIA_VRRP_TRIAL_H

#include "agent/program/program.h"
#include "base/outcome.h"

/**
 * Have keepalived check a configuration file. Core thread.
 * @param done Receives the result, which it should pass to vrrp_trial_judge().
 * @return The program, as program_start() returns it.
 */
struct program *vrrp_trial_start(uv_loop_t *loop, const char *file,
                                 void (*done)(void *arg, const struct program_result *result),
                                 void *arg);

/**
 * Evaluate the result of a `keepalived -t` dry run. Any thread.
 * @param configuration The text that was checked.
 * @return DONE if keepalived accepts the text or is not installed. REFUSED if keepalived rejects a
 *     setting (see complaint.h). FAILED if keepalived cannot be run or does not exit.
 */
enum outcome vrrp_trial_judge(const struct program_result *result, const char *configuration,
                              struct error *err);

#endif
