/*
 * Finds the service and the destination that own a connection. The kernel's list of connections
 * names neither, but the receiver needs the firewall mark and the forwarding method. A record may
 * also have outlived its destination. Pure functions. Any thread.
 */
#ifndef NORIA_IPVS_SYNC_OWNERS_H
#define NORIA_IPVS_SYNC_OWNERS_H

#include "agent/datastore/lookup.h"
#include "backends/ipvs/kernel/service.h"
#include "backends/ipvs/sync/wire.h"

/** An index of a table's destinations. {0} is empty. */
struct sync_owners {
    const struct ipvs_index *services; /**< Borrowed. */
    /** The destinations of services for several ports, sorted by their addresses. Owned. */
    struct sync_owner *wide;
    size_t count, room;
};

/**
 * Make the index. Free it with sync_owners_clear().
 * @param services The kernel's table, with sorted destinations. Borrowed.
 * @param servers The configured virtual servers, for their extra ports. Borrowed.
 */
void sync_owners_make(struct sync_owners *owners, const struct ipvs_index *services,
                      struct entry_list servers);

/**
 * Complete an entry from wire.h. If it has no mark, and several of the operator's own firewall
 * marks have the same real server, only its port can tell them apart. Otherwise one of them is
 * chosen.
 * @return false if the table has no destination for the connection.
 */
bool sync_complete_entry(const struct sync_owners *owners, struct sync_entry *entry);

/** Free what the index owns. */
void sync_owners_clear(struct sync_owners *owners);

#endif
