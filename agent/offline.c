#include "agent/offline.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/configuration.h"
#include "agent/transaction/transaction.h"
#include "base/cleanup_tree.h"

enum outcome offline_check(const struct agent_options *options, struct error *err)
{
    struct agent agent = {.options = *options};
    struct snapshot *snapshot = NULL;
    enum outcome outcome = configuration_schema(options, &agent.schema, err);
    if (outcome == DONE)
        outcome = configuration_read(agent.schema, options->config, &snapshot, err);
    if (outcome == DONE)
        outcome = transactions_new(&agent, snapshot, &agent.transactions, err);
    transactions_free(agent.transactions);
    snapshot_unref(snapshot);
    schema_free(agent.schema);
    return outcome;
}

static enum outcome print_adopted(const struct schema *schema, const struct backend_ops *ops,
                                  struct error *err)
{
    AUTO_TREE struct lyd_node *tree = NULL;
    enum outcome outcome = ops->adopt(schema, &tree, err);
    if (outcome == DONE && tree &&
        (lyd_print_file(stdout, tree, LYD_XML, LYD_PRINT_WITHSIBLINGS) || fflush(stdout)))
        outcome = fail(err, TAG_OPERATION_FAILED, NULL, "Cannot print: %s.", strerror(errno));
    return outcome;
}

enum outcome offline_adopt(const struct agent_options *options,
                           void (*tell)(const char *what, const struct error *err))
{
    struct schema *schema = NULL;
    struct error err = {0};
    const struct backend_ops *ops;
    enum outcome outcome = configuration_schema(options, &schema, &err);
    if (outcome != DONE)
        tell("noriad", &err);
    for (size_t i = 0; schema && (ops = backend_known(i)); i++) {
        char what[80];
        error_clear(&err);
        if (!ops->adopt || print_adopted(schema, ops, &err) == DONE)
            continue;
        snprintf(what, sizeof(what), "noriad: %s is left out", ops->name);
        tell(what, &err);
        outcome = FAILED;
    }
    error_clear(&err);
    schema_free(schema);
    return outcome;
}
