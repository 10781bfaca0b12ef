/*
 * Runs the rpcs and actions of backends (RFC 7950, 7.14 and 7.15) that an SNMP SET requests.
 *
 * Such an operation has at most one input leaf, and no output. It runs with the rights of the login
 * user that the manager is mapped to (snmp_access_writer()). Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_ACTION_H
#define NORIA_SNMP_ACTION_H

#include "agent/core/agent.h"

/** An operation that a SET requests. */
struct snmp_action {
    const char *path;  /**< The path of the action or rpc. */
    const char *leaf;  /**< The name of the input leaf, or NULL if there is none. */
    const char *value; /**< The value of the input leaf. */
};

/**
 * Check that a user may run an action.
 * @return REFUSED with access-denied if the user may not. The denial is counted.
 */
enum outcome snmp_action_check(struct agent *agent, const struct origin *origin,
                               const struct snmp_action *action, struct error *err);

/** Run an action, and wait until it has finished. */
enum outcome snmp_action_run(struct agent *agent, const struct origin *origin,
                             const struct snmp_action *action, struct error *err);

#endif
