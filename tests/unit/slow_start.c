/*
 * The table of cases of slow_start_weigh(), and its laws for all small farms.
 */
#include "given.h"

#include "agent/steering/slow_start.h"
#include "base/array.h"

#include <cmocka.h>

constexpr size_t FARM_SIZE = 6;

struct given {
    uint32_t weights[FARM_SIZE];
    uint8_t steps[FARM_SIZE];
    uint64_t carriers;
    bool has_floor; /* The last server has failed, and serves. */
};

struct result {
    uint32_t weights[FARM_SIZE], shown[FARM_SIZE];
    uint64_t carriers;
    bool is_running;
};

static struct result weigh(const struct given *given)
{
    struct farm_server servers[FARM_SIZE] = {};
    struct farm farm = {.servers = servers, .count = FARM_SIZE};
    for (size_t i = 0; i < FARM_SIZE; i++) {
        servers[i].weight = given->weights[i];
        servers[i].verdict.ramp_step = given->steps[i];
    }
    servers[FARM_SIZE - 1].is_kept = given->has_floor;
    struct result result = {.carriers = given->carriers,
                            .is_running = slow_start_is_running(&farm)};
    slow_start_weigh(&farm, &result.carriers, result.shown);
    for (size_t i = 0; i < FARM_SIZE; i++)
        result.weights[i] = servers[i].weight;
    return result;
}

#define SIX {1, 1, 1, 1, 1, 1}

static const struct {
    const char *name;
    struct given given;
    struct result result;
} cases[] = {
    {"nobody serves", {}, {}},
    {"all are warm", {{100, 51}}, {{2, 1}, {100, 51}, 151}},
    {"a drained server is not cold", {{0, 1}, {1}}, {{0, 1}, {0, 1}, 1}},
    {"the first step", {{1, 1, 1}, {1}}, {{1, 15, 15}, {1, 1, 1}, 2, true}},
    {"the first third", {{100, 100, 100}, {4}}, {{1, 4, 4}, {35, 100, 100}, 200, true}},
    {"the last step", {{100, 100, 100}, {10}}, {{1, 1, 1}, {95, 100, 100}, 200, true}},
    {"the heaviest weight", {{1, 65535}, {5}}, {{1, 132530}, {1, 65535}, 65535, true}},
    {"unequal servers keep a short cycle", {{1, 8, 32}, {1}}, {{1, 17, 66}, {1, 8, 32}, 40, true}},
    {"and a coarse step", {{1, 8, 32}, {5}}, {{1, 8, 32}, {1, 8, 32}, 40, true}},
    {"a warm canary keeps its share", {{1, 40}}, {{1, 39}, {1, 40}, 41}},
    {"the half keeps a margin", {{10, 13}, {0, 1}, 23}, {{3, 1}, {10, 6}, 23, true}},
    {"above the half", {{1, 3, 3}, {0, 1, 1}, 7}, {{2, 3, 3}, {1, 3, 3}, 7, true}},
    {"no server is warm", {{1, 1, 1}, {2, 1, 1}}, {{1, 1, 1}, {1, 1, 1}, 3, true}},
    {"a failed server serves", {SIX, {1}, .has_floor = true}, {SIX, SIX, 6}},
    {"the warm one had all before", {SIX, {0, 1, 1, 1, 1, 1}}, {{55, 1, 1, 1, 1, 1}, SIX, 1, true}},
    {"a roll hurries", {SIX, {0, 0, 0, 1, 1, 1}, 5}, {{4, 4, 4, 1, 1, 1}, SIX, 5, true}},
    {"the older ones take more", {SIX, {0, 0, 8, 6, 3, 1}, 5}, {{7, 7, 4, 4, 2, 2}, SIX, 5, true}},
    {"both laws just hold", {SIX, {0, 0, 1, 1, 1, 1}, 5}, {{4, 4, 1, 1, 1, 1}, SIX, 5, true}},
    {"the overload counts more", {SIX, {0, 1, 1, 1, 1, 1}, 5}, {{2, 1, 1, 1, 1, 1}, SIX, 5, true}},
};

static void the_cases_hold(void **state)
{
    size_t wrong = 0;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct result got = weigh(&cases[i].given), *wanted = &cases[i].result;
        if (!memcmp(got.weights, wanted->weights, sizeof got.weights) &&
            !memcmp(got.shown, wanted->shown, sizeof got.shown) &&
            got.carriers == wanted->carriers && got.is_running == wanted->is_running)
            continue;
        wrong++;
        print_error("%s:", cases[i].name);
        for (size_t k = 0; k < FARM_SIZE; k++)
            print_error(" %u (%u)", got.weights[k], got.shown[k]);
        print_error("\n");
    }
    assert_int_equal(wrong, 0);
}

/* All servers have shared the load before. Whole weights may miss a law by a fortieth. */
static void check_laws(struct given *given)
{
    constexpr double SLACK = 1.0251;
    double total = 0, sum = 0, room = 0;
    bool has_warm = false;
    for (size_t i = 0; i < FARM_SIZE; i++) {
        total += given->weights[i];
        room += given->weights[i] * (!given->steps[i] ? 2 : given->steps[i] <= 4 ? 0.5 : 1);
        has_warm |= given->weights[i] && !given->steps[i];
    }
    given->carriers = (uint64_t)total;
    const struct result got = weigh(given);
    for (size_t i = 0; i < FARM_SIZE; i++)
        sum += got.weights[i];
    for (size_t i = 0; i < FARM_SIZE; i++) {
        const bool is_cold = has_warm && given->steps[i];
        const double most = !is_cold ? 2 : given->steps[i] <= 4 && room >= total ? 0.5 : 1;
        assert_int_equal(!got.weights[i], !given->weights[i]);
        assert_true(got.weights[i] * total <= most * SLACK * given->weights[i] * sum);
        assert_true(got.weights[i] <= 30 * total);
    }
}

static void the_laws_hold(void **state)
{
    static const uint32_t farms[][FARM_SIZE] = {
        SIX, {1, 1, 1}, {1, 8, 32}, {100, 100, 50, 50, 10}, {3, 5, 7, 11, 13, 17}, {1, 65535, 9}};
    static const uint8_t steps[] = {0, 1, 4, 5, 10};
    for (size_t farm = 0; farm < COUNT(farms); farm++)
        for (size_t number = 0; number < 5UL * 5 * 5 * 5 * 5 * 5; number += 3) {
            struct given given = {};
            for (size_t i = 0, rest = number; i < FARM_SIZE; i++, rest /= COUNT(steps)) {
                given.weights[i] = farms[farm][i];
                given.steps[i] = steps[rest % COUNT(steps)];
            }
            check_laws(&given);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_cases_hold),
        cmocka_unit_test(the_laws_hold),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
