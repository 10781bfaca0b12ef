/*
 * Runs changed tracked scripts once before a watched commit is applied. A failing script without a
 * weight would take the addresses from all members at once, and a rollback would cost an election.
 * Core thread.
 */
#ifndef NORIA_VRRP_SCRIPT_TRIAL_H
#define NORIA_VRRP_SCRIPT_TRIAL_H

#include "agent/core/backend.h"

/**
 * Run the scripts that the step could make fail on an instance that works. If one fails, end the
 * step with REFUSED. Otherwise call `passed`, perhaps before this function returns.
 */
void vrrp_try_scripts(struct backend_step *step, void (*passed)(struct backend_step *step));

#endif
