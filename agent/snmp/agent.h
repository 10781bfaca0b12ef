/*
 * The SNMP agent, which runs Net-SNMP's agent library on a thread of its own.
 *
 * Net-SNMP is not thread-safe, so it is called only on that thread, and only from this folder.
 */
#ifndef NORIA_SNMP_AGENT_H
#define NORIA_SNMP_AGENT_H

#include "agent/core/agent.h"

/** The backend that applies /noria-agent:snmp-agent: addresses, communities, mode. */
extern const struct backend_ops snmp_agent_backend;

/** Start serving SNMP as the running configuration specifies. Core thread. */
enum outcome snmp_agent_start(struct agent *agent, struct error *err);

/**
 * Return the settings that renew a user's keys of another node, as a static text. Return NULL if
 * the keys fit, if `user` is NULL, or before the start. Core thread.
 */
const char *snmp_agent_foreign_keys(const struct agent *agent, const struct lyd_node *user);

/** The warning of keys of another node. It takes the user's name, and the settings to renew. */
#define SNMP_FOREIGN_KEYS_FORMAT                                                                   \
    "The SNMP user %s cannot log in, because a key was made for another node. Set its %s again."

/** Stop the SNMP thread and free everything. Core thread. */
void snmp_agent_stop(struct agent *agent);

#endif
