#include "backends/ipvs/addresses/source.h"

#include <arpa/inet.h>
#include <string.h>

static bool has_subnet(const struct ipvs_address *address)
{
    return address->family == AF_INET && address->prefix_length && address->prefix_length < 32;
}

static bool covers(const struct ipvs_address *own, const struct ipvs_address *address)
{
    uint32_t one, other;
    if (own->ours || !has_subnet(own) || strcmp(own->interface, address->interface) != 0)
        return false;
    memcpy(&one, own->address, sizeof one);
    memcpy(&other, address->address, sizeof other);
    return ntohl(one ^ other) >> (32 - own->prefix_length) == 0;
}

bool ipvs_source_is_own_subnet(const struct ipvs_address *held)
{
    return !held->ours && held->source && has_subnet(held);
}

bool ipvs_source_hides(const struct ipvs_address *address, const struct ipvs_address *own)
{
    return has_subnet(address) && own->prefix_length < address->prefix_length &&
           covers(own, address);
}

bool ipvs_source_comes_first(const struct ipvs_addresses *held, const struct ipvs_address *address)
{
    for (size_t i = 0; address->source && has_subnet(address) && i < held->count; i++)
        if (held->list[i].prefix_length == address->prefix_length && !held->list[i].source &&
            covers(&held->list[i], address))
            return true;
    return false;
}
