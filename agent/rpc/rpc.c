#include "agent/rpc/rpc.h"

#include <stdlib.h>
#include <string.h>

#include "agent/event/notices.h"

static enum outcome emit_self_test(struct rpc *rpc)
{
    event_self_test(rpc->agent, rpc_value(rpc, "message", "This is a test."));
    return DONE;
}

/* The operations that the agent serves itself, without a backend. */
static const struct operation {
    const char *module;
    const char *name;
    enum outcome (*run)(struct rpc *rpc);
} operations[] = {
    {"noria-agent", "emit-self-test", emit_self_test},
    {"noria-history", "get-revision", rpc_get_revision},
    {"noria-history", "compare-revision", rpc_compare_revision},
    {"noria-history", "rollback", rpc_rollback},
};

static const struct operation *find_operation(const struct lysc_node *node)
{
    for (size_t i = 0; i < COUNT(operations); i++)
        if (!strcmp(operations[i].name, node->name) &&
            !strcmp(operations[i].module, node->module->name))
            return &operations[i];
    return NULL;
}

enum outcome rpc_check_access(struct rpc *rpc)
{
    const struct lysc_node *operation = rpc->request->schema;
    const char *module = operation->module->name;
    if (access_begin_for(rpc->agent, &rpc->origin, &rpc->access, &rpc->error) != DONE)
        return FAILED;
    if (access_executes(&rpc->access, rpc->request))
        return DONE;
    AUTO_FREE char *what = xformat("execute %s:%s", module, operation->name);
    access_denied(&rpc->access, DENIED_OPERATIONS, what);
    rpc_refuse(rpc, TAG_ACCESS_DENIED, NULL,
               "The user %s may not execute %s: ask for a rule in /ietf-netconf-acm:nacm that "
               "permits it.",
               rpc->origin.user, operation->name);
    if (lyd_parent(rpc->request))
        rpc->error.path = lyd_path(rpc->request, LYD_PATH_STD, NULL, 0);
    else
        rpc->error.path = xformat("/ietf-netconf:rpc/%s:%s", module, operation->name);
    return REFUSED;
}

bool rpc_can_run(struct agent *agent, const struct lysc_node *operation)
{
    struct backend *backend;
    return find_operation(operation) || rpc_backend_find(agent, operation, &backend);
}

enum outcome rpc_run(struct rpc *rpc)
{
    const struct operation *operation = find_operation(rpc->request->schema);
    return operation ? operation->run(rpc) : rpc_backend(rpc);
}

void rpc_clear(struct rpc *rpc)
{
    free(rpc->data);
    lyd_free_all(rpc->output);
    access_end(&rpc->access);
    error_clear(&rpc->error);
}
