/*
 * The lists whose entries keep their state through a rename, and the child nodes that identify an
 * entry regardless of its name. The agent (agent/transaction/renames.h) and 'noria compare' both
 * detect renames by these nodes.
 */
#ifndef NORIA_SCHEMA_IDENTITIES_H
#define NORIA_SCHEMA_IDENTITIES_H

/** The paths of the lists. */
#define RENAMES_SERVER "/noria-virtual-server:virtual-servers/virtual-server"
#define RENAMES_INSTANCE "/noria-vrrp:vrrp/instance"
#define RENAMES_SYNC_GROUP "/noria-vrrp:vrrp/sync-group"

/** What identifies the entries of one list. */
struct rename_identity {
    const char *unit;        /**< The list's path. */
    const char *children[8]; /**< The names of the identifying child nodes, ending with NULL. */
};

/** The rows of an array of struct rename_identity. */
#define IDENTITIES                                                                                 \
    {RENAMES_SERVER,                                                                               \
     {"director", "address", "port", "protocol", "firewall-mark", "address-family", "member"}},    \
        {RENAMES_INSTANCE, {"interface", "address-family", "virtual-router-id", "id-space"}},      \
        {RENAMES_SYNC_GROUP, {"member"}},

#endif
