/*
 * Judges how the agent's last runs have ended. systemd restarts a crashed agent within a second, so
 * nobody would notice otherwise.
 *
 * While the agent runs, a file in the run folder has the times of its recent crashes. An orderly
 * end removes that file, and so does a boot. Core thread.
 */
#ifndef NORIA_CRASHES_H
#define NORIA_CRASHES_H

#include "agent/core/agent.h"

/**
 * Report a last run that did not end in order, and raise an alarm if that has happened repeatedly.
 * Sets agent->crashes. Call it after conditions_start().
 */
void crashes_start(struct agent *agent);

/** Record that this run ends in order, unless agent->failed is set. */
void crashes_stop(struct agent *agent);

#endif
