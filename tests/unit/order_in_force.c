/*
 * The table of cases of order_in_force(): which of the orders that cover a server counts.
 */
#include "given.h"

#include "agent/steering/order_in_force.h"
#include "base/array.h"

#include <cmocka.h>

constexpr size_t ORDERS_MAX = 4;

/* An order: what it says, on which target, and when it was given. */
#define GIVEN(KIND, SOURCE, TIME)                                                                  \
    {.kind = STEERING_ORDER_##KIND, .source = STEERING_OF_##SOURCE, .since = (TIME)}
#define DRAIN_UNTIL(SOURCE, TIME, END)                                                             \
    {.kind = STEERING_ORDER_DRAIN, .source = STEERING_OF_##SOURCE, .since = (TIME), .until = (END)}
#define SETTING(KIND) GIVEN(KIND, SETTING, 0)
#define REMOVAL(TIME) GIVEN(LEAVE, REMOVAL, TIME)
#define UP_BEFORE_SETTING {.kind = STEERING_ORDER_UP, .since = 1, .precedes_setting = true}

/* The place of an order in its row. */
enum place : uint8_t { NONE, FIRST, SECOND, THIRD };

static const struct row {
    const char *name;
    struct steering_order orders[ORDERS_MAX];
    enum place in_force, weight;
} rows[] = {
    {"no order", {}, NONE, NONE},
    {"a drain", {GIVEN(DRAIN, SERVER, 1)}, FIRST, NONE},
    {"a force-up", {GIVEN(UP, SERVER, 1)}, FIRST, NONE},
    {"a weight", {GIVEN(WEIGHT, TAG, 1)}, FIRST, FIRST},

    /* A server is out while any order keeps it out. */
    {"a force-down outranks a later drain",
     {GIVEN(DOWN, SERVER, 1), GIVEN(DRAIN, TAG, 2)},
     FIRST,
     NONE},
    {"a force-down by the setting outranks the server's drain",
     {SETTING(DOWN), GIVEN(DRAIN, SERVER, 2)},
     FIRST,
     NONE},
    {"the server's own drain counts before a newer one",
     {GIVEN(DRAIN, SERVER, 1), GIVEN(DRAIN, HOST, 2)},
     FIRST,
     NONE},
    {"the drain with the latest time limit counts",
     {DRAIN_UNTIL(TAG, 1, 9), DRAIN_UNTIL(HOST, 2, 5)},
     FIRST,
     NONE},
    {"which may be one without a time limit",
     {SETTING(DRAIN), DRAIN_UNTIL(HOST, 2, 5)},
     FIRST,
     NONE},
    {"and else the newest",
     {GIVEN(DRAIN, TAG, 1), GIVEN(DRAIN, MEMBER, 3), GIVEN(DRAIN, HOST, 2)},
     SECOND,
     NONE},
    {"an operator's drain counts before the compute pool's",
     {GIVEN(DRAIN, HOST, 1), GIVEN(DRAIN, POOL, 2)},
     FIRST,
     NONE},

    /* Only a later force-up of that very server overrules. */
    {"a later force-up overrules a tag",
     {GIVEN(DRAIN, TAG, 1), GIVEN(UP, SERVER, 2)},
     SECOND,
     NONE},
    {"a later force-up overrules a member's maintenance",
     {GIVEN(DRAIN, MEMBER, 1), GIVEN(UP, SERVER, 2)},
     SECOND,
     NONE},
    {"any force-up overrules the compute pool",
     {GIVEN(UP, SERVER, 1), GIVEN(DRAIN, POOL, 2)},
     FIRST,
     NONE},
    {"an earlier force-up overrules no operator",
     {GIVEN(UP, SERVER, 1), GIVEN(DRAIN, HOST, 2)},
     SECOND,
     NONE},
    {"nor does one of the same moment",
     {GIVEN(UP, SERVER, 1), GIVEN(DRAIN, HOST, 1)},
     SECOND,
     NONE},
    {"a force-up between two drains overrules only the first",
     {GIVEN(DRAIN, TAG, 1), GIVEN(UP, SERVER, 2), GIVEN(DRAIN, HOST, 3)},
     THIRD,
     NONE},
    {"a force-up overrules the setting", {SETTING(DOWN), GIVEN(UP, SERVER, 1)}, SECOND, NONE},
    {"but not a setting that came after it", {UP_BEFORE_SETTING, SETTING(DRAIN)}, SECOND, NONE},
    {"a force-up by the setting overrules nothing",
     {GIVEN(DRAIN, TAG, 1), GIVEN(UP, SETTING, 2)},
     FIRST,
     NONE},

    /* Nothing overrules a removal. */
    {"a later force-up keeps no removed server", {REMOVAL(1), GIVEN(UP, SERVER, 2)}, FIRST, NONE},
    {"nor does a weight", {REMOVAL(1), GIVEN(WEIGHT, SERVER, 2)}, FIRST, SECOND},
    {"a drain gives a removed server its time", {REMOVAL(2), GIVEN(DRAIN, HOST, 1)}, SECOND, NONE},
    {"a force-down ends its connections", {REMOVAL(1), GIVEN(DOWN, SERVER, 2)}, SECOND, NONE},
    {"a force-up that overrules a drain leaves the removal",
     {GIVEN(DRAIN, HOST, 1), GIVEN(UP, SERVER, 2), REMOVAL(3)},
     THIRD,
     NONE},

    /* A weight never brings a server back, and outlasts a drain. */
    {"a later weight leaves a host's drain",
     {GIVEN(DRAIN, HOST, 1), GIVEN(WEIGHT, SERVER, 2)},
     FIRST,
     SECOND},
    {"a later weight leaves a force-down",
     {GIVEN(DOWN, SERVER, 1), GIVEN(WEIGHT, TAG, 2)},
     FIRST,
     SECOND},
    {"a later weight leaves the setting",
     {SETTING(DRAIN), GIVEN(WEIGHT, SERVER, 1)},
     FIRST,
     SECOND},
    {"an earlier weight waits behind a drain",
     {GIVEN(WEIGHT, TAG, 1), GIVEN(DRAIN, HOST, 2)},
     SECOND,
     FIRST},
    {"a weight holds beside a later force-up",
     {GIVEN(WEIGHT, TAG, 1), GIVEN(UP, SERVER, 2)},
     SECOND,
     FIRST},

    /* Of several weights, the server's own counts, and else the newest. */
    {"the server's own weight", {GIVEN(WEIGHT, SERVER, 1), GIVEN(WEIGHT, TAG, 2)}, FIRST, FIRST},
    {"the newest weight of two tags",
     {GIVEN(WEIGHT, TAG, 1), GIVEN(WEIGHT, TAG, 2)},
     SECOND,
     SECOND},
    {"even if the older one lasts longer",
     {GIVEN(WEIGHT, TAG, 1),
      {.kind = STEERING_ORDER_WEIGHT, .source = STEERING_OF_TAG, .since = 2, .until = 3}},
     SECOND,
     SECOND},
    {"an operator's weight before the compute pool's",
     {GIVEN(WEIGHT, TAG, 1), GIVEN(WEIGHT, POOL, 2)},
     FIRST,
     FIRST},
};

static enum place place_of(const struct row *row, const struct steering_order *order)
{
    return order ? (enum place)(order - row->orders + 1) : NONE;
}

/* Decide a row with its orders in a sequence that begins with `start`. */
static void check_row(const struct row *row, size_t count, size_t start)
{
    const struct steering_order *orders[ORDERS_MAX];
    for (size_t i = 0; i < count; i++)
        orders[i] = &row->orders[(start + i) % count];
    const struct order_in_force found = order_in_force(orders, count);
    if (place_of(row, found.order) != row->in_force || place_of(row, found.weight) != row->weight)
        fail_msg("%s: the order %d is in force, with the weight of %d", row->name,
                 place_of(row, found.order), place_of(row, found.weight));
    bool is_out = false;
    for (size_t i = 0; i < count; i++)
        is_out |= order_keeps_out(orders[i], found.up);
    if (is_out != (found.order && steering_takes_out(found.order->kind)))
        fail_msg("%s: order_keeps_out() disagrees", row->name);
}

static void each_case_has_its_order_in_any_sequence(void **state)
{
    for (const struct row *row = rows; row < rows + COUNT(rows); row++) {
        size_t count = 0;
        while (row->orders[count].kind)
            count++;
        for (size_t start = 0; start <= count; start++)
            check_row(row, count, start);
    }
}

static void a_sorry_server_obeys_what_takes_out_and_the_weight_of_its_tag(void **state)
{
    assert_true(order_binds_sorry_server(&(struct steering_order)GIVEN(DRAIN, HOST, 1)));
    assert_true(order_binds_sorry_server(&(struct steering_order)GIVEN(WEIGHT, TAG, 1)));
    assert_false(order_binds_sorry_server(&(struct steering_order)GIVEN(WEIGHT, SERVER, 1)));
    assert_false(order_binds_sorry_server(&(struct steering_order)GIVEN(UP, SERVER, 1)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_case_has_its_order_in_any_sequence),
        cmocka_unit_test(a_sorry_server_obeys_what_takes_out_and_the_weight_of_its_tag),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
