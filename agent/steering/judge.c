#include "agent/steering/judge.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/alloc.h"
#include "base/cleanup.h"

enum {
    STANDS_BY,
    FORCED_UP,
    FORCED_DOWN,
    DRAINING,
    DRAINED,
    WEIGHTED,
    HOST_DRAIN,
    TAG_ORDER,
    BACKUP_SERVES
};

static const struct condition_kind kinds[] = {
    [STANDS_BY] = {"stand-by", "stands by", .nature = CONDITION_ORDERED, .readiness = READINESS_NOT,
                   .services = SERVICE_BIT(SERVICE_ROUTE) | SERVICE_BIT(SERVICE_ADDRESS)},
    [FORCED_UP] = {"force-up", "force-up", .nature = CONDITION_ORDERED},
    [FORCED_DOWN] = {"force-down", "force-down", .nature = CONDITION_ORDERED},
    [DRAINING] = {"real-server-draining", "drain", .nature = CONDITION_ORDERED},
    [DRAINED] = {"real-server-drained", "drained", .nature = CONDITION_ORDERED},
    [WEIGHTED] = {"override-weight", "override-weight", .nature = CONDITION_ORDERED},
    [HOST_DRAIN] = {"host-drain", "drain", .nature = CONDITION_ORDERED},
    [TAG_ORDER] = {"tag-order", "order of a tag", .nature = CONDITION_ORDERED},
    [BACKUP_SERVES] = {"backup-still-serves", "still serves", .nature = CONDITION_PENDING},
};

const struct condition_table steering_conditions = CONDITION_TABLE(kinds);

void steering_judge_stand_by(const struct lyd_node *server, const struct order *order,
                             struct judgement *judgement)
{
    judgement_add_for(judgement, STANDS_BY, server, "Put on standby by %s%s%s.", order->owner,
                      *order->reason ? ": " : "", order->reason);
}

static const char *name_target(enum steering_source source)
{
    if (source == STEERING_OF_TAG)
        return " with its tag";
    return source == STEERING_OF_HOST || source == STEERING_OF_MEMBER ? " with its host" : "";
}

void steering_judge_real(const struct steering_key *key, const struct steering_order *order,
                         struct judgement *judgement)
{
    static const char *const phrases[] = {[FORCED_UP] = "Forced up",
                                          [FORCED_DOWN] = "Forced down",
                                          [DRAINING] = "Being drained",
                                          [DRAINED] = "Drained",
                                          [WEIGHTED] = "Given another weight"};
    char resource[256];
    if (order->kind == STEERING_ORDER_NONE || order->kind == STEERING_ORDER_LEAVE)
        return;
    const int kind = order->kind == STEERING_ORDER_UP       ? FORCED_UP
                     : order->kind == STEERING_ORDER_DOWN   ? FORCED_DOWN
                     : order->kind == STEERING_ORDER_WEIGHT ? WEIGHTED
                     : order->drained                       ? DRAINED
                                                            : DRAINING;
    snprintf(resource, sizeof(resource),
             "/noria-virtual-server:virtual-servers/virtual-server[name='%s']"
             "/%s[address='%s'][port='%" PRIu16 "']",
             key->virtual_server, steering_list_of(key), key->address, key->port);
    judgement_add(
        judgement, kind, resource, "%s%s by %s%s%s.", phrases[kind], name_target(order->source),
        order->source == STEERING_OF_SETTING || !*order->owner ? "the configuration" : order->owner,
        *order->reason ? ": " : "", order->reason);
}

void steering_judge_backup(const struct steering_key *key, struct judgement *judgement)
{
    AUTO_FREE char *resource =
        xformat("/noria-virtual-server:virtual-servers/virtual-server[name='%s']"
                "/sorry-server[address='%s'][port='%" PRIu16 "']",
                key->virtual_server, key->address, key->port);
    judgement_add(
        judgement, BACKUP_SERVES, resource,
        "The backup pool still serves some of its earlier clients, for at most %d s after "
        "the real servers' return.",
        STEERING_LEAVE_SECONDS);
}

void steering_judge_host(const char *address, const struct steering_order *order,
                         struct judgement *judgement)
{
    char resource[256];
    snprintf(resource, sizeof(resource), "/noria-operations:host-orders/host[address='%s']",
             address);
    judgement_add(judgement, HOST_DRAIN, resource,
                  "Drain ordered by %s%s%s. New real servers with this address get no clients "
                  "until 'noria resume --host %s'.",
                  order->owner, *order->reason ? ": " : "", order->reason, address);
}

void steering_judge_tag(const char *tag, const struct steering_order *order,
                        struct judgement *judgement)
{
    AUTO_FREE char *resource = xformat("/noria-operations:tag-orders/tag[name='%s']", tag);
    AUTO_FREE char *what = order->kind == STEERING_ORDER_WEIGHT
                               ? xformat("Weight %" PRId32, order->weight)
                               : xstrdup("Drain");
    judgement_add(
        judgement, TAG_ORDER, resource,
        "%s ordered by %s%s%s. It covers each server %swith this tag until %s'noria resume "
        "--tag %s'.",
        what, order->owner, *order->reason ? ": " : "", order->reason,
        order->is_team ? "of the team " : "",
        order->kind == STEERING_ORDER_WEIGHT && order->until ? "its time ends, or " : "", tag);
}
