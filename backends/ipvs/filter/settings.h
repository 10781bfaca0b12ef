/*
 * What a virtual server wants of the packet filter, and what of that cannot work. Pure functions
 * over validated entries; any thread.
 */
#ifndef NORIA_IPVS_FILTER_SETTINGS_H
#define NORIA_IPVS_FILTER_SETTINGS_H

#include "agent/datastore/entry.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/model/group.h"

/** The settings. */
enum filter_feature {
    FILTER_SOURCE_NAT,
    FILTER_CLIENTS,
    FILTER_RATE,
    FILTER_OPEN,
    FILTER_REQUEST_DSCP,
    FILTER_REPLY_DSCP,
    FILTER_PORTS,
    FILTER_FEATURES,
};

/** The features below this one have a counter. */
#define FILTER_COUNTED FILTER_PORTS

/** The bit of a feature in a set of them. */
#define FILTER_BIT(feature) (1U << (feature))

/** A connection rate and its burst as one value, and the two of a value. */
#define FILTER_RATE_VALUE(rate, burst) ((uint32_t)(rate) << 16 | (uint32_t)(burst))
#define FILTER_RATE_OF(value) ((value) >> 16)
#define FILTER_BURST_OF(value) ((value) & 0xffff)

/** The settings of one virtual server. */
struct filter_settings {
    unsigned features;                /**< A bit for each that is set. */
    uint32_t values[FILTER_FEATURES]; /**< Limits and code points. */
    const struct lyd_node *node;      /**< The virtual server, with its clients. Borrowed. */
};

/** The lists of a virtual server that hold servers. */
#define FILTER_SERVER_LISTS 2
extern const char *const filter_server_lists[FILTER_SERVER_LISTS];

/** Read the settings of a virtual server. @param node NULL has none. */
struct filter_settings filter_settings_of(const struct lyd_node *node);

/** Whether a virtual server has settings. */
bool filter_settings_may_be_in(const struct entry *entry);

/** Whether two virtual servers have the same settings. */
bool filter_settings_same(const struct filter_settings *a, const struct filter_settings *b);

/** The network that an instance of allowed-client names. @return Whether it names one. */
bool filter_client_of(const struct lyd_node *client, struct ipvs_prefix *prefix);

/** The fixed addresses of source NAT. They differ only in their last octet. */
struct filter_sources {
    struct ipvs_prefix first, last;
};

/** Read the fixed addresses of a virtual server. @return Whether it has any. */
bool filter_sources_of(const struct lyd_node *node, struct filter_sources *sources);

/** The features that work for a service only while IPVS lets conntrack see its connections. */
unsigned filter_tracked_features(const struct filter_settings *settings,
                                 const struct ipvs_service_id *id);

/** Refuse the first of some features of a virtual server, as "source-nat REASON". */
enum outcome filter_refuse(const struct filter_settings *settings, unsigned features,
                           const char *reason, struct error *err);

/**
 * Refuse settings that cannot work.
 * @param director The configuration of the virtual server's director, or NULL.
 */
enum outcome filter_settings_check(const struct filter_settings *settings,
                                   const struct lyd_node *director, struct error *err);

#endif
