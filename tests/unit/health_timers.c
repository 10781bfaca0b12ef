/*
 * Timers of checks.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include "backends/health/io/timers.h"

#include <cmocka.h>

#define TIMERS 500
#define CHANGES 5000

struct one {
    struct health_timer timer; /* first */
    uint64_t due;              /* 0: it is not set */
};

static struct one ones[TIMERS];
static uint64_t last; /* When the one was due that ran last. */
static size_t ran;

static void on_due(struct health_timer *timer)
{
    struct one *one = (struct one *)timer;
    assert_int_not_equal(one->due, 0);
    assert_true(one->due >= last);
    last = one->due;
    one->due = 0;
    ran++;
}

static void nothing_before(void *arg)
{
}

/* However often each is set, set anew and unset. */
static void timers_run_in_the_order_in_which_they_are_due(void **state)
{
    uv_loop_t loop;
    uint64_t now = uv_hrtime();
    size_t set = 0;
    assert_int_equal(uv_loop_init(&loop), 0);
    struct health_timers *timers = health_timers_new(&loop, nothing_before, NULL);
    assert_non_null(timers);
    for (size_t i = 0; i < TIMERS; i++)
        ones[i].timer.run = on_due;
    srand(1);
    for (size_t i = 0; i < CHANGES; i++) {
        struct one *one = &ones[rand() % TIMERS];
        one->due = rand() % 4 ? now - (uint64_t)(rand() % 1000000) : 0;
        if (one->due)
            health_timer_set(timers, &one->timer, one->due);
        else
            health_timer_unset(timers, &one->timer);
    }
    for (size_t i = 0; i < TIMERS; i++)
        set += ones[i].due != 0;
    assert_in_range(set, 1, TIMERS - 1);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(ran, set);
    health_timers_free(timers);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(timers_run_in_the_order_in_which_they_are_due),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
