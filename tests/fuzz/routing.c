/*
 * Replies of bird and frr. The name of a session goes into a command, so it has to be one word.
 */
#include "tests/fuzz/fuzz.h"

#include "backends/ipvs/routes/exports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static bool (*const parsers[])(char *, struct ipvs_exports *) = {
        ipvs_parse_bird_status,  ipvs_parse_bird_sessions, ipvs_parse_bird_routes,
        ipvs_parse_frr_sessions, ipvs_parse_frr_neighbors, ipvs_parse_frr_routes};
    struct ipvs_exports exports = {0};
    struct ip_address address;
    for (size_t i = 0; size && i < sizeof(parsers) / sizeof(*parsers); i++) {
        char *reply = strndup((const char *)data, size);
        if (reply)
            parsers[i](reply, &exports);
        free(reply);
    }
    for (size_t i = 0; i < exports.count; i++)
        if (!*exports.sessions[i].name || strpbrk(exports.sessions[i].name, " '\n"))
            abort();
    ipvs_prefixes_sort(&exports.prefixes);
    ipvs_prefix_parse("2001:db8::80", &address);
    ipvs_prefixes_have(&exports.prefixes, &address);
    ipvs_prefixes_clear(&exports.prefixes);
    return 0;
}
