/*
 * The agent's routes in the kernel's routing tables, by rtnetlink(7).
 *
 * A route is ours if it is a blackhole to one address, has our protocol and is in none of the
 * kernel's own tables. So nothing has to be stored, and the routes outlive the agent.
 *
 * Sockets are those of ipvs_route_open(), each used by one thread at a time. Errors are errnos.
 */
#ifndef NORIA_IPVS_ROUTES_TABLE_H
#define NORIA_IPVS_ROUTES_TABLE_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

/** The protocol of our routes (rtm_protocol). */
#define IPVS_ROUTES_PROTOCOL 110

/** What tells a route from the others. It has no padding, and is compared as bytes. */
struct ipvs_routes_key {
    uint32_t table;
    uint32_t family;
    uint8_t address[16]; /**< IPv4 in the first 4 octets. */
};

/** The address of a route as text. @return text. */
const char *ipvs_routes_text(const struct ipvs_routes_key *key, char text[INET6_ADDRSTRLEN]);

/** Add a route. @return EEXIST: the table has a route to the address, ours or another's. */
int ipvs_routes_add(int fd, const struct ipvs_routes_key *key);

/** Remove a route of ours, and no other; a missing one is no error. */
int ipvs_routes_delete(int fd, const struct ipvs_routes_key *key);

/** The requests of these two. @return For nlmsg_free(); NULL for want of memory. */
struct nl_msg *ipvs_routes_addition(const struct ipvs_routes_key *key);
struct nl_msg *ipvs_routes_deletion(const struct ipvs_routes_key *key);

/**
 * Read our routes of all tables.
 * @param take Returns 0 or an errno. It may get a route twice.
 */
int ipvs_routes_read(int fd, int (*take)(void *arg, const struct ipvs_routes_key *key), void *arg);

/**
 * Ask whether the kernel delivers packets for an address locally, where IPVS sees them.
 * @param mark Of the packets, for rules of policy routing; 0: none.
 */
int ipvs_routes_is_local(int fd, const struct ipvs_routes_key *key, uint32_t mark, bool *local);

/** What a monitor tells. */
struct ipvs_routes_news {
    /** A route to one address has come or gone. @param ours It looks like one of ours. */
    void (*route)(void *arg, const struct ipvs_routes_key *key, bool ours);
    /** An address may have become local, or be local no more. @param key NULL: any address. */
    void (*local)(void *arg, const struct ipvs_routes_key *key);
    void *arg;
};

/**
 * Open a monitor, which never blocks. It leaves out the table main, which may be the Internet's.
 * @param path Of the namespace, as of ipvs_route_open().
 * @param requests A socket whose own changes are left out, too.
 * @param[out] fd To be closed.
 */
int ipvs_routes_monitor(const char *path, int requests, int *fd);

/** Read all that a monitor has. @return false: news were lost. */
bool ipvs_routes_take_news(int fd, const struct ipvs_routes_news *news);

#endif
