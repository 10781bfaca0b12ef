/*
 * The rules by which the members of a device group share the engines' configuration.
 */
#include "agent/core/sharing.h"

#include <setjmp.h>
#include <stdarg.h>

#include "agent/core/backend.h"

#include <cmocka.h>

static void no_two_engines_have_the_same_bit(void **state)
{
    const struct backend_ops *ops;
    uint32_t taken = 0;
    for (size_t i = 0; (ops = backend_known(i)); i++) {
        uint32_t own = 0;
        for (const struct sharing_rule *rule = ops->sharing; rule && rule->path; rule++)
            own |= rule->common;
        assert_int_equal(own & (own - 1), 0);
        assert_int_equal(own & taken, 0);
        taken |= own;
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(no_two_engines_have_the_same_bit)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
