/*
 * The channel RING_ADDRESSES: each member tells which bound addresses it has on shared links, and
 * which it claims. A message has all of them, by director:
 *
 *     {"main": {"192.0.2.80": 3}}
 *
 * All members get the messages in one order, so they agree on the first claim. Earlier versions
 * skip the channel. Core thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_HOLDERS_H
#define NORIA_IPVS_ADDRESSES_HOLDERS_H

#include <stdbool.h>

struct agent;
struct ipvs_holders;
struct json_t;

/** A member's title to an address. The higher one wins; the numbers are part of the protocol. */
enum ipvs_title {
    IPVS_TITLE_NONE,
    IPVS_TITLE_CLAIMED,     /**< It has not placed the address yet. */
    IPVS_TITLE_UNCONFIRMED, /**< It took the address while it did not hear all members. */
    IPVS_TITLE_HELD,
    IPVS_TITLE_FOREIGN, /**< Another program has placed the address, so it stays. */
};

/** What the members have told of one address. */
struct ipvs_titles {
    enum ipvs_title own;   /**< As far as the ring has delivered it. */
    enum ipvs_title rival; /**< The highest of the other members. */
    bool rival_is_senior;  /**< That member has a lower id than this node. */
    bool grouped;          /**< There are other members. */
    bool alone;            /**< No other member is present. */
    bool unheard;          /**< Another member is away, or has told nothing. */
    bool mute;             /**< One is present, and has told nothing: an earlier version. */
};

/** Listen. @param changed Called for news. @return For ipvs_holders_end(); NULL: no memory. */
struct ipvs_holders *ipvs_holders_begin(struct agent *agent, void (*changed)(void *arg), void *arg);

/** Listen no more, and free. NULL is legal. */
void ipvs_holders_end(struct ipvs_holders *holders);

/** Read the list of members anew, before ipvs_holders_of(). */
void ipvs_holders_refresh(struct ipvs_holders *holders);

/** Look an address up. */
struct ipvs_titles ipvs_holders_of(const struct ipvs_holders *holders, const char *director,
                                   const char *address);

/** The link has shown that no other member has an address: drop what they have told of it. */
void ipvs_holders_forget(struct ipvs_holders *holders, const char *director, const char *address);

/** Tell this node's titles on a director, if they are news. @param titles By address. Taken. */
void ipvs_holders_tell(struct ipvs_holders *holders, const char *director, struct json_t *titles);

#endif
