/*
 * The IPVS table as plain values: services, their destinations, their identities and their
 * counters. Both the desired table (desired.c) and the kernel's (kernel.c) have this form, so that
 * plan.c can compare them.
 *
 * There is no locking. Whoever creates a table owns it.
 */
#ifndef NORIA_IPVS_SERVICE_H
#define NORIA_IPVS_SERVICE_H

#include <linux/ip_vs.h>
#include <stddef.h>
#include <stdint.h>

struct lyd_node;

/**
 * The configurable flags of a service. They exclude the kernel's own, such as IP_VS_SVC_F_HASHED.
 */
#define IPVS_SERVICE_FLAGS                                                                         \
    (IP_VS_SVC_F_PERSISTENT | IP_VS_SVC_F_ONEPACKET | IP_VS_SVC_F_SCHED1 | IP_VS_SVC_F_SCHED2 |    \
     IP_VS_SVC_F_SCHED3)

/** The buffer size for the text of any service or destination, including the terminating NUL. */
#define IPVS_TEXT_SIZE 80

/**
 * The identity of a service. Fields that do not apply are 0. A virtual server with extra ports has
 * a protocol and an address as well as its mark, but only the mark and the family identify it.
 */
struct ipvs_service_id {
    uint16_t family;     /**< AF_INET or AF_INET6. */
    uint16_t protocol;   /**< IPPROTO_*, or 0 if there is no address. */
    uint16_t port;       /**< In host byte order. 0 means every port. */
    uint32_t mark;       /**< Firewall mark, or 0 for a service with an address. */
    uint8_t address[16]; /**< An IPv4 address uses the first 4 bytes. */
};

/** The identity of a destination within its service. */
struct ipvs_destination_id {
    uint16_t family;
    uint16_t port; /**< In host order. */
    uint8_t address[16];
};

/** The kernel's counters (IPVS_STATS_ATTR_*). Rates are per second. */
struct ipvs_statistics {
    uint64_t connections;
    uint64_t in_packets;
    uint64_t out_packets;
    uint64_t in_bytes;
    uint64_t out_bytes;
    uint64_t connection_rate;
    uint64_t in_packet_rate;
    uint64_t out_packet_rate;
    uint64_t in_byte_rate;
    uint64_t out_byte_rate;
};

/** A destination: what ipvsadm calls a real server. */
struct ipvs_destination {
    struct ipvs_destination_id id;
    uint32_t method; /**< IP_VS_CONN_F_MASQ, _DROUTE, _TUNNEL, ... */
    uint32_t weight;
    uint32_t upper_threshold;
    uint32_t lower_threshold;
    uint8_t tunnel_type;   /**< IP_VS_CONN_F_TUNNEL_TYPE_*. */
    uint16_t tunnel_port;  /**< In host order. */
    uint16_t tunnel_flags; /**< IP_VS_TUNNEL_ENCAP_FLAG_*. */

    /**
     * The number of active connections. This field and the next three are set only in a table that
     * was read from the kernel.
     */
    uint32_t active;
    uint32_t inactive;
    uint32_t persistent;
    struct ipvs_statistics statistics;

    const struct lyd_node *node; /**< The real-server node, only in a desired table. Borrowed. */
    uint8_t stay; /**< In a desired table, the enum steering_stay of one that only has clients. */
};

/** A service: what the configuration calls a virtual server. */
struct ipvs_service {
    struct ipvs_service_id id;
    char scheduler[IP_VS_SCHEDNAME_MAXLEN];
    char engine[IP_VS_PENAME_MAXLEN]; /**< The persistence engine, or "". */
    uint32_t flags;                   /**< A subset of IPVS_SERVICE_FLAGS. */
    uint32_t timeout; /**< The persistence timeout in seconds, or 0 without persistence. */
    uint32_t netmask; /**< An IPv4 mask in network byte order, or an IPv6 prefix length. */
    struct ipvs_destination *destinations; /**< Owned by the table. */
    size_t count;
    struct ipvs_destination *sorry; /**< The sorry servers, only in a desired table. Owned. */
    size_t sorry_count;

    struct ipvs_statistics statistics; /**< Set only when read from the kernel. */

    const struct lyd_node *node; /**< The virtual-server node, only in a desired table. Borrowed. */
};

/** A table of services. {0} is empty. */
struct ipvs_table {
    struct ipvs_service *services; /**< Owned. Adding a service may reallocate it. */
    size_t count;
    size_t room;
};

/** The services of a table, sorted by identity for searching. */
struct ipvs_index {
    struct ipvs_service **services; /**< The array is owned. The services belong to the table. */
    size_t count;
};

/**
 * Return a service's identity as the kernel stores it, for use as a hash key. For a firewall-mark
 * service, the protocol and the address are cleared.
 */
static inline struct ipvs_service_id ipvs_service_key(const struct ipvs_service_id *id)
{
    return id->mark ? (struct ipvs_service_id){.family = id->family, .mark = id->mark} : *id;
}

/** Compare two services by identity. The result is as for strcmp(). */
int ipvs_service_compare(const struct ipvs_service_id *a, const struct ipvs_service_id *b);

/** Compare two destinations by identity. The result is as for strcmp(). */
int ipvs_destination_compare(const struct ipvs_destination_id *a,
                             const struct ipvs_destination_id *b);

/**
 * Return whether two services have equal settings, ignoring identity, destinations and counters.
 */
bool ipvs_service_same(const struct ipvs_service *a, const struct ipvs_service *b);

/** Return whether two destinations have equal settings, ignoring identity and counters. */
bool ipvs_destination_same(const struct ipvs_destination *a, const struct ipvs_destination *b);

/** Return the name of a service's protocol, such as "tcp". */
const char *ipvs_protocol_name(uint16_t protocol);

/** Return whether any destination of a service has a weight above 0. */
bool ipvs_service_takes_clients(const struct ipvs_service *service);

/**
 * Return whether weight 0 is enough to send all further clients of a destination elsewhere. The
 * kernel schedules anew where a packet begins a connection, or where each packet is one. A client
 * of UDP that keeps its port stays, and so does a persistent client. A firewall mark may stand for
 * UDP.
 * @param unties The parameter expire-quiescent-template is on.
 */
bool ipvs_service_reschedules(const struct ipvs_service *service, bool unties);

/**
 * Return a destination's UDP flows, which IPVS counts as inactive connections. With a firewall
 * mark, that count also has the TCP connections that are not established.
 */
[[nodiscard]] uint32_t ipvs_count_flows(const struct ipvs_service_id *service,
                                        const struct ipvs_destination *destination);

/** Format a service's identity, such as "tcp 10.0.0.1:80" or "ipv4 mark 7". Return `text`. */
const char *ipvs_service_text(const struct ipvs_service_id *id, char text[IPVS_TEXT_SIZE]);

/** Format a destination's identity, such as "10.0.0.1:80". Return `text`. */
const char *ipvs_destination_text(const struct ipvs_destination_id *id, char text[IPVS_TEXT_SIZE]);

/**
 * Return the name that the operational state uses for a forwarding method (IP_VS_CONN_F_*), or NULL
 * if the method has no name.
 */
const char *ipvs_method_name(uint32_t method);

/**
 * Append an empty service to a table. This invalidates all pointers into the table.
 * @return The service, which the table owns.
 */
struct ipvs_service *ipvs_table_add(struct ipvs_table *table);

/** Free what a table owns, and empty it. */
void ipvs_table_clear(struct ipvs_table *table);

/**
 * Append an empty destination to a service.
 * @return The destination, which the service owns.
 */
struct ipvs_destination *ipvs_service_add(struct ipvs_service *service);

/**
 * Swap a service's `destinations` and `sorry` arrays, so that the functions for destinations can be
 * applied to the sorry servers.
 */
void ipvs_service_exchange(struct ipvs_service *service);

/** Sort a service's destinations by identity, for ipvs_service_find(). */
void ipvs_service_sort(struct ipvs_service *service);

/** Find a destination in a service that ipvs_service_sort() has sorted, or return NULL. */
struct ipvs_destination *ipvs_service_find(const struct ipvs_service *service,
                                           const struct ipvs_destination_id *id);

/** Index a table. Free the index with ipvs_index_clear(). */
void ipvs_index_make(const struct ipvs_table *table, struct ipvs_index *index);

/**
 * Find a service by identity, or return NULL. If several services have that identity, the first in
 * the table is returned.
 */
struct ipvs_service *ipvs_index_find(const struct ipvs_index *index,
                                     const struct ipvs_service_id *id);

/** Free what an index owns, and empty it. */
void ipvs_index_clear(struct ipvs_index *index);

#endif
