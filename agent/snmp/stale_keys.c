#include "agent/snmp/stale_keys.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "base/string_match.h"

static bool stays(const struct lyd_node *before, const struct lyd_node *after, const char *leaf)
{
    return same_string(leaf_value(before, leaf), leaf_value(after, leaf));
}

/* Whether the privacy key is longer than the hash, so that it depends on the key extension. */
static bool is_extended(const struct lyd_node *user)
{
    return strlen(leaf_value_or(user, "privacy/key", "")) >
           strlen(leaf_value_or(user, "auth/key", ""));
}

/* Return the changed setting that a key depends on, or NULL. */
static const char *find_cause(const struct lyd_node *before, const struct lyd_node *after,
                              const char *key)
{
    if (!stays(before, after, "auth/protocol"))
        return "authentication protocol";
    if (!stays(before, after, "engine-id"))
        return "engine-id";
    if (starts_with(key, "privacy") && is_extended(after) &&
        !stays(before, after, "privacy/protocol"))
        return "privacy protocol";
    return NULL;
}

static enum outcome check_key(const struct lyd_node *before, const struct lyd_node *after,
                              const char *key, const char *password, struct error *err)
{
    const char *cause = find_cause(before, after, key);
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

/* `part` is the container auth or privacy. */
static bool is_foreign(const struct lyd_node *part, const struct snmp_engine_id *id)
{
    struct snmp_engine_id made_for;
    snmp_engine_id_read(leaf_value(part, "engine-id"), &made_for);
    return made_for.length && leaf_value(part, "key") && !snmp_engine_id_is(&made_for, id);
}

const char *snmp_foreign_keys(const struct lyd_node *user, const struct snmp_engine_id *id)
{
    const bool auth = is_foreign(child_node(user, "auth"), id);
    if (is_foreign(child_node(user, "privacy"), id))
        return auth ? "'auth password' and 'privacy password'" : "'privacy password'";
    return auth ? "'auth password'" : NULL;
}
