/*
 * The modes in which noriad only inspects something and exits, without starting the agent.
 */
#ifndef NORIA_OFFLINE_H
#define NORIA_OFFLINE_H

#include "agent/core/agent.h"

/**
 * Validate the configuration that the agent would start with.
 */
enum outcome offline_check(const struct agent_options *options, struct error *err);

/**
 * Print what the engines (such as IPVS) are running to standard output, in the form of an agent
 * configuration. Nothing is changed.
 * @param tell Called for each backend that cannot express its engine's state as configuration. The
 *     other backends are still printed.
 * @return DONE if no backend has failed.
 */
enum outcome offline_adopt(const struct agent_options *options,
                           void (*tell)(const char *what, const struct error *err));

#endif
