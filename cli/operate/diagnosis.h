/*
 * What the files of 'noria diagnose' share. One thread.
 */
#ifndef NORIA_CLIENT_DIAGNOSIS_H
#define NORIA_CLIENT_DIAGNOSIS_H

#include "cli/look/look.h"
#include "cli/operate/node.h"
#include "cli/terminal.h"

/** The work on one virtual server. All that it points to is borrowed. */
struct diagnosis {
    struct session *session;
    const struct lyd_node *server;
    const char *name;
    struct table *table;
    enum status worst;
    bool gateway_elsewhere;              /**< Another node seems to get the replies. */
    bool unanswered;                     /**< The virtual server has the condition no-replies. */
    const char *silence;                 /**< The text of the condition replies-missing, or "". */
    char interface[NODE_INTERFACE_SIZE]; /**< That has the virtual address. */
};

/** Begin a line: how it is, and what was looked at. Two cells follow: found, and what to do. */
void diagnosis_begin_line(struct diagnosis *diagnosis, enum status status, const char *what);

/** Whether a real server has a forwarding method, by its own setting or the virtual server's. */
bool diagnosis_forwards_by(const struct diagnosis *diagnosis, const struct lyd_node *real,
                           const char *method);

/**
 * Add the lines about a pair of directors, as seen on one of its nodes. diagnose_pair.c
 * @param instance Of VRRP, which has an address of the virtual server.
 */
void diagnosis_check_pair(struct diagnosis *diagnosis, const struct lyd_node *instance);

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
