/*
 * The two laws of a planned move.
 */
#include "agent/readiness/service_evidence.h"

#include <setjmp.h>
#include <stdarg.h>

#include "base/array.h"

#include <cmocka.h>

#define NOW 100
#define SOON (NOW + 1)

/* Sets of virtual servers. */
#define SET(...)                                                                                   \
    {FAULTS_SOME, (const char *const[]){__VA_ARGS__}, COUNT(((const char *const[]){__VA_ARGS__}))}
#define WEB SET("web")
#define MAIL SET("mail")
#define MINOR SET("minor")
#define MINOR_AND_WEB SET("minor", "web")

#define WORKS {ANSWER_WORKS}
#define FAILS(...) {ANSWER_FAILED, __VA_ARGS__}
#define BROKEN FAILS({FAULTS_WHOLE})
#define ABSENT FAILS({FAULTS_VACANT})
#define STARTS(DEADLINE) {ANSWER_STARTING, {FAULTS_WHOLE}, DEADLINE}
#define UNHEARD(DEADLINE) {ANSWER_STARTING, {FAULTS_VACANT}, DEADLINE}
#define STOPPED(DEADLINE) {ANSWER_STOPPED, {FAULTS_VACANT}, DEADLINE}
#define UNKNOWN(DEADLINE) {ANSWER_UNKNOWN, {FAULTS_VACANT}, DEADLINE}

static void a_move_is_done_on_evidence_and_goes_back_if_that_helps(void **state)
{
    const struct {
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
         {{FAILS(MINOR), FAILS(MINOR_AND_WEB), FAILS(MINOR)}}},
        {"it was broken, and starts", DECISION_DONE, false, {{BROKEN, STARTS(SOON), BROKEN}}},
        {"it was broken, and is vacant", DECISION_GO_BACK, true, {{BROKEN, UNHEARD(NOW), BROKEN}}},
        {"a forced move", DECISION_DONE, false, {{ABSENT, UNHEARD(NOW), WORKS}}},

        {"a shared minor fault", DECISION_DONE, true, {{WORKS, FAILS(MINOR), FAILS(MINOR)}}},
        {"a shared and an own fault",
         DECISION_GO_BACK,
         true,
         {{WORKS, FAILS(MINOR_AND_WEB), FAILS(MINOR)}}},
        {"the old member lacks more",
         DECISION_DONE,
         true,
         {{WORKS, FAILS(MINOR), FAILS(MINOR_AND_WEB)}}},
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_move_is_done_on_evidence_and_goes_back_if_that_helps),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
