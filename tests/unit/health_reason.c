/*
 * Why a server is down: the reason of one check over time, and that of several checks.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include "backends/health/model/reason.h"
#include "base/array.h"

#include <cmocka.h>

/* A letter for each value of enum reason. */
static const char letters[] = "-LRWNUG";

static enum reason parse(char letter)
{
    return (enum reason)(strchr(letters, letter) - letters);
}

static void a_reason_settles_after_the_retries(void **state)
{
    static const struct {
        uint8_t retry;
        bool was_down;
        const char *runs, *settled;
    } cases[] = {
        {0, false, "U", "U"},
        {2, false, "RRR", "--R"},
        {1, false, "RU", "-R"},
        {1, false, "UW", "-W"},
        {1, false, "WR", "-R"},
        {1, false, "UN", "-N"},
        {1, false, "GU", "-G"},
        {1, false, "UG", "-G"},
        {0, false, "RURUR", "RRRRR"},
        {0, false, "RUU", "RRU"},
        {2, false, "RRRUUU", "--RRRU"},
        {0, false, "WRU", "WWR"},
        {0, false, "UGUU", "UGGG"},
        {0, false, "GWGWW", "GGGGW"},
        {2, true, "W", "W"},
        {2, true, "R", "R"},
        {2, true, "L", "L"},
        {2, true, "NNN", "--N"},
        {1, true, "UR", "-R"},
        {0, false, "RRUU", "RRRU"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct reason_streak streak = {};
        char settled[8] = "";
        for (size_t k = 0; cases[i].runs[k]; k++) {
            reason_note(&streak, parse(cases[i].runs[k]), cases[i].retry, cases[i].was_down);
            settled[k] = letters[streak.settled];
        }
        assert_string_equal(settled, cases[i].settled);
    }
}

/*
 * A check has two letters. The first says where it goes: to the port, the host, or elsewhere. A
 * capital only connects. The second is its reason, + if it passes, or ? if it is being retried.
 */
static struct reason_check parse_check(const char *text)
{
    const bool passes = text[1] == '+', is_open = text[1] == '?';
    return (struct reason_check){.state = passes    ? STEERING_UP
                                          : is_open ? STEERING_UNCHECKED
                                                    : STEERING_DOWN,
                                 .reason = passes    ? REASON_UNTOLD
                                           : is_open ? REASON_REFUSED
                                                     : parse(text[1]),
                                 .aim = strchr("pP", *text) ? AIM_PORT
                                        : *text == 'h'      ? AIM_HOST
                                                            : AIM_ELSEWHERE,
                                 .only_connects = *text == 'P'};
}

static void several_checks_give_one_reason(void **state)
{
    /* The result is the reason, d for a dead port, and m for a mute server. */
    static const struct {
        const char *checks, *result;
    } cases[] = {
        {"p-", "-.."},    {"p?", "-.."},    {"hL", "L.."},    {"pW", "W.."},    {"pN", "N.m"},
        {"pR", "Rdm"},    {"pU", "Udm"},    {"pG", "Gdm"},    {"PR", "Rd."},    {"PG", "Gd."},
        {"hW", "W.."},    {"hR", "R.m"},    {"hU", "U.m"},    {"hG", "Gdm"},    {"eG", "G.m"},
        {"hW PR", "Rd."}, {"hN pR", "Rdm"}, {"hR pN", "N.m"}, {"pN pW", "W.m"}, {"pW pR", "Rdm"},
        {"hG pW", "W.m"}, {"hG P+", "L.m"}, {"hU P+", "L.m"}, {"hN P+", "N.m"}, {"hW P+", "W.."},
        {"hG h+", "Gdm"}, {"hG p-", "Gdm"}, {"hL hG", "Gdm"}, {"hL hW", "W.."}, {"pR p-", "Rdm"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct reason_check checks[2];
        const size_t count = (strlen(cases[i].checks) + 1) / 3;
        for (size_t k = 0; k < count; k++)
            checks[k] = parse_check(cases[i].checks + 3 * k);
        const struct reason_server why = reason_of_checks(checks, count);
        const char result[] = {letters[why.reason], why.port_is_dead ? 'd' : '.',
                               why.is_mute ? 'm' : '.', '\0'};
        if (strcmp(result, cases[i].result) != 0)
            fail_msg("%s gives %s", cases[i].checks, result);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_reason_settles_after_the_retries),
        cmocka_unit_test(several_checks_give_one_reason),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
