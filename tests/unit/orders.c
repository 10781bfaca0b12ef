/*
 * Orders: stored before they hold, brought back, ended and forgotten, whatever the engine is.
 */
#include "tests/unit/given.h"

#include <sys/stat.h>
#include <unistd.h>

#include "agent/orders/orders.h"
#include "base/clock.h"

#include <cmocka.h>

#define SECOND INT64_C(1000000000)

enum { NONE, STANDBY, MOVE, DRAIN };

static struct agent agent;
static char folder[64], held[512]; /* what the engine was told: a word for each call */
static bool targets_are_there;

/* "node1:standby " */
static bool hold(void *arg, const char *target, const struct order *order, enum order_cause cause)
{
    static const char *const kinds[] = {"none", "standby", "move", "drain"};
    static const char *const causes[] = {"=", ":", "!"};
    size_t length = strlen(held);
    snprintf(held + length, sizeof(held) - length, "%s%s%s ", target, causes[cause],
             kinds[order->kind]);
    return targets_are_there;
}

static const struct order_kind kinds[] = {{"none"}, {"standby"}, {"move"}, {"drain", true}, {0}};
static const struct orders_type type = {
    .file = "node-orders", .area = AREA_AGENT, .kinds = kinds, .hold = hold};

static int begin(void **state)
{
    log_set_level(LOG_LEVEL_ERROR - 1);
    strcpy(folder, "/tmp/noria-orders-XXXXXX");
    agent = (struct agent){.options.state_dir = folder};
    *held = '\0';
    targets_are_there = true;
    return mkdtemp(folder) && !uv_loop_init(&agent.loop) ? 0 : -1;
}

static int end(void **state)
{
    char command[128];
    snprintf(command, sizeof(command), "rm -r %s", folder);
    return uv_loop_close(&agent.loop) || system(command);
}

static void assert_held(const char *wanted)
{
    assert_string_equal(held, wanted);
    *held = '\0';
}

/* In any order. */
static void assert_both_held(const char *one, const char *other)
{
    assert_non_null(strstr(held, one));
    assert_non_null(strstr(held, other));
    assert_int_equal(strlen(held), strlen(one) + strlen(other));
    *held = '\0';
}

static struct order an_order(unsigned kind, const char *reason)
{
    struct order order = {.kind = kind, .value = -7, .marks = 5, .since = clock_now()};
    strcpy(order.owner, "ann");
    strcpy(order.reason, reason);
    return order;
}

/* How a giver was answered. */
struct answer {
    unsigned count;
    enum outcome outcome;
    char message[200];
};

static void answered(void *arg, enum outcome outcome, struct error *err)
{
    struct answer *answer = arg;
    answer->count++;
    answer->outcome = outcome;
    snprintf(answer->message, sizeof(answer->message), "%s", error_message(err));
}

static void close_orders(struct orders *orders)
{
    orders_close(orders);
    uv_run(&agent.loop, UV_RUN_DEFAULT);
}

static void an_order_holds_when_it_is_stored(void **state)
{
    struct order order = an_order(STANDBY, "a\tnew\ndisk"), now;
    struct answer answer = {0};
    struct orders *orders = orders_open(&type, &agent, NULL);
    orders_give(orders, "node 1", &order, answered, &answer);
    orders_read(orders, "node 1", &now);
    assert_int_equal(now.kind, NONE);
    assert_held("");
    while (!answer.count)
        uv_run(&agent.loop, UV_RUN_ONCE);
    assert_int_equal(answer.outcome, DONE);
    assert_held("node 1:standby ");

    struct orders *again = orders_open(&type, &agent, NULL); /* as after a crash */
    assert_held("node 1=standby ");
    orders_read(again, "node 1", &now);
    assert_int_equal(now.value, -7);
    assert_int_equal(now.marks, 5);
    assert_int_equal(now.since, order.since);
    assert_string_equal(now.owner, "ann");
    assert_string_equal(now.reason, "a new disk");
    close_orders(again);
    close_orders(orders);
}

static void an_order_that_cannot_be_stored_is_not_taken(void **state)
{
    struct order order = an_order(STANDBY, ""), now;
    struct answer answer = {0};
    char path[128];
    struct orders_type strict = type;
    strict.only_stored = true;
    struct orders *orders = orders_open(&strict, &agent, NULL);
    snprintf(path, sizeof(path), "%s/node-orders", folder);
    assert_int_equal(mkdir(path, 0700), 0);
    orders_give(orders, "node1", &order, answered, &answer);
    while (!answer.count)
        uv_run(&agent.loop, UV_RUN_ONCE);
    assert_int_equal(answer.outcome, FAILED);
    assert_non_null(strstr(answer.message, "cannot be stored, so it was not taken"));
    orders_read(orders, "node1", &now);
    assert_int_equal(now.kind, NONE);
    assert_held("");
    assert_int_equal(rmdir(path), 0);
    close_orders(orders);
}

static void names_that_no_line_can_hold_are_refused(void **state)
{
    struct order order = an_order(STANDBY, "");
    struct answer answer = {0};
    char name[ORDER_TARGET_SIZE + 1];
    struct orders *orders = orders_open(&type, &agent, NULL);
    memset(name, 'n', sizeof(name));
    name[ORDER_TARGET_SIZE] = '\0';
    orders_give(orders, name, &order, answered, &answer);
    orders_give(orders, "two\nlines", &order, answered, &answer);
    assert_int_equal(answer.count, 2);
    assert_int_equal(answer.outcome, REFUSED);
    name[ORDER_TARGET_SIZE - 1] = '\0';
    orders_give(orders, name, &order, answered, &answer);
    close_orders(orders);
    assert_int_equal(answer.outcome, DONE);
    *held = '\0';
    close_orders(orders_open(&type, &agent, NULL));
    assert_int_equal(strlen(held), strlen(name) + strlen("=standby "));
}

static void the_newest_order_holds(void **state)
{
    struct order standby = an_order(STANDBY, ""), move = an_order(MOVE, ""), now;
    struct answer answers[3] = {0};
    struct orders *orders = orders_open(&type, &agent, NULL);
    orders_give(orders, "node1", &standby, answered, &answers[0]);
    orders_give(orders, "node1", &move, answered, &answers[1]);
    orders_give(orders, "node2", &standby, answered, &answers[2]);
    orders_set(orders, "node2", &move, NULL, NULL); /* the engine's word is newer */
    assert_held("node2:move ");
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    assert_true(answers[0].count == 1 && answers[1].count == 1 && answers[2].count == 1);
    assert_held("node1:standby node1:move ");
    orders_read(orders, "node2", &now);
    assert_int_equal(now.kind, MOVE);
    close_orders(orders);
    close_orders(orders_open(&type, &agent, NULL));
    assert_both_held("node1=move ", "node2=move ");
}

static void orders_are_taken_back_and_forgotten(void **state)
{
    struct order order = an_order(STANDBY, ""), none = {0};
    struct answer answer = {0};
    struct orders *orders = orders_open(&type, &agent, NULL);
    for (int i = 0; i < 2; i++)
        orders_set(orders, i ? "node1" : "node2", &order, NULL, NULL);
    *held = '\0';
    orders_give(orders, "node1", &none, answered, &answer);
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    assert_held("node1:none ");
    orders_give(orders, "node1", &order, answered, &answer);
    orders_forget(orders, "node1"); /* it is deleted meanwhile */
    orders_forget(orders, "node2");
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    assert_int_equal(answer.count, 2);
    targets_are_there = false;
    orders_set(orders, "node3", &order, NULL, NULL);
    close_orders(orders);
    *held = '\0';
    close_orders(orders_open(&type, &agent, NULL));
    assert_held("");
}

static void orders_end_at_their_time(void **state)
{
    struct order soon = an_order(STANDBY, ""), late = an_order(MOVE, ""),
                 lasts = an_order(DRAIN, "");
    struct orders *orders = orders_open(&type, &agent, NULL);
    soon.until = clock_now() + SECOND / 20;
    lasts.until = soon.until;
    late.until = clock_now() + 3600 * SECOND;
    orders_set(orders, "late", &late, NULL, NULL);
    orders_set(orders, "lasts", &lasts, NULL, NULL);
    orders_set(orders, "soon", &soon, NULL, NULL);
    *held = '\0';
    while (!*held)
        uv_run(&agent.loop, UV_RUN_ONCE);
    assert_held("soon!none ");
    orders_set(orders, "soon", &soon, NULL, NULL); /* it is over, and stored as it was */
    orders_close(orders);
    *held = '\0';
    orders = orders_open(&type, &agent, NULL);
    assert_both_held("lasts=drain ", "late=move ");
    while (!*held)
        uv_run(&agent.loop, UV_RUN_ONCE);
    assert_held("soon!none ");
    close_orders(orders);
}

/* The clock was set back by a year, and the agent was restarted. */
static void resilience_a_duration_from_the_future_counts_from_now(void **state)
{
    struct order order = an_order(STANDBY, "");
    struct orders *orders = orders_open(&type, &agent, NULL);
    order.since += SECOND * 365 * 86400;
    order.until = order.since + SECOND;
    orders_set(orders, "node1", &order, NULL, NULL);
    close_orders(orders);
    orders = orders_open(&type, &agent, NULL);
    assert_held("node1:standby node1=standby ");
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    assert_held("node1!none ");
    close_orders(orders);
}

static unsigned begun;

static void begin_end(void *arg, const char *target)
{
    begun++;
}

/* As a node of a cluster whose manager does not answer. */
static void an_order_holds_until_its_engine_has_ended_it(void **state)
{
    struct orders_type slow = type;
    struct order order = an_order(STANDBY, ""), now;
    slow.end = begin_end;
    struct orders *orders = orders_open(&slow, &agent, NULL);
    order.until = clock_now() + SECOND / 20;
    orders_set(orders, "node1", &order, NULL, NULL);
    orders_ended(orders, "node1"); /* late, of one before */
    assert_held("node1:standby ");
    for (unsigned i = 1; i <= 2; i++) {
        while (begun < i)
            uv_run(&agent.loop, UV_RUN_ONCE);
        orders_read(orders, "node1", &now);
        assert_int_equal(now.kind, STANDBY);
        assert_held("");
        if (i == 2)
            break;
        orders_close(orders); /* the next agent ends it */
        orders = orders_open(&slow, &agent, NULL);
    }
    orders_ended(orders, "node1");
    assert_held("node1!none ");
    close_orders(orders);
    close_orders(orders_open(&slow, &agent, NULL));
    assert_held("");
}

/* As a server that leaves: it does at once, and whoever asked for it waits until that is stored. */
static void what_the_engine_finds_holds_at_once(void **state)
{
    struct order order = an_order(MOVE, "");
    struct answer answer = {0};
    char path[128];
    struct orders *orders = orders_open(&type, &agent, NULL);
    orders_set(orders, "node1", &order, answered, &answer);
    assert_held("node1:move ");
    assert_int_equal(answer.count, 0);
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    assert_true(answer.count == 1 && answer.outcome == DONE);
    assert_held("");
    snprintf(path, sizeof(path), "%s/node-orders", folder);
    assert_true(!remove(path) && !mkdir(path, 0700));
    orders_set(orders, "node2", &order, answered, &answer);
    while (answer.count == 1)
        uv_run(&agent.loop, UV_RUN_ONCE);
    assert_int_equal(answer.outcome, DONE);
    assert_non_null(strstr(orders_why_unstored(orders), "Is a directory"));
    assert_held("node2:move ");
    assert_int_equal(rmdir(path), 0);
    close_orders(orders);
    close_orders(orders_open(&type, &agent, NULL));
    assert_both_held("node1=move ", "node2=move ");
}

static void many_orders_are_stored_together(void **state)
{
    enum { MANY = 20000 };
    struct order order = an_order(STANDBY, "");
    struct answer answer = {0};
    struct orders *orders = orders_open(&type, &agent, NULL);
    char name[32];
    for (int i = 0; i < MANY; i++) {
        snprintf(name, sizeof(name), "node%d", i);
        orders_give(orders, name, &order, answered, &answer);
    }
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    assert_int_equal(answer.count, MANY);
    close_orders(orders);
    orders = orders_open(&type, &agent, NULL);
    orders_read(orders, "node19999", &order);
    assert_int_equal(order.kind, STANDBY);
    close_orders(orders);
}

int main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        CASE(an_order_holds_when_it_is_stored),
        CASE(an_order_that_cannot_be_stored_is_not_taken),
        CASE(names_that_no_line_can_hold_are_refused),
        CASE(the_newest_order_holds),
        CASE(orders_are_taken_back_and_forgotten),
        CASE(orders_end_at_their_time),
        CASE(resilience_a_duration_from_the_future_counts_from_now),
        CASE(an_order_holds_until_its_engine_has_ended_it),
        CASE(what_the_engine_finds_holds_at_once),
        CASE(many_orders_are_stored_together),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
