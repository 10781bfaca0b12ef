#include "agent/snmp/effects.h"

#include "agent/datastore/lookup.h"
#include "agent/preview/addresses.h"
#include "agent/snmp/agent.h"

static void compare_targets(struct preview *preview, const struct preview_change *changes,
                            size_t count)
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

/* Keys without an engine ID come from an earlier version, or from a client that stores none. */
static void compare_users(struct preview *preview, const struct preview_change *changes,
                          size_t count)
{
    for (size_t i = 0; preview->member == preview->self && i < count; i++) {
        const struct lyd_node *user = changes[i].after;
        const char *key = leaf_value(user, "auth/key");
        const char *passwords = snmp_agent_foreign_keys(preview->agent, user);
        if (passwords)
            preview_add(preview, EFFECT_NONE, false, user, SNMP_FOREIGN_KEYS_FORMAT,
                        leaf_value(user, "name"), passwords);
        else if (key && !leaf_is(changes[i].before, "auth/key", key) &&
                 !leaf_value(user, "auth/engine-id"))
            preview_add(preview, EFFECT_NONE, false, user,
                        "The keys of the SNMP user %s work only on the node that has made them. If "
                        "that is another node, set the user's passwords again.",
                        leaf_value(user, "name"));
    }
}

static const struct preview_part users = {.path = "/noria-agent:snmp-agent/user",
                                          .compare = compare_users};

const struct preview_part snmp_effects = {
    .path = "/noria-agent:snmp-agent/target", .next = &users, .compare = compare_targets};
