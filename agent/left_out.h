/*
 * The engines that were left out of this build (-DNORIA_CLUSTER=OFF and so on). Any thread.
 */
#ifndef NORIA_AGENT_LEFT_OUT_H
#define NORIA_AGENT_LEFT_OUT_H

#include "base/outcome.h"

/** The names of the engines that this build lacks, ended by NULL (backends/registry.cmake). */
extern const char *const left_out_engines[];

/**
 * If an error concerns the YANG module of an engine that this build lacks, prefix its message with
 * that cause and with advice.
 */
void left_out_explain(struct error *err);

#endif
