/*
 * The route book records which virtual servers of a director want which address announced, and
 * decides which routes the kernel should have.
 *
 * Each virtual server with "announce" is represented by an "offer". An offer has one "claim" for
 * each of its addresses, which votes on the route to that address. A route keeps a count of the
 * votes, so a change costs the same however many virtual servers share the address. Routes whose
 * votes change are queued for the kernel.
 *
 * The book never accesses the kernel, and has no lock. The code that owns the book does the
 * locking.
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
    IPVS_VOTE_KEEP,  /**< Leave the route as it is. */
    IPVS_VOTE_OFFER, /**< Add the route. */
    /** Leave the route as it is, because a virtual server marked as required is still waiting. */
    IPVS_VOTE_FREEZE,
    /** Remove the route, because a virtual server marked as required is not serving. */
    IPVS_VOTE_VETO,
    IPVS_VOTES
};

/** Whether a virtual server's address is local to this director. */
enum ipvs_locality { IPVS_LOCALITY_UNKNOWN, IPVS_LOCALITY_HERE, IPVS_LOCALITY_ELSEWHERE };

/** A route that a virtual server wants to announce, or that the kernel has. */
struct ipvs_book_route {
    struct hash_link link;
    struct ipvs_routes_key key;
    struct ipvs_claim *claims; /**< The votes of the virtual servers on this route. Borrowed. */
    size_t votes[IPVS_VOTES];
    /**
     * The kernel has the route. The user of the route book, not book.c, sets this field and the
     * next two.
     */
    bool held;
    bool seen; /**< The current dump of the kernel's routes contains this route. */
    int error; /**< The errno of the last attempt to add or remove the route. */
    /** When the route began to wait for check results (admission.h), in uv_hrtime() time, or 0. */
    uint64_t awaited_since;
    bool moves;    /**< The address was on another node, which has stopped serving it. */
    int64_t added; /**< When the agent last added the route, in milliseconds_now() time. */
    enum ipvs_export export;
    uint64_t sessions; /**< A bit for each session of the last query that exports the route. */
    /** Since when the route is known to reach no neighbour, in milliseconds_now() time, or 0. */
    int64_t unannounced_since;
    /** No other member announces it either, and no outage clock reports that. */
    atomic_bool abandoned;
    bool guarded; /**< noria-guard may remove the route if the agent dies or hangs. */
    bool queued;
    struct ipvs_book_route *next_queued;
    /** The virtual server whose vote on this route changed last, or "". */
    char server[IPVS_OFFER_NAME_SIZE];
    enum ipvs_offer_status cause; /**< The status that made `server` change its vote. */
};

/** One virtual server's vote on the route to one of its addresses. */
struct ipvs_claim {
    uint32_t mark;               /**< The firewall mark of the address's packets, or 0. */
    enum ipvs_locality locality; /**< Whether the address is local. The caller of book.c sets it. */
    enum ipvs_vote vote;
    struct ipvs_offer *offer;
    struct ipvs_book_route *route;
    struct ipvs_claim *next, **at; /**< Links in the list of all votes on `route`. */
};

/**
 * A virtual server with the setting "announce". It offers the routes to its addresses to the
 * routing daemon.
 */
struct ipvs_offer {
    struct hash_link link;
    char name[IPVS_OFFER_NAME_SIZE];
    /** The virtual server's own status, regardless of its addresses. */
    enum ipvs_offer_status status;
    bool required;
    bool checked;        /**< The virtual server has health checks. */
    bool binds;          /**< The agent puts its addresses on an interface. */
    bool tracks;         /**< The virtual server has track-readiness. */
    bool withheld;       /**< The status depends on the readiness of the members (admission.h). */
    int64_t asked_since; /**< When readiness was first queried, in milliseconds_now() time, or 0. */
    bool due;            /**< The status must be computed again. The caller of book.c sets it. */
    /**
     * When the status became WAITING, in milliseconds_now() time, or 0. The caller of book.c sets
     * it.
     */
    int64_t waits_since;
    /**
     * A status query has found that the IPVS table contradicts `status`. The caller of book.c sets
     * it.
     */
    atomic_bool doubted;
    struct ipvs_claim *claims; /**< Owned. */
    size_t count;
};

/** The virtual servers of one director that announce routes, and these routes. {0} is empty. */
struct ipvs_book {
    struct hash_table offers; /**< Holds struct ipvs_offer, keyed by name. */
    struct hash_table routes; /**< Holds struct ipvs_book_route. */
    struct ipvs_book_route *first_queued, *last_queued;
};

/**
 * Loop over the announcing virtual servers, or over the routes, of a route book. The loop body must
 * not add or remove any.
 */
#define IPVS_EACH_OFFER(BOOK, OFFER)                                                               \
    for (struct ipvs_offer *OFFER = NULL; (OFFER = hash_table_next(&(BOOK)->offers, OFFER));)
#define IPVS_EACH_ROUTE(BOOK, ROUTE)                                                               \
    for (struct ipvs_book_route *ROUTE = NULL; (ROUTE = hash_table_next(&(BOOK)->routes, ROUTE));)

/**
 * Add a virtual server with "announce" to the route book, with the status WAITING. An existing
 * record of the same name is replaced.
 * @return The new record, which the book owns.
 */
struct ipvs_offer *ipvs_book_enter(struct ipvs_book *book, const struct lyd_node *server);

/** Remove a virtual server from the route book, and free its record. `offer` may be NULL. */
void ipvs_book_remove(struct ipvs_book *book, struct ipvs_offer *offer);

/**
 * Set a virtual server's status. Then update its vote on each of its routes, from that status and
 * from whether the route's address is local.
 */
void ipvs_book_vote(struct ipvs_book *book, struct ipvs_offer *offer,
                    enum ipvs_offer_status status);

/** Return the route with a key, or NULL. */
struct ipvs_book_route *ipvs_book_find(const struct ipvs_book *book,
                                       const struct ipvs_routes_key *key);

/** Return the route with a key, and create it if necessary. */
struct ipvs_book_route *ipvs_book_route(struct ipvs_book *book, const struct ipvs_routes_key *key);

/**
 * Forget whether an address is local, for its routes in all routing tables. Mark the virtual
 * servers that announce the address for re-evaluation, and return whether there are any.
 */
bool ipvs_book_doubt_address(struct ipvs_book *book, const struct ipvs_routes_key *key);

/**
 * Return whether the kernel should have a route, according to the votes of the virtual servers that
 * use it.
 */
bool ipvs_book_wants(const struct ipvs_book_route *route);

/** Queue a route for the kernel, unless it is already queued. */
void ipvs_book_queue(struct ipvs_book *book, struct ipvs_book_route *route);

/** Dequeue the first route, or return NULL. Pass the route to ipvs_book_tidy() afterwards. */
struct ipvs_book_route *ipvs_book_next(struct ipvs_book *book);

/** Free a route if no virtual server uses it, the kernel does not have it, and it is not queued. */
void ipvs_book_tidy(struct ipvs_book *book, struct ipvs_book_route *route);

/**
 * Return the effective announcement status of a virtual server, given the state of its routes.
 * @param[out] routes How many of its routes the kernel has.
 */
enum ipvs_offer_status ipvs_book_outcome(const struct ipvs_offer *offer, size_t *routes);

/** Return whether the routing daemon exports all routes of the virtual server `offer`. */
enum ipvs_export ipvs_book_export(const struct ipvs_offer *offer);

/**
 * Find the virtual server's first address that is not offered to the routing daemon, and store the
 * reason in `cause`. Also store whether the daemon exports the server's routes.
 */
void ipvs_book_explain(const struct ipvs_offer *offer, struct ipvs_offer_cause *cause);

/**
 * After a route was added, make `route->server` name a virtual server that votes for the route. The
 * server whose vote changed last is kept if it qualifies.
 */
void ipvs_book_credit(struct ipvs_book_route *route);

/** Free the contents of a route book, and leave it empty. */
void ipvs_book_clear(struct ipvs_book *book);

#endif
