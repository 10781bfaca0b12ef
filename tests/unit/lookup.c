/*
 * Reading the configuration, and building events: the helpers that all engines share.
 */
#include "tests/unit/given.h"

#include "agent/datastore/lookup.h"
#include "agent/event/builder.h"

#include <cmocka.h>

#define TOP "/noria-virtual-server:virtual-servers"
#define LIST TOP "/virtual-server"
#define SERVER(name, port, more)                                                                   \
    "<virtual-server><name>" name "</name><address>192.0.2.1</address><port>" port "</port>" more  \
    "</virtual-server>"
#define REAL(address) "<real-server><address>" address "</address><port>80</port></real-server>"

static struct snapshot *given;

static int start(void **state)
{
    if (given_schema(state))
        return -1;
    given = given_snapshot(NULL, SERVERS SERVER("web", "80", REAL("10.0.0.1") REAL("10.0.0.2"))
                                     SERVER("mail", "25", "<enabled>false</enabled>") END
                           "<nacm xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-acm\"><groups>"
                           "<group><name>ops</name></group><group><name>noc</name></group>"
                           "</groups></nacm>");
    return 0;
}

static int stop(void **state)
{
    snapshot_unref(given);
    return forget_schema(state);
}

static void entries_are_found_by_name(void **state)
{
    char name[1000] = "";
    memset(name, 'w', sizeof(name) - 1);
    assert_string_equal(lookup_entry(schema, given, LIST, "web")->key, "[name='web']");
    assert_string_equal(leaf_value(lookup_node(schema, given, LIST, "mail"), "port"), "25");
    assert_null(lookup_node(schema, given, LIST, "we"));
    assert_null(lookup_node(schema, given, LIST, "web']"));
    assert_null(lookup_node(schema, given, LIST, name));
    assert_null(lookup_node(schema, given, LIST, NULL));
    assert_string_equal(LYD_NAME(lookup_container(schema, given, TOP)), "virtual-servers");
}

static void a_module_that_is_left_out_has_nothing(void **state)
{
    assert_null(lookup_node(schema, given, "/absent:top/list", "web"));
    assert_null(lookup_container(schema, given, "/absent:top"));
    assert_int_equal(lookup_list(schema, given, "/absent:top/list").count, 0);
}

static void a_loop_sees_each_entry_and_can_be_left(void **state)
{
    uint64_t ports = 0;
    EACH_ENTRY(schema, given, LIST, entry)
        ports = ports * 100 + leaf_number(entry->node, "port");
    assert_int_equal(ports, 2580);
    EACH_ENTRY(schema, given, LIST, entry) {
        ports = leaf_number(entry->node, "port");
        break;
    }
    assert_int_equal(ports, 25);
}

static void children_are_found_and_counted(void **state)
{
    const struct lyd_node *groups =
        child_node(lookup_container(schema, given, "/ietf-netconf-acm:nacm"), "groups");
    assert_string_equal(leaf_value(lookup_child(groups, "group", "noc"), "name"), "noc");
    assert_null(lookup_child(groups, "group", "dev"));
    assert_null(lookup_child(NULL, "group", "noc"));
    assert_int_equal(lookup_count(lookup_node(schema, given, LIST, "web"), "real-server"), 2);
    assert_int_equal(lookup_count(NULL, "real-server"), 0);
}

static void absent_leaves_have_their_fallback(void **state)
{
    const struct lyd_node *web = lookup_node(schema, given, LIST, "web");
    assert_true(leaf_flag(web, "enabled"));
    assert_false(leaf_flag(lookup_node(schema, given, LIST, "mail"), "enabled"));
    assert_false(leaf_flag(NULL, "enabled"));
    assert_int_equal(leaf_number_or(web, "port", 7), 80);
    assert_int_equal(leaf_number_or(web, "persistence/timeout", 7), 7);
    assert_int_equal(leaf_number(NULL, "port"), 0);
    assert_string_equal(leaf_value_or(web, "address", "-"), "192.0.2.1");
    assert_string_equal(leaf_value_or(web, "firewall-mark", "-"), "-");
}

static void an_event_keeps_the_leaves_that_are_valid(void **state)
{
    struct lyd_node *notice = notice_new_in(schema->ctx, "noria-operations", "order-change");
    notice_add(notice, "virtual-server", "web");
    notice_add(notice, "address", "no address");
    notice_add(notice, "owner", NULL);
    notice_add_nonempty(notice, "reason", "");
    notice_add_number(notice, "port", 80);
    notice_add_time(notice, "until", 0);
    assert_string_equal(leaf_value(notice, "virtual-server"), "web");
    assert_string_equal(leaf_value(notice, "port"), "80");
    assert_null(leaf_value(notice, "address"));
    assert_null(leaf_value(notice, "owner"));
    assert_null(leaf_value(notice, "reason"));
    assert_null(leaf_value(notice, "until"));
    notice_add_time(notice, "until", INT64_C(1000000000000000000));
    assert_non_null(strstr(leaf_value(notice, "until"), "2001-09-0"));
    lyd_free_all(notice);
}

static void no_event_is_built_without_the_service_or_the_module(void **state)
{
    const struct agent agent = {.schema = schema};
    assert_null(notice_new(&agent, "noria-operations", "order-change"));
    assert_null(notice_new_in(schema->ctx, "absent", "order-change"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(entries_are_found_by_name),
        cmocka_unit_test(a_module_that_is_left_out_has_nothing),
        cmocka_unit_test(a_loop_sees_each_entry_and_can_be_left),
        cmocka_unit_test(children_are_found_and_counted),
        cmocka_unit_test(absent_leaves_have_their_fallback),
        cmocka_unit_test(an_event_keeps_the_leaves_that_are_valid),
        cmocka_unit_test(no_event_is_built_without_the_service_or_the_module),
    };
    return cmocka_run_group_tests(tests, start, stop);
}
