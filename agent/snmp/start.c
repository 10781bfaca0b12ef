#include "agent/snmp/start.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>
#include <stdio.h>

/*
 * An impossible path, so that Net-SNMP can neither find configuration there nor create the folder.
 */
#define NO_DIRECTORY "/dev/null/none"

/* Load no MIB files, because nothing needs the names of OIDs. */
static char no_mibs[] = "mibs :";

/* This Net-SNMP function sets the boot count to `number` + 1. No installed header declares it. */
void engineBoots_conf(const char *word, char *number);

void snmp_library_configure(const struct snmp_engine_id *id, const char *directory)
{
    char line[2 * SNMP_ENGINE_ID_MAX + 32] = "exactEngineID 0x";
    size_t length = strlen(line);
    for (size_t i = 0; i < id->length; i++)
        length += (size_t)sprintf(line + length, "%02x", id->octets[i]);
    set_configuration_directory(NO_DIRECTORY);
    set_persistent_directory(directory ? directory : NO_DIRECTORY);
    netsnmp_set_mib_directory("");
    netsnmp_config_remember(no_mibs);
    netsnmp_config_remember(line);
    netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_DONT_LOAD_HOST_FILES, 1);
}

void snmp_library_boot_after(unsigned long boots)
{
    char number[24];
    snprintf(number, sizeof(number), "%lu", boots);
    engineBoots_conf("engineBoots", number);
}
