/*
 * NORIA-MIB: notifications of health checks.
 */
#include "backends/health/mib/notifications.h"

#define SERVER                                                                                     \
    {NORIA_VIRTUAL_SERVER, KIND_STRING, "virtual-server", NULL},                                   \
        {NORIA_ADDRESS_TYPE, KIND_ADDRESS_TYPE, "address", NULL},                                  \
        {NORIA_ADDRESS, KIND_ADDRESS, "address", NULL},                                            \
    {                                                                                              \
        NORIA_PORT, KIND_UNSIGNED, "port", NULL                                                    \
    }

#define SERVER_NAME {NORIA_REAL_SERVER, KIND_ENDPOINT, "address", NULL}

#define QUORUM                                                                                     \
    {NORIA_VIRTUAL_SERVER, KIND_STRING, "virtual-server", NULL},                                   \
        {NORIA_WEIGHT_UP, KIND_GAUGE, "weight-up", NULL},                                          \
    {                                                                                              \
        NORIA_QUORUM, KIND_GAUGE, "quorum", NULL                                                   \
    }

const struct snmp_notification health_notifications[] = {
    {5, "noria-health", "real-server-state-change", "state", "up", {SERVER, SERVER_NAME}},
    {5, "noria-health", "real-server-state-change", "cause", "other-role", {SERVER, SERVER_NAME}},
    {6,
     "noria-health",
     "real-server-state-change",
     "state",
     "down",
     {SERVER, {NORIA_REASON, KIND_STRING, "error", NULL}, SERVER_NAME}},
    {7, "noria-health", "quorum-change", "state", "met", {QUORUM}},
    {8, "noria-health", "quorum-change", "state", "lost", {QUORUM}},
    {16, "noria-health", "sorry-server-state-change", "state", "up", {SERVER, SERVER_NAME}},
    {16, "noria-health", "sorry-server-state-change", "cause", "other-role", {SERVER, SERVER_NAME}},
    {17,
     "noria-health",
     "sorry-server-state-change",
     "state",
     "down",
     {SERVER, {NORIA_REASON, KIND_STRING, "error", NULL}, SERVER_NAME}},
    {.module = NULL},
};
