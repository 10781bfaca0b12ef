/*
 * The destinations of notifications, as configured in /noria-agent:snmp-agent/target.
 *
 * They are part of the SNMP settings, which are created on the core thread and never change
 * afterwards.
 */
#ifndef NORIA_SNMP_DESTINATION_H
#define NORIA_SNMP_DESTINATION_H

#include "agent/snmp/manager.h"

/** One destination, as it is configured. */
struct snmp_destination {
    char *name;      /**< Owned. */
    char *address;   /**< Owned. */
    uint16_t port;   /**< The UDP port. */
    char *source;    /**< The address to send from, or NULL if the kernel chooses. Owned. */
    char *community; /**< The community, which is a secret. NULL for SNMPv3. Owned. */
    char *user;      /**< The name of one of the agent's own SNMPv3 users, or NULL. Owned. */
    /**
     * The SNMPv3 user that is defined on the target's SNMP engine, not on the agent's. Its name is
     * NULL if no such user is configured.
     */
    struct snmp_user remote;
    struct snmp_engine_id engine; /**< The target's engine ID, if `remote` is set. */
    bool inform;      /**< Send informs, which the target acknowledges (RFC 3416, 4.2.7). */
    unsigned timeout; /**< Seconds to wait for an acknowledgement. */
    unsigned retries;
};

/** Read a destination from its configuration node. Free it with snmp_destination_clear(). */
void snmp_destination_read(struct snmp_destination *destination, const struct lyd_node *node);

struct snmp_settings;

/**
 * Return the SNMPv3 user as whom notifications are sent to a destination, or NULL if the
 * destination uses a community.
 */
const struct snmp_user *snmp_destination_user(const struct snmp_destination *destination,
                                              const struct snmp_settings *settings);

/**
 * Check the SNMPv3 users that are defined on the targets' SNMP engines. A target's engine ID must
 * not be the agent's own, and two targets must not give the same user different keys.
 * @param id The agent's own engine ID.
 */
enum outcome snmp_destinations_check(const struct snmp_settings *settings,
                                     const struct snmp_engine_id *id, struct error *err);

/** Free what a destination owns. */
void snmp_destination_clear(struct snmp_destination *destination);

#endif
