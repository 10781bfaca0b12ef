#include "backends/ipvs/sync/owners.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/ports.h"
#include "base/array.h"

/* The kernel also gives the data connections of FTP to a service with this port. */
#define FTP_PORT 21

struct sync_owner {
    const struct ipvs_service *service;
    const struct ipvs_destination *destination;
    struct ipvs_service_id id;     /* with extra ports, it also has the address */
    const struct lyd_node *server; /* only with extra ports */
};

static int compare_address(const void *address, const void *element)
{
    const struct sync_owner *owner = element;
    return memcmp(address, owner->destination->id.address, sizeof owner->destination->id.address);
}

static int compare_owners(const void *a, const void *b)
{
    return compare_address(((const struct sync_owner *)a)->destination->id.address, b);
}

void sync_owners_make(struct sync_owners *owners, const struct ipvs_index *services,
                      struct entry_list servers)
{
    *owners = (struct sync_owners){.services = services};
    for (size_t i = 0; i < services->count; i++) {
        const struct ipvs_service *service = services->services[i];
        if (service->id.port && service->id.port != FTP_PORT)
            continue;
        for (size_t j = 0; j < service->count; j++)
            ARRAY_APPEND(
                owners->wide, owners->count, owners->room,
                (struct sync_owner){service, &service->destinations[j], service->id, NULL});
    }
    if (!owners->count)
        return;
    for (size_t i = 0; i < servers.count; i++) {
        const struct lyd_node *server = servers.entries[i]->node;
        struct ipvs_service_id id;
        if (!ipvs_desired_service_id(server, &id) || !ipvs_has_extra_ports(&id))
            continue;
        for (struct sync_owner *owner = owners->wide; owner < owners->wide + owners->count; owner++)
            if (owner->id.mark == id.mark && owner->id.family == id.family) {
                owner->id = id;
                owner->server = server;
            }
    }
    qsort(owners->wide, owners->count, sizeof *owners->wide, compare_owners);
}

void sync_owners_clear(struct sync_owners *owners)
{
    free(owners->wide);
}

static bool may_own(const struct sync_owner *owner, const struct ipvs_end *virtual,
                    uint8_t protocol)
{
    const uint32_t mark = htonl(owner->id.mark);
    if (owner->id.family != virtual->family)
        return false;
    if (protocol == IPPROTO_IP) /* Such a template has the mark in place of the address. */
        return !memcmp(virtual->address, &mark, sizeof mark);
    if (mark && !owner->server)
        return true;
    return owner->id.protocol == protocol &&
           !memcmp(owner->id.address, virtual->address, sizeof virtual->address) &&
           (!owner->server ||
            ipvs_ports_find(owner->server, (struct ipvs_port_range){virtual->port, virtual->port}));
}

/* Return how well an owner fits. The more of the connection it names, the higher is the number. */
static int rate_owner(const struct sync_owner *owner, const struct sync_entry *entry)
{
    const uint16_t port = owner->destination->id.port;
    const int by_service = owner->server ? 3 : owner->id.mark ? 1 : 2;
    const int by_port = port == entry->real.port ? 2 : !port;
    return 3 * by_service + by_port;
}

static struct sync_owner find_owner(const struct sync_owners *owners,
                                    const struct sync_entry *entry)
{
    const uint8_t protocol = entry->protocol;
    const struct ipvs_end *virtual = &entry->virtual, *real = &entry->real;
    struct ipvs_service_id id = {.family = virtual->family, .protocol = protocol};
    struct ipvs_destination_id real_id = {.family = real->family, .port = real->port};
    id.port = virtual->port;
    memcpy(id.address, virtual->address, sizeof id.address);
    memcpy(real_id.address, real->address, sizeof real_id.address);
    struct sync_owner best = {.service = ipvs_index_find(owners->services, &id)};
    if (best.service) {
        best.destination = ipvs_service_find(best.service, &real_id);
        real_id.port = 0; /* That port stands for the virtual port. */
        if (!best.destination)
            best.destination = ipvs_service_find(best.service, &real_id);
    }
    if (best.destination)
        return best;
    for (size_t i = array_lower_bound(real->address, owners->wide, owners->count,
                                      sizeof *owners->wide, compare_address);
         i < owners->count && !compare_address(real->address, &owners->wide[i]); i++) {
        const struct sync_owner *owner = &owners->wide[i];
        if (may_own(owner, virtual, protocol) &&
            (!best.destination || rate_owner(owner, entry) > rate_owner(&best, entry)))
            best = *owner;
    }
    return best;
}

bool sync_complete_entry(const struct sync_owners *owners, struct sync_entry *entry)
{
    const struct sync_owner owner = find_owner(owners, entry);
    if (!owner.destination)
        return false;
    if (!entry->mark)
        entry->mark = owner.service->id.mark;
    /*
     * A receiver takes the method from its own destination, and uses this one only without it.
     * Never name a tunnel: ip_vs_tunnel_xmit() reads the destination without a check.
     */
    if (owner.destination->method != IP_VS_CONN_F_MASQ)
        entry->flags |= IP_VS_CONN_F_DROUTE | IP_VS_CONN_F_NOOUTPUT;
    if (!(entry->flags & IP_VS_CONN_F_TEMPLATE))
        return true;
    /* The receiver finds the destination by this port, and renews the template by this time. */
    entry->real.port = owner.destination->id.port;
    entry->timeout = owner.service->timeout;
    return owner.service->flags & IP_VS_SVC_F_PERSISTENT;
}
