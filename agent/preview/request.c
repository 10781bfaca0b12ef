#include "agent/preview/request.h"

#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/preview/addresses.h"
#include "agent/rpc/rpc.h"
#include "agent/steering/underway.h"
#include "agent/transaction/private_candidates.h"
#include "agent/transaction/transaction.h"
#include "base/string_match.h"
#include "base/timer.h"

#define EFFECTS_MAX 100
#define PROBES 3
#define PROBE_MS 100

struct preview_request {
    struct backend_call inner; /* The call of an engine's own preview. It must come first. */
    struct lyd_node *input;    /* Owned, as is inner.reply. */
    size_t next_backend;
    struct backend_call *call;
    struct access access;
    struct snapshot *before, *after;
    struct preview preview;
    size_t compared; /* So many effects, the first ones, were found for each member. */
    struct neighbours neighbours;
    uv_timer_t *timer;
    unsigned probes;
    LIST_ENTRY(preview_request) link;
    bool is_expected; /* See underway_expect_commit(). */
};

static bool has_loss(const struct preview *preview)
{
    for (size_t i = 0; i < preview->count; i++)
        if (preview->effects[i].loss)
            return true;
    return false;
}

static void end(struct preview_request *request, enum outcome outcome)
{
    struct backend_call *call = request->call;
    if (request->is_expected && has_loss(&request->preview))
        underway_expect_commit(call->backend->agent, NULL);
    preview_end(&request->preview);
    access_end(&request->access);
    snapshot_unref(request->before);
    snapshot_unref(request->after);
    free(request);
    call_done(call, outcome);
}

/* The reply. */

/* No text has a secret, so secrets need not be readable. */
static bool reads_all(const struct access *access, const struct lyd_node *node)
{
    if (access->all || schema_is_marked(node->schema, "default-deny-all"))
        return true;
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (!reads_all(access, child))
            return false;
    return access_allows(access, node, ACCESS_READ);
}

static bool is_visible(const struct access *access, const struct effect *effect)
{
    const struct lyd_node *top = effect->setting;
    while (lyd_parent(top))
        top = lyd_parent(top);
    return reads_all(access, top);
}

/* Return an effect's text, with its members if it spares others. The caller frees it. */
static char *write_text(const struct preview_request *request, size_t index)
{
    const struct preview *preview = &request->preview;
    const struct effect *effect = &preview->effects[index];
    const bool by_member = effect->kind == EFFECT_UNSERVED || effect->kind == EFFECT_RESTART ||
                           effect->kind == EFFECT_FORWARDING;
    struct text text = {0};
    if (!by_member || index >= request->compared ||
        effect->members == (1U << preview->member_count) - 1)
        return xstrdup(effect->text);
    for (size_t i = 0; i < preview->member_count; i++)
        if (effect->members & 1U << i)
            text_printf(&text, "%s %s", text.data ? "," : "On", preview->members[i].name);
    text_printf(&text, ": %s", effect->text);
    return text_take(&text);
}

static void put_effect(struct lyd_node *reply, const struct effect *effect, const char *text)
{
    static const char *const kinds[] = {
        "unserved",  "restart", "move", "forwarding", "address-in-use", "missing-interface",
        "no-effect", "other",   "cut",  "refused",    "not-redundant"};
    AUTO_FREE char *path =
        effect->setting ? lyd_path(effect->setting, LYD_PATH_STD, NULL, 0) : NULL;
    struct lyd_node *row = state_add_row(reply, "effect", NULL, NULL);
    state_add(row, "kind", kinds[effect->kind]);
    state_add(row, "path", path);
    state_add(row, "text", text);
    state_add_flag(row, "loss", effect->loss);
}

/* The agent's own checks need every effect. */
static bool lists_all(const struct backend_call *call)
{
    return call->previewed && call->origin->recovery;
}

/* Write either the losses or the other effects. `count` counts the visible effects. */
static void put_effects(const struct preview_request *request, bool losses, size_t *count)
{
    bool hides = false;
    for (size_t i = 0; i < request->preview.count; i++) {
        const struct effect *effect = &request->preview.effects[i];
        if (effect->loss != losses)
            continue;
        if (!is_visible(&request->access, effect)) {
            hides = true;
        } else if (++*count <= EFFECTS_MAX || lists_all(request->call)) {
            AUTO_FREE char *text = write_text(request, i);
            put_effect(request->call->reply, effect, text);
        }
    }
    if (hides && losses)
        put_effect(request->call->reply, &(struct effect){.kind = EFFECT_OTHER, .loss = true},
                   "This commit harms a service whose settings you may not read.");
}

static void answer(struct preview_request *request)
{
    size_t count = 0;
    put_effects(request, true, &count);
    put_effects(request, false, &count);
    if (count > EFFECTS_MAX && !lists_all(request->call))
        state_add_number(request->call->reply, "omitted", count - EFFECTS_MAX);
    end(request, DONE);
}

/* The engines that have an rpc for previews. */

static void ask_next_engine(struct preview_request *request);

static bool changes_below(const struct preview *preview, const char *path)
{
    for (size_t i = 0; i < preview->change_count; i++)
        if (starts_with(preview->changes[i].unit->path, path))
            return true;
    return false;
}

static void on_engine_done(struct backend_call *inner, enum outcome outcome)
{
    struct preview_request *request = (struct preview_request *)inner;
    const struct backend_ops *ops = inner->backend->ops;
    const struct lyd_node *top =
        lookup_container(inner->backend->schema, request->after, ops->preview->path);
    const bool is_refused = outcome == REFUSED && inner->error.tag != TAG_ACCESS_DENIED;
    if (outcome == DONE)
        ops->preview->translate(&request->preview, top, inner->reply);
    else if (changes_below(&request->preview, ops->preview->path) &&
             !(request->call->is_guard &&
               outcome == REFUSED)) /* The commit gives the precise error. */
        preview_add(&request->preview, is_refused ? EFFECT_REFUSED : EFFECT_OTHER, !is_refused, top,
                    "The engine %s has no preview: %s", ops->name, error_message(&inner->error));
    error_clear(&inner->error);
    lyd_free_all(inner->reply);
    lyd_free_all(TAKE(request->input));
    ask_next_engine(request);
}

static void ask_engine(struct preview_request *request, struct backend *backend)
{
    const struct preview_part *part = backend->ops->preview;
    struct backend_call *inner = &request->inner;
    *inner = (struct backend_call){.backend = backend,
                                   .running = request->call->running,
                                   .origin = request->call->origin,
                                   .previewed = request->call->previewed,
                                   .done = on_engine_done};
    if (lyd_new_path(NULL, backend->schema->ctx, part->operation, NULL, 0, &request->input) ||
        lyd_dup_single(request->input, NULL, 0, &inner->reply) ||
        (part->flag && lyd_new_path(request->input, NULL, part->flag, "true", 0, NULL))) {
        call_done(inner, fail_memory(&inner->error));
    } else if (!request->call->is_guard && !access_executes(&request->access, request->input)) {
        call_done(inner, refuse(&inner->error, TAG_ACCESS_DENIED, NULL, "You may not call %s.",
                                LYD_NAME(request->input)));
    } else {
        inner->request = request->input;
        const struct backend_operation *operation =
            rpc_backend_find(backend->agent, request->input->schema, &backend);
        operation->run(backend, inner);
    }
}

static void ask_next_engine(struct preview_request *request)
{
    struct agent *agent = request->preview.agent;
    if (agent->ending) {
        end(request,
            fail(&request->call->error, TAG_OPERATION_FAILED, NULL, "The agent is ending."));
        return;
    }
    while (request->next_backend < agent->backend_count) {
        struct backend *backend = &agent->backends[request->next_backend++];
        if (backend->ops->preview && backend->ops->preview->operation) {
            ask_engine(request, backend);
            return;
        }
    }
    answer(request);
}

/* The probes. */

static void end_probes(struct preview_request *request)
{
    LIST_REMOVE(request, link);
    timer_free(request->timer);
    neighbours_close(&request->neighbours, request->call->backend->loop);
    ask_next_engine(request);
}

static void on_probe_due(uv_timer_t *timer)
{
    struct preview_request *request = timer->data;
    const bool again = request->probes++ < PROBES;
    preview_probe(&request->preview, &request->neighbours, again);
    if (!again)
        end_probes(request);
}

void preview_requests_stop(struct preview_requests *probing)
{
    for (struct preview_request *request = LIST_FIRST(probing), *next; request; request = next) {
        next = LIST_NEXT(request, link);
        end_probes(request);
    }
}

static enum outcome compare(struct preview_request *request, struct error *err)
{
    struct agent *agent = request->call->backend->agent;
    const struct origin *origin = request->call->origin;
    AUTO_SNAPSHOT struct snapshot *candidate = candidate_preview(request->call, NULL);
    request->before =
        request->call->previewed ? snapshot_ref(request->call->running) : agent_configured(agent);
    if (access_begin_for(agent, origin, &request->access, err) != DONE)
        return FAILED;
    /* The details of a refusal could quote what the user may not read. */
    CLEANUP(error_clear) struct error fault = {0};
    if (member_rows_settle(agent->schema, request->before, &candidate, &fault) != DONE ||
        transaction_validate(agent->schema, request->before, candidate, &request->after, &fault) !=
            DONE)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The candidate is not valid. Validate it to learn why.");
    preview_begin(&request->preview, agent, request->before, request->after);
    request->compared = request->preview.count;
    /* This preview has not seen a later drain, so that drain's guard has to count the commit. */
    request->is_expected = request->call->is_guard && !has_loss(&request->preview);
    if (request->is_expected)
        underway_expect_commit(agent, request->after);
    return DONE;
}

void preview_request_run(struct preview_requests *probing, struct backend_call *call)
{
    struct preview_request *request = xmalloc(sizeof(*request));
    *request = (struct preview_request){.call = call, .neighbours.fds = {-1, -1}};
    const enum outcome outcome = compare(request, &call->error);
    if (outcome != DONE) {
        end(request, outcome);
    } else if (leaf_flag(call->request, "quick")) {
        answer(request);
    } else if (request->preview.address_count) {
        LIST_INSERT_HEAD(probing, request, link);
        request->timer = timer_new(call->backend->loop, request);
        uv_timer_start(request->timer, on_probe_due, 0, PROBE_MS);
    } else {
        ask_next_engine(request);
    }
}
