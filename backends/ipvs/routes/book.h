/*
 * The book of a director's routes records which virtual servers claim which address, and decides
 * which routes the kernel should have.
 *
 * Each virtual server with "announce" is an offer, which has a claim on the route to each of its
 * addresses. A route counts the votes of its claims, so a change costs the same however many
 * virtual servers share the address. Routes whose votes change are queued for the kernel.
 *
 * The book never accesses the kernel, and has no lock. Its owner guards it.
 */
#ifndef NORIA_IPVS_ROUTES_BOOK_H
#define NORIA_IPVS_ROUTES_BOOK_H

#include <stdatomic.h>
#include <stddef.h>

#include "backends/ipvs/routes/status.h"
#include "backends/ipvs/routes/table.h"
#include "base/hash_table.h"

/** A virtual server's vote on a route. Each vote overrules the votes listed above it. */
enum ipvs_vote {
    IPVS_VOTE_NONE,
    IPVS_VOTE_KEEP,   /**< Leave the route as it is. */
    IPVS_VOTE_OFFER,  /**< Add the route. */
    IPVS_VOTE_FREEZE, /**< Leave the route as it is, because a required virtual server waits. */
    IPVS_VOTE_VETO,   /**< Remove the route, because a required virtual server does not serve. */
    IPVS_VOTES
};

/** Whether the director has the address of a claim. */
enum ipvs_locality { IPVS_LOCALITY_UNKNOWN, IPVS_LOCALITY_HERE, IPVS_LOCALITY_ELSEWHERE };

/** A route that a virtual server claims, or that the kernel has. */
struct ipvs_book_route {
    struct hash_link link;
    struct ipvs_routes_key key;
    struct ipvs_claim *claims; /**< Borrowed from their offers. */
    size_t votes[IPVS_VOTES];
    bool held; /**< The kernel has the route. The book's owner sets this and the next two. */
    bool seen; /**< The current reading of the kernel has found the route. */
    int error; /**< The errno of the last attempt to add or remove the route. */
    uint64_t awaited_since; /**< When it began to wait for checks (admission.h), in uv_hrtime()
                               time, or 0. */
    bool moves;             /**< The address was on another node, which has stopped serving it. */
    int64_t added;          /**< When the agent last added the route, in milliseconds_now() time. */
    enum ipvs_export export;
    bool guarded; /**< noria-guard may remove the route. */
    bool queued;
    struct ipvs_book_route *next_queued;
    char server[IPVS_OFFER_NAME_SIZE]; /**< The virtual server whose vote changed last, or "". */
    enum ipvs_offer_status cause;      /**< The status that caused that change of vote. */
};

/** An offer's claim on the route to one of its addresses. */
struct ipvs_claim {
    uint32_t mark;               /**< The firewall mark of the address's packets, or 0. */
    enum ipvs_locality locality; /**< Set by the book's owner. */
    enum ipvs_vote vote;
    struct ipvs_offer *offer;
    struct ipvs_book_route *route;
    struct ipvs_claim *next, **at; /**< Links in the route's list of claims. */
};

/** A virtual server that has "announce", and so offers routes to its addresses. */
struct ipvs_offer {
    struct hash_link link;
    char name[IPVS_OFFER_NAME_SIZE];
    /** The virtual server's own status, regardless of its addresses. */
    enum ipvs_offer_status status;
    bool required;
    bool checked;  /**< The virtual server has health checks. */
    bool binds;    /**< The agent puts its addresses on an interface. */
    bool tracks;   /**< The virtual server has track-readiness. */
    bool withheld; /**< Readiness decides the status. See admission.h for this and `asked_since`. */
    int64_t asked_since; /**< When readiness was first queried, in milliseconds_now() time, or 0. */
    bool due;            /**< The offer must be evaluated again. Set by the book's owner. */
    /** When the offer began to wait, in milliseconds_now() time, or 0. Set by the book's owner. */
    int64_t waits_since;
    /** A reader has found that IPVS contradicts the status. Set by the book's owner. */
    atomic_bool doubted;
    struct ipvs_claim *claims; /**< Owned. */
    size_t count;
};

/** The offers and routes of one director. {0} is empty. */
struct ipvs_book {
    struct hash_table offers; /**< Holds struct ipvs_offer, keyed by name. */
    struct hash_table routes; /**< Holds struct ipvs_book_route. */
    struct ipvs_book_route *first_queued, *last_queued;
};

/** Loop over a book's offers or routes. The loop must not add or remove any. */
#define IPVS_EACH_OFFER(BOOK, OFFER)                                                               \
    for (struct ipvs_offer *OFFER = NULL; (OFFER = hash_table_next(&(BOOK)->offers, OFFER));)
#define IPVS_EACH_ROUTE(BOOK, ROUTE)                                                               \
    for (struct ipvs_book_route *ROUTE = NULL; (ROUTE = hash_table_next(&(BOOK)->routes, ROUTE));)

/**
 * Add the offer of a virtual server with "announce", replacing any offer of the same name. Its
 * status is WAITING.
 * @return The offer, which the book owns. NULL if out of memory, and the old offer is then gone
 *     too.
 */
struct ipvs_offer *ipvs_book_enter(struct ipvs_book *book, const struct lyd_node *server);

/** Remove and free an offer, which may be NULL. */
void ipvs_book_remove(struct ipvs_book *book, struct ipvs_offer *offer);

/**
 * Set an offer's status, and update each claim's vote from that status and the claim's locality.
 */
void ipvs_book_vote(struct ipvs_book *book, struct ipvs_offer *offer,
                    enum ipvs_offer_status status);

/** Return the route with a key, or NULL. */
struct ipvs_book_route *ipvs_book_find(const struct ipvs_book *book,
                                       const struct ipvs_routes_key *key);

/** Return the route with a key, and create it if necessary. Return NULL if out of memory. */
struct ipvs_book_route *ipvs_book_route(struct ipvs_book *book, const struct ipvs_routes_key *key);

/**
 * Forget whether an address is local, in all routing tables, and mark its offers as due. Return
 * whether it has any offers.
 */
bool ipvs_book_doubt_address(struct ipvs_book *book, const struct ipvs_routes_key *key);

/** Return whether the votes say that the kernel should have a route. */
bool ipvs_book_wants(const struct ipvs_book_route *route);

/** Queue a route for the kernel, unless it is already queued. */
void ipvs_book_queue(struct ipvs_book *book, struct ipvs_book_route *route);

/** Dequeue the first route, or return NULL. Pass the route to ipvs_book_tidy() afterwards. */
struct ipvs_book_route *ipvs_book_next(struct ipvs_book *book);

/** Free a route if it has no claims, is not in the kernel, and is not queued. */
void ipvs_book_tidy(struct ipvs_book *book, struct ipvs_book_route *route);

/**
 * Return the effective status of an offer, given the state of its routes.
 * @param[out] routes How many of its routes the kernel has.
 */
enum ipvs_offer_status ipvs_book_outcome(const struct ipvs_offer *offer, size_t *routes);

/** Whether the routing daemon exports all routes of an offer. */
enum ipvs_export ipvs_book_export(const struct ipvs_offer *offer);

/**
 * Fill `cause` with why an offer's first unoffered address is not offered, and the export state.
 */
void ipvs_book_explain(const struct ipvs_offer *offer, struct ipvs_offer_cause *cause);

/**
 * After a route was added, attribute it to a virtual server that offers it, if the last voter does
 * not.
 */
void ipvs_book_credit(struct ipvs_book_route *route);

/** Free all that a book owns, and empty it. */
void ipvs_book_clear(struct ipvs_book *book);

#endif
