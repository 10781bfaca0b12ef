#include "agent/snmp/effects.h"

#include "agent/datastore/lookup.h"
#include "agent/preview/addresses.h"

static void compare(struct preview *preview, const struct preview_change *changes, size_t count)
{
    const bool in_group = preview->member_count > 1;
    for (size_t i = 0; i < count; i++) {
        const struct lyd_node *source = child_node(changes[i].after, "source-address");
        const char *address = source ? lyd_get_value(source) : NULL;
        if (!address || leaf_is(changes[i].before, "source-address", address) ||
            !preview_lacks_address(preview, address))
            continue;
        preview_add(preview, EFFECT_NONE, false, source,
                    "%s lacks %s, so its notifications to %s will leave from another address.%s",
                    in_group ? preview->members[preview->member].name : "This node", address,
                    leaf_value(changes[i].after, "name"),
                    in_group ? " 'noria set --member' gives a member its own source-address." : "");
    }
}

const struct preview_part snmp_effects = {.path = "/noria-agent:snmp-agent/target",
                                          .compare = compare};
