#include "backends/ipvs/addresses/election.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/node/neighbours.h"
#include "agent/readiness/readiness.h"
#include "agent/replica/peers.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/kernel/area.h"
#include "base/hash_table.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"
#include "base/timer.h"

#define TICK_MS 200
#define PACKETS_PER_TICK 1000
#define ANNOUNCEMENTS 3
#define PROBES 3      /* An address is free after this many unanswered probes. */
#define PAUSE_MS 1000 /* The pause between announcements, and after an answered probe. */

/*
 * How long a member that is not ready to serve waits before it takes a free address, so that a
 * ready member can take it first.
 */
enum { WAIT_NOT_YET_MS = 2500, WAIT_NOT_READY_MS = 4000, WAIT_LAST_MS = 6000 };

/* A virtual server that binds an address. */
struct binder {
    struct binder *next;
    enum service_kind kind;
    bool yields;
    char name[];
};

/* A configured address, with this node's state in the election for it. */
struct seat {
    struct hash_link link;
    char text[INET6_ADDRSTRLEN];
    struct ipvs_address address;
    struct ipvs_address_facts facts;
    struct binder *binders; /* Owned. */
    /* ipvs_election_enter() was called for it since the last ipvs_election_decide(). */
    bool entered;
    /*
     * One of its virtual servers has track-readiness: the node gives the address up when it is not
     * ready to serve.
     */
    bool yields;
    enum ipvs_title title;
    bool contested; /* Another member has also held the address. */
    bool parted;    /* Some member was out of reach, and may have held the address meanwhile. */
    /* The holder is not ready while a member is out of reach. It then defends only a claim. */
    bool weak;
    /*
     * The member that is the real servers' gateway has not taken the address, so this node keeps
     * it.
     */
    bool spurned;
    /*
     * Since when no member has held the address, or 0 if it is not free. This and `next_packet` are
     * in milliseconds_now() time.
     */
    int64_t free_since;
    int64_t next_packet;
    unsigned announcements; /* The number of announcements still to be sent. */
    unsigned probes;        /* The number of unanswered probes. */
};

struct ipvs_election {
    struct ipvs_election_owner owner;
    struct agent *agent;
    struct hash_table seats;
    json_t *served; /* A set of the virtual servers that have an address on this node, or NULL. */
    struct neighbours neighbours;
    uv_timer_t *timer;
    bool grouped;   /* The node was in a device group at the last ipvs_election_review(). */
    bool waits;     /* An address needs the timer to keep running. */
    size_t packets; /* The packets sent since the last tick. */
};

/* NOLINTBEGIN(bugprone-macro-parentheses): SEAT is declared here. */
#define EACH_SEAT(ELECTION, SEAT)                                                                  \
    for (struct seat *SEAT = NULL; ((SEAT) = hash_table_next(&(ELECTION)->seats, SEAT));)
/* NOLINTEND(bugprone-macro-parentheses) */

static uint64_t hash_of(const struct ipvs_address *address)
{
    const struct ip_address key = ip_of_octets(address->family, address->address);
    return hash_bytes(0, &key, sizeof key);
}

static bool has_address(const void *seat, const void *address)
{
    const struct ipvs_address *own = &((const struct seat *)seat)->address, *other = address;
    return ip_equal(ip_of_octets(own->family, own->address),
                    ip_of_octets(other->family, other->address));
}

static struct seat *find_seat(const struct ipvs_election *election,
                              const struct ipvs_address *address)
{
    return hash_table_find(&election->seats, hash_of(address), has_address, address);
}

static struct link_address on_link(const struct seat *seat)
{
    return (struct link_address){seat->address.interface, seat->address.family,
                                 seat->address.address};
}

static bool is_shared(struct ipvs_address_facts facts)
{
    return !(facts.flags & (IFF_LOOPBACK | IFF_NOARP));
}

static bool holds(const struct seat *seat)
{
    return seat->title > IPVS_TITLE_CLAIMED;
}

/* Announcements and probes on the link. */

static bool may_send(struct ipvs_election *election, const struct seat *seat)
{
    election->waits = true;
    return milliseconds_now() >= seat->next_packet && election->packets++ < PACKETS_PER_TICK;
}

static void begin_announcing(struct seat *seat)
{
    seat->announcements = is_shared(seat->facts) ? ANNOUNCEMENTS : 0;
    seat->next_packet = 0;
}

static void announce(struct ipvs_election *election, struct seat *seat)
{
    if (!seat->facts.placed || !holds(seat) || !(seat->facts.flags & IFF_RUNNING))
        seat->announcements = 0;
    if (!seat->announcements || !may_send(election, seat))
        return;
    const int error = neighbours_announce(&election->neighbours, on_link(seat));
    seat->next_packet = milliseconds_now() + PAUSE_MS;
    if (!--seat->announcements && error)
        log_warning(AREA_IPVS, "%s cannot be announced on %s: %s", seat->text,
                    seat->address.interface, strerrordesc_np(error));
}

static void on_heard(void *arg, struct link_address heard, uint64_t mac)
{
    const struct ipvs_election *election = arg;
    struct ipvs_address address = {.family = (uint16_t)heard.family};
    memcpy(address.address, heard.octets,
           heard.family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr));
    struct seat *seat = find_seat(election, &address);
    if (!seat || !seat->probes)
        return;
    seat->probes = 0;
    seat->free_since = 0;
    seat->next_packet = milliseconds_now() + PAUSE_MS + (int64_t)election->seats.count;
}

/*
 * Send the next ARP or neighbour discovery probe for an address, and return whether enough probes
 * have gone unanswered to treat it as free. A probe that cannot be sent counts as unanswered,
 * because otherwise no member might ever take the address.
 */
static bool is_free_on_link(struct ipvs_election *election, struct seat *seat)
{
    if (!may_send(election, seat))
        return seat->probes > PROBES;
    neighbours_probe(&election->neighbours, on_link(seat));
    seat->next_packet = milliseconds_now() + TICK_MS * 3 / 4;
    return ++seat->probes > PROBES;
}

/* Taking the members' readiness to serve into account. */

/*
 * Return whether an address should move to another member, because that member holds the gateway
 * address of the real servers. This is false if the move would harm any virtual server that uses
 * the address.
 */
static bool is_drawn_away(const struct ipvs_election *election, const struct seat *seat)
{
    bool drawn = false;
    if (!readiness_knows_gateways(election->agent))
        return false;
    for (const struct binder *one = seat->binders; one; one = one->next) {
        const struct service_peers peers = readiness_peers(election->agent, one->kind, one->name);
        if (readiness_has_gateway(election->agent, one->name) ||
            (peers.not_ready && !peers.ready && !peers.gateways &&
             readiness_get(election->agent, one->kind, one->name).readiness != READINESS_NOT))
            return false;
        drawn |= peers.gateways > 0;
    }
    return drawn;
}

/* Whether another member is ready for each virtual server of an address. */
static bool has_successor(const struct ipvs_election *election, const struct seat *seat)
{
    for (const struct binder *one = seat->binders; one; one = one->next)
        if (!readiness_peers(election->agent, one->kind, one->name).ready)
            return false;
    return true;
}

static bool has_to_yield(const struct ipvs_election *election, const struct seat *seat)
{
    for (const struct binder *one = seat->binders; seat->yields && one; one = one->next)
        if (one->yields && !readiness_allows(election->agent, one->kind, one->name, true))
            return has_successor(election, seat);
    return false;
}

static int64_t wait_of(const struct ipvs_election *election, const struct seat *seat)
{
    int64_t wait = 0;
    if (is_drawn_away(election, seat))
        return WAIT_LAST_MS + PAUSE_MS;
    for (const struct binder *one = seat->binders; one; one = one->next) {
        const enum readiness own = readiness_get(election->agent, one->kind, one->name).readiness;
        if (own == READINESS_NOT_YET)
            steering_check_now(election->agent, one->name, STEERING_ANY_RESULT);
        if (!readiness_allows(election->agent, one->kind, one->name, one->yields))
            return WAIT_LAST_MS;
        if (own == READINESS_NOT_YET && readiness_has_gateway(election->agent, one->name))
            continue;
        if (own != READINESS_READY && wait < WAIT_NOT_READY_MS)
            wait = own == READINESS_NOT_YET ? WAIT_NOT_YET_MS : WAIT_NOT_READY_MS;
    }
    return wait;
}

/*
 * The election rules. Each function returns this node's new relation to an address (enum
 * ipvs_title), such as none, claimed or held.
 */

static bool is_unready(const struct ipvs_election *election, const struct seat *seat)
{
    for (const struct binder *one = seat->binders; one; one = one->next)
        if (readiness_get(election->agent, one->kind, one->name).readiness == READINESS_NOT)
            return true;
    return false;
}

static enum ipvs_title defend(const struct ipvs_election *election, struct seat *seat,
                              const struct ipvs_titles *titles)
{
    const enum ipvs_title own = seat->title == IPVS_TITLE_FOREIGN ? IPVS_TITLE_HELD : seat->title;
    if (titles->rival > own || (titles->rival == own && titles->rival_is_senior) ||
        (seat->weak && titles->rival > IPVS_TITLE_CLAIMED)) {
        log_notice(AREA_IPVS, "%s is left to another member, which has it, too", seat->text);
        return IPVS_TITLE_NONE;
    }
    if ((seat->contested && titles->rival <= IPVS_TITLE_CLAIMED) ||
        (seat->parted && !titles->unheard))
        begin_announcing(seat);
    seat->contested = titles->rival > IPVS_TITLE_CLAIMED;
    seat->parted = titles->unheard;
    return titles->unheard || titles->rival ? own : IPVS_TITLE_HELD;
}

static enum ipvs_title contend(struct ipvs_election *election, struct seat *seat,
                               const struct ipvs_titles *titles)
{
    const enum ipvs_title won = titles->unheard ? IPVS_TITLE_UNCONFIRMED : IPVS_TITLE_HELD;
    const struct binder *first = seat->binders;
    /*
     * Do not trust another member's report of the address if its agent may be hung. A hung agent
     * cannot withdraw the report, or say that noria-guard has removed the address.
     */
    const bool doubted = titles->rival && (seat->yields || titles->rival == IPVS_TITLE_CLAIMED) &&
                         readiness_peers(election->agent, first->kind, first->name).unknown;
    if (seat->title == IPVS_TITLE_CLAIMED && !titles->rival)
        return titles->own == IPVS_TITLE_CLAIMED || titles->alone ? won : IPVS_TITLE_CLAIMED;
    if (titles->rival && !doubted) {
        seat->free_since = seat->probes = 0;
        return IPVS_TITLE_NONE;
    }
    if (!seat->free_since)
        seat->free_since = milliseconds_now();
    election->waits = true;
    if (((titles->unheard || doubted) && !is_free_on_link(election, seat)) ||
        milliseconds_now() - seat->free_since < wait_of(election, seat))
        return IPVS_TITLE_NONE;
    seat->spurned = is_drawn_away(election, seat);
    ipvs_holders_forget(election->owner.holders, election->owner.director, seat->text);
    return titles->alone ? won : IPVS_TITLE_CLAIMED;
}

static enum ipvs_title choose_title(struct ipvs_election *election, struct seat *seat,
                                    const struct ipvs_titles *titles)
{
    if (seat->facts.foreign)
        return IPVS_TITLE_FOREIGN;
    if (readiness_in_maintenance(election->agent)) {
        seat->free_since = seat->probes = 0;
        return IPVS_TITLE_NONE;
    }
    if (!titles->grouped)
        return IPVS_TITLE_HELD;
    if (!is_shared(seat->facts))
        return has_to_yield(election, seat) ? IPVS_TITLE_NONE : IPVS_TITLE_HELD;
    if (!(seat->facts.flags & IFF_RUNNING)) { /* the node returns as any other member does */
        seat->free_since = seat->probes = 0;
        return IPVS_TITLE_NONE;
    }
    if (!holds(seat))
        return seat->facts.placed ? IPVS_TITLE_NONE : contend(election, seat, titles);
    const bool drawn = is_drawn_away(election, seat);
    seat->spurned &= drawn;
    if (drawn && !seat->spurned) {
        log_notice(AREA_IPVS, "%s is left to the member that has the real servers' gateway",
                   seat->text);
        return IPVS_TITLE_NONE;
    }
    if (!seat->facts.placed || !has_to_yield(election, seat))
        return defend(election, seat, titles);
    log_notice(AREA_IPVS, "%s is left to another member, as this one is not ready", seat->text);
    return IPVS_TITLE_NONE;
}

/*
 * Run the election for all addresses. Return whether this node's state (none, claimed, held...) has
 * changed for any of them.
 */
static bool choose_titles(struct ipvs_election *election)
{
    bool changed = false;
    ipvs_holders_refresh(election->owner.holders);
    neighbours_read(&election->neighbours, on_heard, election);
    EACH_SEAT(election, seat) {
        const struct ipvs_titles titles =
            ipvs_holders_of(election->owner.holders, election->owner.director, seat->text);
        const enum ipvs_title title = choose_title(election, seat, &titles);
        if (title != seat->title) {
            changed = true;
            seat->free_since = seat->probes = 0;
        }
        seat->title = title;
        const bool weak = holds(seat) && title != IPVS_TITLE_FOREIGN && titles.unheard &&
                          is_unready(election, seat);
        changed |= weak != seat->weak;
        seat->weak = weak;
        announce(election, seat);
    }
    return changed;
}

static void on_tick(uv_timer_t *timer)
{
    struct ipvs_election *election = timer->data;
    election->waits = false;
    election->packets = 0;
    ipvs_election_review(election);
    if (!election->waits)
        neighbours_close(&election->neighbours, timer->loop);
}

static void keep_ticking(struct ipvs_election *election)
{
    if (election->waits && !uv_is_active((uv_handle_t *)election->timer))
        uv_timer_start(election->timer, on_tick, TICK_MS, 0);
}

/*
 * Send the other members the addresses that this node holds or claims. An address that it has given
 * up is still reported as claimed until it is removed from the interface.
 */
static void tell_members(const struct ipvs_election *election)
{
    if (!replica_in_group(election->agent))
        return;
    json_t *titles = json_object();
    EACH_SEAT(election, seat)
        if (is_shared(seat->facts) && (seat->title || seat->facts.placed))
            json_object_set_new(
                titles, seat->text,
                json_integer(seat->title && !seat->weak ? seat->title : IPVS_TITLE_CLAIMED));
    ipvs_holders_tell(election->owner.holders, election->owner.director, titles);
}

void ipvs_election_review(struct ipvs_election *election)
{
    if (!election)
        return;
    const bool grouped = replica_in_group(election->agent), changed = choose_titles(election);
    if (changed || grouped != election->grouped)
        tell_members(election);
    if (changed)
        election->owner.wake(election->owner.arg);
    election->grouped = grouped;
    keep_ticking(election);
}

/* The functions that the caller uses in each pass over the addresses. */

static void free_binders(struct binder **binders)
{
    for (struct binder *one; (one = *binders); free(one))
        *binders = one->next;
}

static void remove_seat(struct ipvs_election *election, struct seat *seat)
{
    hash_table_remove(&election->seats, &seat->link);
    free_binders(&seat->binders);
    free(seat);
}

static struct seat *add_seat(struct ipvs_election *election, const struct ipvs_address *address,
                             struct ipvs_address_facts facts)
{
    struct seat *seat = xcalloc(1, sizeof *seat);
    ip_text(ip_of_octets(address->family, address->address), seat->text);
    seat->address = *address;
    seat->facts = facts;
    seat->title = facts.placed ? IPVS_TITLE_HELD : IPVS_TITLE_NONE;
    hash_table_add(&election->seats, &seat->link, hash_of(address));
    return seat;
}

/*
 * Update the kernel state that is recorded for an address. If the address has disappeared from its
 * interface, this node gives it up, since another member may hold it by now.
 */
static void note_facts(struct seat *seat, const struct ipvs_address *address,
                       struct ipvs_address_facts facts)
{
    if (seat->facts.placed && !facts.placed) {
        seat->title = IPVS_TITLE_NONE;
        seat->probes = 0;
    }
    const bool linked = facts.flags & ~seat->facts.flags & IFF_RUNNING;
    seat->address = *address;
    seat->facts = facts;
    if (linked && !facts.foreign)
        begin_announcing(seat);
}

void ipvs_election_enter(struct ipvs_election *election, const struct ipvs_address *address,
                         const struct lyd_node *server, struct ipvs_address_facts facts)
{
    const bool routed = child_node(server, "announce");
    const char *name = leaf_value(server, "name");
    if (routed && !is_shared(facts))
        /*
         * An address that is announced by a route and is not on a shared link needs no election.
         * The route decides which node gets the clients, and every node keeps the address for any
         * that still arrive.
         */
        return;
    struct seat *seat = find_seat(election, address);
    struct binder *binder = xmalloc(sizeof *binder + strlen(name) + 1);
    if (!seat)
        seat = add_seat(election, address, facts);
    if (!seat->entered) {
        note_facts(seat, address, facts);
        free_binders(&seat->binders);
        seat->yields = false;
        seat->entered = true;
    }
    binder->kind = routed ? SERVICE_ROUTE : SERVICE_ADDRESS;
    binder->yields = leaf_flag(server, "bind-address/track-readiness");
    memcpy(binder->name, name, strlen(name) + 1);
    binder->next = seat->binders;
    seat->binders = binder;
    seat->yields |= binder->yields;
}

void ipvs_election_decide(struct ipvs_election *election)
{
    for (struct seat *seat = hash_table_next(&election->seats, NULL), *next; seat; seat = next) {
        next = hash_table_next(&election->seats, seat);
        if (seat->entered)
            seat->entered = false;
        else
            remove_seat(election, seat);
    }
    choose_titles(election);
}

bool ipvs_election_holds(const struct ipvs_election *election, const struct ipvs_address *address)
{
    const struct seat *seat = find_seat(election, address);
    return !seat || holds(seat);
}

void ipvs_election_placed(struct ipvs_election *election, const struct ipvs_address *address,
                          bool placed)
{
    struct seat *seat = find_seat(election, address);
    if (!seat)
        return;
    if (placed && !seat->facts.placed)
        begin_announcing(seat);
    /* Keep the timer running, since the address may now be free. */
    election->waits |= seat->facts.placed && !placed;
    seat->facts.placed = placed;
    announce(election, seat);
}

static void tell_readiness(struct ipvs_election *election)
{
    json_t *served = json_object(), *value;
    const char *name;
    EACH_SEAT(election, seat)
        for (const struct binder *one = seat->binders; one && seat->facts.placed; one = one->next)
            if (one->kind == SERVICE_ADDRESS) {
                json_object_set_new(served, one->name, json_true());
                readiness_set_serving(election->agent, SERVICE_ADDRESS, one->name, true);
            }
    json_object_foreach(election->served, name, value)
    {
        if (!json_object_get(served, name))
            readiness_set_serving(election->agent, SERVICE_ADDRESS, name, false);
    }
    json_decref(election->served);
    election->served = served;
}

void ipvs_election_tell(struct ipvs_election *election)
{
    tell_members(election);
    tell_readiness(election);
    keep_ticking(election);
}

bool ipvs_election_list_services(const struct ipvs_election *election,
                                 const struct ipvs_address *address, struct guard_list *list)
{
    const struct seat *seat = find_seat(election, address);
    if (!seat || !seat->yields)
        return false;
    for (const struct binder *one = seat->binders; one; one = one->next)
        guard_list_service(list, SERVICE_ADDRESS, one->name);
    return true;
}

/* Creating and ending an election. */

struct ipvs_election *ipvs_election_begin(const struct ipvs_election_owner *owner)
{
    struct ipvs_election *election = xcalloc(1, sizeof *election);
    election->owner = *owner;
    election->agent = owner->backend->agent;
    election->neighbours = (struct neighbours){.path = owner->path, .fds = {-1, -1}};
    election->timer = timer_new(owner->backend->loop, election);
    return election;
}

void ipvs_election_end(struct ipvs_election *election)
{
    if (!election)
        return;
    for (struct seat *seat = hash_table_next(&election->seats, NULL), *next; seat; seat = next) {
        next = hash_table_next(&election->seats, seat);
        remove_seat(election, seat);
    }
    hash_table_clear(&election->seats);
    json_decref(election->served);
    neighbours_close(&election->neighbours, election->timer->loop);
    timer_free(election->timer);
    free(election);
}
