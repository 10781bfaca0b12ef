/*
 * The kernel's messages about chains and rules, with a packet that passes each hook.
 * The input is also read as the output of iptables-legacy-save.
 */
#include "tests/fuzz/fuzz.h"

#include "cli/firewall/legacy.h"
#include "cli/firewall/trace.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct firewall firewall = {.fd = -1, .messages = size ? malloc(size) : NULL, .size = size};
    if (!firewall.messages)
        return 0;
    memcpy(firewall.messages, data, size);
    firewall_index(&firewall);
    for (uint32_t hook = 0; hook < NF_INET_NUMHOOKS; hook++) {
        struct firewall_trace trace = {.firewall = &firewall,
                                       .packet = {.is_v6 = hook == NF_INET_FORWARD,
                                                  .protocol = IPPROTO_TCP,
                                                  .to = {"192.0.2.80", 80, ""},
                                                  .state = FIREWALL_NEW}};
        firewall_trace_hook(&trace, hook, INT32_MAX);
        if (trace.drop.certain && !trace.drop.chain)
            abort();
    }
    const struct firewall_packet request = {
        .protocol = IPPROTO_TCP, .from.interface = "eth0", .to = {"192.0.2.80", 80, ""}};
    char *text = strndup((const char *)data, size);
    firewall_trace_dnat(&firewall, &request);
    if (text)
        firewall_legacy_find_dnat(text, &request);
    free(text);
    firewall_clear(&firewall);
    return 0;
}
