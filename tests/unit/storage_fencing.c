/*
 * Storage: a shared volume group relies on pacemaker's fencing only while that is on.
 */
#include "tests/unit/given.h"

#include "backends/storage/storage.h"

#include <cmocka.h>

static bool is_refused(const char *option, const char *value)
{
    CLEANUP(error_clear) struct error err = {0};
    char text[1024];
    snprintf(
        text, sizeof(text),
        "<cluster xmlns='urn:noria:yang:noria-cluster'>"
        "<option><name>%s</name><value>%s</value></option></cluster>"
        "<storage xmlns='urn:noria:yang:noria-storage'>"
        "<lock-manager><fencing>cluster-manager</fencing></lock-manager>"
        "<volume-group><name>shop</name><lock-type>dlm</lock-type>"
        "<physical-volume><device>/dev/sdc</device></physical-volume></volume-group></storage>",
        option, value);
    AUTO_SNAPSHOT struct snapshot *snapshot = given_snapshot(NULL, text);
    return storage_check_fencing(schema, snapshot, &err) == REFUSED;
}

static void the_option_is_read_as_pacemaker_reads_it(void **unused)
{
    assert_true(is_refused("stonith-enabled", "false"));
    assert_true(is_refused("stonith-enabled", "Off"));
    assert_true(is_refused("fencing-enabled", "0"));
    assert_false(is_refused("stonith-enabled", "yes"));
    assert_false(is_refused("fencing-enabled", "1"));
    assert_false(is_refused("symmetric-cluster", "false"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_option_is_read_as_pacemaker_reads_it)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
