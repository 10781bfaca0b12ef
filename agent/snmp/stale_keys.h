/*
 * Detects SNMPv3 keys that a configuration change would make useless. Any thread.
 */
#ifndef NORIA_SNMP_STALE_KEYS_H
#define NORIA_SNMP_STALE_KEYS_H

#include "agent/snmp/manager.h"

/**
 * Reject a change that gives an SNMPv3 user another protocol or engine ID but keeps
 * an old key. A key is valid for only one protocol and one engine. The check covers the agent's own
 * users and the remote users of notification targets.
 */
enum outcome snmp_refuse_stale_keys(const struct change_set *changes, struct error *err);

/**
 * Find the keys of one of the agent's own users that were made for another engine than `id`.
 * @return The settings that renew those keys, as a static text, or NULL if there are no such keys.
 */
const char *snmp_foreign_keys(const struct lyd_node *user, const struct snmp_engine_id *id);

#endif
