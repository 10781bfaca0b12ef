#include "backends/ipvs/routes/book.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/model/group.h"
#include "base/ip_address.h"

#define DEFAULT_TABLE 110

/* A route's hash omits its routing table, so that all routes to an address can be found. */

static uint64_t hash_of(const struct ipvs_routes_key *key)
{
    return hash_bytes(0, key->address, sizeof key->address);
}

static bool has_key(const void *thing, const void *key)
{
    const struct ipvs_book_route *route = thing;
    return !memcmp(&route->key, key, sizeof route->key);
}

struct ipvs_book_route *ipvs_book_find(const struct ipvs_book *book,
                                       const struct ipvs_routes_key *key)
{
    return hash_table_find(&book->routes, hash_of(key), has_key, key);
}

struct ipvs_book_route *ipvs_book_route(struct ipvs_book *book, const struct ipvs_routes_key *key)
{
    struct ipvs_book_route *route = ipvs_book_find(book, key);
    if (route)
        return route;
    route = xcalloc(1, sizeof *route);
    route->key = *key;
    route->cause = IPVS_OFFER_GONE;
    hash_table_add(&book->routes, &route->link, hash_of(key));
    ipvs_book_queue(book, route);
    return route;
}

/*
 * Mark the virtual servers of a route for re-evaluation. This is called for each route with the
 * same hash. A hash collision is harmless: it only causes one extra lookup in the kernel.
 */
static bool doubt_route(const void *thing, const void *any)
{
    const struct ipvs_book_route *route = thing;
    for (struct ipvs_claim *claim = route->claims; claim; claim = claim->next) {
        claim->locality = IPVS_LOCALITY_UNKNOWN;
        claim->offer->due = **(bool *const *)any = true;
    }
    return false;
}

bool ipvs_book_doubt_address(struct ipvs_book *book, const struct ipvs_routes_key *key)
{
    bool any = false, *found = &any;
    hash_table_find(&book->routes, hash_of(key), doubt_route, (const void *)&found);
    return any;
}

bool ipvs_book_wants(const struct ipvs_book_route *route)
{
    if (route->votes[IPVS_VOTE_VETO])
        return false;
    if (route->votes[IPVS_VOTE_FREEZE])
        return route->held;
    return route->votes[IPVS_VOTE_OFFER] || (route->votes[IPVS_VOTE_KEEP] && route->held);
}

void ipvs_book_queue(struct ipvs_book *book, struct ipvs_book_route *route)
{
    if (route->queued)
        return;
    route->queued = true;
    route->next_queued = NULL;
    *(book->first_queued ? &book->last_queued->next_queued : &book->first_queued) = route;
    book->last_queued = route;
}

struct ipvs_book_route *ipvs_book_next(struct ipvs_book *book)
{
    struct ipvs_book_route *route = book->first_queued;
    if (route) {
        book->first_queued = route->next_queued;
        route->queued = false;
    }
    return route;
}

void ipvs_book_tidy(struct ipvs_book *book, struct ipvs_book_route *route)
{
    if (route->claims || route->held || route->queued)
        return;
    hash_table_remove(&book->routes, &route->link);
    free(route);
}

/* The votes of virtual servers on whether a route should exist. */

static void set_vote(struct ipvs_book *book, struct ipvs_claim *claim, enum ipvs_vote vote,
                     enum ipvs_offer_status cause)
{
    struct ipvs_book_route *route = claim->route;
    if (vote == claim->vote)
        return;
    route->votes[claim->vote]--;
    route->votes[claim->vote = vote]++;
    route->cause = cause;
    memcpy(route->server, claim->offer->name, sizeof route->server);
    ipvs_book_queue(book, route);
}

static enum ipvs_offer_status status_of(const struct ipvs_claim *claim)
{
    const enum ipvs_offer_status status = claim->offer->status;
    if (status > IPVS_OFFER_WAITING || claim->locality == IPVS_LOCALITY_HERE)
        return status;
    return claim->locality == IPVS_LOCALITY_UNKNOWN ? IPVS_OFFER_WAITING
                                                    : IPVS_OFFER_ADDRESS_ABSENT;
}

static enum ipvs_vote vote_of(enum ipvs_offer_status status, bool required)
{
    if (status == IPVS_OFFER_OFFERED)
        return IPVS_VOTE_OFFER;
    if (status == IPVS_OFFER_WAITING)
        return required ? IPVS_VOTE_FREEZE : IPVS_VOTE_KEEP;
    return required && status != IPVS_OFFER_DISABLED ? IPVS_VOTE_VETO : IPVS_VOTE_NONE;
}

void ipvs_book_vote(struct ipvs_book *book, struct ipvs_offer *offer, enum ipvs_offer_status status)
{
    offer->status = status;
    for (size_t i = 0; i < offer->count; i++) {
        const enum ipvs_offer_status own = status_of(&offer->claims[i]);
        offer->claims[i].route->moves |= own == IPVS_OFFER_ADDRESS_ABSENT && !offer->binds;
        set_vote(book, &offer->claims[i], vote_of(own, offer->required), own);
    }
}

static enum ipvs_offer_status outcome_of(const struct ipvs_claim *claim)
{
    const struct ipvs_book_route *route = claim->route;
    const enum ipvs_offer_status status = status_of(claim);
    if (route->error)
        return IPVS_OFFER_FAILED;
    if (status > IPVS_OFFER_WAITING)
        return status;
    if (route->held)
        return IPVS_OFFER_OFFERED;
    if (route->votes[IPVS_VOTE_VETO] ||
        (status == IPVS_OFFER_OFFERED && !route->queued && !route->awaited_since))
        return IPVS_OFFER_HELD_BACK;
    return IPVS_OFFER_WAITING;
}

enum ipvs_offer_status ipvs_book_outcome(const struct ipvs_offer *offer, size_t *routes)
{
    enum ipvs_offer_status outcome = offer->count ? IPVS_OFFER_OFFERED : IPVS_OFFER_SERVICE_ABSENT;
    *routes = 0;
    for (size_t i = 0; i < offer->count; i++) {
        *routes += offer->claims[i].route->held;
        if (outcome == IPVS_OFFER_OFFERED)
            outcome = outcome_of(&offer->claims[i]);
    }
    return outcome;
}

enum ipvs_export ipvs_book_export(const struct ipvs_offer *offer)
{
    enum ipvs_export worst = offer->count ? IPVS_EXPORT_YES : IPVS_EXPORT_UNKNOWN;
    for (size_t i = 0; i < offer->count; i++)
        if (offer->claims[i].route->export > worst)
            worst = offer->claims[i].route->export;
    return worst;
}

void ipvs_book_explain(const struct ipvs_offer *offer, struct ipvs_offer_cause *cause)
{
    size_t at = 0;
    *cause = (struct ipvs_offer_cause){.export = ipvs_book_export(offer)};
    for (size_t i = 0; i < offer->count; i++)
        cause->abandoned |= offer->claims[i].route->abandoned;
    while (at < offer->count && outcome_of(&offer->claims[at]) == IPVS_OFFER_OFFERED)
        at++;
    if (at == offer->count)
        return;
    const struct ipvs_claim *claim = &offer->claims[at];
    ipvs_routes_text(&claim->route->key, cause->address);
    cause->marked = claim->mark;
    if (outcome_of(claim) != IPVS_OFFER_HELD_BACK)
        return;
    const enum ipvs_vote vote =
        claim->route->votes[IPVS_VOTE_VETO] ? IPVS_VOTE_VETO : IPVS_VOTE_FREEZE;
    for (claim = claim->route->claims; claim && !*cause->holder; claim = claim->next)
        if (claim->vote == vote)
            memcpy(cause->holder, claim->offer->name, sizeof cause->holder);
}

void ipvs_book_credit(struct ipvs_book_route *route)
{
    for (const struct ipvs_claim *claim = route->claims;
         claim && route->cause != IPVS_OFFER_OFFERED; claim = claim->next) {
        if (claim->vote != IPVS_VOTE_OFFER)
            continue;
        route->cause = IPVS_OFFER_OFFERED;
        memcpy(route->server, claim->offer->name, sizeof route->server);
    }
}

/* Adding and removing the virtual servers that announce routes. */

static uint32_t find_mark(const struct ipvs_ids *ids, uint32_t family)
{
    for (size_t i = 0; i < ids->count; i++)
        if (ids->list[i].mark && ids->list[i].family == family)
            return ids->list[i].mark;
    return 0;
}

/*
 * Link a virtual server to the route to one of its addresses, unless another of its ports has
 * already done so.
 */
static void add_claim(struct ipvs_book *book, struct ipvs_offer *offer,
                      const struct ipvs_routes_key *key, uint32_t mark)
{
    struct ipvs_book_route *route = ipvs_book_route(book, key);
    if (route->claims && route->claims->offer == offer)
        return;
    struct ipvs_claim *claim = &offer->claims[offer->count++];
    *claim = (struct ipvs_claim){
        .mark = mark, .offer = offer, .route = route, .next = route->claims, .at = &route->claims};
    if (claim->next)
        claim->next->at = &claim->next;
    route->claims = claim;
    route->votes[claim->vote]++;
}

static void add_claims(struct ipvs_book *book, struct ipvs_offer *offer,
                       const struct lyd_node *announce, const struct ipvs_ids *ids)
{
    const uint32_t table = (uint32_t)leaf_number_or(announce, "table", DEFAULT_TABLE);
    offer->claims = xcalloc(ids->count + lookup_count(announce, "address"), sizeof *offer->claims);
    for (size_t i = 0; i < ids->count; i++) {
        struct ipvs_routes_key key = {.table = table, .family = ids->list[i].family};
        memcpy(key.address, ids->list[i].address, sizeof key.address);
        if (ids->list[i].protocol)
            add_claim(book, offer, &key, 0);
    }
    CHILDREN(announce, "address", leaf) {
        struct ip_address address;
        if (!ip_parse(lyd_get_value(leaf), &address))
            continue;
        struct ipvs_routes_key key = {.table = table, .family = address.family};
        memcpy(key.address, address.octets, sizeof key.address);
        add_claim(book, offer, &key, find_mark(ids, key.family));
    }
}

struct ipvs_offer *ipvs_book_enter(struct ipvs_book *book, const struct lyd_node *server)
{
    const struct lyd_node *announce = ipvs_announce_of(server);
    const char *name = leaf_value(server, "name");
    struct ipvs_offer *offer = xcalloc(1, sizeof *offer);
    struct ipvs_ids ids;
    ipvs_book_remove(book, hash_table_find_text(&book->offers, name));
    snprintf(offer->name, sizeof offer->name, "%s", name);
    offer->required = leaf_flag(announce, "required");
    offer->checked = child_node(server, "health") && !leaf_is(server, "health/enabled", "false");
    offer->tracks = leaf_flag(announce, "track-readiness");
    offer->binds = child_node(server, "bind-address");
    /* An invalid virtual server has no IPVS services. The error is reported elsewhere. */
    ipvs_ids_of(server, &ids, NULL);
    add_claims(book, offer, announce, &ids);
    hash_table_add_text(&book->offers, &offer->link, offer->name);
    ipvs_book_vote(book, offer, IPVS_OFFER_WAITING);
    ipvs_ids_clear(&ids);
    return offer;
}

void ipvs_book_remove(struct ipvs_book *book, struct ipvs_offer *offer)
{
    if (!offer)
        return;
    for (size_t i = 0; i < offer->count; i++) {
        struct ipvs_claim *claim = &offer->claims[i];
        set_vote(book, claim, IPVS_VOTE_NONE, IPVS_OFFER_GONE);
        claim->route->votes[IPVS_VOTE_NONE]--;
        *claim->at = claim->next;
        if (claim->next)
            claim->next->at = claim->at;
        ipvs_book_queue(book, claim->route);
    }
    hash_table_remove(&book->offers, &offer->link);
    free(offer->claims);
    free(offer);
}

void ipvs_book_clear(struct ipvs_book *book)
{
    for (struct ipvs_offer *offer = hash_table_next(&book->offers, NULL), *next; offer;
         offer = next) {
        next = hash_table_next(&book->offers, offer);
        free(offer->claims);
        free(offer);
    }
    for (void *route = hash_table_next(&book->routes, NULL), *next; route; route = next) {
        next = hash_table_next(&book->routes, route);
        free(route);
    }
    hash_table_clear(&book->offers);
    hash_table_clear(&book->routes);
    *book = (struct ipvs_book){0};
}
