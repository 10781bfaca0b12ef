/*
 * The command noria: what it makes of texts, and of the modules of an agent of another version.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/path_name.h"
#include "cli/modules.h"
#include "cli/terminal.h"
#include "view/format.h"

#include <cmocka.h>

static void what_an_alarm_is_about(void **state)
{
    static const struct {
        const char *path, *brief, *named;
    } cases[] = {
        {"/v:servers/v:server[v:name='web']/v:real[v:address='10.0.0.1'][v:port='80']",
         "web 10.0.0.1:80", "server web, real 10.0.0.1:80"},
        {"/v:servers/v:server[v:name='web']/v:real[v:address='2001:db8::1'][v:port='80']",
         "web [2001:db8::1]:80", "server web, real [2001:db8::1]:80"},
        {"/a:agent/backend[name=\"it's\"]", "it's", "backend it's"},
        {"/c:cluster/c:status", "status", "status"},
        {"/a:b[c='never ends", "never ends", "b never ends"},
        {"", "", ""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char *brief = path_name(cases[i].path, false);
        char *named = path_name(cases[i].path, true);
        assert_string_equal(brief, cases[i].brief);
        assert_string_equal(named, cases[i].named);
        free(brief);
        free(named);
    }
}

static void texts_that_do_nothing_but_be_read(void **state)
{
    static const char *const cases[][2] = {
        {"\033[2Jgone", "?[2Jgone"},
        {"one\ntwo\tthree", "one two three"},
        {"\xc2\x9b"
         "31m",
         "?31m"},
        {"\xe2\x80\xaeright to left", "?right to left"},
        {"broken \xff\xc3", "broken ??"},
        {"d\xc3\xa9p\xc3\xb4t \xe5\x80\x89", "d\xc3\xa9p\xc3\xb4t \xe5\x80\x89"},
    };
    terminal_begin();
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char *text = terminal_text(cases[i][0]);
        assert_string_equal(text, cases[i][1]);
        free(text);
    }
    assert_int_equal(terminal_columns(cases[5][0]), 8);
}

static void amounts_with_their_units(void **state)
{
    assert_string_equal(format_amount(9999).text, "9999");
    assert_string_equal(format_amount(12345).text, "12.3k");
    assert_string_equal(format_octets(1023).text, "1023 B");
    assert_string_equal(format_octets(UINT64_MAX).text, "16384.0 PiB");
    assert_string_equal(format_age("nonsense").text, "");
}

/* An agent may have been built with a libyang whose own modules are older or newer than ours. */
static void modules_of_another_version(void **state)
{
    char *none[] = {NULL};
    struct module list[] = {
        {"yang", "1999-01-01", none, true, "module yang { namespace urn:y; prefix y; }"},
        {"shop", "2026-12-22", none, true,
         "module shop { namespace urn:s; prefix s; revision 2026-12-22; container shop; }"},
    };
    struct module_list modules = {list, 2, NULL};
    struct ly_ctx *ctx;
    struct error err = {0};
    assert_int_equal(ly_ctx_new(NULL, LY_CTX_NO_YANGLIBRARY, &ctx), LY_SUCCESS);
    assert_int_equal(module_list_load(&modules, ctx, MODULES_ALL, NULL, &err), DONE);
    assert_non_null(ly_ctx_get_module_implemented(ctx, "shop"));
    ly_ctx_destroy(ctx);
}

static void modules_that_name_a_node(void **state)
{
    char *none[] = {NULL};
    struct module list[] = {
        {"mine", "", none, true, "module mine { namespace urn:m; prefix m; container mine; }"},
        {"shop", "", none, true, "module shop { namespace urn:s; prefix s; container shop {} }"},
        {"till", "", none, true,
         "module till { namespace urn:t; prefix t; import shop { prefix s; }"
         " augment /s:shop { leaf till { type string; } } }"},
    };
    struct module_list modules = {list, 3, NULL};
    struct ly_ctx *ctx;
    struct error err = {0};
    assert_int_equal(ly_ctx_new(NULL, LY_CTX_NO_YANGLIBRARY, &ctx), LY_SUCCESS);
    assert_int_equal(module_list_load(&modules, ctx, MODULES_DEFINING, "shop", &err), DONE);
    assert_non_null(lys_find_path(ctx, NULL, "/shop:shop", 0));
    assert_null(ly_ctx_get_module_implemented(ctx, "till"));
    assert_int_equal(module_list_load(&modules, ctx, MODULES_NAMING, "shop", &err), DONE);
    assert_null(ly_ctx_get_module_implemented(ctx, "mine"));
    assert_non_null(lys_find_path(ctx, NULL, "/shop:shop/till:till", 0));
    assert_int_equal(module_list_load(&modules, ctx, MODULES_ALL, NULL, &err), DONE);
    assert_non_null(lys_find_path(ctx, NULL, "/mine:mine", 0));
    ly_ctx_destroy(ctx);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_an_alarm_is_about),
        cmocka_unit_test(texts_that_do_nothing_but_be_read),
        cmocka_unit_test(amounts_with_their_units),
        cmocka_unit_test(modules_of_another_version),
        cmocka_unit_test(modules_that_name_a_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
