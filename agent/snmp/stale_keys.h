/*
 * Keys of SNMPv3 that a change makes useless. Core thread.
 */
#ifndef NORIA_SNMP_STALE_KEYS_H
#define NORIA_SNMP_STALE_KEYS_H

#include "agent/datastore/snapshot.h"

/**
 * A key is made for one authentication protocol and one engine. Refuse a user, of the agent or of a
 * target, who gets another protocol or engine and keeps a key.
 */
enum outcome snmp_refuse_stale_keys(const struct change_set *changes, struct error *err);

#endif
