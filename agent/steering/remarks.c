/*
 * The sentences of the output still-holds: the other orders on the servers of a resume or a weight.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/steering/cover.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "agent/steering/member_drain.h"
#include "base/string_match.h"
#include "base/text.h"

constexpr size_t NAMED_MAX = 20;

/* One order that still holds. */
struct remark {
    struct steering_order order;
    const char *tag;
    struct steering_key first; /* The first of its servers. */
    size_t servers;
};

struct remarks {
    struct remark all[NAMED_MAX];
    size_t count, unnamed;
};

/* A team's order is stored for each of its virtual servers, with one date. */
static bool is_shared(const struct remark *remark, const struct steering_order *order,
                      const char *tag)
{
    const bool selects = order->source == STEERING_OF_TAG || order->source == STEERING_OF_HOST ||
                         order->source == STEERING_OF_MEMBER;
    return selects && remark->order.since == order->since && remark->order.kind == order->kind &&
           same_string(remark->tag, tag);
}

static void note(struct remarks *remarks, const struct cover *cover, size_t index,
                 struct steering_key key)
{
    const struct steering_order *order = cover->orders[index];
    for (struct remark *at = remarks->all; at < remarks->all + remarks->count; at++)
        if (is_shared(at, order, cover->tags[index])) {
            at->servers++;
            return;
        }
    if (remarks->count < NAMED_MAX)
        remarks->all[remarks->count++] = (struct remark){*order, cover->tags[index], key, 1};
    else
        remarks->unnamed++;
}

static void add_subject(struct text *text, const struct remark *remark)
{
    const bool is_one = remark->servers == 1;
    if (is_one)
        text_printf(text, "%s port %u of %s", remark->first.address, (unsigned)remark->first.port,
                    remark->first.virtual_server);
    else
        text_printf(text, "%zu servers", remark->servers);
    if (remark->order.kind == STEERING_ORDER_WEIGHT)
        text_printf(text, " keep%s the weight %d", is_one ? "s" : "", (int)remark->order.weight);
    else if (remark->order.kind == STEERING_ORDER_UP)
        text_add_string(text, " serves whatever its checks say");
    else
        text_printf(text, " stay%s out", is_one ? "s" : "");
}

static void add_way_out(struct text *text, const struct remark *remark)
{
    const struct steering_key *key = &remark->first;
    const enum steering_source source = remark->order.source;
    if (source == STEERING_OF_POOL)
        text_add_string(text, "That order follows its node in the compute pool.");
    else if (source == STEERING_OF_MEMBER)
        text_printf(text, "'noria group take-back %s' ends that.",
                    member_drain_member_of(&remark->order));
    else if (source == STEERING_OF_SETTING)
        text_printf(text,
                    "'noria delete virtual-server %s real-server %s %u maintenance' and 'noria "
                    "commit' end that.",
                    key->virtual_server, key->address, (unsigned)key->port);
    else if (remark->tag)
        text_printf(text, "'noria resume --tag %s', the RPC resume-tag, ends that.", remark->tag);
    else if (source == STEERING_OF_HOST)
        text_printf(text, "'noria resume --host %s', the RPC resume-host, ends that.",
                    key->address);
    else
        text_printf(text, "'noria resume %s %s %u' ends that.", key->virtual_server, key->address,
                    (unsigned)key->port);
}

static json_t *write_sentence(const struct remark *remark)
{
    CLEANUP(text_free) struct text text = {0};
    add_subject(&text, remark);
    if (remark->order.kind == STEERING_ORDER_LEAVE) {
        text_add_string(&text, ", since it is removed: add or enable it first.");
    } else {
        text_add_string(&text, ", by ");
        cover_describe(&text, &remark->order, remark->tag, remark->first.address);
        text_add_string(&text, ". ");
        add_way_out(&text, remark);
    }
    return json_string_nocheck(text_string(&text));
}

/* Note the orders of one server. A removal is news only to somebody who names that very server. */
static void note_server(const struct giving *giving, const struct cover *cover,
                        struct steering_key key, struct remarks *outs, struct remarks *others)
{
    const struct order_in_force found = cover_decide(cover);
    const bool is_named = giving->target.word && !target_selects(&giving->target);
    for (size_t i = 0; i < cover->count; i++) {
        const struct steering_order *order = cover->orders[i];
        const bool is_given = giving->order.kind && order->since == giving->order.since;
        if (order_keeps_out(order, found.up) || (order == found.removal && is_named))
            note(outs, cover, i, key);
        else if ((order == found.weight && !is_given && order->source != STEERING_OF_POOL) ||
                 (order == found.order && order == found.up && !giving->order.kind))
            note(others, cover, i, key);
    }
}

bool remarks_list(const struct giving *giving, json_t *sentences)
{
    AUTO_FREE struct remarks *sorts = xcalloc(2, sizeof(*sorts));
    CLEANUP(cover_clear) struct cover cover = {0};
    for (size_t i = 0; giving->steering->table.ordered && i < giving->selection.count; i++) {
        const struct lyd_node *node = giving->selection.servers[i];
        cover_read(giving->steering, steering_order_key(node), node, &cover);
        note_server(giving, &cover, steering_order_key(node), &sorts[0], &sorts[1]);
    }
    size_t unnamed = sorts[0].unnamed + sorts[1].unnamed;
    for (const struct remarks *sort = sorts; sort < sorts + 2; sort++)
        for (size_t i = 0; i < sort->count; i++)
            if (json_array_size(sentences) < NAMED_MAX)
                json_array_append_new(sentences, write_sentence(&sort->all[i]));
            else
                unnamed++;
    if (unnamed)
        json_array_append_new(
            sentences,
            json_sprintf("Further orders that hold: %zu. See 'noria servers'.", unnamed));
    return sorts[0].count;
}
