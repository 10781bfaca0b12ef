/*
 * Requests to noria-root (privilege/request.h), and the messages of nftables in them. Nothing is
 * carried out.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "privilege/filter_message.h"
#include "privilege/request.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* What is taken is written as it was read, but for numbers that are true or false. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct request request, again;
    char *octets = malloc(size ? size : 1), *written;
    size_t written_size;
    if (!octets)
        abort();
    if (size)
        memcpy(octets, data, size);
    const bool for_nat = memmem(octets, size, PRIVILEGE_NAT_TABLE, strlen(PRIVILEGE_NAT_TABLE));
    if (privilege_stay_in_filter(octets, size, true) &&
        (!(for_nat || privilege_is_of_filter(octets)) ||
         privilege_stay_in_filter(octets, size, false)))
        abort();
    if (request_read(octets, size, &request)) {
        if (!request_write(&request, &written, &written_size) || written_size != size ||
            !request_read(written, written_size, &again) || again.operation != request.operation ||
            again.count != request.count || again.size != request.size)
            abort();
        request_clear(&again);
        free(written);
        request_clear(&request);
    }
    free(octets);
    return 0;
}
