/*
 * Decides which of a director's bound addresses this node holds, and announces them on the link.
 *
 * On a shared link, one member of a device group holds an address, and keeps it. A free address
 * goes to the member that claims it first (holders.h), and members that are not ready claim later.
 * While a member is unreachable, the link is first probed for a host that has the address. An
 * address moves with the VRRP gateway of its real servers (agent/readiness/gateways.h).
 *
 * The owner enters all addresses, calls ipvs_election_decide(), places those that the node holds on
 * their interfaces, reports each with ipvs_election_placed(), and calls ipvs_election_tell(). Core
 * thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_ELECTION_H
#define NORIA_IPVS_ADDRESSES_ELECTION_H

#include "agent/core/backend.h"
#include "agent/readiness/guard.h"
#include "backends/ipvs/addresses/holders.h"
#include "backends/ipvs/kernel/rtnetlink.h"

struct ipvs_election;

/** The owner of an election. All pointers are borrowed. */
struct ipvs_election_owner {
    struct backend *backend;
    struct ipvs_holders *holders;
    const char *director;
    const char *path; /**< The path of the network namespace, or NULL for the agent's own. */
    /** Called when a decision has changed. The owner must place the addresses again soon. */
    void (*wake)(void *arg);
    void *arg;
};

/** The kernel's state of an address and its interface. */
struct ipvs_address_facts {
    unsigned flags; /**< The interface's IFF_* flags. */
    bool placed;    /**< The interface has the address. */
    bool foreign;   /**< Another program has added the address. */
};

/** Create an election, to be ended with ipvs_election_end(). Return NULL if out of memory. */
struct ipvs_election *ipvs_election_begin(const struct ipvs_election_owner *owner);

/**
 * End an election without informing the other members. The event loop frees it later. `election`
 * may be NULL.
 */
void ipvs_election_end(struct ipvs_election *election);

/** Enter an address that a virtual server binds. Return false if out of memory. */
bool ipvs_election_enter(struct ipvs_election *election, const struct ipvs_address *address,
                         const struct lyd_node *server, struct ipvs_address_facts facts);

/** Drop the addresses that were not entered since the last call, and decide on the others. */
void ipvs_election_decide(struct ipvs_election *election);

/** Return whether this node should have an address. True if the address was never entered. */
bool ipvs_election_holds(const struct ipvs_election *election, const struct ipvs_address *address);

/** Record whether an address is on its interface. A newly added address is announced. */
void ipvs_election_placed(struct ipvs_election *election, const struct ipvs_address *address,
                          bool placed);

/** Tell the other members and agent/readiness what the node holds and claims. */
void ipvs_election_tell(struct ipvs_election *election);

/** Decide again, because the members' claims or readiness have changed. `election` may be NULL. */
void ipvs_election_review(struct ipvs_election *election);

/**
 * Add an address's services to the list for noria-guard if the address needs guarding, and return
 * whether it does.
 */
bool ipvs_election_list_services(const struct ipvs_election *election,
                                 const struct ipvs_address *address, struct guard_list *list);

#endif
