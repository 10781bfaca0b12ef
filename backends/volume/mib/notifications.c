/*
 * NORIA-MIB: notifications of replicated volumes.
 */
#include "backends/volume/mib/tables.h"

/* The sub-identifiers below noriaNotificationObjects. */
enum {
    NORIA_VOLUME_RESOURCE = 40,
    NORIA_VOLUME_NUMBER,
    NORIA_VOLUME_NODE,
    NORIA_VOLUME_STATE,
    NORIA_VOLUME_FORMER_STATE,
    NORIA_VOLUME_DIFFERENCES,
};

#define VOLUME                                                                                     \
    {NORIA_VOLUME_RESOURCE, KIND_STRING, "resource", NULL},                                        \
    {                                                                                              \
        NORIA_VOLUME_NUMBER, KIND_UNSIGNED, "volume", NULL                                         \
    }
#define STATES                                                                                     \
    {NORIA_VOLUME_STATE, KIND_STRING, "state", NULL},                                              \
    {                                                                                              \
        NORIA_VOLUME_FORMER_STATE, KIND_STRING, "former-state", NULL                               \
    }

const struct snmp_notification volume_notifications[] = {
    {40,
     "noria-volume",
     "volume-role-change",
     NULL,
     NULL,
     {{NORIA_VOLUME_RESOURCE, KIND_STRING, "resource", NULL}, STATES}},
    {41,
     "noria-volume",
     "volume-connection-change",
     NULL,
     NULL,
     {{NORIA_VOLUME_RESOURCE, KIND_STRING, "resource", NULL},
      {NORIA_VOLUME_NODE, KIND_STRING, "peer", NULL},
      STATES}},
    {42,
     "noria-volume",
     "volume-disk-change",
     NULL,
     NULL,
     {VOLUME, {NORIA_VOLUME_NODE, KIND_STRING, "node", NULL}, STATES}},
    {43,
     "noria-volume",
     "volume-replication-change",
     NULL,
     NULL,
     {VOLUME, {NORIA_VOLUME_NODE, KIND_STRING, "peer", NULL}, STATES}},
    {44,
     "noria-volume",
     "volume-verified",
     NULL,
     NULL,
     {VOLUME,
      {NORIA_VOLUME_NODE, KIND_STRING, "peer", NULL},
      {NORIA_VOLUME_DIFFERENCES, KIND_GAUGE, "differences", NULL}}},
    {.module = NULL},
};
