/*
 * A resume ends the orders of the target that it names, and no others.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/core/origin.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/cover.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "agent/steering/member_drain.h"
#include "base/string_match.h"
#include "base/text.h"

struct resumption resume_describe(const struct giving *giving)
{
    return (struct resumption){giving->target, leaf_value(giving->call->request, "reason"),
                               giving->ends_teams};
}

/* @param tag The tag under which the order is stored, if it is. */
static bool ends(const struct resumption *resumption, const struct steering_order *order,
                 const char *tag)
{
    const struct steering_target *target = &resumption->target;
    if (resumption->reason && strcmp(resumption->reason, order->reason) != 0)
        return false;
    if (target->source == STEERING_OF_SERVER)
        return order->source == STEERING_OF_SERVER || order->is_copy;
    if (target->source == STEERING_OF_HOST)
        return (order->source == STEERING_OF_HOST || order->source == STEERING_OF_MEMBER) &&
               order->is_team == resumption->ends_teams;
    if (order->source != STEERING_OF_TAG)
        return false;
    return order->is_copy
               ? order->tag_hash == target_hash_tag(target->word)
               : same_string(tag, target->word) && order->is_team == resumption->ends_teams;
}

bool resume_foresee(const struct resumption *resumption, struct cover *cover)
{
    const size_t count = cover->count;
    cover->count = 0;
    for (size_t i = 0; i < count; i++)
        if (!ends(resumption, cover->orders[i], cover->tags[i])) {
            cover->orders[cover->count] = cover->orders[i];
            cover->tags[cover->count++] = cover->tags[i];
        }
    return cover->count < count;
}

/* Finding the orders. */

/* Until the resume is carried out, each edit has the order that it has found. */
static void find_orders(struct giving *giving, struct steering_target target)
{
    const struct resumption resumption = resume_describe(giving);
    const bool has_weights = target.source != STEERING_OF_HOST;
    for (unsigned sort = 0; sort <= has_weights; sort++) {
        target.is_weight = sort;
        const struct order_name name = target_name(&target);
        struct order found;
        orders_read_coming(giving->steering->stored[name.scope], name.text, &found);
        struct steering_order order = steering_own_order(name.scope, &found);
        if (target_selects(&target)) {
            order.source = target.source;
            order.is_team = target.virtual_server;
        }
        if (order.kind && ends(&resumption, &order, target.word))
            giving_edit(giving, &target, &order);
    }
}

/* The caller's rights on the servers of a tag or a host. */
struct rights {
    struct access access;
    json_t *by_name; /* For each virtual server of the selection, whether all are permitted. */
};

static void rights_clear(struct rights *rights)
{
    access_end(&rights->access);
    json_decref(rights->by_name);
}

/* Leave only the permitted servers in the selection, so that the reply names no others. */
static void narrow(struct giving *giving, struct rights *rights)
{
    struct selection *selection = &giving->selection;
    const size_t count = selection->count;
    selection->count = 0;
    for (size_t i = 0; i < count; i++) {
        const struct lyd_node *node = selection->servers[i];
        const char *name = leaf_value(lyd_parent(node), "name");
        const bool permits = selection_permits(giving->call, &rights->access, node, "resume");
        if (!json_is_false(json_object_get(rights->by_name, name)))
            json_object_set(rights->by_name, name, json_boolean(permits));
        if (permits)
            selection->servers[selection->count++] = node;
    }
    giving->is_narrowed = selection->count < count;
}

static void find_team_orders(struct giving *giving, const struct rights *rights)
{
    const struct backend_call *call = giving->call;
    struct steering_target target = giving->target;
    const struct steering_selector *at = nullptr;
    while ((at = hash_table_next(&giving->steering->table.teams, at))) {
        if (at->source != target.source || strcmp(at->word, target.word) != 0)
            continue;
        const json_t *known = json_object_get(rights->by_name, at->virtual_server);
        const struct lyd_node *server =
            lookup_node(call->backend->schema, call->running, STEERING_SERVERS, at->virtual_server);
        target.virtual_server = at->virtual_server;
        if (known ? json_is_true(known)
                  : server && selection_permits(call, &rights->access, server, "resume"))
            find_orders(giving, target);
    }
}

/* Find what release 0.8.0 has stored under each server, even one that has lost its tag since. */
static void find_copies(struct giving *giving, const struct rights *rights)
{
    const struct steering_table *table = &giving->steering->table;
    const struct resumption resumption = resume_describe(giving);
    EACH_ORDERED(table, at) {
        const struct steering_order *order = at->own[SLOT_SERVICE];
        const struct steering_key key = steering_record_key(at);
        const struct steering_target target = target_of_key(&key);
        if (!order || !order->is_copy || !ends(&resumption, order, nullptr) ||
            (order->is_team && strcmp(at->address, giving->target.word) != 0))
            continue;
        const struct lyd_node *node =
            steering_find_server(giving->steering->agent, giving->call->running, &key);
        if (node && selection_permits(giving->call, &rights->access, node, "resume"))
            giving_edit(giving, &target, order);
    }
}

void resume_end_weight_copies(struct giving *giving)
{
    const uint16_t hash = target_hash_tag(giving->target.word);
    for (size_t i = 0; giving->steering->table.ordered && i < giving->selection.count; i++) {
        const struct steering_key key = steering_order_key(giving->selection.servers[i]);
        const struct steering_target target = target_of_key(&key);
        const struct steering_order *held = steering_find_order(giving->steering, &target);
        if (held && held->is_copy && held->kind == STEERING_ORDER_WEIGHT && held->tag_hash == hash)
            giving_edit(giving, &target, &(struct steering_order){0});
    }
}

static enum outcome refuse_whole(struct giving *giving)
{
    struct backend_call *call = giving->call;
    return refuse(&call->error, TAG_ACCESS_DENIED, nullptr,
                  giving->target.source == STEERING_OF_HOST
                      ? "The drain of %s is for the whole host. The user %s may not end that."
                      : "The order of the tag %s is for all virtual servers. The user %s may not "
                        "end that.",
                  giving->target.word, call->origin->user);
}

static enum outcome find_selected(struct giving *giving)
{
    struct backend_call *call = giving->call;
    const struct steering_target *target = &giving->target;
    const bool is_tag = target->source == STEERING_OF_TAG;
    CLEANUP(error_clear) struct error denial = {0};
    CLEANUP(rights_clear) struct rights rights = {.by_name = json_object()};
    if (access_begin_for(call->backend->agent, call->origin, &rights.access, &call->error) != DONE)
        return FAILED;
    /* The right to drain a whole host includes that on each of its servers. */
    const bool needs_rights = !giving->is_wide || (is_tag && giving->selection.count);
    if (needs_rights && selection_check(call, target, &giving->selection, "resume") != DONE)
        error_move(&denial, &call->error);
    if (giving->is_wide && denial.outcome == DONE)
        find_orders(giving, *target);
    giving->ends_teams = !giving->edits.count;
    if (giving->ends_teams) {
        narrow(giving, &rights);
        find_team_orders(giving, &rights);
    }
    find_copies(giving, &rights);
    if (giving->edits.count)
        return DONE;
    if (denial.outcome != DONE) {
        error_move(&call->error, &denial);
        return call->error.outcome;
    }
    const struct steering_selector *wide =
        steering_table_selector(&giving->steering->table, target->source, target->word, nullptr);
    if (!giving->is_wide && wide && wide->drain)
        return refuse_whole(giving);
    if (json_object_size(rights.by_name) || wide ||
        (!is_tag && workplaces_have(giving->steering, target->word)))
        return DONE;
    return selection_check(call, target, &giving->selection, "resume");
}

static void find_own(struct giving *giving)
{
    const struct backend_call *call = giving->call;
    struct selection *selection = &giving->selection;
    const struct lyd_node *server = lookup_node(call->backend->schema, call->running,
                                                STEERING_SERVERS, giving->target.virtual_server);
    CHILDREN(giving->target.word ? nullptr : server, "sorry-server", sorry) {
        const struct steering_key key = steering_order_key(sorry);
        const struct steering_target target = target_of_key(&key);
        if (!steering_find_twin(sorry) && steering_find_order(giving->steering, &target))
            ARRAY_APPEND(selection->servers, selection->count, selection->room, sorry);
    }
    for (size_t i = 0; i < selection->count; i++) {
        const struct steering_key key = steering_order_key(selection->servers[i]);
        find_orders(giving, target_of_key(&key));
    }
}

/* Carrying it out. */

/* A resume fails only if it ends nothing, and a server stays out. */
static enum outcome refuse_if_useless(struct giving *giving)
{
    json_auto_t *sentences = json_array();
    CLEANUP(text_free) struct text text = {0};
    if (giving->edits.count || !remarks_list(giving, sentences))
        return DONE;
    for (size_t i = 0; i < json_array_size(sentences); i++)
        text_printf(&text, " %s", json_string_value(json_array_get(sentences, i)));
    return refuse(&giving->call->error, TAG_IN_USE, nullptr, "This resume has no order to end.%s",
                  text_string(&text));
}

/* Turn each order that was found into its end, unless a newer order has replaced it meanwhile. */
static void keep_unchanged(struct giving *giving)
{
    struct order_edits *edits = &giving->edits;
    const size_t count = edits->count;
    edits->count = 0;
    for (size_t i = 0; i < count; i++) {
        struct order_edit edit = edits->all[i];
        struct order now;
        orders_read_coming(giving->steering->stored[edit.scope], edit.name, &now);
        if (!now.kind || now.since != edit.order.since) {
            free(edit.name);
            continue;
        }
        edit.order = (struct order){.since = giving->order.since};
        memcpy(edit.order.owner, giving->order.owner, sizeof(edit.order.owner));
        edits->all[edits->count++] = edit;
    }
}

static size_t count_covered(const struct giving *giving)
{
    const struct resumption resumption = resume_describe(giving);
    CLEANUP(cover_clear) struct cover cover = {0};
    size_t count = 0;
    for (size_t i = 0; giving->edits.count && i < giving->selection.count; i++) {
        const struct lyd_node *node = giving->selection.servers[i];
        cover_read(giving->steering, steering_order_key(node), node, &cover);
        count += resume_foresee(&resumption, &cover);
    }
    return count;
}

/* The orders of servers and teams are stored under the name of their virtual server. */
static enum outcome refuse_if_renamed(struct giving *giving)
{
    const struct agent *agent = giving->steering->agent;
    const struct snapshot *now = steering_typed(agent);
    if (now == giving->call->running || (giving->is_wide && !giving->ends_teams))
        return DONE;
    for (size_t i = 0; i < giving->selection.count; i++) {
        const char *name = leaf_value(lyd_parent(giving->selection.servers[i]), "name");
        if (!lookup_node(agent->schema, now, STEERING_SERVERS, name))
            return refuse(&giving->call->error, TAG_DATA_MISSING, nullptr,
                          "The virtual server %s was renamed or deleted meanwhile. Nothing was "
                          "resumed.",
                          name);
    }
    return DONE;
}

void resume_go_on(struct giving *giving)
{
    keep_unchanged(giving);
    giving->count = count_covered(giving);
    enum outcome outcome = refuse_if_renamed(giving);
    if (outcome == DONE)
        outcome = refuse_if_useless(giving);
    if (outcome == DONE)
        giving_store(giving);
    else
        giving_end(giving, outcome);
}

void resume_begin(struct giving *giving)
{
    struct backend_call *call = giving->call;
    enum outcome outcome = DONE;
    if (giving->is_wide && giving->target.source == STEERING_OF_HOST &&
        member_drain_outlasts(giving->steering, giving->target.word, call->reply)) {
        giving_store(giving);
        return;
    }
    if (target_selects(&giving->target))
        outcome = find_selected(giving);
    else
        find_own(giving);
    if (outcome == DONE)
        outcome = refuse_if_useless(giving);
    if (outcome != DONE)
        giving_end(giving, outcome);
    else if (child_node(call->request, "wait"))
        waits_for_checks(giving);
    else
        resume_go_on(giving);
}
