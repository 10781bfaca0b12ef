/*
 * Detects SNMPv3 keys that a configuration change would make useless. Core thread.
 */
#ifndef NORIA_SNMP_STALE_KEYS_H
#define NORIA_SNMP_STALE_KEYS_H

#include "agent/datastore/snapshot.h"

/**
 * Reject a change that gives an SNMPv3 user another authentication protocol or engine ID but keeps
 * an old key. A key is valid for only one protocol and one engine. The check covers the agent's own
 * users and the remote users of notification targets.
 */
enum outcome snmp_refuse_stale_keys(const struct change_set *changes, struct error *err);

#endif
