/*
 * What the watch decides from the evidence before and after a commit, and when.
 */
#include "agent/watch/verdict.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include "agent/readiness/report_format.h"

#include <cmocka.h>

#define WEB "/noria-vrrp:vrrp/instance[name='web']"
#define OLD "/noria-vrrp:vrrp/instance[name='old']" /* The commit has renamed it to web. */
#define NEW "/noria-vrrp:vrrp/instance[name='new']" /* The commit has created it. */
#define SHOP "/noria-virtual-server:virtual-servers/virtual-server[name='shop']" /* Unchanged. */
#define BLOG "/noria-virtual-server:virtual-servers/virtual-server[name='blog']" /* Changed. */
#define MAIL "/noria-vrrp:vrrp/instance[name='mail']"                            /* Unchanged. */
#define DB "/noria-cluster:cluster/status/resource[name='db']"

#define EFFECT_S 5
#define LIMIT_S (WATCH_LIMIT_MS / 1000)

#define FINDING(WEIGHT, OBJECT, CAUSE, END) {WEIGHT, OBJECT, CAUSE, END}
#define FAULT(OBJECT, CAUSE) FINDING(EVIDENCE_FAULT, OBJECT, CAUSE, END_UNKNOWN)
#define PARTIAL(OBJECT, CAUSE) FINDING(EVIDENCE_PARTIAL, OBJECT, CAUSE, END_UNKNOWN)
#define ADVISORY FINDING(EVIDENCE_ADVISORY, WEB, "script", END_UNKNOWN)
#define UNCHECKED(OBJECT) FINDING(EVIDENCE_AWAITED, OBJECT, "checks", END_BY_ENGINE)
#define AWAITED UNCHECKED(WEB)
#define PENDING FINDING(EVIDENCE_PENDING, WEB, "learning", END_UNKNOWN)
#define START FINDING(EVIDENCE_PENDING, DB, "start", END_OF_START)

/* The evidence of a pair. {0} is a healthy one, where one member serves WEB, MAIL and DB. */
struct world {
    struct evidence_finding alpha[2], bravo; /* The text is also the cause. */
    enum { PRESENT, ABSENT, IN_MAINTENANCE, SILENT, UNASKED } presence; /* of bravo */
    int more_masters, more_databases;
};

static const struct {
    const char *name;
    enum decision_step step;
    int64_t second;   /* when the decision falls */
    const char *text; /* a part of the harm or of what was not seen, or NULL for no text */
    struct world now, before;
    int64_t turn_s; /* If not 0, `later` holds from this second. */
    struct world later;
} cases[] = {
    {"nothing happens", DECISION_DONE, EFFECT_S},
    {"a new fault", DECISION_GO_BACK, 1, "on alpha: down", {{FAULT(WEB, "down")}}},
    {"a new fault of the standby", DECISION_GO_BACK, 1, "on bravo", {.bravo = FAULT(WEB, "down")}},
    {"a restart", DECISION_DONE, EFFECT_S, NULL, {.bravo = FAULT(WEB, "down")}, .turn_s = 1},
    {"a fault of a new service", DECISION_DONE, EFFECT_S, NULL, {{FAULT(NEW, "down")}}},
    {"two masters", DECISION_GO_BACK, 1, "two masters", {.more_masters = 1}},
    {"two masters for a moment", DECISION_DONE, EFFECT_S, NULL, {.more_masters = 1}, .turn_s = 1},
    {"two masters from before",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {.more_masters = 1},
     {.more_masters = 1}},
    {"no master", DECISION_GO_BACK, 10, "No node serves the VRRP", {.more_masters = -1}},
    {"an election", DECISION_DONE, 8, NULL, {.more_masters = -1}, .turn_s = 8},
    {"no master before", DECISION_DONE, EFFECT_S, NULL, {.more_masters = -1}, {.more_masters = -1}},
    {"a repair of what served nobody",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{FAULT(WEB, "other")}},
     {{FAULT(WEB, "down")}}},
    {"a slip beside a lost quorum",
     DECISION_GO_BACK,
     0,
     "check",
     {{PARTIAL(WEB, "quorum"), PARTIAL(WEB, "check")}},
     {{PARTIAL(WEB, "quorum")}}},
    {"a report of a lost quorum that lags",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{FAULT(WEB, "quorum")}},
     {{PARTIAL(WEB, "quorum")}}},
    {"the dead servers of the last commit's new service",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{FAULT(SHOP, "quorum")}},
     {{PARTIAL(SHOP, "check")}}},
    {"a new fault of an unchanged service",
     DECISION_GO_BACK,
     0,
     "quorum",
     {{FAULT(SHOP, "quorum")}}},
    {"an older fault under a new name",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{PARTIAL(WEB, "quorum")}},
     {{PARTIAL(OLD, "quorum")}}},
    {"a script that fails on the standby", DECISION_DONE, EFFECT_S, NULL, {.bravo = ADVISORY}},
    {"a script that fails on both", DECISION_GO_BACK, 0, "script", {{ADVISORY}, ADVISORY}},
    {"a script that fails while a member returns",
     DECISION_GO_BACK,
     0,
     "script",
     {{ADVISORY}},
     {.presence = ABSENT}},
    {"the repair of a script",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{FAULT(WEB, "fault")}},
     {{ADVISORY}},
     .turn_s = 2},
    {"a slip beside a failed script",
     DECISION_GO_BACK,
     EFFECT_S,
     "fault",
     {{FAULT(WEB, "fault")}},
     {{ADVISORY}}},
    {"a check that fails after 100 s",
     DECISION_GO_BACK,
     100,
     "check",
     {{AWAITED}},
     {{AWAITED}},
     100,
     {{PARTIAL(WEB, "check")}}},
    {"a check without an end", DECISION_DONE, LIMIT_S, "checks", {{AWAITED}}},
    {"a wait that no setting ends", DECISION_DONE, 30, "learning", {{PENDING}}},
    {"a start of 95 s", DECISION_DONE, 95, NULL, {{START}, .more_databases = -1}, .turn_s = 95},
    {"a fault during a start",
     DECISION_DONE,
     95,
     NULL,
     {{START, FAULT(WEB, "script")}},
     .turn_s = 95},
    {"a start that fails",
     DECISION_GO_BACK,
     95,
     "failed",
     {{START}, .more_databases = -1},
     .turn_s = 95,
     .later = {{FAULT(DB, "failed")}}},
    {"the retry of a failed start", DECISION_GO_BACK, 0, "failed", {{START, FAULT(DB, "failed")}}},
    {"a failed resource while another one starts",
     DECISION_GO_BACK,
     0,
     "failed",
     {{FINDING(EVIDENCE_PENDING, WEB, "start", END_OF_START),
       FAULT(DB, "cluster-resource-failed")}}},
    {"a resource that stays stopped",
     DECISION_GO_BACK,
     40,
     "No node serves the cluster",
     {{START}, .more_databases = -1},
     .turn_s = 10,
     .later = {.more_databases = -1}},
    {"a resource that did not run",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{FAULT(DB, "failed")}},
     {.more_databases = -1}},
    {"a member that leaves", DECISION_GO_BACK, 0, "bravo has left", {.presence = ABSENT}},
    {"a maintenance that begins", DECISION_DONE, EFFECT_S, NULL, {.presence = IN_MAINTENANCE}},
    {"a member without findings",
     DECISION_DONE,
     EFFECT_S,
     "bravo has not reported",
     {.presence = SILENT}},
    {"a member that has not heard of the watch",
     DECISION_DONE,
     EFFECT_S,
     "bravo has not reported",
     {.presence = UNASKED}},
    {"a fault of a member that sent no baseline",
     DECISION_DONE,
     EFFECT_S,
     "bravo has not reported",
     {.bravo = FAULT(WEB, "down")},
     {.presence = SILENT}},
    {"a fault of a member whose maintenance ends",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {.bravo = FAULT(WEB, "down")},
     {.presence = IN_MAINTENANCE}},
    {"a script that fails beside a silent member",
     DECISION_DONE,
     EFFECT_S,
     "bravo has not reported",
     {{ADVISORY}, .presence = SILENT}},
    {"a script that fails on the only member in service",
     DECISION_GO_BACK,
     0,
     "script",
     {{ADVISORY}, .presence = IN_MAINTENANCE},
     {.presence = IN_MAINTENANCE}},
    {"a slow first check beside a failed script",
     DECISION_DONE,
     20,
     NULL,
     {{AWAITED}},
     {{ADVISORY}},
     .turn_s = 20},
    {"an unchanged instance still awaits its first check",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{UNCHECKED(MAIL)}},
     {{UNCHECKED(MAIL)}}},
    {"the first check of an unchanged virtual server fails",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {{FAULT(SHOP, "quorum")}},
     {{UNCHECKED(SHOP)}}},
    {"the first check of a changed virtual server fails",
     DECISION_GO_BACK,
     0,
     "quorum",
     {{FAULT(BLOG, "quorum")}},
     {{UNCHECKED(BLOG)}}},
    {"an unchanged instance fails that served before its first check",
     DECISION_GO_BACK,
     1,
     "down",
     {{FAULT(MAIL, "down")}},
     {{UNCHECKED(MAIL)}}},
    {"the restart of a resource that had a fault before",
     DECISION_DONE,
     20,
     NULL,
     {{START, FAULT(DB, "failed")}},
     {{PARTIAL(DB, "degraded")}},
     .turn_s = 20},
    {"a clone fails on one node while another service starts",
     DECISION_DONE,
     20,
     NULL,
     {{FINDING(EVIDENCE_PENDING, WEB, "start", END_OF_START),
       PARTIAL(DB, "cluster-resource-failed")}},
     .turn_s = 20},
    {"a resource that now runs on both members",
     DECISION_DONE,
     EFFECT_S,
     NULL,
     {.more_databases = 1}},
};

static struct report *write_report(const struct evidence_finding *findings, size_t count,
                                   enum duty duty)
{
    json_t *all = json_object();
    for (size_t i = 0; i < count && findings[i].object; i++)
        evidence_add(all, findings[i].text, findings[i]);
    return report_new(json_pack("{si so}", "duty", (int)duty, REPORT_EVIDENCE, all));
}

/* @param instance The path that the instance has at that time. */
static struct evidence *write_evidence(const struct world *world, const char *instance)
{
    const enum duty duty = world->presence == IN_MAINTENANCE ? DUTY_MAINTENANCE : DUTY_IN_SERVICE;
    const bool reports = world->presence != ABSENT && world->presence != SILENT;
    struct report *bravo = world->presence == UNASKED ? report_new(json_object())
                           : reports                  ? write_report(&world->bravo, 1, duty)
                                                      : NULL;
    struct evidence *evidence = xcalloc(1, sizeof(*evidence));
    evidence->reports = (struct reports){
        {{"alpha", write_report(world->alpha, COUNT(world->alpha), DUTY_IN_SERVICE)},
         {"bravo", bravo}},
        world->presence == ABSENT ? 1 : 2};
    ARRAY_APPEND(evidence->services, evidence->service_count, evidence->service_room,
                 {DB, SERVICE_RESOURCE, "db", 1 + world->more_databases, SERVICE_IDLE_MS});
    ARRAY_APPEND(evidence->services, evidence->service_count, evidence->service_room,
                 {MAIL, SERVICE_INSTANCE, "mail", 1, 10000});
    ARRAY_APPEND(evidence->services, evidence->service_count, evidence->service_room,
                 {instance, SERVICE_INSTANCE, "web", 1 + world->more_masters, 10000});
    return evidence;
}

static void each_course_has_its_decision(void **state)
{
    CLEANUP(watch_scope_clear)
    struct watch_scope scope = {.changed = json_pack("{s[] s[]}", WEB, BLOG),
                                .exempt = json_pack("{sb}", NEW, true),
                                .renamed = json_pack("{ss}", OLD, WEB),
                                .effect_ms = EFFECT_S * INT64_C(1000)};
    for (size_t i = 0; i < COUNT(cases); i++) {
        CLEANUP(watch_trial_clear)
        struct watch_trial trial = watch_trial_begin(&scope, write_evidence(&cases[i].before, OLD));
        enum decision_step step = DECISION_WAIT;
        int64_t second = -1;
        while (step == DECISION_WAIT && second++ < LIMIT_S) {
            const bool has_turned = cases[i].turn_s && second >= cases[i].turn_s;
            AUTO_EVIDENCE struct evidence *now =
                write_evidence(has_turned ? &cases[i].later : &cases[i].now, WEB);
            step = watch_judge(&trial, now, second * 1000);
        }
        print_message("%s\n", cases[i].name);
        assert_int_equal(step, cases[i].step);
        assert_int_equal(second, cases[i].second);
        assert_true(cases[i].text ? trial.text && strstr(trial.text, cases[i].text) : !trial.text);
    }
}

static void a_rollback_has_taken_effect_when_no_fault_is_worse(void **state)
{
    static const struct {
        bool has_recovered;
        struct world now, before;
    } rows[] = {
        {true, {{AWAITED, START}}},
        {false, {.bravo = ADVISORY}},
        {true, {{FAULT(WEB, "down")}}, {{FAULT(WEB, "other")}}},
        {false, {{FAULT(WEB, "down")}}, {{ADVISORY}}},
        {true, {.bravo = ADVISORY}, {.presence = IN_MAINTENANCE}},
        {true, {.presence = ABSENT}},
        {true, {.presence = SILENT}},
        {true, {.bravo = FAULT(WEB, "down"), .presence = IN_MAINTENANCE}},
        {true, {.bravo = ADVISORY}, {.presence = ABSENT}},
        {true, {{FAULT(NEW, "down")}}},
    };
    CLEANUP(watch_scope_clear) struct watch_scope scope = {.exempt = json_pack("{sb}", NEW, true)};
    for (size_t i = 0; i < COUNT(rows); i++) {
        CLEANUP(watch_trial_clear)
        struct watch_trial trial = {&scope, .before = write_evidence(&rows[i].before, WEB)};
        AUTO_EVIDENCE struct evidence *now = write_evidence(&rows[i].now, WEB);
        assert_int_equal(watch_has_recovered(&trial, now), rows[i].has_recovered);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_course_has_its_decision),
        cmocka_unit_test(a_rollback_has_taken_effect_when_no_fault_is_worse)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
