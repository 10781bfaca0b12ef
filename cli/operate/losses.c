#include "cli/operate/losses.h"

#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/look/display.h"
#include "cli/operate/gateway.h"
#include "cli/terminal.h"
#include "view/data.h"

static const char filter[] =
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><state/><virtual-address/>"
    "<excluded-address/></instance></vrrp>"
    "<directors xmlns=\"urn:noria:yang:noria-director\"><director><name>main</name>"
    "<effective-parameters/><sync-daemon/></director></directors>" FILTER_SERVERS_BEGIN
    "<virtual-server><name/><address/><member/><scheduler/><scheduler-flags/><persistence/>"
    "<forwarding-method/><source-nat/><source-nat-address/><real-server><forwarding-method/>"
    "<statistics><active-connections/></statistics></real-server></"
    "virtual-server>" FILTER_SERVERS_END;

/* Why a move costs connections. */
enum loss { NO_LOSS, NO_SYNC, NO_ANSWER, OLD_MASTER, OWN_SOURCE, FIXED_SOURCE, LOSSES };

static const struct {
    const char *connections, *reason;
} texts[LOSSES] = {
    [NO_SYNC] = {"open", "The instance's setting 'keep-connections' keeps them."},
    [NO_ANSWER] = {"open", "No other director answers in the sync daemons' multicast group: let "
                           "that multicast pass. Version 0.3.0 receives without an answer."},
    [OLD_MASTER] = {"idle and the newest", "They need the instance's setting 'keep-connections', "
                                           "and a master with a later version than 0.3.0."},
    [OWN_SOURCE] = {"open", "Source NAT needs a 'source-nat-address' that moves along."},
    [FIXED_SOURCE] = {"waiting", "With source NAT, a real server's packets pass only after the "
                                 "client's next one: let the clients send TCP keep-alives."},
};

static bool moves(const struct lyd_node *vrrp, const struct lyd_node *server, const char *instance)
{
    const char *address =
        data_text(server, data_find(server, "member") ? "member/address" : "address");
    const struct lyd_node *owner = gateway_find_owner(vrrp, address);
    return data_is(owner, "state", "master") && (!instance || data_is(owner, "name", instance));
}

static bool has_connections(const struct lyd_node *server)
{
    DATA_FOR(server, "real-server", real)
        if (data_number(real, "statistics/active-connections"))
            return true;
    return false;
}

static bool uses_nat(const struct lyd_node *server)
{
    DATA_FOR(server, "real-server", real) {
        const char *method =
            data_text(data_find(real, "forwarding-method") ? real : server, "forwarding-method");
        if (!*method || !strcmp(method, "nat"))
            return true;
    }
    return false;
}

/*
 * With sloppy-tcp, a director schedules an unknown connection, and a hash finds its real server.
 * That does not help a reply of nat, or a persistent client whose first port chose the server.
 */
static bool needs_no_copy(const struct lyd_node *server, const struct lyd_node *director)
{
    const char *scheduler = data_identity(server, "scheduler");
    return data_is(director, "effective-parameters/sloppy-tcp", "true") &&
           (!strcmp(scheduler, "mh") || !strcmp(scheduler, "sh")) && !uses_nat(server) &&
           !(data_find(server, "persistence") &&
             strstr(data_text(server, "scheduler-flags"), "port"));
}

static enum loss find_loss(const struct lyd_node *server, const struct lyd_node *director)
{
    const bool translates = data_is(server, "source-nat", "true");
    if (translates && !data_find(server, "source-nat-address"))
        return OWN_SOURCE;
    if (needs_no_copy(server, director))
        return NO_LOSS;
    if (!data_find(director, "sync-daemon/master"))
        return NO_SYNC;
    if (!data_find(director, "sync-daemon/peer-answers"))
        return OLD_MASTER;
    if (!data_is(director, "sync-daemon/peer-answers", "true"))
        return NO_ANSWER;
    return translates ? FIXED_SOURCE : NO_LOSS;
}

void losses_tell(struct session *session, const char *instance)
{
    AUTO_TREE struct lyd_node *data = NULL;
    const char *first[LOSSES] = {0};
    size_t counts[LOSSES] = {0};
    session_get(session, filter, &data, NULL);
    const struct lyd_node *director = data_find(data_sibling(data, "directors"), "director");
    DATA_FOR(data_sibling(data, "virtual-servers"), "virtual-server", server) {
        if (!moves(data_sibling(data, "vrrp"), server, instance) || !has_connections(server))
            continue;
        const enum loss loss = find_loss(server, director);
        if (!counts[loss]++)
            first[loss] = data_text(server, "name");
    }
    for (enum loss loss = NO_LOSS + 1; loss < LOSSES; loss++)
        if (counts[loss])
            terminal_print(PLAIN, "The move may reset the %s connections of %s%s. %s\n",
                           texts[loss].connections, first[loss],
                           counts[loss] > 1 ? " and of other virtual servers" : "",
                           texts[loss].reason);
}
