/*
 * create-subscription (RFC 5277, 2.1.1).
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/event/notices.h"
#include "agent/netconf/operations/rpc.h"
#include "agent/netconf/operations/subscription.h"
#include "base/cleanup_tree.h"
#include "base/clock.h"

/* A parameter that is a time. Returns whether it is there. */
static bool read_time(const struct rpc *rpc, const char *name, int64_t *time)
{
    const char *value = rpc_value(rpc, name, NULL);
    return value && clock_of_text(value, time);
}

static enum outcome read_times(struct rpc *rpc, struct subscription_terms *terms)
{
    terms->replay = read_time(rpc, "startTime", &terms->start);
    terms->stops = read_time(rpc, "stopTime", &terms->stop);
    if (terms->replay && terms->start > clock_now())
        return rpc_refuse(rpc, TAG_BAD_ELEMENT, "startTime",
                          "The startTime is in the future: name one that is past, or none.");
    if (terms->stops && !terms->replay)
        return rpc_refuse(rpc, TAG_MISSING_ELEMENT, "startTime",
                          "A stopTime needs a startTime beside it.");
    if (terms->stops && terms->stop < terms->start)
        return rpc_refuse(rpc, TAG_BAD_ELEMENT, "stopTime",
                          "The stopTime is before the startTime.");
    return DONE;
}

/* An XPath is tried once, so that one that cannot be evaluated is told now. */
static enum outcome try_xpath(struct rpc *rpc, const struct filter *filter)
{
    const struct ly_ctx *ctx = rpc->agent->schema->ctx;
    AUTO_TREE struct lyd_node *example = notice_events_lost(ctx, 0);
    ly_bool selected;
    if (!example)
        return fail_memory(&rpc->error);
    if (lyd_eval_xpath(example, filter->xpath, &selected))
        return rpc_refuse(rpc, TAG_INVALID_VALUE, "filter", "The filter's XPath is wrong: %s",
                          ly_errmsg(ctx) ? ly_errmsg(ctx) : "see XPath 1.0");
    return DONE;
}

static enum outcome read_filter(struct rpc *rpc, struct filter *filter)
{
    const struct text *message = link_message(rpc->session->link);
    enum outcome outcome =
        filter_read(rpc->agent->schema, rpc_parameter(rpc, "filter"), message->data,
                    rpc->session->server->bare, filter, &rpc->error);
    rpc->protocol = outcome != DONE;
    if (outcome == DONE && filter->kind == FILTER_XPATH)
        outcome = try_xpath(rpc, filter);
    return outcome;
}

/* Return a new object whose keys are the types of alarms to leave out, or NULL for none. */
static json_t *read_skipped(const struct rpc *rpc)
{
    const struct lyd_node *first = rpc_parameter(rpc, "replay-without-alarm");
    json_t *types = first ? json_object() : NULL;
    for (const struct lyd_node *type = first; type; type = next_of_name(type))
        json_object_set_new(types, lyd_get_value(type), json_true());
    return types;
}

enum outcome rpc_create_subscription(struct rpc *rpc)
{
    json_auto_t *skipped = read_skipped(rpc);
    struct subscription_terms terms = {
        .last = strtoul(rpc_value(rpc, "replay-last", "0"), NULL, 10), .skipped = skipped};
    const char *stream = rpc_value(rpc, "stream", "NETCONF");
    if (strcmp(stream, "NETCONF") != 0)
        return rpc_refuse(rpc, TAG_INVALID_VALUE, "stream",
                          "There is no stream %s: the only one is NETCONF.", stream);
    if (rpc->session->subscription)
        return rpc_refuse(rpc, TAG_IN_USE, NULL,
                          "The session has a subscription already: use another session.");
    if (read_times(rpc, &terms) != DONE)
        return REFUSED;
    enum outcome outcome = read_filter(rpc, &terms.filter);
    if (outcome == DONE)
        return subscription_begin(rpc->session, &terms, &rpc->error);
    filter_free(&terms.filter);
    return outcome;
}
