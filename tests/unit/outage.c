/*
 * The outage clock, and the sight of a whole group.
 */
#include "agent/readiness/outage.h"
#include "agent/readiness/report_format.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define START 1000
#define NEVER 99

/* Return the second at which a stage is reached. The clock runs only when it has asked to. */
static int64_t second_of(enum outage_stage stage, struct outage_facts facts, bool has_served)
{
    struct outage_clock clock = {.last_good = has_served ? SIGHT_SERVED : 0};
    for (int64_t due = facts.started = START; due;) {
        facts.now = due;
        due = outage_advance(&clock, &facts);
        if (clock.stage >= stage)
            return (facts.now - START) / 1000;
    }
    return NEVER;
}

static void an_outage_is_a_warning_and_then_critical(void **state)
{
    static const struct {
        struct outage_facts facts;
        int64_t warning, critical;
        bool starts;
    } cases[] = {
        {{SIGHT_DOWN}, 7, 10},
        {{SIGHT_DOWN, .planned = true}, 7, 60},
        {{SIGHT_DOWN, .election_ms = 20000}, 27, 30},
        {{SIGHT_DOWN}, 7, 30, .starts = true},
        {{SIGHT_DOWN | SIGHT_DOUBT}, 7, 30},
        {{SIGHT_DOWN | SIGHT_UNABLE, .planned = true}, 0, 0, .starts = true},
        {{SIGHT_DOUBT}, 7, NEVER},
        {{SIGHT_IDLE}, NEVER, NEVER},
        {{0}, NEVER, NEVER},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_int_equal(second_of(OUTAGE_WARNING, cases[i].facts, !cases[i].starts),
                         cases[i].warning);
        assert_int_equal(second_of(OUTAGE_CRITICAL, cases[i].facts, !cases[i].starts),
                         cases[i].critical);
    }
}

static void an_outage_lasts_until_somebody_serves(void **state)
{
    static const struct {
        struct outage_facts facts;
        enum outage_stage stage;
    } steps[] = {
        {{SIGHT_SERVED, .now = 1000}, OUTAGE_NONE},
        {{SIGHT_DOWN, .now = 2000}, OUTAGE_NONE},
        {{0, .now = 9000}, OUTAGE_WARNING},
        {{SIGHT_DOWN, .now = 12000}, OUTAGE_CRITICAL},
        {{SIGHT_DOWN, .planned = true, .now = 13000}, OUTAGE_CRITICAL},
        {{SIGHT_SERVED, .now = 14000}, OUTAGE_NONE},
        {{SIGHT_DOUBT, .now = 15000}, OUTAGE_NONE},
        {{SIGHT_DOWN, .now = 90000}, OUTAGE_WARNING},
        {{SIGHT_SERVED, .now = 100000}, OUTAGE_NONE},
        {{SIGHT_DOWN, .planned = true, .now = 101000}, OUTAGE_NONE},
        {{SIGHT_DOWN, .now = 113000}, OUTAGE_WARNING},
        {{SIGHT_DOWN, .now = 161000}, OUTAGE_CRITICAL},
    };
    struct outage_clock clock = {0};
    for (size_t i = 0; i < COUNT(steps); i++) {
        outage_advance(&clock, &steps[i].facts);
        assert_int_equal(clock.stage, steps[i].stage);
    }
}

static void outages_that_follow_each_other_are_one(void **state)
{
    static const struct {
        int64_t next, warning; /* The first outage lasts from 1000 to 6000. */
    } cases[] = {{6000, 8000}, {7500, 8000}, {10000, 17000}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct outage_spell spell = {0};
        outage_spell_advance(&spell, true, 1000);
        outage_spell_advance(&spell, false, 6000);
        const struct outage_facts facts = {SIGHT_DOUBT, .now = cases[i].next,
                                           .spell_began =
                                               outage_spell_find_start(&spell, cases[i].next)};
        assert_int_equal(outage_advance(&(struct outage_clock){0}, &facts), cases[i].warning);
    }
}

static struct report *report_with(int sight)
{
    return report_new(
        sight < 0 ? json_object()
                  : json_pack("{s{s{si}}}", REPORT_SIGHTS, "cluster-resource", "db", sight));
}

static void a_member_without_its_cluster_asks_the_others(void **state)
{
    enum { STOPPED = SIGHT_DOUBT | SIGHT_UNABLE, RELEASED = -1 };
    static const struct {
        int other;
        unsigned expected, away;
    } cases[] = {
        {SIGHT_SERVED, SIGHT_SERVED},      {SIGHT_DOWN, SIGHT_DOWN}, {STOPPED, SIGHT_DOWN},
        {STOPPED, SIGHT_DOUBT, .away = 1}, {RELEASED, SIGHT_DOUBT},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *own = report_with(STOPPED), *other = report_with(cases[i].other);
        const struct reports reports = {{{"alpha", own}, {"bravo", other}}, 2, cases[i].away};
        assert_int_equal(outage_merge_sights(&reports, SERVICE_RESOURCE, "db"), cases[i].expected);
        report_free(own);
        report_free(other);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_outage_is_a_warning_and_then_critical),
        cmocka_unit_test(an_outage_lasts_until_somebody_serves),
        cmocka_unit_test(outages_that_follow_each_other_are_one),
        cmocka_unit_test(a_member_without_its_cluster_asks_the_others),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
