/*
 * The two laws of a planned move, and the answers that the members' reports give.
 */
#include "agent/readiness/service_evidence.h"

#include <setjmp.h>
#include <stdarg.h>

#include "agent/readiness/report.h"

#include <cmocka.h>

#define NOW 100
#define SOON (NOW + 1)

/* Three virtual servers. */
enum { WEB = 1, MAIL = 2, MINOR = 4 };

#define WORKS {ANSWER_WORKS}
#define FAILS(FAULTS) {ANSWER_FAILED, FAULTS}
#define BROKEN FAILS(FAULTS_WHOLE)
#define ABSENT FAILS(FAULTS_VACANT)
#define STARTS(DEADLINE) {ANSWER_STARTING, FAULTS_WHOLE, DEADLINE}
#define UNHEARD(DEADLINE) {ANSWER_STARTING, FAULTS_VACANT, DEADLINE}
#define STOPPED(DEADLINE) {ANSWER_STOPPED, FAULTS_VACANT, DEADLINE}
#define UNKNOWN(DEADLINE) {ANSWER_UNKNOWN, FAULTS_VACANT, DEADLINE}

static void a_move_is_done_on_evidence_and_goes_back_if_that_helps(void **state)
{
    static const struct {
        const char *name;
        enum decision_step step;
        bool said;                           /* The user hears of the first service. */
        struct service_evidence services[2]; /* before, now, and after an undo */
    } cases[] = {
        {"all works", DECISION_DONE, false, {{WORKS, WORKS, WORKS}}},
        {"it works, and no longer would here", DECISION_DONE, false, {{WORKS, WORKS, BROKEN}}},
        {"an election", DECISION_WAIT, true, {{WORKS, UNHEARD(SOON), WORKS}}},
        {"a blocked port", DECISION_GO_BACK, true, {{WORKS, UNHEARD(NOW), WORKS}}},
        {"a slow start", DECISION_WAIT, true, {{WORKS, STARTS(ENGINE_DECIDES), WORKS}}},
        {"a check within its time", DECISION_WAIT, true, {{WORKS, STARTS(SOON), WORKS}}},
        {"a check that never passes", DECISION_GO_BACK, true, {{WORKS, STARTS(NOW), WORKS}}},
        {"a failed start", DECISION_GO_BACK, true, {{WORKS, BROKEN, WORKS}}},
        {"nothing runs yet", DECISION_WAIT, true, {{WORKS, STOPPED(SOON), WORKS}}},
        {"nothing runs", DECISION_GO_BACK, true, {{WORKS, STOPPED(NOW), WORKS}}},
        {"an agent restarts", DECISION_WAIT, true, {{WORKS, UNKNOWN(SOON), WORKS}}},
        {"no agent tells", DECISION_DONE, true, {{WORKS, UNKNOWN(NOW), WORKS}}},

        {"an old fault", DECISION_DONE, false, {{FAILS(MINOR), FAILS(MINOR), WORKS}}},
        {"an old and a new fault",
         DECISION_GO_BACK,
         true,
         {{FAILS(MINOR), FAILS(MINOR | WEB), FAILS(MINOR)}}},
        {"it was broken, and starts", DECISION_DONE, false, {{BROKEN, STARTS(SOON), BROKEN}}},
        {"it was broken, and is vacant", DECISION_GO_BACK, true, {{BROKEN, UNHEARD(NOW), BROKEN}}},
        {"a forced move", DECISION_DONE, false, {{ABSENT, UNHEARD(NOW), WORKS}}},

        {"a shared minor fault", DECISION_DONE, true, {{WORKS, FAILS(MINOR), FAILS(MINOR)}}},
        {"a shared and an own fault",
         DECISION_GO_BACK,
         true,
         {{WORKS, FAILS(MINOR | WEB), FAILS(MINOR)}}},
        {"the old member lacks more",
         DECISION_DONE,
         true,
         {{WORKS, FAILS(MINOR), FAILS(MINOR | WEB)}}},
        {"each has another fault", DECISION_WAIT, true, {{WORKS, FAILS(WEB), FAILS(MAIL)}}},
        {"both are broken", DECISION_WAIT, true, {{WORKS, BROKEN, BROKEN}}},
        {"a dead taker, and a broken giver", DECISION_WAIT, true, {{WORKS, UNHEARD(NOW), BROKEN}}},
        {"a dead taker, and a minor fault",
         DECISION_GO_BACK,
         true,
         {{WORKS, UNHEARD(NOW), FAILS(MINOR)}}},
        {"nobody to go back to", DECISION_WAIT, true, {{WORKS, FAILS(WEB), ABSENT}}},

        {"one of two still starts", DECISION_WAIT, false, {{WORKS}, {WORKS, STARTS(SOON), WORKS}}},
        {"a check waits for a database",
         DECISION_WAIT,
         true,
         {{WORKS, BROKEN, WORKS}, {WORKS, STARTS(ENGINE_DECIDES), WORKS}}},
        {"that start is late",
         DECISION_GO_BACK,
         true,
         {{WORKS, BROKEN, WORKS}, {WORKS, STARTS(NOW), BROKEN}}},
        {"only a start excuses a failure",
         DECISION_GO_BACK,
         true,
         {{WORKS, BROKEN, WORKS}, {WORKS, UNKNOWN(SOON), WORKS}}},
        {"no start brings a master",
         DECISION_GO_BACK,
         true,
         {{WORKS, UNHEARD(NOW), WORKS}, {WORKS, STARTS(ENGINE_DECIDES), WORKS}}},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct decision decision = service_evidence_decide(cases[i].services, 2, NOW);
        if (decision.step != cases[i].step || !decision.cause != (decision.step == DECISION_DONE) ||
            service_evidence_is_open(cases[i].services) != cases[i].said)
            fail_msg("%s: step %d", cases[i].name, (int)decision.step);
    }
}

/* Make a report of the service "s". A section is the JSON of that service's entry, or NULL. */
static json_t *make_report(enum service_kind kind, const char *const entries[5])
{
    static const char *const parts[] = {REPORT_FITNESS, REPORT_BINDING, REPORT_OUTAGES,
                                        REPORT_STARTS, REPORT_FAILING};
    json_t *report = json_object();
    for (size_t i = 0; i < COUNT(parts); i++)
        if (entries[i])
            json_object_set_new(report, parts[i],
                                json_pack("{s{so*}}", service_keys[kind], "s",
                                          json_loads(entries[i], JSON_DECODE_ANY, NULL)));
    return report;
}

#define DOWN(BITS, BESIDE) "[2, \"\", [1, " #BITS ", false, " #BESIDE "], [1, " #BITS ", false, 0]]"
#define TEXT "\"why\""
#define START(BITS) ("[\"why\", " #BITS "]")
#define NONE "" /* The section exists, but lacks the service. */

static void a_report_tells_a_start_from_a_failure(void **state)
{
    static const struct {
        const char *name;
        enum service_kind kind;
        const char *entries[5]; /* fitness, binding, outages, starts, failing */
        struct answer answer;   /* MINOR is excused. */
    } cases[] = {
        {"ready", SERVICE_VOLUME, {"[0]"}, WORKS},
        {"setting up", SERVICE_VOLUME, {"[1]", NULL, TEXT, START(1)}, STARTS(ENGINE_DECIDES)},
        {"no result yet", SERVICE_VOLUME, {"[0]", NULL, NULL, START(1)}, {ANSWER_STARTING, WEB}},
        {"past its start-period",
         SERVICE_VOLUME,
         {"[0]", NULL, TEXT, START(1), "1"},
         {ANSWER_STARTING, WEB}},
        {"fails after it has passed", SERVICE_VOLUME, {"[0]", NULL, TEXT, NONE, "1"}, FAILS(WEB)},
        {"an excused check", SERVICE_VOLUME, {"[0]", NULL, TEXT, START(4), "4"}, WORKS},
        {"that, and another start",
         SERVICE_VOLUME,
         {"[0]", NULL, TEXT, START(5), "4"},
         {ANSWER_STARTING, WEB | MINOR}},
        {"perhaps that check, from 0.5.0", SERVICE_VOLUME, {"[0]", NULL, TEXT}, WORKS},
        {"does not start", SERVICE_VOLUME, {"[2]", NULL, TEXT, START(1)}, BROKEN},
        {"an excused virtual server", SERVICE_INSTANCE, {DOWN(4, 0), NULL, TEXT}, WORKS},
        {"that, and a lost address", SERVICE_INSTANCE, {DOWN(4, 3), NULL, TEXT}, BROKEN},
        {"that, and a first check",
         SERVICE_INSTANCE,
         {"[2, \"\", [1, 4, false], [2, 5, false]]"},
         STARTS(ENGINE_DECIDES)},
        {"another virtual server", SERVICE_INSTANCE, {DOWN(1, 0)}, {ANSWER_STARTING, WEB}},
        {"a weighted script", SERVICE_INSTANCE, {"[2]", "0"}, STARTS(0)},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        json_auto_t *report = make_report(cases[i].kind, cases[i].entries);
        const struct answer answer = report_answer(report, cases[i].kind, "s", MINOR);
        if (answer.state != cases[i].answer.state || answer.faults != cases[i].answer.faults ||
            answer.deadline != cases[i].answer.deadline)
            fail_msg("%s: state %d", cases[i].name, (int)answer.state);
    }
    json_auto_t *old = make_report(SERVICE_VOLUME, (const char *[5]){"[0]", NULL, TEXT});
    assert_int_equal(report_answer(old, SERVICE_VOLUME, "s", 0).state, ANSWER_STARTING);
}

static void a_standby_is_judged_by_the_faults_that_it_would_keep(void **state)
{
    static const struct {
        const char *name;
        const char *entries[5];
        bool shared;
        uint64_t spare, faults;
    } cases[] = {
        {"ready", {"[0]"}},
        {"not ready yet", {"[1]"}},
        {"broken", {"[2]"}, .faults = FAULTS_WHOLE},
        {"its service rests", {"[2]", "0"}},
        {"the master's script fails, too", {"[2]", "0"}, true, .faults = FAULTS_WHOLE},
        {"a virtual server is down", {DOWN(4, 0)}, .faults = MINOR},
        {"that, and its service rests", {DOWN(4, 1)}, .faults = MINOR},
        {"that, and it is broken", {DOWN(4, 3)}, .faults = FAULTS_WHOLE},
        {"it drains its own proxy", {DOWN(5, 0)}, .spare = WEB, .faults = MINOR},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        json_auto_t *report = make_report(SERVICE_INSTANCE, cases[i].entries);
        if (report_prospect(report, SERVICE_INSTANCE, "s", cases[i].shared, cases[i].spare) !=
            cases[i].faults)
            fail_msg("%s", cases[i].name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_move_is_done_on_evidence_and_goes_back_if_that_helps),
        cmocka_unit_test(a_report_tells_a_start_from_a_failure),
        cmocka_unit_test(a_standby_is_judged_by_the_faults_that_it_would_keep),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
