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
    "<virtual-server><name/><address/><member/><scheduler/><real-server><statistics>"
    "<active-connections/></statistics></real-server></virtual-server>" FILTER_SERVERS_END;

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

/* With sloppy-tcp, a director schedules an unknown connection, and a hash finds its real server. */
static bool keeps_connections(const struct lyd_node *server, const struct lyd_node *director)
{
    const char *scheduler = data_identity(server, "scheduler");
    return data_is(director, "effective-parameters/sloppy-tcp", "true") &&
           (!strcmp(scheduler, "mh") || !strcmp(scheduler, "sh"));
}

void losses_tell(struct session *session, const char *instance)
{
    AUTO_TREE struct lyd_node *data = NULL;
    const char *first = NULL;
    size_t count = 0;
    session_get(session, filter, &data, NULL);
    const struct lyd_node *director = data_find(data_sibling(data, "directors"), "director");
    DATA_FOR(data_sibling(data, "virtual-servers"), "virtual-server", server)
        if (moves(data_sibling(data, "vrrp"), server, instance) && has_connections(server) &&
            !keeps_connections(server, director) && !count++)
            first = data_text(server, "name");
    if (first)
        terminal_print(PLAIN,
                       "The move may reset the %s connections of %s%s. Only 'scheduler mh' with "
                       "'keep-connections' keeps them.\n",
                       data_find(director, "sync-daemon/master") ? "idle and the newest" : "open",
                       first, count > 1 ? " and of other virtual servers" : "");
}
