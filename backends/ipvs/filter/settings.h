/*
 * Reads a virtual server's packet filter settings, and rejects those that cannot work. The
 * functions are pure, and expect configuration that has passed YANG validation. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_SETTINGS_H
#define NORIA_IPVS_FILTER_SETTINGS_H

#include "agent/datastore/entry.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/model/group.h"

/** The packet filter features that a virtual server can configure. */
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

/** The features with a value below this have a packet counter. */
#define FILTER_COUNTED FILTER_PORTS

/** The bit of a feature in a bit set of features. */
#define FILTER_BIT(feature) (1U << (feature))

/** Pack a connection rate and its burst into one value, and unpack them. */
#define FILTER_RATE_VALUE(rate, burst) ((uint32_t)(rate) << 16 | (uint32_t)(burst))
#define FILTER_RATE_OF(value) ((value) >> 16)
#define FILTER_BURST_OF(value) ((value) & 0xffff)

/** The settings of one virtual server. */
struct filter_settings {
    unsigned features;                /**< A FILTER_BIT() for each configured feature. */
    uint32_t values[FILTER_FEATURES]; /**< The limits and the DSCP values. */
    /** The virtual server, which also lists the allowed clients. Borrowed. */
    const struct lyd_node *node;
};

/** The names of a virtual server's lists of servers: real servers and sorry servers. */
#define FILTER_SERVER_LISTS 2
extern const char *const filter_server_lists[FILTER_SERVER_LISTS];

/**
 * Read the packet filter settings of a virtual server. If `node` is NULL, the result has no
 * settings.
 */
struct filter_settings filter_settings_of(const struct lyd_node *node);

/** Return whether a virtual server's entry has any packet filter settings. */
bool filter_settings_may_be_in(const struct entry *entry);

/** Return whether two virtual servers have the same packet filter settings. */
bool filter_settings_same(const struct filter_settings *a, const struct filter_settings *b);

/** Parse the network of an allowed-client instance. Return whether it is valid. */
bool filter_client_of(const struct lyd_node *client, struct ip_address *prefix);

/** The range of fixed source NAT addresses. `first` and `last` differ only in their last byte. */
struct filter_sources {
    struct ip_address first, last;
};

/** Read the fixed source NAT addresses of a virtual server. Return whether it has any. */
bool filter_sources_of(const struct lyd_node *node, struct filter_sources *sources);

/**
 * Return the bit set of those configured features that need IPVS to use conntrack for the service
 * `id`.
 */
unsigned filter_tracked_features(const struct filter_settings *settings,
                                 const struct ipvs_service_id *id);

/**
 * Reject the lowest feature of the bit set `features` that the virtual server has configured, with
 * a message like "source-nat REASON". Return DONE if it has configured none of them.
 */
enum outcome filter_refuse(const struct filter_settings *settings, unsigned features,
                           const char *reason, struct error *err);

/**
 * Refuse settings that cannot work.
 * @param director The configuration of the virtual server's director, or NULL.
 */
enum outcome filter_settings_check(const struct filter_settings *settings,
                                   const struct lyd_node *director, struct error *err);

#endif
