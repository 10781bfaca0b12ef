/*
 * Rates of counters between samples whose resources come and go.
 */
#include "agent/metrics/rates.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define SECOND UINT64_C(1000000000)

static const struct metric metrics[] = {
    {"bytes", "bytes", METRIC_COUNTER, "A counter.", false},
    {"load", NULL, METRIC_GAUGE, "A gauge.", false},
    {"busy-seconds", "seconds", METRIC_COUNTER, "A counter that wraps at 100.", false},
    {0},
};

static const struct metric_source source = {
    .resource = "disk",
    .labels = (const char *const[]){"device-name", "folder", NULL},
    .metrics = metrics,
    .wraps = (const double[]){0, 0, 100},
};

/* A resource with its values. */
struct given {
    const char *name;
    double bytes, load, busy;
};

/* A sample of one source; the resources end with one without a name. */
static struct sample *sample_of(unsigned seconds, const struct sample *before,
                                const struct given *given)
{
    struct metric_table table = {.source = &source, .width = 3};
    struct sample *sample = calloc(1, sizeof(*sample));
    for (; given->name; given++) {
        double *row = metric_table_add(&table, (const char *[]){given->name, "/a b\\\"c\""});
        row[0] = given->bytes;
        row[1] = given->load;
        row[2] = given->busy;
    }
    atomic_init(&sample->refs, 1);
    sample->moment = seconds * SECOND;
    sample->count = 1;
    sample->sources = calloc(1, sizeof(*sample->sources));
    sample->sources[0] = (struct sampled_source){
        .source = &source,
        .names = resource_names_of(&table, before ? before->sources[0].names : NULL),
        .width = 3,
        .values = table.values,
    };
    table.values = NULL;
    metric_table_free(&table);
    return sample;
}

static void assert_rate(const struct sample *sample, size_t row, size_t column, double rate)
{
    double found = sampled_rate(&sample->sources[0], row, column);
    assert_true(isnan(rate) ? isnan(found) : found == rate);
}

static void test_counters_become_rates(void **state)
{
    struct sample *first = sample_of(10, NULL, (struct given[]){{"sda", 100, 1, 95}, {0}});
    struct sample *next = sample_of(20, first, (struct given[]){{"sda", 300, 2, 5}, {0}});
    rates_keep(first, NULL);
    rates_make(next, first);
    assert_ptr_equal(first->sources[0].names, next->sources[0].names);
    assert_rate(first, 0, 0, METRIC_ABSENT);
    assert_rate(next, 0, 0, 20);
    assert_rate(next, 0, 1, METRIC_ABSENT);
    assert_rate(next, 0, 2, 1); /* 95 to 100, and 0 to 5 */
    sample_unref(first);
    sample_unref(next);
}

static void test_a_counter_that_begins_anew_makes_no_peak(void **state)
{
    struct sample *first = sample_of(0, NULL, (struct given[]){{"sda", 900, 1, 20}, {0}});
    struct sample *next = sample_of(10, first, (struct given[]){{"sda", 800, 1, 10}, {0}});
    rates_make(next, first);
    assert_rate(next, 0, 0, METRIC_ABSENT);
    assert_rate(next, 0, 2, METRIC_ABSENT);
    sample_unref(first);
    sample_unref(next);
}

static void test_resources_that_come_and_go_keep_the_rates_of_others(void **state)
{
    struct sample *first =
        sample_of(0, NULL, (struct given[]){{"sda", 10, 0, 0}, {"sdb", 20, 0, 0}, {0}});
    struct sample *next = sample_of(
        10, first,
        (struct given[]){{"new", 9000, 0, 0}, {"sdb", 120, 0, 0}, {"sda", 20, 0, 0}, {0}});
    rates_make(next, first);
    assert_rate(next, 0, 0, METRIC_ABSENT);
    assert_rate(next, 1, 0, 10);
    assert_rate(next, 2, 0, 1);
    struct sample *soon = sample_of(11, next, (struct given[]){{"sda", 20, 0, 0}, {0}});
    rates_keep(soon, next);
    assert_rate(soon, 0, 0, 1);
    sample_unref(first);
    sample_unref(next);
    sample_unref(soon);
}

static void test_names_are_rendered_for_netconf_and_openmetrics(void **state)
{
    static const char labels[] = "{device_name=\"sda\",folder=\"/a b\\\\\\\"c\\\"\"} ";
    struct sample *sample = sample_of(0, NULL, (struct given[]){{"sda", 0, 0, 0}, {0}});
    size_t length;
    const char *found = resource_labels(sample->sources[0].names, 0, &length);
    assert_int_equal(length, strlen(labels));
    assert_memory_equal(found, labels, length);
    assert_string_equal(resource_name(sample->sources[0].names, 0), "sda /a\\ b\\\\\"c\"");
    sample_unref(sample);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_counters_become_rates),
        cmocka_unit_test(test_a_counter_that_begins_anew_makes_no_peak),
        cmocka_unit_test(test_resources_that_come_and_go_keep_the_rates_of_others),
        cmocka_unit_test(test_names_are_rendered_for_netconf_and_openmetrics),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
