#include "agent/snmp/stale_keys.h"

#include <string.h>

#include "base/string_match.h"

static bool stays(const struct lyd_node *before, const struct lyd_node *after, const char *leaf)
{
    return same_string(leaf_value(before, leaf), leaf_value(after, leaf));
}

static enum outcome check_key(const struct lyd_node *before, const struct lyd_node *after,
                              const char *key, const char *password, struct error *err)
{
    const char *cause = !stays(before, after, "auth/protocol") ? "authentication protocol"
                        : !stays(before, after, "engine-id")   ? "engine-id"
                                                               : NULL;
    if (!cause || !leaf_value(after, key) || !stays(before, after, key))
        return DONE;
    AUTO_FREE char *path = lyd_path(after, LYD_PATH_STD, NULL, 0);
    return refuse(
        err, TAG_INVALID_VALUE, path,
        "The SNMP user %s gets another %s, but keeps a key that was made for the old one. Set "
        "its '%s' again; by NETCONF, localize-snmp-password makes the key.",
        leaf_value(after, "name"), cause, password);
}

static const struct lyd_node *user_of(const struct entry *entry)
{
    if (!entry)
        return NULL;
    return !strcmp(LYD_NAME(entry->node), "user") ? entry->node
                                                  : child_node(entry->node, "remote-user");
}

enum outcome snmp_refuse_stale_keys(const struct change_set *changes, struct error *err)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct lyd_node *before = user_of(changes->changes[i].before);
        const struct lyd_node *after = user_of(changes->changes[i].after);
        if (before && after &&
            (check_key(before, after, "auth/key", "auth password", err) != DONE ||
             check_key(before, after, "privacy/key", "privacy password", err) != DONE))
            return REFUSED;
    }
    return DONE;
}
