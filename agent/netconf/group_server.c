/*
 * The NETCONF server's callbacks for the device group: they report its address and host key, and
 * serve sessions that other members forward.
 */
#include <sys/socket.h>
#include <unistd.h>

#include "agent/access/login.h"
#include "agent/group/group.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/wire/hostkey.h"

static bool find_door(struct agent *agent, struct group_door *door)
{
    struct settings *settings = settings_of(agent);
    return listeners_find(settings_listeners(settings), door->address, sizeof(door->address),
                          &door->port) &&
           hostkeys_fingerprint(settings_hostkeys(settings), &door->algorithm, door->fingerprint);
}

static void serve(struct agent *agent, int socket, const char *user, const char *host,
                  bool recovery)
{
    static const char refusal[] = GROUP_UNKNOWN_USER "]]>]]>";
    const bool known = recovery || login_find_user(agent->schema, agent->running, user);
    if (!known && system_users_enabled(agent, agent->running)) {
        /* The name service may be slow, so the connection's own thread looks the user up. */
        server_begin_connection(agent->netconf, socket, xstrdup(host), xstrdup(user),
                                system_user_run);
        return;
    }
    if (!known) {
        log_warning(AREA_NETCONF, "refused a session from %s: this member has no user %s", host,
                    user);
        send(socket, refusal, sizeof(refusal) - 1, MSG_DONTWAIT | MSG_NOSIGNAL);
        close(socket);
        return;
    }
    const struct connection member = {.server = agent->netconf,
                                      .host = (char *)host,
                                      .limits = settings_limits(settings_of(agent))};
    struct link *link = session_begin(&member, user, recovery);
    if (link)
        server_add_session(&member, socket, link);
    else
        close(socket);
}

const struct group_server netconf_group_server = {.door = find_door, .serve = serve};
