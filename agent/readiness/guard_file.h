/*
 * What noria-guard reads: the file of its own agent, and the beacons of other members.
 *
 * The file is a head, and then items. The agent touches it each second, replaces it to change the
 * items, and removes it to end the guard. A guard that has stood in for its agent also ends
 * with the next touch.
 */
#ifndef NORIA_READINESS_GUARD_FILE_H
#define NORIA_READINESS_GUARD_FILE_H

#include <linux/netlink.h>
#include <stdint.h>

/** An agent that is silent for so many seconds counts as dead or hung. */
#define GUARD_SECONDS 5

/** The head of the file. */
struct guard_head {
    uint64_t token;   /**< A guard that was started with another one ends. */
    uint64_t cookie;  /**< Of the beacons that count. */
    uint64_t seconds; /**< The wait before a service is given up, and before it is taken back. */
};

/** A request of route netlink. With the length 0 there is none. */
struct guard_request {
    struct nlmsghdr head;
    char body[64];
};

/** The kinds of items. */
enum guard_item_kind {
    GUARD_SERVICE, /**< The next item of another kind needs a taker for this service. */
    GUARD_NETLINK, /**< A route or an address. */
    GUARD_TRACKED, /**< A file that keepalived tracks. */
};

/** An item of the file. */
struct guard_item {
    enum guard_item_kind kind;
    union {
        struct {
            struct guard_request give_up, take_back;
        } netlink;
        struct {
            char path[96]; /**< From the folder of the guard's file. */
            /** The file's numbers: for the first second, from then on, and to take it back. */
            int step_down, give_up, take_back;
        } tracked;
        uint64_t service; /**< service_hash() in network byte order, as in a beacon. */
    };
};

/** So many services fit into a beacon within the least MTU of IPv6. */
#define GUARD_BEACON_SERVICES 128

/**
 * A beacon: a datagram (agent/group/datagram.h) that names services which its sender would serve in
 * the receiver's place. It ends after the last service.
 */
struct guard_beacon {
    uint64_t cookie;
    uint64_t services[GUARD_BEACON_SERVICES];
};

#endif
