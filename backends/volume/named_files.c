/*
 * The leaves of a service's check whose values are paths of programs or files on this node.
 */
#include "agent/transaction/named_files.h"

static const struct named_leaf leaves[] = {
    {"command", "path", NAMED_PROGRAM},
    {NULL, "ca-file", NAMED_OWN_FILE},
    {NULL, "certificate-file", NAMED_OWN_FILE},
    {NULL, "key-file", NAMED_OWN_FILE},
    {.name = NULL},
};

const struct named_files volume_named_files = {"noria-volume", leaves};
