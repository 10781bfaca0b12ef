#include "agent/steering/selection.h"

#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/core/backend.h"
#include "agent/core/origin.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/internal.h"
#include "base/cleanup_tree.h"

static void add_servers(const struct lyd_node *server, const struct steering_target *target,
                        struct selection *selection)
{
    CHILDREN(server, "real-server", real)
        if (target_covers(target, real))
            ARRAY_APPEND(selection->servers, selection->count, selection->room, real);
    CHILDREN(server, "sorry-server", sorry)
        if (target_covers(target, sorry) && !steering_find_twin(sorry))
            ARRAY_APPEND(selection->servers, selection->count, selection->room, sorry);
}

void selection_find(const struct schema *schema, const struct snapshot *snapshot,
                    const struct steering_target *target, struct selection *selection)
{
    *selection = (struct selection){0};
    if (!target->virtual_server) {
        EACH_ENTRY(schema, snapshot, STEERING_SERVERS, entry)
            add_servers(entry->node, target, selection);
        return;
    }
    const struct lyd_node *server =
        lookup_node(schema, snapshot, STEERING_SERVERS, target->virtual_server);
    const struct steering_key key = target_key(target);
    const struct lyd_node *real = steering_configured_in(server, &key);
    if (target_selects(target) || !target->word)
        add_servers(server, target, selection);
    else if (real)
        ARRAY_APPEND(selection->servers, selection->count, selection->room, real);
}

void selection_clear(struct selection *selection)
{
    free((void *)selection->servers);
    snapshot_unref(selection->effective);
}

void selection_add_deleted(const struct agent *agent, const struct snapshot *snapshot,
                           const struct steering_target *target, struct selection *selection)
{
    CLEANUP(selection_clear) struct selection all = {};
    if (agent->running == agent->intended)
        return;
    selection_find(agent->schema, agent->running, target, &all);
    selection->effective = snapshot_ref(agent->running);
    for (size_t i = 0; i < all.count; i++) {
        const struct steering_key key = steering_order_key(all.servers[i]);
        if (steering_is_removed(all.servers[i]) && !steering_find_server(agent, snapshot, &key))
            ARRAY_APPEND(selection->servers, selection->count, selection->room, all.servers[i]);
    }
}

bool selection_permits(const struct backend_call *call, const struct access *access,
                       const struct lyd_node *node, const char *action)
{
    const bool is_sorry = !strcmp(LYD_NAME(node), "sorry-server");
    return access->all || access_permits_action(access, is_sorry ? lyd_parent(node) : node,
                                                call->request->schema->module, action);
}

static enum outcome check_server(struct backend_call *call, const struct access *access,
                                 const struct lyd_node *server, const char *action)
{
    const struct lyd_node *virtual = lyd_parent(server);
    if (selection_permits(call, access, server, action))
        return DONE;
    return refuse(&call->error, TAG_ACCESS_DENIED, nullptr,
                  "The order reaches a server of %s, on which the user %s may not execute %s. "
                  "Nothing was ordered.",
                  access_reads(access, virtual) ? leaf_value(virtual, "name") : "somebody else",
                  call->origin->user, action);
}

/* A user without the right to the rpc as such does not learn which servers there are. */
static enum outcome refuse_empty(struct backend_call *call, const struct access *access,
                                 const struct steering_target *target)
{
    const char *by = target->source == STEERING_OF_TAG ? "tag" : "address";
    if (access_executes_by_rule(access, call->request))
        return refuse(&call->error, TAG_DATA_MISSING, nullptr,
                      "No real server or sorry server has the %s %s.", by, target->word);
    access_denied(access, DENIED_OPERATIONS, LYD_NAME(call->request));
    return refuse(&call->error, TAG_ACCESS_DENIED, nullptr,
                  "No server to which the user %s may give orders has the %s %s.",
                  call->origin->user, by, target->word);
}

enum outcome selection_check(struct backend_call *call, const struct steering_target *target,
                             const struct selection *selection, const char *action)
{
    CLEANUP(access_end) struct access access = {0};
    enum outcome outcome =
        access_begin_for(call->backend->agent, call->origin, &access, &call->error);
    if (outcome == DONE && !selection->count)
        return refuse_empty(call, &access, target);
    for (size_t i = 0; outcome == DONE && i < selection->count; i++)
        outcome = check_server(call, &access, selection->servers[i], action);
    return outcome;
}

bool selection_may_be_wide(const struct backend_call *call)
{
    CLEANUP(access_end) struct access access = {0};
    const struct unit *unit = schema_unit_find(call->backend->schema, STEERING_SERVERS);
    return access_begin_for(call->backend->agent, call->origin, &access, nullptr) == DONE &&
           access_executes_by_rule(&access, call->request) &&
           !access_tells_apart(&access, unit, ACCESS_EXEC);
}
