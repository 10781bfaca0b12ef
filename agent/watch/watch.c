#include "agent/watch/watch.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/datastore/history.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/event/builder.h"
#include "agent/readiness/evidence.h"
#include "agent/readiness/readiness.h"
#include "agent/transaction/history_state.h"
#include "agent/watch/loss.h"
#include "agent/watch/verdict.h"
#include "base/log.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

#define LOOK_MS 50

/* How long the members get to answer a question, and to follow a rollback. */
#define ANSWER_MS 5000

/* The members roll the commit back by themselves if this agent hangs. */
#define TRIAL_SECONDS (WATCH_LIMIT_MS / 1000 + 30)

/* One attempt at a client's change. It owns only `scope`, `blind` and `harm`. */
struct watch {
    struct agent *agent;
    struct change_maker maker;
    struct origin origin;
    const struct commit_terms *terms; /* NULL for an edit of running. */
    bool nothing_new;
    struct error *err;
    struct watch_scope scope;
    char *blind; /* Says which changes the watch does not cover, or NULL. */
    char *harm;  /* Why the last watch has rolled the same change back, or NULL. */
    bool began;  /* The attempt has reserved the evidence. */
    bool tried;  /* The change has been in force. */
};

/* The watch itself. */

/* Ask the members, and return the evidence when `field` has a value, or after ANSWER_MS. */
static json_t *await_evidence(struct agent *agent, const char *field, bool value)
{
    const int64_t deadline = milliseconds_now() + ANSWER_MS;
    json_t *evidence = evidence_take(agent, true);
    while (evidence && json_is_true(json_object_get(evidence, field)) != value &&
           milliseconds_now() < deadline) {
        json_decref(evidence);
        poll(NULL, 0, LOOK_MS);
        evidence = evidence_take(agent, false);
    }
    return evidence;
}

/*
 * Look until the decision is final. A commit is done only if that stays so while all members answer
 * a question. Return DECISION_WAIT if the agent stops.
 */
static enum decision_step observe(struct agent *agent, struct watch_trial *trial)
{
    const int64_t began = milliseconds_now();
    int64_t asked = 0;
    for (enum decision_step step = DECISION_WAIT;; poll(NULL, 0, LOOK_MS)) {
        const int64_t now = milliseconds_now();
        const bool asks = step == DECISION_DONE && !asked;
        json_auto_t *evidence = evidence_take(agent, asks);
        if (!evidence)
            return DECISION_WAIT;
        /* Somebody has cancelled the commit, which keep() reports. */
        if (!json_is_true(json_object_get(evidence, "pending")))
            return DECISION_DONE;
        step = watch_judge(trial, evidence, now - began);
        if (asks || step != DECISION_DONE)
            asked = step == DECISION_DONE ? now : 0;
        if (step == DECISION_GO_BACK || (asked && json_is_true(json_object_get(evidence, "fresh"))))
            return step;
        if (asked && now - asked >= ANSWER_MS) {
            trial->text = trial->text ? trial->text : xstrdup("a fresh report of each member");
            return step;
        }
    }
}

static void notify(const struct watch *watch, const char *outcome, const char *reason,
                   const char *unseen)
{
    const char *text = reason ? reason : unseen;
    log_notice(AREA_COMMIT, "the watched commit by %s is %s%s%s", watch->origin.user, outcome,
               text ? ": " : "", text ? text : "");
    struct lyd_node *notice = notice_new(watch->agent, "noria-history", "watched-commit");
    notice_add(notice, "outcome", outcome);
    notice_add(notice, "user", watch->origin.user);
    notice_add(notice, "reason", reason);
    notice_add(notice, "unseen", unseen);
    event_emit(watch->agent, notice);
}

/* @param unseen What the watch has waited for in vain, or NULL. */
static void tell_kept(const struct watch *watch, const char *unseen)
{
    const char *blind = watch->blind;
    AUTO_FREE char *text = unseen ? xformat("%s%s%s", unseen, blind ? "; " : "", blind ? blind : "")
                           : blind ? xstrdup(blind)
                                   : NULL;
    if (text)
        transactions_add_note(watch->agent->transactions, text);
    notify(watch, "kept", NULL, text);
}

/*
 * Keep the turn while the rollback from `tried` takes effect. The next commit would take the harm
 * for an older fault. Once the harm has ended, the same commit may be the repair of a later fault.
 */
static void await_recovery(struct agent *agent, const struct watch_trial *trial,
                           const struct snapshot *tried)
{
    AUTO_SNAPSHOT struct snapshot *restored = transactions_newest(agent->transactions);
    CLEANUP(watch_scope_clear) struct watch_scope back = {0};
    watch_scope_find(agent->schema, tried, restored, readiness_ordered_entries(agent), &back);
    const int64_t deadline = milliseconds_now() + MIN(back.effect_ms + ANSWER_MS, WATCH_LIMIT_MS);
    for (bool asks = true; milliseconds_now() < deadline; poll(NULL, 0, LOOK_MS)) {
        json_auto_t *now =
            asks ? await_evidence(agent, "fresh", true) : evidence_take(agent, false);
        if (!now)
            return;
        const bool has_recovered = watch_has_recovered(trial, now);
        if (has_recovered && asks) {
            evidence_tell_harm(agent, "");
            return;
        }
        asks = has_recovered;
    }
}

static enum outcome roll_back(const struct watch *watch, const struct watch_trial *trial)
{
    const bool follows = json_is_true(json_object_get(trial->before, "pending"));
    const char *path;
    AUTO_FREE char *settings = watch_scope_name_settings(&watch->scope, trial->object, &path);
    AUTO_FREE char *reason = xformat(
        "%s%s The commit had changed: %s.%s", trial->text, ends_with(trial->text, ".") ? "" : ".",
        settings, follows ? " The unconfirmed commit before it is rolled back, too." : "");
    CLEANUP(error_clear) struct error failure = {0};
    AUTO_SNAPSHOT struct snapshot *tried = transactions_newest(watch->agent->transactions);
    evidence_tell_harm(watch->agent, reason);
    if (datastore_cancel_commit(watch->agent, &watch->origin, NULL, true, &failure) != DONE) {
        notify(watch, "failed", reason, NULL);
        return fail(watch->err, TAG_ROLLBACK_FAILED, path,
                    "The commit has made a service worse: %s Its rollback has failed: %s", reason,
                    error_message(&failure));
    }
    json_auto_t *last = await_evidence(watch->agent, "unconfirmed", false);
    notify(watch, "rolled-back", reason, NULL);
    await_recovery(watch->agent, trial, tried);
    refuse(watch->err, TAG_OPERATION_FAILED, path,
           "The commit was rolled back, because it made a service worse: %s%s", reason,
           json_is_true(json_object_get(last, "unconfirmed"))
               ? " Another member is still rolling back."
               : "");
    error_set_app_tag(watch->err, WATCH_HARMFUL);
    return REFUSED;
}

/* A commit that its user wants to confirm stays on trial, and its time begins again. */
static enum outcome keep(const struct watch *watch, const struct watch_trial *trial)
{
    const struct change_maker same = {.make = make_same};
    struct commit_terms terms = watch->terms ? *watch->terms : (struct commit_terms){0};
    struct origin origin = watch->origin;
    AUTO_FREE char *unseen = trial->text ? xformat("not seen: %s", trial->text) : NULL;
    AUTO_FREE char *comment = unseen ? xformat(HISTORY_WATCHED "%s", unseen) : NULL;
    origin.comment = comment ? comment : HISTORY_WATCHED HISTORY_ALL_SEEN;
    terms.role = TERMS_END_WATCH;
    terms.has_remark = unseen;
    const enum outcome outcome =
        running_change(watch->agent, &same, &origin, &terms, true, watch->err);
    if (outcome == DONE) {
        tell_kept(watch, unseen);
        return DONE;
    }
    datastore_cancel_commit(watch->agent, &watch->origin, terms.persist_id, false, NULL);
    notify(watch, "failed", "It could not be confirmed.", NULL);
    return outcome;
}

static enum outcome try_change(struct watch *watch)
{
    CLEANUP(watch_trial_clear)
    struct watch_trial trial =
        watch_trial_begin(&watch->scope, await_evidence(watch->agent, "fresh", true));
    /* A play repeats its task on each member, often before the service has recovered. */
    if (watch->harm && watch_harm_lasts(&trial, watch->harm)) {
        refuse(watch->err, TAG_OPERATION_FAILED, NULL,
               "Nothing was changed. The same commit was rolled back, and the service has not "
               "recovered yet: %s If this commit is the repair, make it without the watch.",
               watch->harm);
        error_set_app_tag(watch->err, WATCH_HARMFUL);
        return REFUSED;
    }
    struct commit_terms terms = watch->terms ? *watch->terms : (struct commit_terms){0};
    terms.role = watch->terms ? TERMS_WATCHED_COMMIT : TERMS_WATCHED_EDIT;
    terms.confirmed = true;
    terms.timeout = TRIAL_SECONDS;
    terms.persist = NULL;
    const enum outcome outcome = running_change(watch->agent, &watch->maker, &watch->origin, &terms,
                                                watch->nothing_new, watch->err);
    if (outcome != DONE)
        return outcome;
    watch->tried = true;
    const enum decision_step step = observe(watch->agent, &trial);
    if (step == DECISION_WAIT)
        return fail(watch->err, TAG_RESOURCE_DENIED, NULL,
                    "The agent is stopping, so the commit is rolled back.");
    return step == DECISION_DONE ? keep(watch, &trial) : roll_back(watch, &trial);
}

/* The policy. */

/* An SNMP manager waits only a second for its reply. */
static bool can_wait(const struct origin *origin)
{
    return !same_string(origin->protocol, "snmp");
}

/* Return the configuration after the change, or NULL. The commit itself reports any error. */
static struct snapshot *foresee(const struct watch *watch, const struct snapshot *base)
{
    struct agent *agent = watch->agent;
    CLEANUP(error_clear) struct error err = {0};
    AUTO_SNAPSHOT struct snapshot *target = NULL;
    struct snapshot *valid = NULL;
    if (running_make_target(agent, &watch->maker, &watch->origin, base, &target, &err) == DONE &&
        member_rows_settle(agent->schema, base, &target, &err) == DONE)
        transaction_validate(agent->schema, base, target, &valid, &err);
    return valid;
}

static enum outcome refuse_loss(const void *arg, const struct snapshot *base,
                                const struct snapshot *target, struct error *err)
{
    const struct watch *watch = arg;
    return watch_refuse_loss(watch->agent, &watch->origin, base, target, watch->terms, err);
}

/* A restore is marked like a rollback with further edits, but it is no commit of a candidate. */
static bool goes_back(const struct watch *watch)
{
    return watch->origin.rollback >= (watch->terms ? ROLLBACK_REVISION : ROLLBACK_EDITED);
}

/* Apply the policy, and the request's overrides. Return whether the change is to be watched. */
static bool examine(struct watch *watch)
{
    struct agent *agent = watch->agent;
    const struct commit_terms terms = watch->terms ? *watch->terms : (struct commit_terms){0};
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const struct lyd_node *policy = lookup_container(agent->schema, running, COMMIT_POLICY);
    if (watch->maker.locks)
        return false;
    if (leaf_flag(policy, "refuse-loss") && !terms.accepts_loss && !goes_back(watch)) {
        watch->maker.admit = refuse_loss;
        watch->maker.admit_arg = watch;
    }
    if (!can_wait(&watch->origin) ||
        !(terms.watch == WATCH_BY_SETTING ? leaf_flag(policy, "watch")
                                          : terms.watch == WATCH_ALWAYS))
        return false;
    AUTO_SNAPSHOT struct snapshot *base = transactions_newest(agent->transactions);
    AUTO_SNAPSHOT struct snapshot *target = foresee(watch, base);
    const bool is_risky =
        target && watch_scope_find(agent->schema, base, target, readiness_ordered_entries(agent),
                                   &watch->scope);
    AUTO_FREE char *names = watch_join_keys(watch->scope.blind);
    watch->blind = names ? xformat("not watched: %s", names) : NULL;
    watch->harm = is_risky ? confirmed_recall_harm(agent->confirmed, target) : NULL;
    return is_risky;
}

static enum outcome refuse_turn(struct error *err)
{
    return refuse(err, TAG_IN_USE, NULL, "The agent still watches another commit: try again.");
}

static enum outcome attempt(struct watch *watch)
{
    const bool is_risky = examine(watch);
    enum outcome outcome;
    const char *own = watch->origin.comment;
    AUTO_FREE char *comment =
        watch->blind ? xformat("%s%s%s", own ? own : "", own ? "; " : "", watch->blind) : NULL;
    watch->origin.comment = comment ? comment : own;
    if (is_risky) {
        watch->began = evidence_begin(watch->agent);
        if (!watch->began)
            return refuse_turn(watch->err);
        outcome = try_change(watch);
        evidence_end(watch->agent);
        return outcome;
    }
    outcome = running_change(watch->agent, &watch->maker, &watch->origin, watch->terms,
                             watch->nothing_new, watch->err);
    if (outcome == DONE && watch->blind)
        tell_kept(watch, NULL);
    return outcome;
}

/* Whether a pending commit or a lock has caused a refusal. An engine's refusal has a path. */
static bool is_in_use(const struct error *err)
{
    return (err->tag == TAG_IN_USE || err->tag == TAG_LOCK_DENIED) && !err->path;
}

enum outcome watch_change(struct agent *agent, const struct change_maker *maker,
                          const struct origin *origin, const struct commit_terms *terms,
                          bool nothing_new, struct error *err)
{
    const int64_t deadline = milliseconds_now() + WATCH_LIMIT_MS;
    for (;;) {
        const unsigned signs = evidence_count_signs(agent);
        if (can_wait(origin) && !evidence_await_turn(agent, deadline))
            return refuse_turn(err);
        CLEANUP(error_clear) struct error error = {0};
        struct watch watch = {agent, *maker, *origin, terms, nothing_new, .err = &error};
        const enum outcome outcome = attempt(&watch);
        watch_scope_clear(&watch.scope);
        free(watch.blind);
        free(watch.harm);
        /* Another watch may begin at the same moment, here or on another member. */
        if (outcome == REFUSED && is_in_use(&error) && can_wait(origin) && !watch.tried &&
            evidence_count_signs(agent) != signs + watch.began)
            continue;
        if (outcome != DONE && err)
            error_move(err, &error);
        return outcome;
    }
}
