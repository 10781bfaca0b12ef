/*
 * The User-based Security Model: the engine's users, and the conversion of passwords to keys (RFC
 * 3414, RFC 7860).
 */
#ifndef NORIA_SNMP_USM_H
#define NORIA_SNMP_USM_H

#include "agent/snmp/settings.h"

/**
 * Derive the localised key from a password, which takes a few milliseconds. Any thread.
 * @param hash "sha1", "sha224", "sha256", "sha384" or "sha512".
 * @return false if the hash is unknown.
 */
bool snmp_usm_localize(const struct snmp_engine_id *id, const char *hash, const char *password,
                       struct snmp_key *key);

/**
 * Cut or extend the result of snmp_usm_localize() to the key of a cipher. Any thread.
 * @param cipher A value of the YANG type privacy-protocol.
 * @return false if libcrypto fails.
 */
bool snmp_usm_fit_key(const struct snmp_engine_id *id, const char *hash, const char *cipher,
                      struct snmp_key *key);

/**
 * Replace Net-SNMP's SNMPv3 users with those in the settings, including the remote users of
 * notification targets. Call it on the SNMP thread.
 */
void snmp_usm_apply(const struct snmp_engine_id *id, const struct snmp_settings *settings);

#endif
