#include "backends/vrrp/advertisement.h"

#include <string.h>

#define HEADER_SIZE 8
#define TYPE_ADVERTISEMENT 1

bool vrrp_advertisement_read(const uint8_t *packet, size_t size, bool ipv6,
                             struct vrrp_advertisement *advertisement)
{
    const size_t ip_header = ipv6 || !size ? 0 : (size_t)(packet[0] & 0xf) * 4;
    if (size < ip_header + HEADER_SIZE)
        return false;
    const uint8_t *header = packet + ip_header;
    *advertisement = (struct vrrp_advertisement){.version = header[0] >> 4,
                                                 .router_id = header[1],
                                                 .priority = header[2],
                                                 .addresses = header + HEADER_SIZE,
                                                 .count = header[3],
                                                 .width = ipv6 ? 16 : 4};
    advertisement->interval_ms = advertisement->version == 2
                                     ? header[5] * 1000U
                                     : ((header[4] & 0xfU) << 8 | header[5]) * 10;
    return (advertisement->version == 2 || advertisement->version == 3) &&
           (header[0] & 0xf) == TYPE_ADVERTISEMENT &&
           size - ip_header - HEADER_SIZE >= advertisement->count * advertisement->width;
}

bool vrrp_advertisement_has(const struct vrrp_advertisement *advertisement, const uint8_t *address)
{
    for (size_t i = 0; i < advertisement->count; i++)
        if (!memcmp(advertisement->addresses + i * advertisement->width, address,
                    advertisement->width))
            return true;
    return false;
}
