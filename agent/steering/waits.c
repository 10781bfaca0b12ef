/*
 * The input "wait": a drain's reply waits for the clients to leave, and a resume waits for the
 * health checks. A resume asks all present members (questions.h):
 *
 *     {"checks": {"target": {...}, "reason": TEXT, "teams": BOOL, "narrowed": BOOL,
 *                 "waited": MILLISECONDS}}
 *
 * The answer is {} or names a server that has not passed: {"server": TEXT, "error": TEXT}.
 */
#include <inttypes.h>
#include <string.h>

#include "agent/core/origin.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/cover.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "agent/steering/questions.h"
#include "base/text.h"
#include "base/timer.h"

constexpr uint64_t LOOK_MS = 200;

static uint64_t waited_ms(const struct giving *giving)
{
    return uv_now(&giving->steering->agent->loop) - giving->wait_began;
}

static bool is_over(const struct giving *giving)
{
    return waited_ms(giving) >= leaf_number(giving->call->request, "wait") * 1000;
}

static bool is_abandoned(const struct giving *giving)
{
    return giving->steering->stopping || atomic_load(&giving->call->is_abandoned) ||
           origin_has_left(giving->call->origin);
}

static void end_abandoned(struct giving *giving)
{
    giving_end(giving, fail(&giving->call->error, TAG_OPERATION_FAILED, nullptr,
                            "The wait has ended with the session or with the agent. The orders "
                            "stay as they are."));
}

static void end_refused(struct giving *giving, const char *app_tag, const char *text)
{
    refuse(&giving->call->error, TAG_OPERATION_FAILED, nullptr, "%s", text);
    error_set_app_tag(&giving->call->error, app_tag);
    giving_end(giving, REFUSED);
}

static void begin(struct giving *giving)
{
    uv_loop_t *loop = &giving->steering->agent->loop;
    uv_update_time(loop);
    giving->wait_began = uv_now(loop);
    giving->timer = timer_new(loop, giving);
}

/* steering->waiting has the calls whose timers run. */
static void look_later(struct giving *giving, uv_timer_cb look)
{
    giving->next_waiting = giving->steering->waiting;
    giving->steering->waiting = giving;
    uv_timer_start(giving->timer, look, LOOK_MS, 0);
}

static struct giving *wake(uv_timer_t *timer)
{
    struct giving *giving = timer->data, **place = &giving->steering->waiting;
    while (*place && *place != giving)
        place = &(*place)->next_waiting;
    if (*place)
        *place = giving->next_waiting;
    return giving;
}

void waits_stop(struct steering *steering)
{
    while (steering->waiting)
        end_abandoned(wake(steering->waiting->timer));
}

static bool keeps_away(const struct steering_order *order)
{
    return order && steering_keeps_away(order->kind);
}

/* The wait for a drain. */

struct tally {
    struct host_progress progress;
    bool any_elsewhere;              /* Only other members have some of the servers. */
    const struct lyd_node *returned; /* A server that no order keeps out any more. */
};

static void count_server(const struct steering *steering, const struct lyd_node *node,
                         struct tally *tally)
{
    const struct steering_key key = steering_order_key(node);
    const struct steering_record *record = steering_table_find(&steering->table, &key);
    const bool is_here = steering_find_server(steering->agent, steering->agent->running, &key);
    struct drain_progress *sum = &tally->progress.sum;
    if (!record || !keeps_away(record->order)) {
        tally->returned = leaf_is(node, "enabled", "false") ? tally->returned : node;
        return;
    }
    const struct drain_progress one = progress_of_real(steering, record);
    tally->any_elsewhere |= !is_here;
    tally->progress.all++;
    tally->progress.drained += one.drained;
    sum->drained &= one.drained;
    sum->connections += one.connections > 0 ? one.connections : 0;
    steering_loss_add(&sum->loss, one.loss);
    sum->has_timed_out |= one.has_timed_out;
    sum->draining |= one.draining;
    sum->unheard |= one.unheard;
    sum->draining_here |= one.draining_here;
}

static void describe_progress(const struct steering *steering, const struct host_progress *progress,
                              struct text *text)
{
    const struct drain_progress *sum = &progress->sum;
    if (progress->all)
        text_printf(text,
                    "%" PRIu64 " of %" PRIu64 " real servers have drained, %" PRId64
                    " connections left.",
                    progress->drained, progress->all, sum->connections);
    if (progress->drained == progress->all && !sum->unheard)
        text_printf(text, "%sWaiting for the host's jobs to end.", progress->all ? " " : "");
    for (size_t i = 0; i < steering->progress.peer_count; i++)
        if (!sum->draining_here && sum->draining >> i & 1)
            text_printf(text, " Waiting for %s.", steering->progress.peers[i].member.name);
}

static void end_resumed(struct giving *giving, const struct lyd_node *node)
{
    AUTO_FREE char *text = node
                               ? xformat("No order keeps %s port %s of %s out: somebody has taken "
                                         "the order back, or has forced the server up.",
                                         leaf_value(node, "address"), leaf_value(node, "port"),
                                         leaf_value(lyd_parent(node), "name"))
                               : xstrdup("The drain has ended: somebody has taken the order back.");
    end_refused(giving, "resumed", text);
}

static void end_drained(struct giving *giving, const struct tally *tally)
{
    struct lyd_node *reply = giving->call->reply;
    struct drain_progress sum = tally->progress.sum;
    bool lacks = false;
    /* sum.drained says whether a member that is away may still forward. */
    for (size_t i = 0; i < giving->steering->progress.peer_count; i++)
        CHILDREN(reply, "lacking-member", name)
            lacks |= !(sum.unheard >> i & 1) &&
                     !strcmp(lyd_get_value(name), giving->steering->progress.peers[i].member.name);
    progress_add_members(giving->steering, &sum, reply);
    state_add_flag(reply, "drained",
                   sum.drained && !lacks && !(sum.unheard && tally->any_elsewhere));
    giving_end(giving, DONE);
}

/* Nobody waits for a member that cannot be heard. */
static bool is_done_where_heard(const struct drain_progress *sum)
{
    return sum->drained || (sum->unheard && !sum->draining && !sum->draining_here);
}

static void look_at_drain(uv_timer_t *timer)
{
    struct giving *giving = wake(timer);
    const struct steering *steering = giving->steering;
    const struct steering_target *target = &giving->target;
    if (is_abandoned(giving)) {
        end_abandoned(giving);
        return;
    }
    const struct steering_selector *host =
        target->source == STEERING_OF_HOST ? hosts_find_drain(steering, target->word) : nullptr;
    struct tally tally = {.progress.sum.drained = true};
    CLEANUP(selection_clear) struct selection now;
    selection_find(steering->agent->schema, steering_typed(steering->agent), target, &now);
    selection_add_deleted(steering->agent, steering_typed(steering->agent), target, &now);
    for (size_t i = 0; i < now.count; i++)
        count_server(steering, now.servers[i], &tally);
    const struct steering_selector *tag =
        target->source == STEERING_OF_TAG
            ? steering_table_selector(&steering->table, target->source, target->word, nullptr)
            : nullptr;
    if (tag)
        steering_loss_add(&tally.progress.sum.loss, tag->loss);
    if (host) /* That also has the host's jobs. */
        tally.progress = hosts_progress(steering, host);
    if (!now.count && target->source != STEERING_OF_HOST) {
        giving_end(giving,
                   refuse(&giving->call->error, TAG_DATA_MISSING, nullptr,
                          "A commit has taken these servers away, and they have left the table."));
    } else if (tally.returned || (!now.count && !host)) {
        end_resumed(giving, tally.returned);
    } else if (is_done_where_heard(&tally.progress.sum)) {
        end_drained(giving, &tally);
    } else if (is_over(giving)) {
        CLEANUP(text_free) struct text text = {0};
        describe_progress(steering, &tally.progress, &text);
        end_refused(giving, "still-draining", text_string(&text));
    } else {
        look_later(giving, look_at_drain);
    }
}

void waits_for_drain(struct giving *giving)
{
    if (giving->steering->stopping) {
        end_abandoned(giving);
        return;
    }
    begin(giving);
    look_at_drain(giving->timer);
}

/* The wait for the checks. */

static const char *find_doubt(const struct steering *steering, const struct steering_key *key,
                              uint64_t milliseconds)
{
    for (const struct steering_follower *one = steering->followers; one; one = one->next)
        if (one->find_doubt)
            return one->find_doubt(one->arg, key, milliseconds);
    return nullptr;
}

/* Return a new answer if the checks of a server, or of its sorry twin, have yet to pass. */
static json_t *check_server(const struct steering *steering, const struct lyd_node *node,
                            uint64_t milliseconds)
{
    const struct lyd_node *const nodes[] = {node, steering_find_twin(node)};
    for (size_t i = 0; i < COUNT(nodes) && nodes[i]; i++) {
        const struct steering_key key =
            steering_key_of(nodes[i], leaf_value(lyd_parent(node), "name"));
        const char *error = find_doubt(steering, &key, milliseconds);
        if (error)
            return json_pack(
                "{so so*}", "server",
                json_sprintf(strchr(key.address, ':') ? "[%s]:%u of %s" : "%s:%u of %s",
                             key.address, (unsigned)key.port, key.virtual_server),
                "error", json_string(error));
    }
    return nullptr;
}

json_t *waits_answer(struct steering *steering, const json_t *question)
{
    const json_int_t waited = json_integer_value(json_object_get(question, "waited"));
    struct resumption resumption = {.reason =
                                        json_string_value(json_object_get(question, "reason")),
                                    .ends_teams = json_is_true(json_object_get(question, "teams"))};
    CLEANUP(selection_clear) struct selection selection = {0};
    CLEANUP(cover_clear) struct cover cover = {0};
    json_t *answer = nullptr;
    if (target_of_json(json_object_get(question, "target"), &resumption.target))
        selection_find(steering->agent->schema, steering->agent->running, &resumption.target,
                       &selection);
    for (size_t i = 0; !answer && i < selection.count; i++) {
        const struct lyd_node *node = selection.servers[i];
        cover_read(steering, steering_order_key(node), node, &cover);
        const bool is_out = keeps_away(cover_decide(&cover).order);
        /* A team waits for no server of another team. */
        if (!resume_foresee(&resumption, &cover) &&
            json_is_true(json_object_get(question, "narrowed")))
            continue;
        const struct steering_order *stays = cover_decide(&cover).order;
        /* A server that serves by a force-up may fail its checks for good. */
        if (!keeps_away(stays) && (is_out || !stays || stays->kind != STEERING_ORDER_UP))
            answer = check_server(steering, node, (uint64_t)waited);
    }
    return answer ? answer : json_object();
}

/* Return why the resume has to wait, or nullptr. The caller frees it. */
static char *name_doubt(const struct answers *answers)
{
    const json_t *found = answers->own, *answer;
    const char *member, *where = nullptr;
    json_object_foreach(answers->others, member, answer)
    {
        if (!json_is_string(json_object_get(found, "server"))) {
            found = answer;
            where = member;
        }
    }
    const char *server = json_string_value(json_object_get(found, "server"));
    const char *error = json_string_value(json_object_get(found, "error"));
    if (server)
        return xformat("%s has not passed its checks in time%s%s%s%s. Nothing was resumed.", server,
                       where ? " on " : "", where ? where : "", error && *error ? ": " : "",
                       error ? error : "");
    return answers->silent_count
               ? xformat("%s does not say whether the servers pass their checks. Nothing was "
                         "resumed.",
                         answers->silent->name)
               : nullptr;
}

static void ask_for_checks(uv_timer_t *timer);

static void on_checks(void *arg, const struct answers *answers)
{
    struct giving *giving = arg;
    AUTO_FREE char *doubt = name_doubt(answers);
    if (is_abandoned(giving))
        end_abandoned(giving);
    else if (!doubt)
        resume_go_on(giving);
    else if (is_over(giving))
        end_refused(giving, "not-healthy", doubt);
    else
        look_later(giving, ask_for_checks);
}

static void ask_for_checks(uv_timer_t *timer)
{
    struct giving *giving = wake(timer);
    const struct resumption resumption = resume_describe(giving);
    questions_ask(
        giving->steering,
        allocated(json_pack("{s{so ss* sb sb sI}}", "checks", "target",
                            target_to_json(&resumption.target), "reason", resumption.reason,
                            "teams", resumption.ends_teams, "narrowed", giving->is_narrowed,
                            "waited", (json_int_t)waited_ms(giving))),
        true, on_checks, giving);
}

void waits_for_checks(struct giving *giving)
{
    begin(giving);
    ask_for_checks(giving->timer);
}
