/*
 * noria diagnose: check source NAT, allowed clients, limits and marks, which are all implemented as
 * nftables rules.
 */
#include <inttypes.h>

#include "base/text.h"
#include "cli/operate/diagnosis.h"
#include "cli/operate/drain_director.h"
#include "view/data.h"

#define RULES "packet-filter/"

/* The maximum number of allowed clients that a line lists. */
#define CLIENTS_MOST 3

static void say_missing(struct diagnosis *diagnosis)
{
    diagnosis_begin_line(diagnosis, STATUS_CRITICAL, "nftables");
    table_cell(diagnosis->table, PLAIN,
               "its rules are not as configured: extra ports, source NAT, allowed clients, limits "
               "and marks may have no effect");
    if (data_is(diagnosis->server, RULES "oper-status", "differs"))
        table_cell(diagnosis->table, PLAIN,
                   "noria set director %s reconciliation mode repair; noria commit",
                   director_of(diagnosis->server));
    else
        table_cell(diagnosis->table, PLAIN, "remove the cause that 'noria alarms' names");
}

/*
 * Add a line with a setting's count of dropped packets. The line is never a fault, because dropping
 * packets is the purpose of these settings.
 */
static void say_drops(struct diagnosis *diagnosis, const char *what, const char *rule,
                      const char *counter, const char *advice)
{
    const uint64_t dropped = data_number(diagnosis->server, counter);
    diagnosis_begin_line(diagnosis, STATUS_WELL, what);
    if (data_find(diagnosis->server, counter))
        table_cell(diagnosis->table, PLAIN, "%s; %" PRIu64 " packet%s dropped", rule, dropped,
                   dropped == 1 ? "" : "s");
    else
        table_cell(diagnosis->table, PLAIN, "%s", rule);
    table_cell(diagnosis->table, PLAIN, "%s", dropped ? advice : "");
}

static void say_clients(struct diagnosis *diagnosis)
{
    CLEANUP(text_free) struct text rule = {0};
    size_t count = 0;
    DATA_FOR(diagnosis->server, "allowed-client", client) {
        if (count++ == CLIENTS_MOST) {
            text_add_string(&rule, " and more");
            break;
        }
        text_printf(&rule, "%s %s",
                    count > 1 ? "," : "only these clients are allowed:", lyd_get_value(client));
    }
    if (count)
        say_drops(diagnosis, "allowed clients", rule.data, RULES "denied-packets",
                  "if a client is missing, add it as allowed-client");
}

static void say_limit(struct diagnosis *diagnosis, const char *leaf, const char *counter)
{
    char rule[96];
    const struct lyd_node *limits = data_find(diagnosis->server, "client-limits");
    if (!data_find(limits, leaf))
        return;
    snprintf(rule, sizeof(rule), "%s is %s for each client", leaf, data_text(limits, leaf));
    say_drops(diagnosis, "client limits", rule, counter, "if clients need more, raise the limit");
}

void diagnosis_check_rules(struct diagnosis *diagnosis)
{
    if (!data_find(diagnosis->server, RULES "oper-status"))
        return;
    if (!data_is(diagnosis->server, RULES "oper-status", "active")) {
        say_missing(diagnosis);
        return;
    }
    SAY(diagnosis, STATUS_WELL, "nftables", "", "has the rules of the virtual server");
    say_clients(diagnosis);
    say_limit(diagnosis, "connection-rate", RULES "over-rate-packets");
    say_limit(diagnosis, "open-connections", RULES "over-limit-packets");
}

bool diagnosis_source_nat_is_untried(const struct diagnosis *diagnosis)
{
    return data_is(diagnosis->server, RULES "oper-status", "active") &&
           data_is(diagnosis->server, RULES "translated-connections", "0");
}

void diagnosis_advise_way_back(struct diagnosis *diagnosis)
{
    if (!data_is(diagnosis->server, "source-nat", "true"))
        table_cell(diagnosis->table, PLAIN,
                   "have its route to the clients lead through this director, or set source-nat "
                   "true; behind a stateful firewall: noria set director %s parameters conntrack "
                   "true; noria commit",
                   director_of(diagnosis->server));
    else if (data_is(diagnosis->server, RULES "oper-status", "active") &&
             data_find(diagnosis->server, "source-nat-address"))
        table_cell(diagnosis->table, PLAIN,
                   "see that this director has the source-nat-address %s, and that firewalls let "
                   "replies pass, here in the hook forward",
                   data_text(diagnosis->server, "source-nat-address"));
    else if (data_is(diagnosis->server, RULES "oper-status", "active"))
        table_cell(diagnosis->table, PLAIN,
                   "see that firewalls let its replies pass, here in the hook forward");
    else
        table_cell(diagnosis->table, PLAIN, "source NAT needs its rules in nftables: see above");
}
