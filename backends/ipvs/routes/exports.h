/*
 * The sessions and exported routes that a routing daemon reports, and the parsers for the replies
 * of bird and frr. These are plain values. Any thread.
 */
#ifndef NORIA_IPVS_ROUTES_EXPORTS_H
#define NORIA_IPVS_ROUTES_EXPORTS_H

#include "backends/ipvs/kernel/prefixes.h"

/**
 * The maximum number of sessions that are stored. If the routing daemon has more, its sessions and
 * exports are not evaluated.
 */
#define IPVS_SESSIONS_MAX 64

/** A BGP session, or another protocol of bird that has neighbours. Texts are printable ASCII. */
struct ipvs_session {
    char name[65];     /**< The session's name in the daemon's commands. */
    char neighbor[65]; /**< The neighbour's address, or "". */
    char state[33];    /**< The state as the daemon reports it. */
    char peer_id[16];  /**< The neighbour's router ID, or "" if it is unknown. */
    bool established;
    bool disabled;                 /**< An operator has shut the session down. */
    bool carrier;                  /**< It has exported a route of the agent. Set by inquiry.c. */
    struct ipvs_prefixes prefixes; /**< The prefixes that it exports. Owned. */
};

/** The parsed replies of a routing daemon. {0} is an empty set. */
struct ipvs_exports {
    struct ipvs_session sessions[IPVS_SESSIONS_MAX];
    size_t count;
    char router_id[16]; /**< The daemon's router ID as an IPv4 address, or "" if it is unknown. */
    struct ipvs_prefixes prefixes; /**< What the parsers of routes have found. Owned. */
};

/** Return a name of a session's neighbour that is the same on all members, if possible. */
const char *ipvs_session_peer(const struct ipvs_session *session);

/* Each parser adds its findings to `exports`, and returns false for a reply that it cannot use. */

/**
 * Parse bird's reply to "show status".
 * @param reply The parser splits it into lines in place.
 */
bool ipvs_parse_bird_status(char *reply, struct ipvs_exports *exports);

/**
 * Parse bird's reply to "show protocols all". A session's own router ID replaces the daemon's.
 * @param reply The parser splits it into lines in place.
 */
bool ipvs_parse_bird_sessions(char *reply, struct ipvs_exports *exports);

/**
 * Parse bird's reply to "show route export NAME".
 * @param reply The parser splits it into lines in place.
 */
bool ipvs_parse_bird_routes(char *reply, struct ipvs_exports *exports);

/** Parse frr's reply to "show bgp summary json". */
bool ipvs_parse_frr_sessions(char *reply, struct ipvs_exports *exports);

/** Parse frr's reply to "show bgp neighbors json", for the router IDs of the known sessions. */
bool ipvs_parse_frr_neighbors(char *reply, struct ipvs_exports *exports);

/** Parse frr's reply to "show bgp FAMILY unicast neighbors NAME advertised-routes json". */
bool ipvs_parse_frr_routes(char *reply, struct ipvs_exports *exports);

#endif
