/*
 * The book of a director's routes: which virtual servers claim which address, and what follows.
 *
 * Each virtual server with "announce" is an offer, with a claim on the route of each of its
 * addresses. A route counts the votes of its claims, so a change costs the same however many
 * virtual servers share the address. Routes whose votes change are queued for the kernel.
 *
 * The book knows no kernel and has no lock: its owner guards it.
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
    IPVS_VOTE_OFFER,  /**< Add it. */
    IPVS_VOTE_FREEZE, /**< Leave it as it is: a required virtual server waits. */
    IPVS_VOTE_VETO,   /**< Remove it: a required virtual server does not serve. */
    IPVS_VOTES
};

/** Whether the director has the address of a claim. */
enum ipvs_locality { IPVS_LOCALITY_UNKNOWN, IPVS_LOCALITY_HERE, IPVS_LOCALITY_ELSEWHERE };

/** A route that is claimed, or that the kernel has. */
struct ipvs_book_route {
    struct hash_link link;
    struct ipvs_routes_key key;
    struct ipvs_claim *claims; /**< Borrowed from their offers. */
    size_t votes[IPVS_VOTES];
    bool held; /**< The kernel has it. The owner's, as the next two. */
    bool seen; /**< In the present reading of the kernel. */
    int error; /**< Of the last attempt to add or remove it. */
    uint64_t
        awaited_since; /**< When it began to wait for checks (uv_hrtime()), or 0. admission.h */
    bool moves;        /**< Its address was on another node, which serves it no more. */
    int64_t added;     /**< When the agent last added it, by milliseconds_now(). */
    enum ipvs_export export;
    bool guarded; /**< noria-guard may remove it. */
    bool queued;
    struct ipvs_book_route *next_queued;
    char server[IPVS_OFFER_NAME_SIZE]; /**< Whose vote has changed last; "": nobody's. */
    enum ipvs_offer_status cause;      /**< Of that change. */
};

/** One address of an offer. */
struct ipvs_claim {
    uint32_t mark;               /**< That its packets have; 0: none. */
    enum ipvs_locality locality; /**< The owner's. */
    enum ipvs_vote vote;
    struct ipvs_offer *offer;
    struct ipvs_book_route *route;
    struct ipvs_claim *next, **at; /**< In the list of the route. */
};

/** A virtual server that announces. */
struct ipvs_offer {
    struct hash_link link;
    char name[IPVS_OFFER_NAME_SIZE];
    enum ipvs_offer_status status; /**< Of the virtual server, whatever its addresses do. */
    bool required;
    bool checked;              /**< It has health checks. */
    bool binds;                /**< The agent places its addresses. */
    bool tracks;               /**< It has track-readiness. */
    bool withheld;             /**< Readiness decides its status. admission.h, as the next one. */
    int64_t asked_since;       /**< When readiness was first asked, by milliseconds_now(); or 0. */
    bool due;                  /**< It is to be judged again. The owner's. */
    int64_t waits_since;       /**< By milliseconds_now(); 0: it does not wait. The owner's. */
    atomic_bool doubted;       /**< A reader has found IPVS at odds with the status. The owner's. */
    struct ipvs_claim *claims; /**< Owned. */
    size_t count;
};

/** A book; {0} is empty. */
struct ipvs_book {
    struct hash_table offers; /**< Of struct ipvs_offer, by name. */
    struct hash_table routes; /**< Of struct ipvs_book_route. */
    struct ipvs_book_route *first_queued, *last_queued;
};

/** For loops over a book that add and remove nothing. */
#define IPVS_EACH_OFFER(BOOK, OFFER)                                                               \
    for (struct ipvs_offer *OFFER = NULL; (OFFER = hash_table_next(&(BOOK)->offers, OFFER));)
#define IPVS_EACH_ROUTE(BOOK, ROUTE)                                                               \
    for (struct ipvs_book_route *ROUTE = NULL; (ROUTE = hash_table_next(&(BOOK)->routes, ROUTE));)

/**
 * Enter a virtual server with "announce", in place of the offer of its name. It is WAITING.
 * @return Belongs to the book; NULL for want of memory, and then the book has no such offer.
 */
struct ipvs_offer *ipvs_book_enter(struct ipvs_book *book, const struct lyd_node *server);

/** Remove and free an offer; NULL is legal. */
void ipvs_book_remove(struct ipvs_book *book, struct ipvs_offer *offer);

/** Set the status of an offer, and vote by it and by the locality of each claim. */
void ipvs_book_vote(struct ipvs_book *book, struct ipvs_offer *offer,
                    enum ipvs_offer_status status);

/** The route with a key, or NULL. */
struct ipvs_book_route *ipvs_book_find(const struct ipvs_book *book,
                                       const struct ipvs_routes_key *key);

/** The same, made if it is not there. @return NULL for want of memory. */
struct ipvs_book_route *ipvs_book_route(struct ipvs_book *book, const struct ipvs_routes_key *key);

/** Forget the locality of an address in all tables, and make its offers due. @return If any. */
bool ipvs_book_doubt_address(struct ipvs_book *book, const struct ipvs_routes_key *key);

/** Whether the kernel is to have a route. */
bool ipvs_book_wants(const struct ipvs_book_route *route);

/** Queue a route, unless it is queued. */
void ipvs_book_queue(struct ipvs_book *book, struct ipvs_book_route *route);

/** Take the first route from the queue, or NULL. Give it to ipvs_book_tidy() afterwards. */
struct ipvs_book_route *ipvs_book_next(struct ipvs_book *book);

/** Free a route that is neither claimed, nor held, nor queued. */
void ipvs_book_tidy(struct ipvs_book *book, struct ipvs_book_route *route);

/** What has come of an offer. @param[out] routes How many of its routes the kernel has. */
enum ipvs_offer_status ipvs_book_outcome(const struct ipvs_offer *offer, size_t *routes);

/** Whether the routing daemon exports all routes of an offer. */
enum ipvs_export ipvs_book_export(const struct ipvs_offer *offer);

/** What keeps the first address of an offer from being offered, and its export. */
void ipvs_book_explain(const struct ipvs_offer *offer, struct ipvs_offer_cause *cause);

/** A route has been added: name a virtual server that offers it, if the last voter does not. */
void ipvs_book_credit(struct ipvs_book_route *route);

/** Free all that a book owns, and empty it. */
void ipvs_book_clear(struct ipvs_book *book);

#endif
