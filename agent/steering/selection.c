#include "agent/steering/selection.h"

#include <stdlib.h>

#include "agent/access/access.h"
#include "agent/core/agent.h"
#include "agent/core/backend.h"
#include "agent/core/origin.h"
#include "agent/datastore/lookup.h"
#include "base/cleanup_tree.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

void selection_find(const struct backend_call *call, struct selection *selection)
{
    const char *tag = leaf_value(call->request, "tag");
    const char *address = leaf_value(call->request, "address");
    *selection = (struct selection){
        .selector = tag ? STEERING_BY_TAG : STEERING_BY_ADDRESS,
        .word = tag ? tag : address,
        .scope = {.tag = tag, .hosts = tag ? NULL : allocated(json_pack("{sb}", address, true))}};
    EACH_ENTRY(call->backend->schema, call->running, SERVERS, entry) {
        CHILDREN(entry->node, "real-server", real)
            if (drain_scope_has(selection->scope, real))
                ARRAY_APPEND(selection->servers, selection->count, selection->room, real);
        CHILDREN(entry->node, "sorry-server", sorry)
            if (drain_scope_has(selection->scope, sorry) && !steering_find_twin(sorry))
                ARRAY_APPEND(selection->servers, selection->count, selection->room, sorry);
    }
}

void selection_clear(struct selection *selection)
{
    json_decref((json_t *)selection->scope.hosts);
    free(selection->servers);
}

/* A sorry server has no actions, so the action of its virtual server decides. */
static enum outcome check_server(struct backend_call *call, const struct access *access,
                                 const struct lyd_node *server, const char *action)
{
    const struct lyd_node *virtual = lyd_parent(server);
    const bool is_sorry = steering_key_of(server, NULL).sorry;
    if (access_permits_action(access, is_sorry ? virtual : server, call->request->schema->module,
                              action))
        return DONE;
    return refuse(&call->error, TAG_ACCESS_DENIED, NULL,
                  "The order reaches a server of %s, on which the user %s may not execute %s. "
                  "Nothing was ordered.",
                  access_reads(access, virtual) ? leaf_value(virtual, "name") : "somebody else",
                  call->origin->user, action);
}

/* A user without the right to the rpc as such does not learn which servers there are. */
static enum outcome refuse_empty(struct backend_call *call, const struct access *access,
                                 const struct selection *selection)
{
    const char *by = selection->selector == STEERING_BY_TAG ? "tag" : "address";
    if (access_executes_by_rule(access, call->request))
        return refuse(&call->error, TAG_DATA_MISSING, NULL,
                      "No real server or sorry server has the %s %s.", by, selection->word);
    access_denied(access, DENIED_OPERATIONS, LYD_NAME(call->request));
    return refuse(&call->error, TAG_ACCESS_DENIED, NULL,
                  "No server to which the user %s may give orders has the %s %s.",
                  call->origin->user, by, selection->word);
}

enum outcome selection_check(struct backend_call *call, const struct selection *selection,
                             const char *action)
{
    CLEANUP(access_end) struct access access = {0};
    enum outcome outcome =
        access_begin_for(call->backend->agent, call->origin, &access, &call->error);
    if (outcome == DONE && !selection->count)
        return refuse_empty(call, &access, selection);
    for (size_t i = 0; outcome == DONE && !access.all && i < selection->count; i++)
        outcome = check_server(call, &access, selection->servers[i], action);
    return outcome;
}

bool selection_allows_whole_host(const struct backend_call *call)
{
    CLEANUP(access_end) struct access access = {0};
    const struct unit *unit = schema_unit_find(call->backend->schema, SERVERS);
    return access_begin_for(call->backend->agent, call->origin, &access, NULL) == DONE &&
           access_executes_by_rule(&access, call->request) &&
           !access_tells_apart(&access, unit, ACCESS_EXEC);
}
