/*
 * Clusters: orders as plans against a CIB.
 */
#include "tests/unit/given_cib.h"

#include "backends/cluster/pacemaker/cib_expired_orders.h"

static void a_stop_outlasts_commits_and_ends_itself_alone(void **unused)
{
    begin((struct given){0}, "");
    assert_commits(
        ENTRY("group", "shop",
              ENTRY("member", "a", AGENT VALUE("option", "target-role", "Started"))
                  ENTRY("member", "b", AGENT VALUE("option", "target-role", "Stopped"))));
    assert_true(ORDER(STOP, "shop") && ORDER(STOP, "b"));
    assert_true(ORDER(STOP, "shop"));
    assert_string_equal(said, "");
    assert_int_equal(count("value='Stopped'"), 3);
    assert_int_equal(drift(), 0);
    assert_false(ORDER(START, "a"));
    assert_non_null(strstr(said, "noria call cluster resource shop start"));
    assert_commits(
        ENTRY("group", "shop", ENTRY("member", "a", VALUE("option", "target-role", "Promoted"))));
    assert_int_equal(count("value='Stopped'"), 3);
    assert_true(ORDER(START, "shop", .ends = CLUSTER_STOP) &&
                ORDER(START, "b", .ends = CLUSTER_STOP));
    assert_int_equal(count("value='Stopped'") + count("value='Promoted'"), 2);
    assert_int_equal(count("noria-stop") + drift(), 0);
    assert_true(ORDER(START, "b"));
    assert_int_equal(count("value='Stopped'"), 0);
}

static void a_timed_stop_does_not_end_a_later_one(void **unused)
{
    const int64_t until = 2000 * SECOND;
    begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
    assert_true(ORDER(STOP, "web", .until = until) && ORDER(STOP, "web"));
    assert_true(ORDER(START, "web", .ends = CLUSTER_STOP, .until = until));
    assert_int_equal(count("value='Stopped'"), 1);
    assert_true(ORDER(STOP, "web", .until = until));
    assert_true(ORDER(START, "web", .ends = CLUSTER_STOP, .until = until));
    assert_int_equal(count("value='Stopped'"), 0);
}

static void a_deletion_that_is_taken_back_keeps_the_orders(void **unused)
{
    begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
    assert_true(ORDER(STOP, "web") && ORDER(BAN, "web", .node = "two"));
    xmlDoc *base = xmlCopyDoc(live, 1);
    struct snapshot *after = edited(running, GONE("resource", "web"));
    assert_true(plan(after, NULL));
    assert_int_equal(count("web"), 0);
    assert_true(plan(after, base));
    assert_int_equal(count("value='Stopped'"), 1);
    assert_int_equal(count("cli-ban-web-on-two"), 1);
    xmlFreeDoc(base);
    snapshot_unref(after);
}

static void a_stop_whose_time_is_over_does_not_come_back(void **unused)
{
    for (int over = 0; over < 2; over++) {
        begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
        assert_true(ORDER(STOP, "web", .until = (over ? 1000 : 1001) * SECOND));
        xmlDoc *base = xmlCopyDoc(live, 1);
        struct snapshot *after = edited(running, GONE("resource", "web"));
        assert_true(plan(after, NULL) && plan(after, base));
        assert_int_equal(count("value='Stopped'"), !over);
        xmlFreeDoc(base);
        snapshot_unref(after);
    }
}

static void a_timed_order_yields_to_a_longer_one_of_others(void **unused)
{
    static const struct cluster_command kinds[][2] = {
        {{CLUSTER_STOP, "web"}, {CLUSTER_START, "web"}},
        {{CLUSTER_BAN, "web", "one"}, {CLUSTER_CLEAR, "web"}},
        {{CLUSTER_MOVE, "web", "one"}, {CLUSTER_CLEAR, "web"}},
        {{CLUSTER_STANDBY, "one"}, {CLUSTER_ONLINE, "one"}},
        {{CLUSTER_MAINTENANCE, "remote"}, {CLUSTER_ONLINE, "remote"}},
    };
    for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
        struct cluster_command given = kinds[i][0], ending = kinds[i][1];
        ending.ends = given.verb;
        given.yields = true;
        begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
        for (int64_t until = 2000; until <= 3000; until += 1000) {
            given.until = until * SECOND;
            assert_true(order(given) && *said);
        }
        given.until = ending.until = 2000 * SECOND;
        assert_true(order(given) && !*said);
        assert_true(order(ending) && !*said);
        ending.until = 3000 * SECOND;
        assert_true(order(ending));
        assert_int_equal(count("<nvpair") + count("<rsc_location"), 0);
    }
    assert_true(ORDER(STOP, "web") && ORDER(BAN, "web", .node = "one"));
    assert_true(ORDER(STOP, "web", .until = 2000 * SECOND, .yields = true) && !*said);
    assert_true(ORDER(BAN, "web", .node = "one", .until = 2000 * SECOND, .yields = true) && !*said);
}

static void moves_and_bans_end_themselves_alone(void **unused)
{
    const int64_t until = 2000 * SECOND + 1;
    begin((struct given){.resources = DUMMY("web", STOPPED("web"))}, WEB(""));
    assert_true(ORDER(BAN, "web", .node = "two") &&
                ORDER(BAN, "web", .node = "three", .until = until));
    assert_true(ORDER(MOVE, "web", .node = "one") && ORDER(MOVE, "web", .node = "one"));
    assert_string_equal(said, "");
    assert_int_equal(count("end='1970-01-01 00:33:21Z'"), 1);
    assert_true(ORDER(CLEAR, "web", .ends = CLUSTER_BAN, .until = until));
    assert_int_equal(count("cli-ban-web-on-two") + count("cli-prefer-web") + count("'Stopped'"), 3);
    assert_int_equal(count("three"), 0);
    assert_true(ORDER(MOVE, "web", .node = "two"));
    assert_int_equal(count("<rsc_location"), 1);
    assert_commits(GONE("resource", "web"));
    assert_int_equal(count("web"), 0);
}

static void a_move_ends_no_other_order_without_a_word(void **unused)
{
    char warning[CLUSTER_WARNING_SIZE] = "";
    begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
    assert_true(ORDER(BAN, "web", .node = "two") && ORDER(MOVE, "web", .node = "one"));
    assert_false(ORDER(MOVE, "web", .node = "two", .until = 2000 * SECOND, .yields = true));
    assert_non_null(strstr(said, "the ban of web from two"));
    assert_false(ORDER(MOVE, "web", .node = "three", .until = 2000 * SECOND, .yields = true));
    assert_non_null(strstr(said, "the move of web to one"));
    assert_true(ORDER(MOVE, "web", .node = "two", .warning = warning));
    assert_string_equal(
        warning, "This has ended the ban of web from two. This has ended the move of web to one.");
    assert_true(ORDER(CLEAR, "web") && ORDER(BAN, "web", .node = "two", .until = 1500 * SECOND));
    assert_true(ORDER(MOVE, "web", .node = "two", .until = 2000 * SECOND, .yields = true));
    assert_int_equal(count("<rsc_location"), 1);
}

static void any_agent_ends_overdue_orders(void **unused)
{
    struct error error = {0};
    struct cib cib;
    begin((struct given){.resources = "<group id='g'>" DUMMY("a", "") "</group>" DUMMY("b", "")
                             DUMMY("c", "")},
          "");
    assert_true(ORDER(STOP, "a", .until = 2000 * SECOND) &&
                ORDER(STOP, "b", .until = 3000 * SECOND) && ORDER(STOP, "c"));
    assert_true(ORDER(STANDBY, "one", .until = 1500 * SECOND) &&
                ORDER(MAINTENANCE, "one", .until = 2500 * SECOND));
    cib_open(&cib, live);
    assert_int_equal(cib_end_expired_orders(&cib, 0), 1500);
    assert_false(cib_is_touched(cib.configuration));
    assert_int_equal(cib_end_expired_orders(&cib, 2000), 2500);
    assert_true(take(&cib, DONE, &error));
    assert_int_equal(count("value='Stopped'"), 2);
    assert_int_equal(count("name='standby'"), 0);
    assert_int_equal(count("name='maintenance'"), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_stop_outlasts_commits_and_ends_itself_alone),
        TEST(a_timed_stop_does_not_end_a_later_one),
        TEST(a_deletion_that_is_taken_back_keeps_the_orders),
        TEST(a_stop_whose_time_is_over_does_not_come_back),
        TEST(a_timed_order_yields_to_a_longer_one_of_others),
        TEST(moves_and_bans_end_themselves_alone),
        TEST(a_move_ends_no_other_order_without_a_word),
        TEST(any_agent_ends_overdue_orders),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
