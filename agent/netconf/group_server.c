/*
 * What the NETCONF server does for the device group.
 */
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

const struct group_server netconf_group_server = {.door = find_door};
