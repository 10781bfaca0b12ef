/*
 * What drbdadm is told of a resource, for DRBD 8.4 and 9.
 */
#include "tests/unit/given.h"

#include "backends/volume/drbd/script.h"
#include "backends/volume/model/claims.h"
#include "backends/volume/model/names.h"
#include "backends/volume/model/resource_file.h"

#include <cmocka.h>

#define RESOURCE(name, port, minor, more)                                                          \
    "<resource><name>" name "</name>" more                                                         \
    "<node><name>one</name><node-id>0</node-id><address>10.0.0.1</address><port>" port             \
    "</port></node><node><name>two</name><node-id>1</node-id><address>10.0.0.2</"                  \
    "address><port>" port "</port></node><volume><number>0</number><minor>" minor                  \
    "</minor><disk>/dev/vg0/" name "</disk></volume></resource>"
#define VOLUMES(content) "<volumes xmlns=\"urn:noria:yang:noria-volume\">" content "</volumes>"
#define FENCED "<net-options><fencing>resource-only</fencing></net-options>"
#define CLUSTERED "<cluster-manager>pacemaker</cluster-manager>"
#define QUORUM "<resource-options><quorum>majority</quorum></resource-options>"

static struct snapshot *given;

static const struct lyd_node *first_resource(const char *xml)
{
    size_t count;
    given = given_snapshot(NULL, xml);
    return given->entries[snapshot_range(given, schema_unit_find(schema, VOLUME_RESOURCE), &count)]
        ->node;
}

static int forget_given(void **state)
{
    snapshot_unref(given);
    given = NULL;
    return 0;
}

static char *written(const struct lyd_node *resource, enum drbd_version version)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    volume_resource_write(out, resource, version);
    fclose(out);
    return text;
}

static void assert_order(const char *text, const char *first, const char *second)
{
    const char *at = strstr(text, first);
    if (!at || !strstr(at, second))
        fail_msg("there is no '%s' after '%s' in:\n%s", second, first, text);
}

static void fencing_moved_with_drbd_9(void **state)
{
    const struct lyd_node *resource = first_resource(VOLUMES(RESOURCE("r0", "7788", "0", FENCED)));
    char *old = written(resource, DRBD_8_4), *new = written(resource, DRBD_9);
    assert_order(old, "disk {", "fencing resource-only;");
    assert_order(new, "fencing resource-only;", "disk {");
    assert_null(strstr(old, "node-id"));
    assert_order(new, "on \"two\" {", "node-id 1;");
    free(old);
    free(new);
}

static void a_cluster_manager_brings_fencing(void **state)
{
    const struct lyd_node *resource =
        first_resource(VOLUMES(RESOURCE("r0", "7788", "0", CLUSTERED)));
    char *text = written(resource, DRBD_9);
    assert_order(text, "auto-promote no;", "fencing resource-and-stonith;");
    assert_order(text, "handlers {", "/drbd-handler fence-peer");
    free(text);
}

static void fencing_needs_its_cluster_manager(void **state)
{
    struct error err = {0};
    const struct lyd_node *with =
        first_resource(VOLUMES(RESOURCE("r0", "7788", "0", CLUSTERED FENCED)));
    struct snapshot *former = given;
    const struct lyd_node *without = first_resource(VOLUMES(RESOURCE("r0", "7788", "0", FENCED)));
    assert_int_equal(volume_values_check(NULL, with, &err), DONE);
    assert_int_equal(volume_values_check(without, without, &err), DONE);
    assert_int_equal(volume_values_check(with, without, &err), REFUSED);
    error_clear(&err);
    snapshot_unref(former);
}

static void what_a_generation_lacks_is_refused(void **state)
{
    struct error error = {0};
    const struct lyd_node *resource = first_resource(VOLUMES(RESOURCE("r0", "7788", "0", QUORUM)));
    assert_int_equal(volume_resource_check(resource, DRBD_9, &error), DONE);
    assert_int_equal(volume_resource_check(resource, DRBD_8_4, &error), REFUSED);
    assert_string_equal(error_message(&error), "DRBD 8.4 has no option quorum. Remove it.");
    assert_non_null(strstr(error.path, "resource-options/quorum"));
    error_clear(&error);
}

static void nothing_has_two_owners(void **state)
{
    static const struct {
        const char *xml, *what;
    } cases[] = {
        {VOLUMES(RESOURCE("r0", "7788", "0", "") RESOURCE("r1", "7789", "1", "")), NULL},
        {VOLUMES(RESOURCE("r0", "7788", "0", "") RESOURCE("r1", "7789", "0", "")), "minor 0"},
        {VOLUMES(RESOURCE("r0", "7788", "0", "") RESOURCE("r1", "7788", "1", "")), "port 7788"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct error error = {0};
        struct snapshot *snapshot = given_snapshot(NULL, cases[i].xml);
        enum outcome outcome = volume_claims_check(schema, snapshot, "one", &error);
        assert_int_equal(outcome, cases[i].what ? REFUSED : DONE);
        if (cases[i].what)
            assert_non_null(strstr(error_message(&error), cases[i].what));
        assert_int_equal(volume_claims_check(schema, snapshot, "three", NULL), REFUSED);
        error_clear(&error);
        snapshot_unref(snapshot);
    }
}

static void the_commands_of_a_dry_run_are_read(void **state)
{
    char text[] = "/lib/drbd/drbdsetup-84 connect r0 --shared-secret=a\\ b\\\\c\\'d\n"
                  "drbdmeta 0 v08 /dev/loop0 internal apply-al\n";
    char other[] = "drbdsetup up r0\nrm -rf /srv\n";
    struct drbd_script script;
    assert_true(drbd_script_read(text, &script));
    assert_int_equal(script.count, 2);
    assert_string_equal(script.commands[0][0], "drbdsetup");
    assert_string_equal(script.commands[0][3], "--shared-secret=a b\\c'd");
    assert_null(script.commands[0][4]);
    assert_string_equal(script.commands[1][5], "apply-al");
    drbd_script_free(&script);
    assert_false(drbd_script_read(other, &script));
    assert_int_equal(script.count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(fencing_moved_with_drbd_9, forget_given),
        cmocka_unit_test_teardown(what_a_generation_lacks_is_refused, forget_given),
        cmocka_unit_test_teardown(a_cluster_manager_brings_fencing, forget_given),
        cmocka_unit_test_teardown(fencing_needs_its_cluster_manager, forget_given),
        cmocka_unit_test(nothing_has_two_owners),
        cmocka_unit_test(the_commands_of_a_dry_run_are_read),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
