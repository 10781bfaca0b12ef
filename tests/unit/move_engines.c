/*
 * What a planned move decides when it has to ask the engine whether this node would fail, too.
 *
 * alpha is in maintenance, and a script with a weight fails there. That only lowers its priority:
 * alpha would become master alone, but would not displace another master.
 */
#include "tests/unit/given.h"

#include "agent/readiness/internal.h"
#include "tests/unit/given_report.h"

#include <cmocka.h>

#define NOW_MS 1000000

static bool would_fail(void *arg, const char *name, bool is_served)
{
    return is_served;
}

/* The election's time is over. `arg` is what bravo says. */
static struct answer watch(void *arg, const struct move_query *query, struct text *what)
{
    const struct says *bravo = arg;
    return bravo->serves ? (struct answer){0}
                         : (struct answer){ANSWER_STARTING, VACANT_SERVICE, NOW_MS};
}

static enum decision_step decide(struct says bravo)
{
    struct agent agent = {.schema = schema, .running = given_snapshot(NULL, SERVERS END)};
    struct moved_service service = {SERVICE_INSTANCE, "s0", .served = true, .guarded = true};
    struct report *own = write_report(SERVICE_INSTANCE, false,
                                      &(struct member){.duty = DUTY_MAINTENANCE}),
                  *peer = write_report(SERVICE_INSTANCE, false, &(struct member){bravo});
    struct services services = {.agent = &agent,
                                .own = own,
                                .reports = {{{"alpha", own}, {"bravo", peer}}, 2},
                                .moves = {.services = &service,
                                          .count = 1,
                                          .engines[SERVICE_INSTANCE] = {.arg = &bravo,
                                                                        .watch = watch,
                                                                        .would_fail = would_fail}}};
    CLEANUP(pool_clear) struct pool pool = {0};
    const struct move_facts facts = move_gather_facts(&services, NOW_MS, &pool);
    CLEANUP(move_progress_clear) struct move_progress progress = move_progress_step(&facts);
    report_free(own);
    report_free(peer);
    snapshot_unref(agent.running);
    return progress.step;
}

static void a_lowered_priority_is_better_than_no_master(void **state)
{
    assert_int_equal(decide((struct says){0}), DECISION_GO_BACK);
}

static void a_lowered_priority_does_not_displace_a_broken_master(void **state)
{
    assert_int_equal(decide((struct says){.serves = true, .readiness = READINESS_NOT}),
                     DECISION_WAIT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lowered_priority_is_better_than_no_master),
        cmocka_unit_test(a_lowered_priority_does_not_displace_a_broken_master)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
