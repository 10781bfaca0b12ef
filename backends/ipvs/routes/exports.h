/*
 * What a routing daemon says of its sessions and of the routes that it exports, and the parsers of
 * the replies of bird and frr. Plain values; any thread.
 */
#ifndef NORIA_IPVS_ROUTES_EXPORTS_H
#define NORIA_IPVS_ROUTES_EXPORTS_H

#include "backends/ipvs/kernel/prefixes.h"

/** Sessions that are kept. A daemon with more of them is not judged. */
#define IPVS_SESSIONS_MAX 64

/** A BGP session, or another protocol of bird that has neighbours. Texts are printable ASCII. */
struct ipvs_session {
    char name[65];     /**< As the daemon's commands take it. */
    char neighbor[65]; /**< Or "". */
    char state[33];    /**< In the daemon's words. */
    bool established;
};

/** The answers of a daemon; {0} is empty. */
struct ipvs_exports {
    struct ipvs_session sessions[IPVS_SESSIONS_MAX];
    size_t count;
    struct ipvs_prefixes prefixes; /**< That an established session gets. Owned. */
};

/* Each parser adds to exports, and returns false for a reply that it cannot use. */

/** Parse bird's reply to "show protocols all". @param reply Cut into lines. */
bool ipvs_parse_bird_sessions(char *reply, struct ipvs_exports *exports);

/** Parse bird's reply to "show route export NAME". @param reply Cut into lines. */
bool ipvs_parse_bird_routes(char *reply, struct ipvs_exports *exports);

/** Parse frr's reply to "show bgp summary json". */
bool ipvs_parse_frr_sessions(char *reply, struct ipvs_exports *exports);

/** Parse frr's reply to "show bgp FAMILY unicast neighbors NAME advertised-routes json". */
bool ipvs_parse_frr_routes(char *reply, struct ipvs_exports *exports);

#endif
