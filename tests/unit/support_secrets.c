/*
 * The secrets of a configuration are blotted out of any text.
 */
#include "tests/unit/given.h"

#include "cli/operate/secrets.h"

#include <cmocka.h>

#define COMMUNITY(NAME) "<community><name>" NAME "</name></community>"

static void secrets_become_stars(void **state)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"a horse, seahorses", "a *****, sea*****s"},
        {"horseshoe horsesho hors", "********* *****sho hors"},
        {"horsecret", "*********"},
        {"ox, box, oxen, ox", "**, box, oxen, **"},
        {"\xff secret", "\xff ******"},
    };
    static const char xml[] =
        "<snmp-agent xmlns=\"urn:noria:yang:noria-agent\">" COMMUNITY("secret") COMMUNITY("horse")
            COMMUNITY("ox") COMMUNITY("horseshoe") "</snmp-agent>";
    struct lyd_node *data = NULL;
    struct secrets secrets = {0};
    assert_false(lyd_parse_data_mem(schema->ctx, xml, LYD_XML, LYD_PARSE_ONLY, 0, &data));
    for (int twice = 0; twice < 2; twice++)
        secrets_collect(&secrets, data);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char text[64];
        snprintf(text, sizeof(text), "%s", cases[i][0]);
        secrets_blot(&secrets, text);
        assert_string_equal(text, cases[i][1]);
    }
    secrets_clear(&secrets);
    lyd_free_all(data);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(secrets_become_stars)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
