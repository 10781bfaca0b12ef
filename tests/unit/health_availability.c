/*
 * How long services were available in windows of time.
 */
#include "backends/health/model/availability.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define SECOND UINT64_C(1000)
#define MINUTE (60 * SECOND)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)
#define BEGIN (1000 * DAY)

static struct availability_pauses pauses;

static void assert_share(const struct availability *availability, enum availability_window window,
                         uint64_t now, double share)
{
    assert_true(fabs(availability_share(availability, &pauses, window, now) - share) < 1e-6);
}

static void what_was_never_out_is_available(void **state)
{
    struct availability availability = {.since = BEGIN, .at = BEGIN};
    for (int window = 0; window < AVAILABILITY_WINDOWS; window++) {
        assert_share(&availability, (enum availability_window)window, BEGIN, 1);
        assert_share(&availability, (enum availability_window)window, BEGIN + 90 * DAY, 1);
    }
}

static void an_outage_counts_while_it_lasts_and_is_forgotten(void **state)
{
    struct availability availability = {.since = BEGIN, .at = BEGIN};
    availability_note(&availability, BEGIN + 100 * MINUTE, true);
    assert_share(&availability, AVAILABILITY_DAY, BEGIN + 200 * MINUTE, 0.5);
    availability_note(&availability, BEGIN + 130 * MINUTE, false);
    assert_share(&availability, AVAILABILITY_HOUR, BEGIN + 131 * MINUTE, 1 - 30.0 / 59);
    assert_share(&availability, AVAILABILITY_DAY, BEGIN + 300 * MINUTE, 0.9);
    assert_share(&availability, AVAILABILITY_HOUR, BEGIN + 300 * MINUTE, 1);
    assert_share(&availability, AVAILABILITY_MONTH, BEGIN + 10 * DAY, 1 - 30.0 / (10 * 24 * 60));
    assert_share(&availability, AVAILABILITY_MONTH, BEGIN + 31 * DAY, 1);
}

/* Random outages, held against the sum of their minutes. */
static void many_outages_add_up(void **state)
{
    struct availability availability = {.since = BEGIN, .at = BEGIN};
    uint64_t now = BEGIN, out = 0;
    srandom(3);
    while (now < BEGIN + 20 * HOUR) {
        uint64_t up = (uint64_t)(random() % 1000) * SECOND,
                 down = (uint64_t)(random() % 99) * SECOND;
        availability_note(&availability, now += up, true);
        availability_note(&availability, now += down, false);
        out += down;
    }
    assert_share(&availability, AVAILABILITY_DAY, now, 1 - (double)out / (double)(now - BEGIN));
    assert_share(&availability, AVAILABILITY_MONTH, now, 1 - (double)out / (double)(now - BEGIN));
}

static void what_nobody_saw_does_not_count(void **state)
{
    struct availability availability;
    availability_pause(&pauses, BEGIN + 2 * HOUR, BEGIN + 6 * HOUR);
    availability_begin(&availability, &pauses, BEGIN, true);
    availability_note(&availability, BEGIN + 7 * HOUR, false);
    assert_share(&availability, AVAILABILITY_DAY, BEGIN + 8 * HOUR, 0.25);
    availability_begin(&availability, &pauses, BEGIN + 7 * HOUR, true);
    availability_note(&availability, BEGIN + 8 * HOUR, false);
    assert_share(&availability, AVAILABILITY_DAY, BEGIN + 9 * HOUR, 0.5);
    for (uint64_t i = 0; i < UINT64_C(2) * AVAILABILITY_PAUSES; i++)
        availability_pause(&pauses, BEGIN + (9 + i) * HOUR, BEGIN + (9 + i) * HOUR + 30 * MINUTE);
    assert_int_equal(pauses.count, AVAILABILITY_PAUSES);
    assert_share(&availability, AVAILABILITY_HOUR, BEGIN + 50 * HOUR, 1);
    pauses.count = 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_was_never_out_is_available),
        cmocka_unit_test(an_outage_counts_while_it_lasts_and_is_forgotten),
        cmocka_unit_test(many_outages_add_up),
        cmocka_unit_test(what_nobody_saw_does_not_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
