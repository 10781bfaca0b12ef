/*
 * A packet that is only imagined, as a plain value. Some of it is unknown, such as the address of
 * the client.
 */
#ifndef NORIA_FIREWALL_PACKET_H
#define NORIA_FIREWALL_PACKET_H

#include <stdbool.h>
#include <stdint.h>

/** What conntrack makes of a packet. The values are those of "ct state". */
enum firewall_state {
    FIREWALL_STATE_UNKNOWN = 0,
    FIREWALL_INVALID = 1,
    FIREWALL_ESTABLISHED = 2,
    FIREWALL_RELATED = 4,
    FIREWALL_NEW = 8,
    FIREWALL_UNTRACKED = 64,
};

/** One end of a packet's way. Texts are borrowed. NULL and 0 mean unknown. */
struct firewall_end {
    const char *address;
    uint16_t port;
    const char *interface; /**< By which the packet comes, or leaves; "": none. */
};

/** A packet. Rules may change its state and its mark. */
struct firewall_packet {
    bool is_v6;
    uint8_t protocol;  /**< IPPROTO_*; 0: unknown. */
    uint8_t tcp_flags; /**< TH_* */
    struct firewall_end from, to;
    bool to_local;  /**< Its destination is an address of this node. */
    bool multicast; /**< Its destination is a group. */
    enum firewall_state state;
    uint32_t mark;
    bool mark_unknown;
};

#endif
