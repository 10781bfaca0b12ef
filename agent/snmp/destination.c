/*
 * Destinations.
 */
#include "agent/snmp/destination.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/snmp/settings.h"
#include "base/string_match.h"

void snmp_destination_read(struct snmp_destination *destination, const struct lyd_node *node)
{
    const struct lyd_node *remote = child_node(node, "remote-user");

    *destination = (struct snmp_destination){.name = xstrdup(leaf_value(node, "name")),
                                             .community = xstrdup(leaf_value(node, "community")),
                                             .user = xstrdup(leaf_value(node, "user")),
                                             .address = xstrdup(leaf_value(node, "address")),
                                             .port = leaf_number(node, "port"),
                                             .source = xstrdup(leaf_value(node, "source-address")),
                                             .inform = leaf_is(node, "type", "inform"),
                                             .timeout = leaf_number(node, "timeout"),
                                             .retries = leaf_number(node, "retries")};
    if (remote)
        snmp_user_read(&destination->remote, remote);
    snmp_engine_id_read(leaf_value(remote, "engine-id"), &destination->engine);
}

static bool is_same_key(const struct snmp_key *a, const struct snmp_key *b)
{
    return a->length == b->length && !memcmp(a->octets, b->octets, a->length);
}

/* Whether two are one user for Net-SNMP, which has room for the keys of one alone. */
static bool is_at_odds(const struct snmp_destination *a, const struct snmp_destination *b)
{
    return a->remote.name && b->remote.name && !strcmp(a->remote.name, b->remote.name) &&
           snmp_engine_id_is(&a->engine, &b->engine) &&
           (!same_string(a->remote.hash, b->remote.hash) ||
            !is_same_key(&a->remote.auth, &b->remote.auth) ||
            !is_same_key(&a->remote.privacy, &b->remote.privacy));
}

static enum outcome refuse_user(const struct snmp_destination *destination, const char *message,
                                struct error *err)
{
    const char quote = strchr(destination->name, '\'') ? '"' : '\'';
    AUTO_FREE char *path =
        xformat("/noria-agent:snmp-agent/target[name=%c%s%c]/remote-user/engine-id", quote,
                destination->name, quote);

    return refuse(err, TAG_INVALID_VALUE, path, "%s", message);
}

enum outcome snmp_destinations_check(const struct snmp_settings *settings,
                                     const struct snmp_engine_id *id, struct error *err)
{
    for (size_t i = 0; i < settings->destination_count; i++) {
        const struct snmp_destination *at = &settings->destinations[i];
        if (at->remote.name && snmp_engine_id_is(&at->engine, id))
            return refuse_user(at,
                               "This is the agent's own engine: name the target's, whose "
                               "snmpEngineID says it.",
                               err);
        for (size_t j = 0; j < i; j++)
            if (is_at_odds(at, &settings->destinations[j]))
                return refuse_user(at,
                                   "Another target has the same user of the same engine, with "
                                   "other keys: one of them is wrong.",
                                   err);
    }
    return DONE;
}

void snmp_destination_clear(struct snmp_destination *destination)
{
    free(destination->name);
    free(destination->address);
    free(destination->source);
    if (destination->community)
        explicit_bzero(destination->community, strlen(destination->community));
    free(destination->community);
    free(destination->user);
    snmp_user_clear(&destination->remote);
    *destination = (struct snmp_destination){0};
}

const struct snmp_user *snmp_destination_user(const struct snmp_destination *destination,
                                              const struct snmp_settings *settings)
{
    if (destination->remote.name)
        return &destination->remote;
    return destination->user
               ? snmp_settings_user(settings, destination->user, strlen(destination->user))
               : NULL;
}
