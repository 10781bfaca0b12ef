/*
 * The formats that noria-guard reads: the file from its own agent, and the beacons from other
 * members.
 *
 * The file has a header followed by items. The agent touches it every second, replaces it to change
 * the items, and removes it to make the guard exit. A guard that has acted for a silent agent also
 * exits at the next touch.
 */
#ifndef NORIA_READINESS_GUARD_FILE_H
#define NORIA_READINESS_GUARD_FILE_H

#include <linux/netlink.h>
#include <stdint.h>

/** An agent that is silent for this many seconds counts as dead or hung. */
#define GUARD_SECONDS 5

/** The header of the guard's file. */
struct guard_head {
    uint64_t token;   /**< A guard exits if this differs from the token that it was started with. */
    uint64_t cookie;  /**< Only beacons with this cookie are accepted. */
    uint64_t seconds; /**< The wait before a service is given up, and before it is taken back. */
};

/** An rtnetlink request. A length of 0 means no request. */
struct guard_request {
    struct nlmsghdr head;
    char body[64];
};

/** The kinds of items. */
enum guard_item_kind {
    /**
     * A condition: the next item of another kind is given up only if another member is ready for
     * this service.
     */
    GUARD_SERVICE,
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
            char path[96]; /**< Relative to the folder of the guard's file. */
            /**
             * The numbers to write into the tracked file: step_down for the first second of giving
             * up, give_up after that, and take_back to resume.
             */
            int step_down, give_up, take_back;
        } tracked;
        uint64_t service; /**< service_hash() in network byte order, as in a beacon. */
    };
};

/** This many services fit into a beacon within the minimum MTU of IPv6. */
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
