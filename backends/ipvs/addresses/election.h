/*
 * Decides which bound addresses of a director this node holds, and announces them to the link.
 *
 * One member of a device group holds an address on a shared link, and keeps it. A free address goes
 * to the member that claims it first (holders.h), and members that are not ready claim later. While
 * a member is not heard, the link is asked first whether somebody has the address.
 * An address follows the VRRP gateway of its real servers (agent/readiness/gateways.h).
 *
 * The owner enters all addresses, calls ipvs_election_decide(), places those that the node holds,
 * reports each by ipvs_election_placed(), and calls ipvs_election_tell(). Core thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_ELECTION_H
#define NORIA_IPVS_ADDRESSES_ELECTION_H

#include "agent/core/backend.h"
#include "agent/readiness/guard.h"
#include "backends/ipvs/addresses/holders.h"
#include "backends/ipvs/kernel/rtnetlink.h"

struct ipvs_election;

/** Whom an election works for. All is borrowed. */
struct ipvs_election_owner {
    struct backend *backend;
    struct ipvs_holders *holders;
    const char *director;
    const char *path;        /**< Of the namespace; NULL: the agent's own. */
    void (*wake)(void *arg); /**< A decision has changed: place the addresses anew, soon. */
    void *arg;
};

/** What the kernel has of an address and its interface. */
struct ipvs_address_facts {
    unsigned flags; /**< Of the interface, IFF_*. */
    bool placed;    /**< The interface has the address. */
    bool foreign;   /**< Another program has placed it. */
};

/** Make an election. @return For ipvs_election_end(); NULL for want of memory. */
struct ipvs_election *ipvs_election_begin(const struct ipvs_election_owner *owner);

/** End without a word to the other members, and free it while the loop runs out. NULL is legal. */
void ipvs_election_end(struct ipvs_election *election);

/** Enter an address that a virtual server binds. @return Whether there was memory. */
bool ipvs_election_enter(struct ipvs_election *election, const struct ipvs_address *address,
                         const struct lyd_node *server, struct ipvs_address_facts facts);

/** Drop the addresses that were not entered since the last call, and decide on the others. */
void ipvs_election_decide(struct ipvs_election *election);

/** Whether the node is to have an address. True for one that was not entered. */
bool ipvs_election_holds(const struct ipvs_election *election, const struct ipvs_address *address);

/** Say whether an interface has an address now. A new one is announced. */
void ipvs_election_placed(struct ipvs_election *election, const struct ipvs_address *address,
                          bool placed);

/** Tell the other members and agent/readiness what the node holds and claims. */
void ipvs_election_tell(struct ipvs_election *election);

/** Titles or readiness have changed: decide again. NULL is legal. */
void ipvs_election_review(struct ipvs_election *election);

/** Name the services of an address to a guard, if it needs one. @return Whether it does. */
bool ipvs_election_list_services(const struct ipvs_election *election,
                                 const struct ipvs_address *address, struct guard_list *list);

#endif
