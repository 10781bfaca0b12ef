/*
 * get and get-config (RFC 6241, 7.1 and 7.7).
 */
#include "agent/netconf/operations/rpc.h"

/* Parse the parameters filter and with-defaults. */
static enum outcome read_parameters(struct rpc *rpc, struct reading *reading)
{
    const struct text *message = link_message(rpc->session->link);
    enum outcome outcome =
        filter_read(rpc->agent->schema, rpc_parameter(rpc, "filter"), message->data,
                    rpc->session->server->bare, &reading->filter, &rpc->error);
    rpc->protocol = outcome != DONE;
    reading_defaults(rpc, LYD_PRINT_WD_EXPLICIT, &reading->view);
    reading->filter.defaults = reading->view.defaults;
    return outcome;
}

enum outcome rpc_get_config(struct rpc *rpc)
{
    enum datastore source;
    struct reading reading = {0};
    enum outcome outcome = rpc_datastore(rpc, "source", &source, NULL);
    if (outcome == DONE)
        outcome = read_parameters(rpc, &reading);
    if (outcome == DONE)
        outcome = reading_config(rpc, &reading, source);
    filter_free(&reading.filter);
    return outcome;
}

enum outcome rpc_get(struct rpc *rpc)
{
    struct reading reading = {.derived_defaults = true};
    enum outcome outcome = read_parameters(rpc, &reading);
    if (outcome == DONE)
        outcome = reading_operational(rpc, &reading);
    filter_free(&reading.filter);
    return outcome;
}
