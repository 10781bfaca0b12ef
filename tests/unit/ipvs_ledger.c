/*
 * The ledger of what the agent has left in the kernel: by it, others' changes are told from ours.
 */
#include <errno.h>
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/model/ledger.h"

#include <cmocka.h>

#define MANY 3000

/* A service, or one of its destinations, with a weight that is held and one that is wanted. */
struct thing {
    struct ipvs_service service;
    struct ipvs_destination old, new;
};

static struct thing thing_of(unsigned number, uint32_t held, uint32_t wanted)
{
    struct thing thing = {.service.id = {.family = AF_INET, .protocol = IPPROTO_TCP, .port = 80}};
    thing.old.id = (struct ipvs_destination_id){.family = AF_INET, .port = 80};
    memcpy(thing.old.id.address, &number, sizeof number);
    thing.new = thing.old;
    thing.old.weight = held;
    thing.new.weight = wanted;
    return thing;
}

static struct ipvs_operation on(struct thing *thing, enum ipvs_verb verb)
{
    return (struct ipvs_operation){.verb = verb,
                                   .id = &thing->service.id,
                                   .service = &thing->service,
                                   .old_service = &thing->service,
                                   .destination = verb == IPVS_DELETE ? NULL : &thing->new,
                                   .old_destination = verb == IPVS_ADD ? NULL : &thing->old};
}

static void run(struct ipvs_ledger *ledger, struct thing thing, enum ipvs_verb verb, int result)
{
    struct ipvs_operation operation = on(&thing, verb);
    operation.result = result;
    ipvs_ledger_note(ledger, &operation);
}

static bool undoes(struct ipvs_ledger *ledger, struct thing thing, enum ipvs_verb verb)
{
    struct ipvs_operation operation = on(&thing, verb);
    return ipvs_ledger_undoes(ledger, &operation);
}

static void others_changes_are_told_from_ours(void **state)
{
    struct ipvs_ledger *ledger = ipvs_ledger_new();
    run(ledger, thing_of(1, 0, 5), IPVS_ADD, 0);
    assert_false(undoes(ledger, thing_of(1, 5, 7), IPVS_EDIT)); /* we change our own */
    assert_true(undoes(ledger, thing_of(1, 0, 5), IPVS_EDIT));  /* somebody has set 0 */
    assert_true(undoes(ledger, thing_of(1, 0, 7), IPVS_EDIT));
    assert_true(undoes(ledger, thing_of(1, 0, 5), IPVS_ADD)); /* somebody has deleted it */
    assert_false(undoes(ledger, thing_of(1, 5, 0), IPVS_DELETE));
    assert_true(undoes(ledger, thing_of(2, 5, 0), IPVS_DELETE)); /* somebody has added it */
    assert_false(undoes(ledger, thing_of(2, 0, 5), IPVS_ADD));
    run(ledger, thing_of(1, 5, 0), IPVS_DELETE, 0);
    assert_false(undoes(ledger, thing_of(1, 0, 5), IPVS_ADD));
    run(ledger, thing_of(1, 0, 5), IPVS_ADD, EINVAL);
    assert_false(undoes(ledger, thing_of(1, 0, 5), IPVS_ADD));
    assert_true(ipvs_ledger_is_empty(ledger));
    ipvs_ledger_free(ledger);
}

static void what_only_undoes_has_the_outcome_of_before(void **state)
{
    struct ipvs_ledger *ledger = ipvs_ledger_new();
    run(ledger, thing_of(1, 0, 5), IPVS_ADD, 0);
    struct thing back = thing_of(1, 0, 5), other = thing_of(1, 0, 7), own = thing_of(1, 5, 7);
    struct ipvs_operation operations[] = {on(&back, IPVS_EDIT), on(&other, IPVS_EDIT),
                                          on(&own, IPVS_EDIT)};
    assert_true(ipvs_ledger_only_undoes(ledger, &operations[0]));
    assert_false(ipvs_ledger_only_undoes(ledger, &operations[1]));
    assert_false(ipvs_ledger_only_undoes(ledger, &operations[2]));
    ipvs_ledger_free(ledger);
}

/* At random, and held against an array. */
static void many_come_and_go(void **state)
{
    static uint32_t weights[MANY]; /* 0: not there */
    struct ipvs_ledger *ledger = ipvs_ledger_new();
    srandom(1);
    for (int i = 0; i < 20 * MANY; i++) {
        unsigned number = (unsigned)random() % MANY;
        uint32_t weight = (uint32_t)random() % 3;
        if (weight)
            run(ledger, thing_of(number, weights[number], weight),
                weights[number] ? IPVS_EDIT : IPVS_ADD, 0);
        else if (weights[number])
            run(ledger, thing_of(number, weights[number], 0), IPVS_DELETE, 0);
        weights[number] = weight;
    }
    for (unsigned i = 0; i < MANY; i++) {
        assert_int_equal(undoes(ledger, thing_of(i, 0, 1), IPVS_ADD), weights[i] != 0);
        assert_int_equal(undoes(ledger, thing_of(i, 1, 9), IPVS_EDIT), weights[i] != 1);
        if (weights[i])
            run(ledger, thing_of(i, weights[i], 0), IPVS_DELETE, 0);
    }
    assert_true(ipvs_ledger_is_empty(ledger));
    ipvs_ledger_free(ledger);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(others_changes_are_told_from_ours),
        cmocka_unit_test(what_only_undoes_has_the_outcome_of_before),
        cmocka_unit_test(many_come_and_go),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
