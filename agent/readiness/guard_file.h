/*
 * The formats that noria-guard reads: the input file from its own agent, and the beacon datagrams
 * from other members. noria-guard gives up the node's services if the agent hangs or dies.
 *
 * The file has a header followed by items. The agent touches the file every second, replaces it to
 * change the items, and removes it to make noria-guard exit. If noria-guard has written a file
 * that keepalived tracks, it also exits when the agent next touches the input file.
 */
#ifndef NORIA_READINESS_GUARD_FILE_H
#define NORIA_READINESS_GUARD_FILE_H

#include <linux/netlink.h>
#include <stdint.h>

/** An agent that shows no sign of life for this many seconds counts as dead or hung. */
#define GUARD_SECONDS 5

/**
 * The header of noria-guard's input file. Keep its size: during an upgrade, the old agent may start
 * the new program.
 */
struct guard_head {
    /** noria-guard exits if this number differs from the one on its command line. */
    uint64_t token;
    /** noria-guard accepts only datagrams (struct guard_beacon) with this cookie. */
    uint64_t cookie;
    /** How long noria-guard waits before it gives up a service, and before it resumes one. */
    uint32_t seconds;
    /** noria-guard accepts only datagrams to these UDP ports, which are the ring's. */
    uint16_t first_port, last_port;
};

/** An rtnetlink request. A length of 0 means no request. */
struct guard_request {
    struct nlmsghdr head;
    char body[64];
};

/** The kinds of items in noria-guard's input file. */
enum guard_item_kind {
    /**
     * Names the service of the next route, address or tracked file. noria-guard gives that item up
     * only if another member is ready to take over the service.
     */
    GUARD_SERVICE,
    GUARD_NETLINK, /**< A route or an address. */
    GUARD_TRACKED, /**< A file that keepalived tracks. */
};

/**
 * An item in noria-guard's input file: something to give up if the agent hangs or dies, or the
 * service that it belongs to.
 */
struct guard_item {
    enum guard_item_kind kind;
    union {
        struct {
            struct guard_request give_up, take_back;
        } netlink;
        struct {
            char path[96]; /**< Relative to the folder of noria-guard's input file. */
            /**
             * The numbers to write into the file that keepalived tracks: `step_down` for the first
             * second of giving up the service, `give_up` after that, and `take_back` to resume it.
             */
            int step_down, give_up, take_back;
        } tracked;
        uint64_t service; /**< service_hash() in network byte order, as in struct guard_beacon. */
    };
};

/**
 * The most services in one struct guard_beacon, so that the datagram fits the minimum MTU of IPv6.
 */
#define GUARD_BEACON_SERVICES 128

/**
 * A beacon: a datagram (agent/group/datagram.h) that lists the services that its sender would take
 * over from the receiver. Only the used part of services[] is sent.
 */
struct guard_beacon {
    uint64_t cookie;
    uint64_t services[GUARD_BEACON_SERVICES];
};

#endif
