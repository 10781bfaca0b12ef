/*
 * The configuration of /noria-agent:snmp-agent, converted to the form that the SNMP thread uses.
 *
 * The settings are created on the core thread and never change afterwards, so any thread may read
 * them.
 */
#ifndef NORIA_SNMP_SETTINGS_H
#define NORIA_SNMP_SETTINGS_H

#include <netinet/in.h>

#include "agent/snmp/destination.h"
#include "agent/snmp/manager.h"
#include "base/ip_address.h"

/** How SNMP is served: not at all, as a master agent, or as an AgentX subagent. */
enum snmp_mode { SNMP_OFF, SNMP_MASTER, SNMP_AGENTX };

/** One address to listen on. */
struct snmp_address {
    char *path; /**< The path of the address's configuration entry, for errors. Owned. */
    char *spec; /**< The address in Net-SNMP's notation, such as "udp6:[::1]:161". Owned. */
    int socktype;
    union socket_address socket;
};

/** A network from which managers may send requests. */
struct snmp_network {
    int family;
    unsigned prefix;       /**< The prefix length in bits. */
    unsigned char net[16]; /**< The address, in network byte order. */
};

/** One community string. */
struct snmp_community {
    char *name; /**< The community string, which is a secret. Owned. */
    /**
     * The login name under which SET requests with this community run, or NULL if the community may
     * only read. Owned.
     */
    char *writer;
    char *view; /**< The name of the community's view. NULL means that it sees everything. Owned. */
    size_t length; /**< The length of `name`. */
    size_t source_count;
    /** The allowed source networks. If there are none, any source is allowed. Owned. */
    struct snmp_network *sources;
};

/** All SNMP settings. */
struct snmp_settings {
    enum snmp_mode mode;
    char *agentx_socket; /**< Owned. */
    /**
     * The login name under which SET requests from the AgentX master agent run, or NULL if such
     * requests are not allowed. Owned.
     */
    char *agentx_writer;
    char *contact;  /**< sysContact, or NULL. Owned. */
    char *location; /**< sysLocation, or NULL. Owned. */
    size_t address_count;
    struct snmp_address *addresses; /**< Owned. */
    size_t community_count;
    struct snmp_community *communities; /**< Owned. */
    size_t user_count;
    struct snmp_user *users; /**< Owned. */
    size_t destination_count;
    struct snmp_destination *destinations; /**< Owned. */
    unsigned rate;    /**< The maximum sustained rate of notifications per second. */
    unsigned foreign; /**< Which notifications of other MIBs to send, from enum snmp_foreign. */
    bool host_mibs;   /**< Serve the host's standard MIBs too. */
    size_t view_count;
    struct snmp_view *views; /**< Owned. */
};

/**
 * Create the SNMP settings from a snapshot of the configuration.
 * @param[out] settings Free them with snmp_settings_free().
 */
enum outcome snmp_settings_new(const struct schema *schema, const struct snapshot *snapshot,
                               struct snmp_settings **settings, struct error *err);

/** Free the settings. `settings` may be NULL. */
void snmp_settings_free(struct snmp_settings *settings);

/**
 * Return whether the settings contain a listening address with the given `spec`. Return false if
 * `settings` is NULL.
 */
bool snmp_settings_have(const struct snmp_settings *settings, const char *spec);

/**
 * Find the community that admits a manager, by the community string and the manager's address.
 * @param from The source address, or NULL if the request has none.
 * @return NULL if the manager is not admitted.
 */
const struct snmp_community *snmp_settings_admit(const struct snmp_settings *settings,
                                                 const unsigned char *community, size_t length,
                                                 const struct sockaddr *from);

/** Return the SNMPv3 user with the given name, or NULL. */
const struct snmp_user *snmp_settings_user(const struct snmp_settings *settings, const char *name,
                                           size_t length);

/**
 * Return the view with the given name. Return NULL if the name is NULL. A missing view is
 * returned as an empty one, which shows nothing.
 */
const struct snmp_view *snmp_settings_view(const struct snmp_settings *settings, const char *name);

#endif
