/*
 * Counts the clients of servers that drain or stay, from the kernel's table, its list of
 * connections, and this node's sockets. Any thread except the core thread.
 */
#ifndef NORIA_IPVS_COUNTING_H
#define NORIA_IPVS_COUNTING_H

#include "backends/ipvs/kernel/service.h"
#include "backends/ipvs/model/drain_end.h"

/** Where the sockets of a real server are. */
enum ipvs_sockets_place : uint8_t {
    SOCKETS_ELSEWHERE,
    SOCKETS_PERHAPS_HERE, /**< It has this node's address, but its packets may be passed on. */
    SOCKETS_HERE,         /**< The setting local-real-server says so. */
};

/** A server's part in one service of its virtual server. A group has many services. */
struct ipvs_counted {
    size_t draining;            /**< The caller's number for the server. */
    struct ipvs_engine *engine; /**< The caller's reference, or nullptr if no director serves it. */
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    enum ipvs_sockets_place place;
    bool persistent;  /**< The service has persistence. */
    bool ties;        /**< The drain waits for sticky clients. */
    bool moves_ties;  /**< The drain's end moves them. */
    bool moves_flows; /**< The drain's end moves UDP flows, so it does not wait for them. */
    bool is_due;      /**< The drain's time is over. */
    /* ipvs_count_clients() sets the other fields. */
    bool serves; /**< The destination has a weight. */
    struct drain_count count;
    uint64_t sockets; /**< This node's, on the service's address and port. */
    int error;        /**< An errno if the table could not be read. */
};

/** Count the clients of each part. Parts of one director, and of one service, must be neighbours.
 */
void ipvs_count_clients(struct ipvs_counted *all, size_t count);

#endif
