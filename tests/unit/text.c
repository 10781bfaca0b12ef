/*
 * Formatting into a text, and joining texts, whichever of them keeps its memory.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include "base/text.h"

#include <cmocka.h>

static void a_join_appends_and_leaves_the_rest_empty(void **state)
{
    static const char *const cases[][3] = {
        {"", "", ""},
        {"head", "", "head"},
        {"", "rest", "rest"},
        {"a", " longer rest", "a longer rest"},
        {"a longer head", "!", "a longer head!"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct text text = {0}, rest = {0};
        text_add_string(&text, cases[i][0]);
        text_add_string(&rest, cases[i][1]);
        text_join(&text, &rest);
        assert_null(rest.data);
        assert_int_equal(text.length, strlen(cases[i][2]));
        assert_string_equal(text.length ? text.data : "", cases[i][2]);
        text_free(&text);
    }
}

static void a_join_with_an_incomplete_text_is_incomplete(void **state)
{
    struct text text = {0}, rest = {0};
    text_add_string(&rest, "cut");
    rest.failed = true;
    text_join(&text, &rest);
    assert_null(text_take(&text));
}

static void a_join_leaves_each_text_its_way_to_fail(void **state)
{
    struct text text = {.may_fail = true}, rest = {0};
    text_add_string(&rest, "longer");
    text_join(&text, &rest);
    text_free(&text);
    assert_true(text.may_fail);
    assert_false(rest.may_fail);
}

static void formatted_pieces_of_any_length_are_appended(void **state)
{
    for (int width = 1; width < 1100; width++) {
        CLEANUP(text_free) struct text text = {0};
        assert_string_equal(text_string(&text), "");
        text_printf(&text, "<%*d", width, 7);
        text_printf(&text, "%c", '>');
        assert_int_equal(text.length, width + 2);
        assert_string_equal(text_string(&text) + width, "7>");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_join_appends_and_leaves_the_rest_empty),
        cmocka_unit_test(a_join_with_an_incomplete_text_is_incomplete),
        cmocka_unit_test(a_join_leaves_each_text_its_way_to_fail),
        cmocka_unit_test(formatted_pieces_of_any_length_are_appended),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
