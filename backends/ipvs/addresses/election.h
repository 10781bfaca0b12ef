/*
 * Elects the node that holds each virtual IP address that a director binds to an interface, and
 * announces this node's addresses on the link.
 *
 * On a shared link, only one member of a device group holds an address, and it does not give it up
 * just because another member appears. A free address goes to the member that claims it first
 * (holders.h). Members that are not ready to serve delay their claims. While a member is
 * unreachable, the link is first probed for a host that has the address. An address moves to the
 * member that holds the VRRP gateway address of its real servers (agent/readiness/gateways.h).
 *
 * In each pass, the caller registers all addresses with ipvs_election_enter(), and calls
 * ipvs_election_decide(). It then adds the addresses that this node holds to their interfaces,
 * reports each with ipvs_election_placed(), and calls ipvs_election_tell(). Core thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_ELECTION_H
#define NORIA_IPVS_ADDRESSES_ELECTION_H

#include "agent/core/backend.h"
#include "agent/readiness/guard.h"
#include "backends/ipvs/addresses/holders.h"
#include "backends/ipvs/kernel/rtnetlink.h"

struct ipvs_election;

/**
 * The context and the callback of the code that runs an address election. All pointers are
 * borrowed.
 */
struct ipvs_election_owner {
    struct backend *backend;
    struct ipvs_holders *holders;
    const char *director;
    const char *path; /**< The path of the network namespace, or NULL for the agent's own. */
    /**
     * Called when this node has won or lost an address. The callee must soon update the addresses
     * on the interfaces.
     */
    void (*wake)(void *arg);
    void *arg;
};

/** The kernel's state of an address and its interface. */
struct ipvs_address_facts {
    unsigned flags; /**< The interface's IFF_* flags. */
    bool placed;    /**< The interface has the address. */
    bool foreign;   /**< Another program has added the address. */
};

/** Create an election, to be ended with ipvs_election_end(). */
struct ipvs_election *ipvs_election_begin(const struct ipvs_election_owner *owner);

/** End and free an election, which may be NULL, without informing the other members. */
void ipvs_election_end(struct ipvs_election *election);

/**
 * Register an address that a virtual server binds, so that the next ipvs_election_decide() includes
 * it.
 */
void ipvs_election_enter(struct ipvs_election *election, const struct ipvs_address *address,
                         const struct lyd_node *server, struct ipvs_address_facts facts);

/**
 * Decide for each registered address whether this node should hold it. Addresses that have not been
 * registered with ipvs_election_enter() since the last call are dropped.
 */
void ipvs_election_decide(struct ipvs_election *election);

/**
 * Return whether this node should have an address on its interface. This is true for any address
 * that takes no part in the election.
 */
bool ipvs_election_holds(const struct ipvs_election *election, const struct ipvs_address *address);

/**
 * Record whether an address is now on its interface. A newly added address is announced to the
 * neighbours on the link.
 */
void ipvs_election_placed(struct ipvs_election *election, const struct ipvs_address *address,
                          bool placed);

/**
 * Report to the other members and to agent/readiness which addresses this node holds or has applied
 * for.
 */
void ipvs_election_tell(struct ipvs_election *election);

/**
 * Repeat the election, because another member has reported new addresses or a change of readiness.
 * `election` may be NULL.
 */
void ipvs_election_review(struct ipvs_election *election);

/**
 * Add an address's virtual servers to the list for noria-guard, the program that gives addresses up
 * while the agent hangs. This is done only if the address has track-readiness set.
 * @return Whether the address has track-readiness set.
 */
bool ipvs_election_list_services(const struct ipvs_election *election,
                                 const struct ipvs_address *address, struct guard_list *list);

#endif
