/*
 * Advertisements of VRRP, read as packets of both families.
 */
#include "tests/fuzz/fuzz.h"

#include "backends/vrrp/advertisement.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t other[16] = {1, 2, 3, 4};
    struct vrrp_advertisement heard;
    for (int ipv6 = 0; ipv6 < 2; ipv6++) {
        if (!vrrp_advertisement_read(data, size, ipv6, &heard) || !heard.count)
            continue;
        vrrp_advertisement_has(&heard, other);
        if (!vrrp_advertisement_has(&heard, heard.addresses + (heard.count - 1) * heard.width))
            abort();
    }
    return 0;
}
