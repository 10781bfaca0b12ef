/*
 * Engines that this build lacks (-DNORIA_CLUSTER=OFF and so on). Any thread.
 */
#ifndef NORIA_AGENT_LEFT_OUT_H
#define NORIA_AGENT_LEFT_OUT_H

#include "base/outcome.h"

/** Their names, ended by NULL (backends/registry.cmake). */
extern const char *const left_out_engines[];

/**
 * If an error is about the YANG module of such an engine, begin its message with that cause and
 * with what to do. Without memory the message stays as it is.
 */
void left_out_explain(struct error *err);

#endif
