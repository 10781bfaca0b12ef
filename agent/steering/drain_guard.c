/*
 * The question is {"target": {...}, "serial": N, "rule": N, "doubts": [NAME]}. The doubts are the
 * virtual servers to which the order does harm by the checks of the asker, which is their standby.
 *
 * The answer is {"harms": [{"name": NAME, "text": TEXT, "refuses": BOOL, "yields": BOOL}],
 * "serves": {NAME: true}}. The second has the doubts that this member serves, and so decides.
 */
#include "agent/steering/drain_guard.h"

#include <string.h>

#include "agent/core/backend.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/farm.h"
#include "agent/steering/internal.h"
#include "agent/steering/questions.h"
#include "agent/steering/selection.h"
#include "agent/steering/serving.h"
#include "agent/steering/underway.h"
#include "base/string_match.h"

/* What the call's name and inputs ask of the guard. The values are part of the group protocol. */
enum rule : uint8_t { IS_DRAIN = 1, IS_STRICT = 2, IS_FORCED = 4 };

static bool scope_has(struct drain_scope scope, const struct lyd_node *node)
{
    if (scope.target)
        return target_covers(scope.target, node);
    const struct steering_target host = {.source = STEERING_OF_HOST,
                                         .word = leaf_value(node, "address")};
    return json_object_get(scope.hosts, host.word) && target_covers(&host, node);
}

struct drain_outlook drain_foresee(struct agent *agent, const struct lyd_node *server,
                                   struct drain_scope scope)
{
    CLEANUP(farm_clear) struct farm farm = {0};
    const char *name = leaf_value(server, "name");
    const struct lyd_node *running = steering_find_virtual(agent, name);
    farm_read(agent, server, name, &farm);
    for (struct farm_server *at = farm.servers; at != farm.servers + farm.count; at++)
        if (server != running && at->role == FARM_REAL &&
            !steering_configured_in(running, &at->key))
            at->verdict.is_new = true;
    const struct farm_state before = farm_foresee(agent, agent->running, server, &farm);
    for (size_t i = 0; i < farm.count; i++)
        if (scope_has(scope, farm.servers[i].node))
            farm.servers[i].order = STEERING_ORDER_DRAIN;
    return (struct drain_outlook){before, farm_foresee(agent, agent->running, server, &farm)};
}

/* One member's judgement. */

/*
 * Whether the virtual server has a real server or a backup that the order leaves alone. A tag may
 * cover several hosts by mistake, so each further host counts, too.
 */
static bool has_others(const struct lyd_node *server, const struct steering_target *target)
{
    const bool is_tag = target->source == STEERING_OF_TAG;
    const char *first = leaf_value(server, "real-server/address");
    CHILDREN(server, "real-server", real)
        if (!target_covers(target, real) || (is_tag && !leaf_is(real, "address", first)))
            return true;
    CHILDREN(server, "sorry-server", sorry)
        if (steering_is_backup(server, sorry) && (!target_covers(target, sorry) || is_tag))
            return true;
    return false;
}

/* Return what a virtual server loses by an order, as the end of a sentence, or nullptr. */
static const char *name_harm(struct drain_outlook outlook)
{
    const struct farm_state before = outlook.before, after = outlook.after;
    if (farm_loses_last(before, after) && after.answer == SERVES_BY_FLOOR)
        return "has only real servers that fail their checks";
    if (before.answer == SERVES_BY_FLOOR)
        return farm_loses_last(before, after) ? "has no real server for new clients" : nullptr;
    if (before.answer != SERVES)
        return after.answer < before.answer ? "has no working sorry server for its clients"
                                            : nullptr;
    if (after.answer == SERVES && (before.quorum_lost || !after.quorum_lost))
        return nullptr;
    if (after.answer == SERVES_FROM_BACKUP)
        return "serves from its backup pool";
    return after.weight_up ? "lacks its quorum" : "has no real server for new clients";
}

struct judging {
    struct steering *steering;
    struct steering_target target;
    unsigned rule;
};

/*
 * Return a new element of "harms", or nullptr.
 * @param server The running virtual server. `version` is that, or its result of a commit under way.
 */
static json_t *find_harm(const struct judging *judging, const struct lyd_node *server,
                         const struct lyd_node *version)
{
    struct agent *agent = judging->steering->agent;
    const struct steering_target *target = &judging->target;
    const struct drain_outlook outlook =
        drain_foresee(agent, version, (struct drain_scope){.target = target});
    const char *harm = name_harm(outlook), *name = leaf_value(server, "name");
    if (!harm || !readiness_may_serve(readiness_ordered_entries(agent), version))
        return nullptr;
    const bool takes_last = farm_loses_last(outlook.before, outlook.after);
    const bool is_drain = judging->rule & IS_DRAIN;
    const bool refuses = takes_last && !(judging->rule & IS_FORCED) &&
                         (judging->rule & IS_STRICT || (is_drain && has_others(server, target)));
    /* An order for one server answers <ok/>, unless it drains the last one. */
    if (!refuses && target->word && !target_selects(target) && !(is_drain && takes_last))
        return nullptr;
    AUTO_FREE char *text =
        xformat("Without %s%s, the virtual server %s %s%s.",
                target->source == STEERING_OF_TAG ? "the servers with the tag " : "",
                target->word ? target->word : "its real servers", name, harm,
                version == server ? "" : " after a commit that is under way");
    return allocated(json_pack("{ss ss sb}", "name", name, "text", text, "refuses", refuses));
}

static bool is_standby(struct steering *steering, const struct lyd_node *server)
{
    return !steering_serves(steering->agent, server) || progress_is_standby(steering, server);
}

/* Return the virtual servers in which the target has servers now, or after a commit under way. */
static struct selection find_concerned(const struct judging *judging)
{
    const struct agent *agent = judging->steering->agent;
    const char *only = judging->target.virtual_server;
    struct selection concerned = {0};
    const struct lyd_node *named = only ? steering_find_virtual(agent, only) : nullptr;
    if (named)
        ARRAY_APPEND(concerned.servers, concerned.count, concerned.room, named);
    if (only)
        return concerned;
    EACH_ENTRY(agent->schema, agent->running, STEERING_SERVERS, entry) {
        const char *name = leaf_value(entry->node, "name");
        bool is_concerned = underway_find_server(judging->steering, name);
        CHILDREN(entry->node, "real-server", real)
            is_concerned = is_concerned || target_covers(&judging->target, real);
        CHILDREN(entry->node, "sorry-server", sorry)
            is_concerned = is_concerned || target_covers(&judging->target, sorry);
        if (is_concerned)
            ARRAY_APPEND(concerned.servers, concerned.count, concerned.room, entry->node);
    }
    return concerned;
}

/* Only the origin of a commit may know of it yet, so even a standby judges by that commit. */
static void add_harms(const struct judging *judging, const struct lyd_node *server, bool is_asker,
                      json_t *harms)
{
    const struct lyd_node *coming =
        underway_find_server(judging->steering, leaf_value(server, "name"));
    json_auto_t *harm = find_harm(judging, server, server);
    if (harm) {
        const bool yields = is_standby(judging->steering, server);
        json_object_set_new(harm, "yields", json_boolean(yields));
        if (is_asker || !yields)
            json_array_append(harms, harm);
    }
    if (coming && !json_is_true(json_object_get(harm, "refuses")))
        json_array_append_new(harms, find_harm(judging, server, coming));
}

json_t *drain_guard_answer(struct steering *steering, uint32_t asker, const json_t *question)
{
    json_t *target = json_object_get(question, "target"), *doubt;
    struct judging judging = {
        steering, .rule = (unsigned)json_integer_value(json_object_get(question, "rule"))};
    if (!target_of_json(target, &judging.target))
        return json_object();
    CLEANUP(selection_clear) struct selection concerned = find_concerned(&judging);
    json_t *harms = json_array(), *serves = json_object();
    size_t index;
    for (size_t i = 0; i < concerned.count; i++)
        add_harms(&judging, concerned.servers[i], asker == steering_self(steering), harms);
    json_array_foreach(json_object_get(question, "doubts"), index, doubt)
    {
        const char *name = json_string_value(doubt);
        const struct lyd_node *server =
            name ? steering_find_virtual(steering->agent, name) : nullptr;
        if (server && !is_standby(steering, server))
            json_object_set(serves, name, json_true());
    }
    underway_claim(steering, asker, json_integer_value(json_object_get(question, "serial")),
                   target);
    return allocated(json_pack("{so so}", "harms", harms, "serves", serves));
}

/* The asker's part. */

static json_t *list_doubts(const struct judging *judging)
{
    json_t *doubts = json_array();
    if (!judging->steering->progress.peer_count)
        return doubts;
    CLEANUP(selection_clear) struct selection concerned = find_concerned(judging);
    for (size_t i = 0; i < concerned.count; i++) {
        const struct lyd_node *server = concerned.servers[i];
        json_auto_t *harm =
            is_standby(judging->steering, server) ? find_harm(judging, server, server) : nullptr;
        if (harm)
            json_array_append(doubts, json_object_get(harm, "name"));
    }
    return doubts;
}

void drain_guard_ask(struct backend_call *call, const struct steering_target *target,
                     json_int_t serial, void (*done)(void *arg, const struct answers *answers),
                     void *arg)
{
    const unsigned rule = (starts_with(LYD_NAME(call->request), "drain") ? IS_DRAIN : 0) |
                          (leaf_flag(call->request, "keep-serving") ? IS_STRICT : 0) |
                          (leaf_flag(call->request, "force") ? IS_FORCED : 0);
    const struct judging judging = {call->backend->agent->steering, *target, rule};
    const bool can_refuse = rule && !(rule & IS_FORCED);
    questions_ask(judging.steering,
                  allocated(json_pack("{s{so sI si so}}", "guard", "target", target_to_json(target),
                                      "serial", serial, "rule", (int)rule, "doubts",
                                      can_refuse ? list_doubts(&judging) : json_array())),
                  can_refuse, done, arg);
}

static bool is_decided_elsewhere(const struct answers *answers, const json_t *harm)
{
    const char *name = json_string_value(json_object_get(harm, "name")), *member;
    const json_t *answer;
    json_object_foreach(answers->others, member, answer)
    {
        if (name && json_object_get(json_object_get(answer, "serves"), name))
            return json_is_true(json_object_get(harm, "yields"));
    }
    return false;
}

/* Return the harm that counts, among `worst` and those of one answer. A refusal goes first. */
static const json_t *choose_harm(const struct answers *answers, const json_t *answer,
                                 const json_t *worst)
{
    const json_t *harm;
    size_t index;
    json_array_foreach(json_object_get(answer, "harms"), index, harm)
    {
        const bool is_worse = !worst || (json_is_true(json_object_get(harm, "refuses")) &&
                                         !json_is_true(json_object_get(worst, "refuses")));
        if (is_worse && json_is_string(json_object_get(harm, "text")) &&
            json_is_string(json_object_get(harm, "name")) && !is_decided_elsewhere(answers, harm))
            worst = harm;
    }
    return worst;
}

enum outcome drain_guard_decide(struct backend_call *call, const struct answers *answers)
{
    const json_t *harm = choose_harm(answers, answers->own, nullptr), *answer;
    const char *member, *judge = nullptr;
    json_object_foreach(answers->others, member, answer)
    {
        const json_t *worse = choose_harm(answers, answer, harm);
        judge = worse == harm ? judge : member;
        harm = worse;
    }
    const char *text = json_string_value(json_object_get(harm, "text"));
    if (!json_is_true(json_object_get(harm, "refuses"))) {
        state_add(call->reply, "warning", text);
        return DONE;
    }
    refuse(&call->error, TAG_OPERATION_FAILED, nullptr,
           "%s Nothing was ordered. Bring another server back first: see 'noria %s%s%sservers "
           "%s'.%s",
           text, judge ? "--member " : "", judge ? judge : "", judge ? " " : "",
           json_string_value(json_object_get(harm, "name")),
           leaf_flag(call->request, "keep-serving")
               ? ""
               : " --force, or the input force, overrides this.");
    error_set_app_tag(&call->error, "last-server");
    return REFUSED;
}

void drain_guard_release(struct steering *steering, json_int_t serial)
{
    underway_release(steering, steering_self(steering), serial);
    if (steering_self(steering) && !steering->stopping)
        group_send_json(steering->agent->group, RING_ORDERS, json_pack("{sI}", "released", serial));
}
