/*
 * The table of cases of who_serves(): who gets the clients, and what the clients get.
 */
#include "given.h"

#include "agent/steering/who_serves.h"
#include "base/array.h"

#include <cmocka.h>

#define SERVERS_MAX 4
#define AS_SET STEERING_WEIGHT_CONFIGURED

/* A server's role and weight. */
#define REAL .configured_weight = 1
#define HEAVY .configured_weight = 5
#define SPARE .configured_weight = 0
#define BACKUP .role = FARM_BACKUP, .configured_weight = 1
#define PAGE .role = FARM_SORRY_PAGE, .configured_weight = 1

/* Its check result. A server without any has no checks. */
#define UP .verdict = {STEERING_UP, AS_SET}
#define UP_WITH(WEIGHT) .verdict = {STEERING_UP, WEIGHT}
#define DOWN .verdict = {STEERING_DOWN, AS_SET}
#define INHIBITED .verdict = {STEERING_DOWN, AS_SET, .inhibit = true}
#define UP_INHIBITS .verdict = {STEERING_UP, AS_SET, .inhibit = true}
#define UNTRIED .awaits_check = true
#define NEW UNTRIED, .verdict = {.is_new = true}
#define NEW_INHIBITS UNTRIED, .verdict = {.is_new = true, .inhibit = true}
#define FAILED_AT(TIME) .verdict = {STEERING_DOWN, AS_SET, .since = (TIME), .may_stay = true}
#define PORT_DEAD_AT(TIME)                                                                         \
    .verdict = {STEERING_DOWN, AS_SET, .since = (TIME), .may_stay = true, .port_is_dead = true}
#define DOWN_BY(FAILURE, ...) .verdict = {STEERING_DOWN, AS_SET, .failure = (FAILURE), __VA_ARGS__}

/* Its order. */
#define DRAINS .order = STEERING_ORDER_DRAIN
#define DRAINED DRAINS, .drained = true
#define LEAVES .order = STEERING_ORDER_LEAVE, .is_removed = true
#define FORCED_UP_WITH(WEIGHT) .order = STEERING_ORDER_UP, .order_weight = WEIGHT
#define FORCED_UP FORCED_UP_WITH(AS_SET)
#define FORCED_DOWN .order = STEERING_ORDER_DOWN
#define WEIGHS(WEIGHT) .order = STEERING_ORDER_WEIGHT, .order_weight = WEIGHT

/* The virtual server. */
#define TCP .quorum = 1, .quiesces = true, .keeps_drains = true
#define TCP_2 .quorum = 2, .quiesces = true, .keeps_drains = true
#define UDP .quorum = 1
#define MARK .quorum = 1, .keeps_drains = true
#define ONE_PACKET .quorum = 1, .quiesces = true
#define WAS_LOST .was_lost = true
#define ROUTED .without_quorum = FARM_LOSES_ROUTE
#define TRACKED .without_quorum = FARM_LOSES_ADDRESS

#define MET false
#define LOST true
#define BY_BACKUP SERVES_FROM_BACKUP
#define SORRY SERVES_SORRY_PAGE
#define NOBODY SERVES_NOBODY
#define BY_FLOOR SERVES_BY_FLOOR

static const struct row {
    const char *name;
    struct farm farm;
    struct farm_server servers[SERVERS_MAX];
    /* For each server its weight, or its place: absent (-), lingering (l), idle (i), paused (p). */
    const char *table;
    enum farm_answer answer;
    bool lost;
} rows[] = {
    /* Real servers. */
    {"no server", {TCP}, {{0}}, "", NOBODY, LOST},
    {"no checks", {0}, {{REAL}, {HEAVY}}, "15", SERVES, MET},
    {"all are up", {TCP}, {{REAL, UP}, {HEAVY, UP}}, "15", SERVES, MET},
    {"no results yet", {TCP}, {{REAL, UNTRIED}, {REAL, UNTRIED}}, "11", SERVES, MET},
    {"one is down", {TCP}, {{REAL, UP}, {REAL, DOWN}}, "1-", SERVES, MET},
    {"all are down", {TCP}, {{REAL, DOWN}, {REAL, DOWN}}, "--", NOBODY, LOST},
    {"inhibit", {TCP}, {{REAL, UP}, {REAL, INHIBITED}}, "1p", SERVES, MET},
    {"inhibit with UDP", {UDP}, {{REAL, UP}, {REAL, INHIBITED}}, "1-", SERVES, MET},
    {"inhibit with a mark", {MARK}, {{REAL, UP}, {REAL, INHIBITED}}, "1-", SERVES, MET},
    {"a check's weight", {TCP}, {{REAL, UP_WITH(7)}}, "7", SERVES, MET},
    {"a check's weight 0", {TCP}, {{REAL, UP_WITH(0)}, {BACKUP, UP}}, "pl", NOBODY, MET},
    {"the setting weight 0", {TCP}, {{REAL, UP}, {SPARE, UP}}, "1i", SERVES, MET},
    {"weight 0 and inhibit", {TCP}, {{REAL, UP}, {SPARE, INHIBITED}}, "1i", SERVES, MET},
    {"only weight 0", {0}, {{SPARE}}, "i", NOBODY, MET},

    /* Orders. */
    {"a drain", {TCP}, {{REAL, UP}, {REAL, UP, DRAINS}}, "1p", SERVES, MET},
    {"its end", {TCP}, {{REAL, UP}, {REAL, UP, DRAINED}}, "1-", SERVES, MET},
    {"a graceful stop", {TCP}, {{REAL, UP}, {REAL, DOWN, DRAINS}}, "1p", SERVES, MET},
    {"the same with UDP", {UDP}, {{REAL, UP}, {REAL, DOWN, DRAINS}}, "1-", SERVES, MET},
    {"the same with a mark", {MARK}, {{REAL, UP}, {REAL, DOWN, DRAINS}}, "1p", SERVES, MET},
    {"and with one-packet", {ONE_PACKET}, {{REAL, UP}, {REAL, DOWN, DRAINS}}, "1p", SERVES, MET},
    {"it leaves", {TCP}, {{REAL, UP}, {REAL, DOWN, LEAVES}}, "1p", SERVES, MET},
    {"the last is drained", {TCP}, {{REAL, DOWN}, {REAL, UP, DRAINS}}, "-p", NOBODY, LOST},
    {"the same without checks", {0}, {{REAL, DRAINS}, {PAGE}}, "p-", NOBODY, MET},
    {"force-down", {TCP}, {{REAL, UP}, {REAL, UP_INHIBITS, FORCED_DOWN}}, "1-", SERVES, MET},
    {"force-up", {TCP}, {{HEAVY, DOWN, FORCED_UP}}, "5", SERVES, MET},
    {"force-up and a check's weight", {TCP}, {{REAL, UP_WITH(7), FORCED_UP}}, "7", SERVES, MET},
    {"force-up and a weight", {TCP_2}, {{REAL, DOWN, FORCED_UP_WITH(3)}}, "3", SERVES, MET},
    {"override-weight", {TCP_2}, {{REAL, UP_WITH(7), WEIGHS(3)}}, "3", SERVES, MET},
    {"with the weight 0", {TCP}, {{REAL, UP}, {REAL, UP, WEIGHS(0)}}, "1p", SERVES, MET},
    {"of a dead server", {TCP}, {{REAL, DOWN, WEIGHS(3)}}, "-", NOBODY, LOST},

    /* Removed servers. */
    {"it gets no client", {TCP}, {{REAL, UP, LEAVES}, {REAL, UP}}, "p1", SERVES, MET},
    {"even as the last", {TCP}, {{REAL, UP, LEAVES}, {REAL, DOWN}}, "p-", NOBODY, LOST},
    {"a backup", {TCP}, {{REAL, UP}, {BACKUP, UP, LEAVES}}, "1p", SERVES, MET},
    {"it refuses", {TCP}, {{REAL, DOWN_BY(STEERING_REFUSED), LEAVES}}, "p", NOBODY, LOST},
    {"with UDP, too", {UDP}, {{REAL, DOWN_BY(STEERING_REFUSED), LEAVES}}, "p", NOBODY, LOST},
    {"it answers wrongly",
     {TCP},
     {{REAL, DOWN_BY(STEERING_WRONG_ANSWER), LEAVES}},
     "p",
     NOBODY,
     LOST},
    {"it hangs", {TCP}, {{REAL, DOWN_BY(STEERING_NO_ANSWER), LEAVES}}, "-", NOBODY, LOST},
    {"it is off", {TCP}, {{REAL, DOWN_BY(STEERING_UNREACHED), LEAVES}}, "-", NOBODY, LOST},
    {"also during a drain",
     {TCP},
     {{REAL, DOWN_BY(STEERING_UNREACHED), DRAINS, .is_removed = true}},
     "-",
     NOBODY,
     LOST},
    {"a mere drain keeps it",
     {TCP},
     {{REAL, DOWN_BY(STEERING_UNREACHED), DRAINS}},
     "p",
     NOBODY,
     LOST},
    {"it has lost its role",
     {TCP},
     {{REAL, DOWN_BY(STEERING_WRONG_ANSWER, .has_other_role = true), LEAVES}},
     "-",
     NOBODY,
     LOST},
    {"or has only ceased to listen",
     {TCP},
     {{REAL, DOWN_BY(STEERING_REFUSED, .has_other_role = true, .port_is_dead = true), LEAVES}},
     "p",
     NOBODY,
     LOST},

    /* New real servers. */
    {"a new one waits", {TCP}, {{REAL, UP}, {REAL, NEW}}, "1l", SERVES, MET},
    {"also with inhibit", {TCP}, {{REAL, UP}, {REAL, NEW_INHIBITS}}, "1l", SERVES, MET},
    {"and with a quorum of 2", {TCP_2}, {{REAL, UP}, {REAL, NEW}}, "1l", SERVES, MET},
    {"unless it is forced", {TCP}, {{REAL, UP}, {REAL, NEW, FORCED_UP}}, "11", SERVES, MET},
    {"nobody else works", {TCP}, {{REAL, DOWN}, {REAL, NEW}, {PAGE}}, "-1-", NOBODY, MET},
    {"a backup works", {TCP}, {{REAL, NEW}, {BACKUP, UP}}, "l1", BY_BACKUP, MET},
    {"it ends no sorry page", {TCP, WAS_LOST}, {{REAL, NEW}, {PAGE}}, "l1", SORRY, LOST},
    {"it proves nothing", {TCP, WAS_LOST}, {{REAL, UNTRIED}}, "1", NOBODY, LOST},

    /* The quorum. */
    {"a survivor", {TCP_2}, {{REAL, UP}, {REAL, DOWN}}, "1-", SERVES, LOST},
    {"within the hysteresis", {TCP_2, .hysteresis = 1}, {{REAL, UP}, {PAGE}}, "1-", SERVES, MET},
    {"the same from below",
     {TCP_2, .hysteresis = 1, WAS_LOST},
     {{REAL, UP}, {REAL, UP}, {PAGE}},
     "ll1",
     SORRY,
     LOST},
    {"a loss that is told", {WAS_LOST}, {{REAL}, {PAGE}}, "l1", SORRY, LOST},
    {"a route", {TCP, ROUTED}, {{REAL, UP}}, "1", SERVES, MET},
    {"no route to a survivor", {TCP_2, ROUTED}, {{REAL, UP}}, "1", NOBODY, LOST},
    {"or to a sorry page", {TCP, ROUTED}, {{REAL, DOWN}, {PAGE}}, "-1", NOBODY, LOST},
    {"but to a backup pool", {TCP, ROUTED}, {{REAL, DOWN}, {BACKUP, UP}}, "-1", BY_BACKUP, LOST},
    {"VRRP tracks the quorum", {TCP, TRACKED}, {{REAL, DOWN}, {BACKUP, UP}}, "-1", NOBODY, LOST},

    /* Sorry pages. */
    {"a page waits", {TCP}, {{REAL, UP}, {PAGE}}, "1-", SERVES, MET},
    {"with inhibit", {TCP}, {{REAL, UP}, {PAGE, .stays = true}}, "1i", SERVES, MET},
    {"and with UDP", {UDP}, {{REAL, UP}, {PAGE, .stays = true}}, "1-", SERVES, MET},
    {"a drained page waits", {TCP}, {{REAL, UP}, {PAGE, UP, DRAINS}}, "1-", SERVES, MET},
    {"a page serves", {TCP}, {{REAL, DOWN}, {PAGE}, {PAGE, UP}}, "-11", SORRY, LOST},
    {"in place of a survivor", {TCP_2}, {{REAL, UP}, {PAGE}}, "l1", SORRY, LOST},
    {"which inhibits", {TCP_2}, {{REAL, UP_INHIBITS}, {PAGE}}, "p1", SORRY, LOST},
    {"one page is down", {TCP}, {{REAL, DOWN}, {PAGE, UP}, {PAGE, DOWN}}, "-1-", SORRY, LOST},
    {"one is inhibited", {TCP}, {{REAL, DOWN}, {PAGE, UP}, {PAGE, INHIBITED}}, "-1i", SORRY, LOST},
    {"one drains", {TCP}, {{REAL, DOWN}, {PAGE}, {PAGE, DRAINS}}, "-1i", SORRY, LOST},
    {"also with UDP", {UDP}, {{REAL, DOWN}, {PAGE}, {PAGE, DRAINS}}, "-1i", SORRY, LOST},
    {"it drains beside a survivor", {TCP_2}, {{REAL, UP}, {PAGE, DRAINS}}, "1i", SERVES, LOST},
    {"and keeps no UDP flow", {.quorum = 2}, {{REAL, UP}, {PAGE, DRAINS}}, "1-", SERVES, LOST},
    {"nor beside a backup", {UDP}, {{BACKUP, UP}, {PAGE, DRAINS}}, "1-", BY_BACKUP, LOST},
    {"but a backup does", {UDP}, {{BACKUP, UP}, {BACKUP, UP, DRAINS}}, "1i", BY_BACKUP, LOST},

    /* Backup pools. */
    {"a pool waits", {TCP}, {{REAL, UP}, {BACKUP, UP}}, "1l", SERVES, MET},
    {"a pool serves", {TCP}, {{REAL, DOWN}, {BACKUP, UP}, {BACKUP, DOWN}}, "-1-", BY_BACKUP, LOST},
    {"the real servers return", {TCP, WAS_LOST}, {{REAL, UP}, {BACKUP, UP}}, "1l", SERVES, MET},
    {"before a page", {TCP}, {{REAL, DOWN}, {BACKUP, UP}, {PAGE}}, "-1-", BY_BACKUP, LOST},
    {"the page comes last", {TCP}, {{REAL, DOWN}, {BACKUP, DOWN}, {PAGE}}, "--1", SORRY, LOST},
    {"beside a survivor", {TCP_2}, {{REAL, UP}, {BACKUP, UP}}, "l1", BY_BACKUP, LOST},
    {"a new backup waits", {TCP}, {{BACKUP, UP}, {BACKUP, UNTRIED}}, "1l", BY_BACKUP, LOST},
    {"or is all there is", {TCP}, {{BACKUP, DOWN}, {BACKUP, UNTRIED}}, "-1", SORRY, LOST},

    /* A fallback is never worse than none. */
    {"a dead pool", {TCP_2}, {{REAL, UP}, {BACKUP, DOWN}, {PAGE, DOWN}}, "1--", SERVES, LOST},
    {"a drained pool", {TCP_2}, {{REAL, UP}, {BACKUP, UP, DRAINED}}, "1-", SERVES, LOST},
    {"an untried pool", {TCP_2}, {{REAL, UP}, {BACKUP, UNTRIED}}, "1l", SERVES, LOST},
    {"a pool without weight", {TCP_2}, {{REAL, UP}, {BACKUP, UP_WITH(0)}}, "1i", SERVES, LOST},
    {"all checks fail", {TCP}, {{REAL, DOWN}, {BACKUP, DOWN}, {PAGE, DOWN}}, "-11", NOBODY, LOST},
    {"a drain still holds", {TCP}, {{BACKUP, DOWN}, {BACKUP, DOWN, DRAINED}}, "1-", NOBODY, LOST},

    /* The floor. */
    {"enough pass", {TCP, .floor = 1}, {{REAL, UP}, {REAL, FAILED_AT(1)}}, "1-", SERVES, MET},
    {"one stays", {TCP, .floor = 2}, {{REAL, UP}, {HEAVY, FAILED_AT(1)}}, "15", SERVES, MET},
    {"the last to fail stay",
     {TCP, .floor = 2},
     {{REAL, FAILED_AT(2)}, {REAL, FAILED_AT(1)}, {REAL, FAILED_AT(3)}},
     "1-1",
     BY_FLOOR,
     MET},
    {"a dead port", {TCP, .floor = 2}, {{REAL, UP}, {REAL, PORT_DEAD_AT(1)}}, "1-", SERVES, MET},
    {"an earlier failure stays instead",
     {TCP, .floor = 2},
     {{REAL, UP}, {REAL, PORT_DEAD_AT(2)}, {REAL, FAILED_AT(1)}},
     "1-1",
     SERVES,
     MET},
    {"only dead ports", {TCP, .floor = 1}, {{REAL, PORT_DEAD_AT(1)}}, "1", BY_FLOOR, MET},
    {"no floor", {TCP}, {{REAL, FAILED_AT(1)}}, "-", NOBODY, LOST},
    {"one that has left stays out",
     {TCP, .floor = 2},
     {{REAL, UP}, {REAL, DOWN}},
     "1-",
     SERVES,
     MET},
    {"a drain holds",
     {TCP, .floor = 1},
     {{REAL, FAILED_AT(1)}, {REAL, FAILED_AT(2), DRAINED}},
     "1-",
     BY_FLOOR,
     MET},
    {"a drained one does not count",
     {TCP, .floor = 1},
     {{REAL, FAILED_AT(1)}, {REAL, UP, DRAINS}},
     "1p",
     BY_FLOOR,
     MET},
    {"nor does a new one",
     {TCP, .floor = 1},
     {{REAL, FAILED_AT(1)}, {REAL, NEW}},
     "1l",
     BY_FLOOR,
     MET},
    {"a forced one does",
     {TCP, .floor = 1},
     {{REAL, FAILED_AT(1)}, {REAL, FAILED_AT(2), FORCED_UP}},
     "-1",
     SERVES,
     MET},
    {"and counts once",
     {TCP, .floor = 2},
     {{REAL, FAILED_AT(1)}, {REAL, FAILED_AT(2), FORCED_UP}},
     "11",
     SERVES,
     MET},
    {"before a sorry page", {TCP, .floor = 1}, {{REAL, FAILED_AT(1)}, {PAGE}}, "1-", BY_FLOOR, MET},
    {"after a backup pool",
     {TCP, .floor = 1},
     {{REAL, FAILED_AT(1)}, {BACKUP, UP}},
     "-1",
     BY_BACKUP,
     LOST},
    {"that fails alike",
     {TCP, .floor = 1},
     {{REAL, FAILED_AT(1)}, {BACKUP, DOWN}},
     "1-",
     BY_FLOOR,
     MET},
    {"backups that fail next stay",
     {TCP, .floor = 1},
     {{REAL, DOWN}, {BACKUP, FAILED_AT(1)}, {BACKUP, DOWN}, {PAGE}},
     "-1--",
     BY_FLOOR,
     LOST},
    {"unless another one works",
     {TCP, .floor = 1},
     {{BACKUP, FAILED_AT(1)}, {BACKUP, UP}},
     "-1",
     BY_BACKUP,
     LOST},
    {"or a real server",
     {TCP_2, .floor = 2},
     {{REAL, UP}, {BACKUP, FAILED_AT(1)}},
     "1-",
     SERVES,
     LOST},
    {"it keeps the route", {TCP, ROUTED, .floor = 1}, {{REAL, FAILED_AT(1)}}, "1", BY_FLOOR, MET},
    {"below the quorum", {TCP_2, .floor = 1}, {{REAL, FAILED_AT(1)}}, "1", BY_FLOOR, LOST},
    {"and with a page", {TCP_2, .floor = 1}, {{REAL, FAILED_AT(1)}, {PAGE}}, "-1", SORRY, LOST},
};

static void the_last_server_is_one_that_works_or_may(void **state)
{
    static const struct {
        enum farm_answer before, after;
        bool is_lost;
    } cases[] = {
        {SERVES, BY_BACKUP, false}, {SERVES, BY_FLOOR, true},  {BY_FLOOR, BY_FLOOR, false},
        {BY_FLOOR, SORRY, true},    {BY_BACKUP, NOBODY, true}, {SORRY, NOBODY, false},
    };
    for (size_t i = 0; i < COUNT(cases); i++)
        assert_int_equal(farm_loses_last((struct farm_state){.answer = cases[i].before},
                                         (struct farm_state){.answer = cases[i].after}),
                         cases[i].is_lost);
}

static void each_case_has_its_table_and_answer(void **state)
{
    for (const struct row *row = rows; row < rows + COUNT(rows); row++) {
        struct farm_server servers[SERVERS_MAX];
        struct farm farm = row->farm;
        char table[SERVERS_MAX + 1] = "";
        memcpy(servers, row->servers, sizeof(servers));
        farm.servers = servers;
        farm.count = strlen(row->table);
        const struct farm_state found = who_serves(&farm);
        for (size_t i = 0; i < farm.count; i++) {
            assert_int_equal(servers[i].place == FARM_ACTIVE, servers[i].weight > 0);
            assert_true(servers[i].weight || !servers[i].is_kept);
            table[i] =
                servers[i].weight ? "0123456789"[servers[i].weight] : "-lip"[servers[i].place];
        }
        if (strcmp(table, row->table) != 0 || found.answer != row->answer ||
            found.quorum_lost != row->lost)
            fail_msg("%s: the table is '%s', the answer %d, and the quorum %s", row->name, table,
                     found.answer, found.quorum_lost ? "lost" : "met");
    }
}

static void the_quorum_has_hysteresis(void **state)
{
    assert_false(farm_quorum_is_lost(false, 3, 3, 0));
    assert_true(farm_quorum_is_lost(false, 2, 3, 0));
    assert_false(farm_quorum_is_lost(true, 3, 3, 0));
    assert_false(farm_quorum_is_lost(false, 2, 3, 1));
    assert_true(farm_quorum_is_lost(false, 1, 3, 1));
    assert_true(farm_quorum_is_lost(true, 3, 3, 1));
    assert_false(farm_quorum_is_lost(true, 4, 3, 1));
    assert_true(farm_quorum_is_lost(true, UINT32_MAX, UINT32_MAX, 1));
}

static void orders_count_for_the_quorum(void **state)
{
    static const struct {
        enum steering_health health;
        enum steering_order_kind order;
        int32_t order_weight;
        uint32_t weight_up;
    } cases[] = {
        {STEERING_UP, STEERING_ORDER_NONE, 0, 5},   {STEERING_UNCHECKED, STEERING_ORDER_NONE, 0, 5},
        {STEERING_DOWN, STEERING_ORDER_NONE, 0, 0}, {STEERING_DOWN, STEERING_ORDER_UP, AS_SET, 5},
        {STEERING_DOWN, STEERING_ORDER_UP, 9, 9},   {STEERING_UP, STEERING_ORDER_DOWN, 0, 0},
        {STEERING_UP, STEERING_ORDER_DRAIN, 0, 0},  {STEERING_UP, STEERING_ORDER_LEAVE, 0, 0},
        {STEERING_UP, STEERING_ORDER_WEIGHT, 9, 9}, {STEERING_DOWN, STEERING_ORDER_WEIGHT, 9, 0},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_int_equal(
            farm_quorum_weight(cases[i].health, 5, cases[i].order, cases[i].order_weight),
            cases[i].weight_up);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_case_has_its_table_and_answer),
        cmocka_unit_test(the_last_server_is_one_that_works_or_may),
        cmocka_unit_test(the_quorum_has_hysteresis),
        cmocka_unit_test(orders_count_for_the_quorum),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
