/*
 * noria diagnose: check this node's kernel settings, and whether the real servers answer from here.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "cli/operate/diagnosis.h"
#include "view/agent_phrases.h"
#include "view/data.h"
#include "view/format.h"

#define ANSWER_MS 3000

/*
 * Return whether the real server at `address` also has the source address that this node uses to
 * reach it, so that its replies never come back. That source address may belong to another virtual
 * server. Only the errors of the health checks reveal this case, so they are searched too.
 */
static bool has_source(const struct diagnosis *diagnosis, const char *address,
                       char source[NODE_ADDRESS_SIZE])
{
    char words[NODE_ADDRESS_SIZE + sizeof(PHRASE_SHARED_SOURCE)];
    if (!node_route_source(address, source) || !strcmp(source, address))
        return false;
    snprintf(words, sizeof(words), PHRASE_SHARED_SOURCE, source);
    DATA_FOR(diagnosis->whole, "real-server", real) {
        if (!data_is(real, "address", address))
            continue;
        if (data_is(diagnosis->server, "address", source) &&
            !diagnosis_forwards_by(diagnosis, real, "nat"))
            return true;
        DATA_FOR(real, "health/status/check", check)
            if (strstr(data_text(check, "last-error"), words))
                return true;
    }
    return false;
}

void diagnosis_check_answers(struct diagnosis *diagnosis)
{
    size_t count = 0, most = data_count(diagnosis->whole, "real-server");
    AUTO_FREE struct node_peer *peers = xcalloc(most + 1, sizeof(*peers));
    DATA_FOR(diagnosis->whole, "real-server", real) {
        /* A standby whose check only connects need not listen. */
        if (data_is(real, "enabled", "false") ||
            (data_is(real, "health/status/exception", "other-role") &&
             data_is(real, "health/status/port-is-dead", "true")))
            continue;
        /* If the real server's port is 0, clients reach it on the virtual server's port. */
        const struct lyd_node *ported = data_number(real, "port") ? real : diagnosis->server;
        if (diagnosis_is_tcp(diagnosis) && data_number(ported, "port"))
            peers[count++] = (struct node_peer){.address = data_text(real, "address"),
                                                .port = data_text(ported, "port")};
        else if (data_is(real, "health/status/state", "up"))
            SAY(diagnosis, STATUS_WELL, format_endpoint(real).text, "", "passes its health checks");
        else if (!data_find(real, "health/status/check"))
            SAY(diagnosis, STATUS_WARNING, format_endpoint(real).text, "give it a health check",
                "was not looked at: only a port of TCP can be tried from here");
    }
    node_connect(peers, count, ANSWER_MS);
    for (size_t i = 0; i < count; i++) {
        char where[128], source[NODE_ADDRESS_SIZE];
        snprintf(where, sizeof(where), strchr(peers[i].address, ':') ? "[%s]:%s" : "%s:%s",
                 peers[i].address, peers[i].port);
        if (!peers[i].error)
            SAY(diagnosis, STATUS_WELL, where, "", "answers from here, in %u ms", peers[i].took_ms);
        else if (peers[i].error == ECONNREFUSED)
            SAY(diagnosis, STATUS_CRITICAL, where, "start the service there, on that port",
                "refuses connections");
        else if (has_source(diagnosis, peers[i].address, source))
            SAY(diagnosis, STATUS_CRITICAL, where,
                strchr(source, ':') ? "give the node its own address in that subnet"
                                    : "make that a /32, then give the node its own address there",
                "cannot answer this node, whose packets start from the virtual address %s", source);
        else
            SAY(diagnosis, STATUS_CRITICAL, where,
                "check that it runs, the route to it, and firewalls",
                "does not answer from here: %s", strerror(peers[i].error));
    }
}

/*
 * Check that IP forwarding is on, as nat needs it. For IPv4, the setting that counts is that of the
 * interface on which a real server's replies arrive.
 */
static void check_forwarding(struct diagnosis *diagnosis)
{
    char interface[NODE_INTERFACE_SIZE], off[NODE_INTERFACE_SIZE] = "";
    bool nat = false, off4 = false, off6 = false;
    DATA_FOR(diagnosis->whole, "real-server", real) {
        const char *address = data_text(real, "address");
        if (!diagnosis_forwards_by(diagnosis, real, "nat") || data_is(real, "enabled", "false") ||
            node_has_address(address, interface))
            continue;
        nat = true;
        if (strchr(address, ':'))
            off6 |= node_setting("ipv6/conf/all/forwarding") == 0;
        else if (!node_route_interface(address, interface))
            off4 |= node_setting("ipv4/ip_forward") == 0;
        else if (node_setting("ipv4/conf/%s/forwarding", interface) == 0)
            off4 = snprintf(off, sizeof(off), "%s", interface) > 0;
    }
    if (off4 && node_setting("ipv4/ip_forward") == 0) {
        SAY(diagnosis, STATUS_CRITICAL, "forwarding", "sysctl -w net.ipv4.ip_forward=1" KEEP_SYSCTL,
            "is off: with nat, no reply reaches a client");
    } else if (off4) {
        diagnosis_begin_line(diagnosis, STATUS_CRITICAL, "forwarding");
        table_cell(diagnosis->table, PLAIN, "is off on %s: with nat, no reply reaches a client",
                   off);
        table_cell(diagnosis->table, PLAIN, "sysctl -w net/ipv4/conf/%s/forwarding=1" KEEP_SYSCTL,
                   off);
    }
    if (off6)
        SAY(diagnosis, STATUS_CRITICAL, "forwarding",
            "sysctl -w net.ipv6.conf.all.forwarding=1" KEEP_SYSCTL,
            "of IPv6 is off: with nat, no reply reaches a client");
    if (nat && !off4 && !off6)
        SAY(diagnosis, STATUS_WELL, "forwarding", "", "is on, as nat needs it");
}

/*
 * Warn of a strict rp_filter, which drops a client's packets if the route back to the client uses
 * another interface than they arrived on.
 */
static void check_reverse_path(struct diagnosis *diagnosis)
{
    char leaving[NODE_INTERFACE_SIZE];
    const char *coming = diagnosis->interface;
    if (!*coming || !strcmp(coming, "lo") || !node_default_interface(leaving) ||
        !strcmp(coming, leaving))
        return;
    int all = node_setting("ipv4/conf/all/rp_filter");
    int own = node_setting("ipv4/conf/%s/rp_filter", coming);
    if ((own > all ? own : all) != 1)
        return;
    diagnosis_begin_line(diagnosis, STATUS_WARNING, "rp_filter");
    table_cell(diagnosis->table, PLAIN,
               "is strict on %s, and the default route leads through %s: clients from elsewhere "
               "are dropped",
               coming, leaving);
    table_cell(diagnosis->table, PLAIN, "sysctl -w net/ipv4/conf/%s/rp_filter=2" KEEP_SYSCTL,
               coming);
}

void diagnosis_check_kernel_settings(struct diagnosis *diagnosis)
{
    check_forwarding(diagnosis);
    check_reverse_path(diagnosis);
}
