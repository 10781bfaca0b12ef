/*
 * NORIA-MIB: notifications of the cluster.
 */
#include "backends/cluster/mib/tables.h"

/* The OID numbers of the objects under noriaNotificationObjects. */
enum {
    NORIA_CLUSTER_NODE = 50,
    NORIA_CLUSTER_RESOURCE,
    NORIA_CLUSTER_STATE,
    NORIA_CLUSTER_FORMER_STATE,
    NORIA_CLUSTER_MEMBER,
    NORIA_CLUSTER_QUORATE,
    NORIA_CLUSTER_OPERATION,
    NORIA_CLUSTER_RESULT,
    NORIA_CLUSTER_LINK,
    NORIA_CLUSTER_CONNECTED,
};

#define NODE {NORIA_CLUSTER_NODE, KIND_STRING, "node", NULL}
#define STATE {NORIA_CLUSTER_STATE, KIND_STRING, "state", NULL}
#define FORMER_STATE {NORIA_CLUSTER_FORMER_STATE, KIND_STRING, "former-state", NULL}
#define RESULT {NORIA_CLUSTER_RESULT, KIND_STRING, "result", NULL}
#define REASON {NORIA_REASON, KIND_STRING, "reason", NULL}

const struct snmp_notification cluster_notifications[] = {
    {50,
     "noria-cluster",
     "cluster-membership-change",
     NULL,
     NULL,
     {NODE,
      {NORIA_CLUSTER_MEMBER, KIND_TRUTH, "member", NULL},
      {NORIA_CLUSTER_QUORATE, KIND_TRUTH, "quorate", NULL}}},
    {51,
     "noria-cluster",
     "cluster-link-change",
     NULL,
     NULL,
     {NODE,
      {NORIA_CLUSTER_LINK, KIND_UNSIGNED, "link", NULL},
      {NORIA_CLUSTER_CONNECTED, KIND_TRUTH, "connected", NULL}}},
    {52, "noria-cluster", "cluster-node-change", NULL, NULL, {NODE, STATE, FORMER_STATE}},
    {53,
     "noria-cluster",
     "cluster-resource-change",
     NULL,
     NULL,
     {{NORIA_CLUSTER_RESOURCE, KIND_STRING, "resource", NULL}, NODE, STATE, FORMER_STATE}},
    {54,
     "noria-cluster",
     "cluster-resource-failure",
     NULL,
     NULL,
     {{NORIA_CLUSTER_OPERATION, KIND_STRING, "operation", NULL}, NODE, RESULT, REASON}},
    {55,
     "noria-cluster",
     "cluster-fencing",
     NULL,
     NULL,
     {{NORIA_CLUSTER_NODE, KIND_STRING, "target", NULL},
      {NORIA_CLUSTER_OPERATION, KIND_STRING, "action", NULL},
      RESULT,
      REASON}},
    {.module = NULL},
};
