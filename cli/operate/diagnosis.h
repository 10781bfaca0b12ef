/*
 * What the files of 'noria diagnose' share. One thread.
 */
#ifndef NORIA_CLIENT_DIAGNOSIS_H
#define NORIA_CLIENT_DIAGNOSIS_H

#include "cli/look/display.h"
#include "cli/operate/node.h"
#include "cli/terminal.h"

/** The work on one virtual server. All that it points to is borrowed. */
struct diagnosis {
    struct session *session;
    const struct lyd_node *server;
    const char *name;
    struct table *table;
    enum status worst;
    bool gateway_elsewhere; /**< Another node seems to get the replies. */
    bool unanswered;        /**< The virtual server has the condition no-replies. */
    const char *silence;    /**< The text of the condition replies-missing, or "". */
    bool holds_address;     /**< This node has a virtual address of it. */
    bool drops_checks;      /**< A firewall drops the replies to checks by the virtual address. */
    char interface[NODE_INTERFACE_SIZE]; /**< That has the virtual address of IPv4. */
    const struct lyd_node *vrrp;         /**< NULL in another director than main. */
    const struct lyd_node *director;     /**< Its entry; NULL: there is none. */
    const struct lyd_node *moving; /**< The instance of VRRP that has a virtual address, or NULL. */
};

/** Begin a line: how it is, and what was looked at. Two cells follow: found, and what to do. */
void diagnosis_begin_line(struct diagnosis *diagnosis, enum status status, const char *what);

/** A whole line whose last part needs no values. */
#define SAY(DIAGNOSIS, STATUS, WHAT, DO, ...)                                                      \
    do {                                                                                           \
        diagnosis_begin_line(DIAGNOSIS, STATUS, WHAT);                                             \
        table_cell((DIAGNOSIS)->table, PLAIN, __VA_ARGS__);                                        \
        table_cell((DIAGNOSIS)->table, PLAIN, "%s", DO);                                           \
    } while (0)

/** Whether a real server has a forwarding method, by its own setting or the virtual server's. */
bool diagnosis_forwards_by(const struct diagnosis *diagnosis, const struct lyd_node *real,
                           const char *method);

/** Add the lines about addresses, and set what follows from them. diagnose_addresses.c */
void diagnosis_check_addresses(struct diagnosis *diagnosis);

/** Add the lines about a pair of directors, if VRRP moves the address. diagnose_pair.c */
void diagnosis_check_pair(struct diagnosis *diagnosis);

/**
 * Add the lines about directors behind a router, if the virtual server announces. diagnose_ecmp.c
 * @param local This process is in the director's network namespace.
 */
void diagnosis_check_ecmp(struct diagnosis *diagnosis, bool local);

/** Add a line if the node reaches a real server from the virtual address. diagnose_ecmp.c */
void diagnosis_check_source(struct diagnosis *diagnosis);

/** Add the lines about the rules in nftables, if the virtual server has any. diagnose_rules.c */
void diagnosis_check_rules(struct diagnosis *diagnosis);

/** Add the lines about the firewall of this network namespace. diagnose_firewall.c */
void diagnosis_check_firewall(struct diagnosis *diagnosis);

/** Whether source NAT is in place, and no client has come since. diagnose_rules.c */
bool diagnosis_source_nat_is_untried(const struct diagnosis *diagnosis);

/** Add the last cell of a line about replies that do not come back. diagnose_rules.c */
void diagnosis_advise_way_back(struct diagnosis *diagnosis);

/** Print the commands for a real server of direct routing, if there is one. diagnose_ecmp.c */
void diagnosis_print_direct_routing(const struct diagnosis *diagnosis);

#endif
