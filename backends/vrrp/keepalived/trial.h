/*
 * Trials: what keepalived itself says of a configuration before it gets it (keepalived -t).
 */
#ifndef NORIA_VRRP_TRIAL_H
#define NORIA_VRRP_TRIAL_H

#include "agent/program/program.h"
#include "base/outcome.h"

/**
 * Have keepalived check a configuration file. Core thread.
 * @param done Gets the result for vrrp_trial_judge().
 * @return The program, as program_start() returns it.
 */
struct program *vrrp_trial_start(uv_loop_t *loop, const char *file,
                                 void (*done)(void *arg, const struct program_result *result),
                                 void *arg);

/**
 * Turn the result of a trial into an outcome. Any thread.
 * @param configuration The text that was tried.
 * @return DONE, also if keepalived is not installed; REFUSED, as in complaint.h; FAILED if
 *         keepalived cannot be run or does not end.
 */
enum outcome vrrp_trial_judge(const struct program_result *result, const char *configuration,
                              struct error *err);

#endif
