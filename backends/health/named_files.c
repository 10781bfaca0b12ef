/*
 * The leaves of the YANG module noria-health whose values are paths of programs or files on this
 * node.
 */
#include "agent/transaction/named_files.h"

static const struct named_leaf leaves[] = {
    {"command", "path", NAMED_PROGRAM},
    {NULL, "notify-up", NAMED_HOOK},
    {NULL, "notify-down", NAMED_HOOK},
    {NULL, "quorum-up", NAMED_HOOK},
    {NULL, "quorum-down", NAMED_HOOK},
    {NULL, "fallback-command", NAMED_HOOK},
    {NULL, "ca-file", NAMED_OWN_FILE},
    {NULL, "certificate-file", NAMED_OWN_FILE},
    {NULL, "key-file", NAMED_OWN_FILE},
    {"notify-fifo", "script", NAMED_HOOK},
    {.name = NULL},
};

const struct named_files health_named_files = {"noria-health", leaves};
