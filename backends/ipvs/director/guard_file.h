/*
 * The file by which the agent instructs noria-guard: this head, and then netlink requests.
 *
 * The agent touches the file each second, replaces it to change the requests, and removes it to end
 * the guard.
 */
#ifndef NORIA_IPVS_GUARD_FILE_H
#define NORIA_IPVS_GUARD_FILE_H

#include <netinet/in.h>
#include <stdint.h>

#include "agent/group/roster.h"

/** Seconds without a touch, after which the guard sends the requests. */
#define IPVS_GUARD_SECONDS 5

/** The head. */
struct ipvs_guard_head {
    uint64_t token; /**< A guard that was started with another one ends. */
    /** The ports of corosync on the other members; unused ones have the family 0. */
    union ipvs_guard_peer {
        struct sockaddr_in6 wide;
        struct sockaddr_in narrow;
        struct sockaddr any;
    } peers[GROUP_MEMBERS_MAX];
    union ipvs_guard_peer self; /**< This node's port, which stays open while the agent hangs. */
    uint32_t hang_seconds;      /**< The wait in that case, if it is longer. */
};

#endif
