/*
 * From judgements to alarms and the status: delays, holds, old observations, restarts, and objects
 * that no judge has seen.
 */
#include "tests/unit/given.h"

#include <ftw.h>
#include <pthread.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/event/alarms.h"
#include "agent/event/conditions.h"
#include "agent/event/event.h"
#include "agent/event/unobserved.h"
#include "agent/event/verdict.h"
#include "base/milliseconds.h"

#include <cmocka.h>

#define LIST "/noria-virtual-server:virtual-servers/virtual-server"
#define WEB LIST "[name='web']"
#define WEB_2 LIST "[name='web-2']"
#define REAL WEB "/real-server[address='10.0.0.1'][port='80']"

enum { DOWN, LATE, MOVING, LONG_ORDER, DRAINED, SILENT, OTHER_TOPIC };

static const struct condition_kind kinds[] = {
    [DOWN] = {"real-server-down", "down", .severity = ALARM_MAJOR, .alarm = true,
              .advice = "Mend it."},
    [LATE] = {"flapping", "late", .severity = ALARM_MAJOR, .alarm = true, .delay = 1},
    [MOVING] = {"quorum-lost", "moving", .severity = ALARM_CRITICAL, .alarm = true, .delay = 1000,
                .wait = WAIT_PENDING},
    [LONG_ORDER] = {"foreign-service", "idle", .severity = ALARM_MINOR, .alarm = true,
                    .delay = 1000, .wait = WAIT_HIDDEN},
    [DRAINED] = {"drained", "drained", .nature = CONDITION_ORDERED},
    [SILENT] = {"silent", "unknown", .nature = CONDITION_UNKNOWN, .severity = ALARM_WARNING},
    [OTHER_TOPIC] = {"drift", "differs", .severity = ALARM_MINOR, .alarm = true, .topic = 1},
};
static const struct condition_table table = CONDITION_TABLE(kinds);

static const struct backend_ops ops = {
    .name = "test",
    .claims = (const char *const[]){"/noria-virtual-server:virtual-servers", NULL},
    .conditions = &table,
    .objects = (const char *const[]){LIST, LIST "/real-server", NULL},
};

static char folder[64];
static struct agent agent;
static struct backend backend;
static struct snapshot *running;

static void start_services(void)
{
    struct error error = {0};
    calls_begin(&agent.calls, &agent.loop);
    alarms_start(&agent);
    assert_int_equal(conditions_start(&agent, &error), DONE);
}

static void stop_services(void)
{
    calls_close(&agent.calls);
    uv_run(&agent.loop, UV_RUN_NOWAIT);
    conditions_stop(&agent);
    alarms_stop(&agent);
    calls_end(&agent.calls);
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    calls_destroy(&agent.calls);
    agent.calls = (struct calls){0};
}

static int start(void **state)
{
    struct error error = {0};
    snprintf(folder, sizeof(folder), "/tmp/noria-conditions-XXXXXX");
    assert_non_null(mkdtemp(folder));
    backend = (struct backend){.ops = &ops, .schema = schema, .agent = &agent, .up = true};
    backend.changed = milliseconds_now() - UNOBSERVED_GRACE_MS;
    agent = (struct agent){
        .schema = schema, .options.state_dir = folder, .backends = &backend, .backend_count = 1};
    uv_mutex_init(&backend.lock);
    uv_loop_init(&agent.loop);
    running = given_snapshot(NULL, SERVERS "<virtual-server><name>web</name><address>192.0.2.1"
                                           "</address><port>80</port><real-server><address>10.0.0.1"
                                           "</address><port>80</port></real-server>"
                                           "</virtual-server>" END);
    assert_int_equal(events_start(&agent, &error), DONE);
    start_services();
    return 0;
}

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    return remove(path);
}

static int stop(void **state)
{
    stop_services();
    events_stop(&agent);
    snapshot_unref(running);
    uv_mutex_destroy(&backend.lock);
    return uv_loop_close(&agent.loop) || nftw(folder, remove_one, 4, FTW_DEPTH | FTW_PHYS);
}

/* A judgement that has seen the virtual server and its real server. */
static struct judgement seen(void)
{
    struct judgement judgement = {.table = &table};
    const struct lyd_node *web = lookup_node(schema, running, LIST, "web");
    judgement_saw(&judgement, web);
    judgement_saw(&judgement, child_node(web, "real-server"));
    return judgement;
}

/* @param kind Or -1 for none. */
static void publish(int kind, const char *resource)
{
    struct judgement judgement = seen();
    if (kind >= 0)
        judgement_add(&judgement, kind, resource, "Drained by root: new kernel.");
    conditions_publish(&agent, WEB, &judgement);
}

static bool is_active(int kind, const char *resource)
{
    return condition_has_alarm(&agent, &kinds[kind], resource, NULL, NULL);
}

static void expect_verdict(const char *status, unsigned reasons, const char *summary)
{
    struct lyd_node *node_status = NULL;
    assert_int_equal(lyd_new_path(NULL, schema->ctx, VERDICT_TOP, NULL, 0, &node_status), 0);
    verdict_add_state(&agent, running, node_status, NULL);
    assert_string_equal(leaf_value(node_status, "summary"), summary);
    assert_string_equal(leaf_value(node_status, "status"), status);
    assert_int_equal(leaf_number(node_status, "number-of-reasons"), reasons);
    lyd_free_all(node_status);
}

/* Run the loop until an alarm is active, for at most ten seconds. */
static void await_alarm(const char *resource, const char *type)
{
    const struct condition_kind kind = {.name = type};
    const int64_t end = milliseconds_now() + 10000;
    while (!condition_has_alarm(&agent, &kind, resource, NULL, NULL)) {
        assert_true(milliseconds_now() < end);
        uv_run(&agent.loop, UV_RUN_NOWAIT);
        usleep(5000); /* until the deadline */
    }
}

static void test_an_object_is_unknown_until_it_is_seen(void **state)
{
    expect_verdict("warning", 1, "Something is unknown: web (unknown)");
    struct judgement judgement = seen();
    judgement.object_count = 1;
    conditions_publish(&agent, WEB, &judgement);
    expect_verdict("warning", 1, "Something is unknown: web 10.0.0.1:80 (unknown)");
    publish(-1, NULL);
    expect_verdict("well", 0, "All is well");
    conditions_forget(&agent, &table, LIST);
    expect_verdict("warning", 1, "Something is unknown: web (unknown)");
}

static void test_the_first_seconds_are_no_fault_unless_the_engine_is_down(void **state)
{
    backend.changed = milliseconds_now();
    expect_verdict("well", 0, "In progress: web (starting)");
    backend.reason = (char *)"No module.";
    expect_verdict("warning", 1, "Something is unknown: web (unknown)");
}

static void test_what_is_unknown_stands_for_the_objects_below_it(void **state)
{
    struct judgement judgement = {.table = &table};
    judgement_add(&judgement, SILENT, WEB, "No answer.");
    conditions_publish(&agent, WEB, &judgement);
    expect_verdict("warning", 1, "Something is unknown: web (silent)");
}

static void test_an_alarm_follows_its_condition(void **state)
{
    publish(DOWN, REAL);
    assert_true(is_active(DOWN, REAL));
    expect_verdict("warning", 1, "Something is down: web 10.0.0.1:80 (real-server-down)");
    publish(-1, NULL);
    assert_false(is_active(DOWN, REAL));
    publish(DOWN, REAL);
    conditions_forget(&agent, &table, WEB);
    assert_false(is_active(DOWN, REAL));
}

static void test_an_alarm_waits_for_its_delay_and_the_verdict_does_not(void **state)
{
    const int64_t begun = milliseconds_now();
    publish(LATE, REAL);
    expect_verdict("warning", 1, "Something is down: web 10.0.0.1:80 (flapping)");
    await_alarm(REAL, "flapping");
    assert_true(milliseconds_now() - begun >= 1000);
}

static void test_orders_and_changes_are_no_fault(void **state)
{
    publish(MOVING, WEB);
    expect_verdict("well", 0, "In progress: web (moving)");
    publish(LONG_ORDER, WEB);
    expect_verdict("well", 0, "All is well");
    publish(DRAINED, WEB);
    expect_verdict("well", 0, "All is well; ordered: web (drained by root)");
}

static void test_an_outage_is_critical_with_any_alarm(void **state)
{
    struct judgement judgement = seen();
    judgement_add(&judgement, DOWN, WEB, "Down.")->outage = true;
    judgement_add(&judgement, DOWN, WEB, "The same once more.");
    conditions_publish(&agent, WEB, &judgement);
    expect_verdict("critical", 1, "Something does not serve: web (real-server-down)");
}

static void test_a_held_condition_stays(void **state)
{
    publish(DOWN, REAL);
    struct judgement judgement = seen();
    judgement_hold(&judgement, EVERY_KIND, WEB);
    conditions_publish(&agent, WEB, &judgement);
    assert_true(is_active(DOWN, REAL));
    judgement = seen();
    judgement_hold(&judgement, LATE, WEB);
    conditions_publish(&agent, WEB, &judgement);
    assert_false(is_active(DOWN, REAL));
}

static void test_an_old_observation_is_unknown(void **state)
{
    struct judgement judgement = seen();
    judgement.fresh_until = milliseconds_now() - 9900;
    conditions_publish(&agent, WEB, &judgement);
    expect_verdict("warning", 1, "Something is unknown: web (state-stale)");
    await_alarm(WEB, "state-stale");
    expect_verdict("warning", 1, "Something is unknown: web (state-stale)");
    judgement = seen();
    judgement.fresh_until = milliseconds_now() + 100000;
    conditions_publish(&agent, WEB, &judgement);
    expect_verdict("well", 0, "All is well");
}

static void test_alarms_of_an_earlier_run_wait_for_their_judge(void **state)
{
    struct judgement judgement = seen();
    judgement_add(&judgement, DOWN, REAL, "Down.");
    judgement_add(&judgement, MOVING, WEB, "Stuck.")->delay = 0;
    conditions_publish(&agent, WEB, &judgement);
    judgement_add(&judgement, DOWN, WEB_2, "Down.");
    conditions_publish(&agent, WEB_2, &judgement);
    judgement.topic = 1;
    judgement_add(&judgement, OTHER_TOPIC, WEB, "Changed.");
    conditions_publish(&agent, WEB, &judgement);
    stop_services();
    start_services();
    publish(MOVING, WEB); /* its delay was over before */
    expect_verdict("critical", 3, "Something does not serve: web (quorum-lost)");
    assert_false(is_active(DOWN, REAL));
    assert_true(is_active(DOWN, WEB_2) && is_active(OTHER_TOPIC, WEB));
    conditions_settle(&agent, &table, LIST);
    assert_false(is_active(DOWN, WEB_2) || is_active(OTHER_TOPIC, WEB));
    assert_true(is_active(MOVING, WEB));
}

static void *publish_often(void *arg)
{
    for (int i = 0; i < 500; i++)
        publish(i % 2 ? DOWN : LATE, REAL);
    return NULL;
}

static void test_judges_and_readers_run_side_by_side(void **state)
{
    pthread_t judge;
    publish(DOWN, REAL);
    assert_int_equal(pthread_create(&judge, NULL, publish_often, NULL), 0);
    for (int i = 0; i < 500; i++) {
        struct findings *findings = findings_collect(&agent, running);
        assert_int_equal(findings_status(findings), NODE_WARNING);
        findings_free(findings);
        uv_run(&agent.loop, UV_RUN_NOWAIT);
    }
    pthread_join(judge, NULL);
    assert_true(is_active(DOWN, REAL));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, stop)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_an_object_is_unknown_until_it_is_seen),
        TEST(test_the_first_seconds_are_no_fault_unless_the_engine_is_down),
        TEST(test_what_is_unknown_stands_for_the_objects_below_it),
        TEST(test_an_alarm_follows_its_condition),
        TEST(test_an_alarm_waits_for_its_delay_and_the_verdict_does_not),
        TEST(test_orders_and_changes_are_no_fault),
        TEST(test_an_outage_is_critical_with_any_alarm),
        TEST(test_a_held_condition_stays),
        TEST(test_an_old_observation_is_unknown),
        TEST(test_alarms_of_an_earlier_run_wait_for_their_judge),
        TEST(test_judges_and_readers_run_side_by_side),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
