/*
 * The ID of the SNMP engine. Users' keys are valid for one ID alone, so it is stored twice:
 * 'engine-id' has the bare octets, as backups and earlier releases know them, and
 * 'engine-id.checked' has them in a record. Each file repairs the other. Any thread.
 */
#ifndef NORIA_SNMP_ENGINE_ID_H
#define NORIA_SNMP_ENGINE_ID_H

#include "agent/snmp/settings.h"

/**
 * Read the ID from a folder, or make one and store it. Damage and failed writes are logged.
 * @return FAILED if the kernel gives no random numbers.
 */
enum outcome snmp_engine_id_load(const char *folder, struct snmp_engine_id *id, struct error *err);

#endif
