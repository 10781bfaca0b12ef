/*
 * Create and find the virtual servers of an import. All input formats name a virtual server in the
 * same way: by its protocol, address and port, or by its firewall mark.
 */
#ifndef NORIA_IMPORT_SERVICE_H
#define NORIA_IMPORT_SERVICE_H

#include "importer/import.h"

/** What a virtual server serves: either an address, a protocol and a port, or a firewall mark. */
struct service {
    char protocol[8]; /**< "tcp", "udp" or "sctp". Empty for a firewall mark. */
    char address[64];
    char port[8];
    char mark[16]; /**< Empty if the service has an address. */
    bool ipv6;     /**< The address family. Used only for a firewall mark. */
};

/**
 * Parse "192.0.2.1:80", "192.0.2.1:http", "[2001:db8::1]:80", or an address alone, which means port
 * 0.
 * @return Whether the text is valid.
 */
bool service_of_text(struct service *service, const char *protocol, const char *text);

/**
 * Fill in a service from an address and a port. A NULL port means 0. Return whether both are valid
 * and numeric.
 */
bool service_of_address(struct service *service, const char *protocol, const char *address,
                        const char *port);

/** Fill in a service from a firewall mark. Return whether the mark is a number. */
bool service_of_mark(struct service *service, const char *mark, bool ipv6);

/** Return whether a service uses IPv6. */
bool service_is_ipv6(const struct service *service);

/**
 * Create the virtual server for a service in the imported tree.
 * @param name Its name, or NULL to derive a name from the service.
 * @return Its entry, or NULL if it was left out.
 */
struct lyd_node *service_make(struct import *import, struct place place,
                              const struct service *service, const char *name);

/** Return the virtual server that was created for this service, or NULL. */
struct lyd_node *service_find(const struct import *import, const struct service *service);

/**
 * Remove and report the health checks that have no port to connect to, since the agent would refuse
 * them. Call it once the virtual server has all of its real servers and checks.
 */
void service_take_out_portless(struct import *import, struct lyd_node *server);

/** Return the container of all virtual servers in the imported tree. */
struct lyd_node *service_list(struct import *import, struct place place);

/** Return the entry of the director "main", and create it if necessary. */
struct lyd_node *service_main_director(struct import *import, struct place place);

/**
 * Translate another program's name for a scheduler flag into the name of the bit in Noria's leaf
 * scheduler-flags. Return NULL if the flag is unknown.
 */
const char *service_scheduler_flag(const char *flag);

/**
 * Return the prefix length of a network mask, given as "255.255.255.0" or as a number. Return -1 if
 * the mask is invalid.
 */
int service_prefix_length(const char *mask);

#endif
