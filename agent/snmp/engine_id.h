/*
 * Loads and stores the SNMP engine ID. The users' keys are valid for only one ID, so it is stored
 * twice. The file 'engine-id' holds the bare bytes, which backups and earlier releases expect, and
 * 'engine-id.checked' holds them in a checksummed record. Each file is used to repair the other.
 * Any thread.
 */
#ifndef NORIA_SNMP_ENGINE_ID_H
#define NORIA_SNMP_ENGINE_ID_H

#include "agent/snmp/settings.h"

/**
 * Read the engine ID from a folder, or generate and store a new one. Corrupt files and failed
 * writes are logged.
 * @return FAILED if the kernel provides no random numbers.
 */
enum outcome snmp_engine_id_load(const char *folder, struct snmp_engine_id *id, struct error *err);

#endif
