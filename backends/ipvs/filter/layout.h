/*
 * Which objects a virtual server needs in the table. Its own are elements; chains, rules and sets
 * are shared. Any thread, on the caller's values.
 */
#ifndef NORIA_IPVS_FILTER_LAYOUT_H
#define NORIA_IPVS_FILTER_LAYOUT_H

#include "backends/ipvs/filter/ruleset.h"
#include "backends/ipvs/filter/settings.h"

/**
 * IPVS prefers a mark to a port, and a port to port 0. So the table also has to know services
 * without settings, if a service with settings would else take their packets.
 */
enum filter_scope {
    SCOPE_NONE,  /**< No virtual server has settings: there is no table. */
    SCOPE_MARKS, /**< The table knows all marks. */
    SCOPE_PORTS, /**< A virtual server that takes any port has settings: it knows all ports. */
    FILTER_SCOPES,
};

/** What a virtual server needs of its table. */
struct filter_needs {
    struct filter_claim claim;
    enum filter_scope scope; /**< The least. */
    bool conntrack;          /**< IPVS has to let conntrack see its connections. */
    uint32_t mark;           /**< That the rules set for its extra ports, or 0. */
};

/**
 * Claim the objects of a virtual server, which may have no settings.
 * @param number Stands for it in the table; not 0.
 * @param scope That of the table.
 * @param[out] needs Its claim is to be released, also after a failure.
 * @return Whether there was memory.
 */
bool filter_lay_out(struct filter_ruleset *ruleset, const struct filter_settings *settings,
                    uint32_t number, enum filter_scope scope, struct filter_needs *needs);

#endif
