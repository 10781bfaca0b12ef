/*
 * Works out which nftables objects a virtual server needs. Its own objects are set elements, while
 * chains, rules and sets are shared. The functions use only their arguments. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_LAYOUT_H
#define NORIA_IPVS_FILTER_LAYOUT_H

#include "backends/ipvs/filter/ruleset.h"
#include "backends/ipvs/filter/settings.h"

/**
 * Which IPVS services the nftables table must list even though they have no filter settings. IPVS
 * matches a firewall mark before a port, and a port before port 0. Unless the table lists these
 * better matches, the rules of a wider service would be applied to their packets.
 */
enum filter_scope {
    SCOPE_NONE,  /**< No virtual server has filter settings, so there is no table. */
    SCOPE_MARKS, /**< The table lists all services that have a firewall mark. */
    /** The table also lists all ports, since a virtual server for any port has settings. */
    SCOPE_PORTS,
    FILTER_SCOPES,
};

/** What a virtual server needs of its nftables table. */
struct filter_needs {
    struct filter_claim claim;
    enum filter_scope scope; /**< The smallest scope that the virtual server needs. */
    bool conntrack;          /**< IPVS must let conntrack see the server's connections. */
    uint32_t mark;           /**< The mark that the rules set for its extra ports, or 0. */
};

/**
 * Add references in `ruleset` to the nftables objects that a virtual server needs. A virtual server
 * without filter settings is allowed too.
 * @param number Identifies the virtual server in the table. Must not be 0.
 * @param scope The table's current scope.
 * @param[out] needs The caller must release the references in `needs->claim`.
 */
void filter_lay_out(struct filter_ruleset *ruleset, const struct filter_settings *settings,
                    uint32_t number, enum filter_scope scope, struct filter_needs *needs);

#endif
