/*
 * Declarations shared by the source files of 'noria diagnose'. Not thread-safe.
 */
#ifndef NORIA_CLIENT_DIAGNOSIS_H
#define NORIA_CLIENT_DIAGNOSIS_H

#include "cli/firewall/packet.h"
#include "cli/look/display.h"
#include "cli/operate/node.h"
#include "cli/terminal.h"

struct firewall;

/**
 * The suffix of an advised 'sysctl -w' command that makes the setting survive a reboot: sysctl
 * prints the setting, and this appends it to a file in sysctl.d.
 */
#define KEEP_SYSCTL " >>/etc/sysctl.d/director.conf"

/** The state of diagnosing one virtual server. It owns nothing that it points to. */
struct diagnosis {
    struct session *session;
    /** The virtual server without its real servers, which a search for a leaf would all pass. */
    const struct lyd_node *server;
    const struct lyd_node *whole; /**< The virtual server with its real servers. */
    const char *name;
    struct table *table;
    enum status worst;
    bool gateway_elsewhere; /**< Another node seems to get the real servers' replies. */
    /**
     * The agent reports that the virtual server's clients get no replies (the fault "no-replies").
     */
    bool unanswered;
    /**
     * The text of the agent's fault "replies-missing", which names the real servers that do not
     * reply, or "".
     */
    const char *silence;
    /** The number of TCP handshakes that have not ended, if no connection is established. */
    uint64_t unfinished;
    bool holds_address; /**< This node has one of the virtual server's addresses. */
    /** A firewall drops the replies to health checks via the virtual address. */
    bool drops_checks;
    char interface[NODE_INTERFACE_SIZE]; /**< The interface that has the IPv4 virtual address. */
    /**
     * The VRRP data. NULL unless the virtual server belongs to the director "main", the only one
     * whose namespace runs VRRP.
     */
    const struct lyd_node *vrrp;
    /** The list entry of the virtual server's director, or NULL if there is none. */
    const struct lyd_node *director;
    /** The VRRP instance that owns one of the virtual addresses, or NULL. */
    const struct lyd_node *moving;
};

/**
 * Begin a line of output with its status and the name of what was checked. The caller must add two
 * more cells: what was found, and what to do.
 */
void diagnosis_begin_line(struct diagnosis *diagnosis, enum status status, const char *what);

/**
 * Add a whole line of output. DO is the advice, as a plain string. The variable arguments are the
 * printf() format and values of what was found.
 */
#define SAY(DIAGNOSIS, STATUS, WHAT, DO, ...)                                                      \
    do {                                                                                           \
        diagnosis_begin_line(DIAGNOSIS, STATUS, WHAT);                                             \
        table_cell((DIAGNOSIS)->table, PLAIN, __VA_ARGS__);                                        \
        table_cell((DIAGNOSIS)->table, PLAIN, "%s", DO);                                           \
    } while (0)

/** Like SAY(), for what does not stop the traffic now. A note leaves the exit status alone. */
#define NOTE(DIAGNOSIS, WHAT, DO, ...)                                                             \
    do {                                                                                           \
        table_cell((DIAGNOSIS)->table, look_colour(STATUS_WARNING), "note");                       \
        table_cell((DIAGNOSIS)->table, STRONG, "%s", WHAT);                                        \
        table_cell((DIAGNOSIS)->table, PLAIN, __VA_ARGS__);                                        \
        table_cell((DIAGNOSIS)->table, PLAIN, "%s", DO);                                           \
    } while (0)

/** Return the address of the virtual server or of its first member. A firewall mark has "". */
const char *diagnosis_first_address(const struct diagnosis *diagnosis);

/** Return whether a virtual server's protocol is TCP, which is the default. */
bool diagnosis_is_tcp(const struct diagnosis *diagnosis);

/**
 * Add a line for each order that keeps a real or sorry server out, and return whether there is any.
 * Defined in diagnose_orders.c.
 */
bool diagnosis_check_orders(struct diagnosis *diagnosis, const struct lyd_node *server);

/** Add the lines about IP forwarding and rp_filter. Defined in diagnose_node.c. */
void diagnosis_check_kernel_settings(struct diagnosis *diagnosis);

/**
 * Connect to the real servers, as clients' packets would, and add a line for each. Defined in
 * diagnose_node.c.
 */
void diagnosis_check_answers(struct diagnosis *diagnosis);

/**
 * Return whether a real server uses this forwarding method, by its own setting or else by the
 * virtual server's.
 */
bool diagnosis_forwards_by(const struct diagnosis *diagnosis, const struct lyd_node *real,
                           const char *method);

/**
 * Add the lines about the virtual server's addresses, and set the fields of the diagnosis that
 * depend on them. Defined in diagnose_addresses.c.
 */
void diagnosis_check_addresses(struct diagnosis *diagnosis);

/**
 * Return the number of the virtual server's half-open connections on the node of `session`, or 0 if
 * they cannot be read. Add a note if the agent has read only a part of its table. Defined in
 * diagnose_handshakes.c.
 */
uint64_t diagnosis_count_half_open(struct diagnosis *diagnosis, struct session *session);

/** Set `diagnosis->unfinished`. Defined in diagnose_handshakes.c. */
void diagnosis_count_handshakes(struct diagnosis *diagnosis);

/** Add a warning of unfinished handshakes, unless an earlier line has a fault that explains them.
 */
void diagnosis_check_handshakes(struct diagnosis *diagnosis);

/**
 * Add the lines about a pair of directors, if VRRP moves the virtual address. Defined in
 * diagnose_pair.c.
 */
void diagnosis_check_pair(struct diagnosis *diagnosis);

/**
 * Add the lines about directors behind an ECMP router, if the virtual server announces a route.
 * Defined in diagnose_ecmp.c.
 * @param local Whether this process is in the director's network namespace.
 */
void diagnosis_check_ecmp(struct diagnosis *diagnosis, bool local);

/**
 * Add a warning if this node uses the virtual address as its source address towards a real server.
 * Defined in diagnose_ecmp.c.
 */
void diagnosis_check_source(struct diagnosis *diagnosis);

/**
 * Add the lines about the virtual server's nftables rules, if it has any. Defined in
 * diagnose_rules.c.
 */
void diagnosis_check_rules(struct diagnosis *diagnosis);

/** Add the lines about the firewall of this network namespace. Defined in diagnose_firewall.c. */
void diagnosis_check_firewall(struct diagnosis *diagnosis);

/**
 * Return a client's first packet to a port of a virtual server, or of one of its members. Defined
 * in diagnose_firewall.c.
 * @param outer The interface of arrival, which the packet borrows.
 */
struct firewall_packet diagnosis_make_request(const struct lyd_node *service, const char *port,
                                              const char *outer);

/** Add a line for each port that a destination NAT takes from IPVS. Defined in diagnose_dnat.c. */
void diagnosis_check_dnat(struct diagnosis *diagnosis, const struct firewall *firewall);

/**
 * Add the notes about systemd-networkd, IPVS's hash table and needrestart. The diagnosis may lack a
 * virtual server. Defined in diagnose_system.c.
 */
void diagnosis_check_system(struct diagnosis *diagnosis);

/**
 * Return whether source NAT is in place but has not translated any connection yet. Defined in
 * diagnose_rules.c.
 */
bool diagnosis_source_nat_is_untried(const struct diagnosis *diagnosis);

/**
 * Add the last cell, the advice, to an output line about replies that do not come back. Defined in
 * diagnose_rules.c.
 */
void diagnosis_advise_way_back(struct diagnosis *diagnosis);

/**
 * Print the commands that set up a real server for direct routing, if any real server uses it.
 * Return whether any was printed. Defined in diagnose_ecmp.c.
 */
bool diagnosis_print_direct_routing(const struct diagnosis *diagnosis);

#endif
