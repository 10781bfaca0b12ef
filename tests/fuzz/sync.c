/*
 * Datagrams of the IPVS sync daemons, and notes of other agents.
 */
#include "tests/fuzz/fuzz.h"

#include "backends/ipvs/sync/wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct sync_entry entries[UINT8_MAX], again[UINT8_MAX];
    size_t count, one;
    sync_read_note(data, size, &(struct sync_note){0});
    sync_read_datagram(data, size, entries, &count);
    for (size_t i = 0; i < count; i++) {
        struct sync_datagram datagram = {0};
        sync_is_opening(&entries[i]);
        sync_append_entry(&datagram, &entries[i], NULL);
        const size_t written = sizeof datagram.header + datagram.used;
        datagram.header = sync_make_header(0, 1, written);
        if (!sync_read_datagram((const uint8_t *)&datagram, written, again, &one) || one != 1 ||
            memcmp(again, &entries[i], sizeof *again) != 0)
            abort();
    }
    return 0;
}
