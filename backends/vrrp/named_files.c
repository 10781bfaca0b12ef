/*
 * The leaves of the YANG module noria-vrrp whose values name programs or files on this node.
 */
#include "agent/transaction/named_files.h"

static const struct named_leaf leaves[] = {
    {"script", "command", NAMED_COMMAND},
    {NULL, "notify-fifo-script", NAMED_HOOK},
    {NULL, "notify-master", NAMED_HOOK},
    {NULL, "notify-backup", NAMED_HOOK},
    {NULL, "notify-fault", NAMED_HOOK},
    {NULL, "notify-stop", NAMED_HOOK},
    {NULL, "notify-removal", NAMED_HOOK},
    {NULL, "notify-rival", NAMED_HOOK},
    {NULL, "notify-any", NAMED_HOOK},
    {NULL, "startup-script", NAMED_HOOK},
    {NULL, "shutdown-script", NAMED_HOOK},
    {"further-fifo", "script", NAMED_HOOK},
    {.name = NULL},
};

const struct named_files vrrp_named_files = {"noria-vrrp", leaves};
