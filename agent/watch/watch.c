#include "agent/watch/watch.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/event/builder.h"
#include "agent/readiness/evidence.h"
#include "agent/transaction/history_state.h"
#include "agent/watch/verdict.h"
#include "base/log.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

#define LOOK_MS 50

/* How long a change waits for the end of another watch. */
#define TURN_MS 20000

/* How long the members get to answer a question, and to follow a rollback. */
#define ANSWER_MS 5000

/* The members roll the commit back by themselves if this agent hangs. */
#define TRIAL_SECONDS (WATCH_LIMIT_MS / 1000 + 30)

/* One watched change. The first four fields are borrowed. */
struct watch {
    struct agent *agent;
    const struct origin *origin;
    const struct commit_terms *terms; /* NULL for an edit of running. */
    struct error *err;
    struct watch_scope scope;
};

static bool is_asked(const struct watch *watch)
{
    const struct agent *agent = watch->agent;
    if (watch->terms && watch->terms->watch != WATCH_BY_SETTING)
        return watch->terms->watch == WATCH_ALWAYS;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(watch->agent);
    return leaf_flag(lookup_container(agent->schema, running, COMMIT_POLICY), "watch");
}

/* Find the scope of the change. An invalid change has none: its commit reports the error. */
static bool is_risky(struct watch *watch, const struct change_maker *maker)
{
    struct agent *agent = watch->agent;
    CLEANUP(error_clear) struct error err = {0};
    AUTO_SNAPSHOT struct snapshot *base = transactions_newest(agent->transactions);
    AUTO_SNAPSHOT struct snapshot *target = NULL, *valid = NULL;
    return running_make_target(agent, maker, watch->origin, base, &target, &err) == DONE &&
           member_rows_settle(agent->schema, base, &target, &err) == DONE &&
           transaction_validate(agent->schema, base, target, &valid, &err) == DONE &&
           watch_scope_find(agent->schema, base, valid, &watch->scope);
}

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
 * Look until the verdict is final. It is good only if it stays so while all members answer a
 * question. Return WATCH_OPEN if the agent stops.
 */
static enum watch_verdict observe(struct agent *agent, struct watch_trial *trial)
{
    const int64_t began = milliseconds_now();
    int64_t asked = 0;
    for (enum watch_verdict verdict = WATCH_OPEN;; poll(NULL, 0, LOOK_MS)) {
        const int64_t now = milliseconds_now();
        const bool asks = verdict == WATCH_GOOD && !asked;
        json_auto_t *evidence = evidence_take(agent, asks);
        if (!evidence)
            return WATCH_OPEN;
        trial->age_ms = now - began;
        verdict = watch_judge(trial, evidence);
        if (asks || verdict != WATCH_GOOD)
            asked = verdict == WATCH_GOOD ? now : 0;
        const bool answered = json_is_true(json_object_get(evidence, "fresh"));
        if (verdict == WATCH_HARM || (asked && (answered || now - asked >= ANSWER_MS)))
            return verdict;
    }
}

static void notify(const struct watch *watch, const char *outcome, const char *reason)
{
    log_notice(AREA_COMMIT, "the watched commit by %s is %s%s%s", watch->origin->user, outcome,
               reason ? ": " : "", reason ? reason : "");
    struct lyd_node *notice = notice_new(watch->agent, "noria-history", "watched-commit");
    notice_add(notice, "outcome", outcome);
    notice_add(notice, "user", watch->origin->user);
    notice_add(notice, "reason", reason);
    event_emit(watch->agent, notice);
}

static enum outcome roll_back(const struct watch *watch, const struct watch_trial *trial)
{
    const bool follows = json_is_true(json_object_get(trial->before, "pending"));
    const char *path;
    AUTO_FREE char *settings = watch_scope_name_settings(&watch->scope, trial->object, &path);
    AUTO_FREE char *reason = xformat(
        "%s%s The commit had changed: %s.%s", trial->harm, ends_with(trial->harm, ".") ? "" : ".",
        settings, follows ? " The unconfirmed commit before it is rolled back, too." : "");
    CLEANUP(error_clear) struct error failure = {0};
    evidence_tell_harm(watch->agent, reason);
    if (datastore_cancel_commit(watch->agent, watch->origin, NULL, true, &failure) != DONE) {
        notify(watch, "failed", reason);
        return fail(watch->err, TAG_ROLLBACK_FAILED, path,
                    "The commit has made a service worse: %s Its rollback has failed: %s", reason,
                    error_message(&failure));
    }
    json_auto_t *last = await_evidence(watch->agent, "unconfirmed", false);
    notify(watch, "rolled-back", reason);
    refuse(watch->err, TAG_OPERATION_FAILED, path,
           "The commit was rolled back, because it made a service worse: %s%s", reason,
           json_is_true(json_object_get(last, "unconfirmed"))
               ? " Another member is still rolling back."
               : "");
    error_set_app_tag(watch->err, WATCH_HARMFUL);
    return REFUSED;
}

/* A commit that its user wants to confirm stays on trial, and its time begins again. */
static enum outcome keep(const struct watch *watch)
{
    const struct change_maker same = {.make = make_same};
    struct commit_terms terms = watch->terms ? *watch->terms : (struct commit_terms){0};
    struct origin origin = *watch->origin;
    origin.comment = "watched: no service has got worse";
    terms.role = TERMS_END_WATCH;
    const enum outcome outcome =
        running_change(watch->agent, &same, &origin, &terms, true, watch->err);
    if (outcome != DONE)
        datastore_cancel_commit(watch->agent, watch->origin, terms.persist_id, false, NULL);
    notify(watch, outcome == DONE ? "kept" : "failed",
           outcome == DONE ? NULL : "It could not be confirmed.");
    return outcome;
}

static enum outcome try_change(struct watch *watch, const struct change_maker *maker,
                               bool nothing_new)
{
    json_auto_t *before = await_evidence(watch->agent, "fresh", true);
    struct watch_trial trial = {.scope = &watch->scope, .before = before};
    struct commit_terms terms = watch->terms ? *watch->terms : (struct commit_terms){0};
    terms.role = watch->terms ? TERMS_WATCHED_COMMIT : TERMS_WATCHED_EDIT;
    terms.confirmed = true;
    terms.timeout = TRIAL_SECONDS;
    terms.persist = NULL;
    enum outcome outcome =
        running_change(watch->agent, maker, watch->origin, &terms, nothing_new, watch->err);
    if (outcome != DONE)
        return outcome;
    const enum watch_verdict verdict = observe(watch->agent, &trial);
    if (verdict == WATCH_OPEN)
        return fail(watch->err, TAG_RESOURCE_DENIED, NULL,
                    "The agent is stopping, so the commit is rolled back.");
    outcome = verdict == WATCH_GOOD ? keep(watch) : roll_back(watch, &trial);
    free(trial.object);
    free(trial.harm);
    return outcome;
}

/* Wait for the end of another watch, and begin one if `begins`. Return false at the timeout. */
static bool await_turn(struct agent *agent, bool begins)
{
    const int64_t deadline = milliseconds_now() + TURN_MS;
    while (begins ? !evidence_begin(agent) : evidence_is_wanted(agent)) {
        if (milliseconds_now() >= deadline)
            return false;
        poll(NULL, 0, LOOK_MS);
    }
    return true;
}

enum outcome watch_change(struct agent *agent, const struct change_maker *maker,
                          const struct origin *origin, const struct commit_terms *terms,
                          bool nothing_new, struct error *err)
{
    struct watch watch = {.agent = agent, .origin = origin, .terms = terms, .err = err};
    /* An SNMP manager waits only a second for its reply. */
    if (same_string(origin->protocol, "snmp"))
        return running_change(agent, maker, origin, terms, nothing_new, err);
    const bool is_free = await_turn(agent, false);
    enum outcome outcome;
    if (is_free && (!is_asked(&watch) || !is_risky(&watch, maker))) {
        outcome = running_change(agent, maker, origin, terms, nothing_new, err);
    } else if (is_free && await_turn(agent, true)) {
        outcome = try_change(&watch, maker, nothing_new);
        evidence_end(agent);
    } else {
        outcome =
            refuse(err, TAG_IN_USE, NULL, "The agent still watches another commit: try again.");
    }
    watch_scope_clear(&watch.scope);
    return outcome;
}
