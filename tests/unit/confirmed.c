/*
 * Confirmed commits, where a rollback meets others at moments that no client can choose. The queue
 * of transactions is this test's.
 */
#include "tests/unit/given.h"

#include "agent/transaction/candidate.h"
#include "agent/transaction/confirmed.h"
#include "agent/transaction/locks.h"

#include <cmocka.h>

static struct agent agent;
static struct transaction_request *submitted; /* the rollback */
static unsigned submissions;

/* In place of transactions_submit() and transactions_newest(), see CMakeLists.txt. */
void submit(struct transactions *queue,
            struct transaction_request *request) __asm__("__wrap_transactions_submit");
struct snapshot *newest(struct transactions *queue) __asm__("__wrap_transactions_newest");

void submit(struct transactions *queue, struct transaction_request *request)
{
    submitted = request;
    submissions++;
}

struct snapshot *newest(struct transactions *queue)
{
    return snapshot_ref(agent.running);
}

static void finish(struct transaction_request *request, enum outcome outcome, bool stale)
{
    struct error error = {0};
    if (outcome == DONE)
        assert_int_equal(request->hooks->begin(request, &error), DONE);
    request->hooks->ended(request, outcome);
    if (request->finished)
        request->finished(request, outcome, stale, &error);
}

static void answered(struct confirmed_cancel *cancel, enum outcome outcome, struct error *err)
{
    *(int *)cancel->arg = (int)outcome;
}

static void test_two_cancel_while_the_rollback_begins_again(void **state)
{
    const struct commit_terms terms = {.confirmed = true, .timeout = 600};
    struct confirmed_part part = {.confirmed = agent.confirmed, .terms = &terms, .session = 1};
    struct transaction_request commit = {.base = agent.running, .user = "olga"};
    int first = -1, second = -1;
    struct confirmed_cancel one = {agent.confirmed, 1, NULL, answered, &first};
    struct confirmed_cancel other = {agent.confirmed, 1, NULL, answered, &second};
    confirmed_govern(&part, &commit);
    finish(&commit, DONE, false);
    confirmed_cancel(&one);
    finish(submitted, FAILED, true); /* running was another one when its turn came */
    confirmed_cancel(&other);
    assert_int_equal(second, REFUSED);
    assert_int_equal(first, -1);
    uv_run(&agent.loop, UV_RUN_NOWAIT);
    assert_int_equal(submissions, 2);
    finish(submitted, DONE, false);
    assert_int_equal(first, DONE);
    confirmed_part_clear(&part);
}

/* A confirmed commit that follows a watch counts as watched until the next review. */
static void test_a_wrong_token_cancels_nothing_just_after_a_watch(void **state)
{
    const struct commit_terms terms = {.confirmed = true, .timeout = 600, .persist = "right"};
    struct confirmed_part part = {.confirmed = agent.confirmed, .terms = &terms, .session = 1};
    struct transaction_request commit = {.base = agent.running, .user = "olga"};
    int outcome = -1;
    struct confirmed_cancel cancel = {agent.confirmed, 2, "wrong", answered, &outcome, "olga"};
    confirmed_set_watched(agent.confirmed, true);
    confirmed_govern(&part, &commit);
    finish(&commit, DONE, false);
    assert_true(confirmed_is_watched(agent.confirmed));
    confirmed_cancel(&cancel);
    assert_int_equal(outcome, REFUSED);
    cancel.ends_watch = true;
    outcome = -1;
    confirmed_cancel(&cancel);
    assert_int_equal(outcome, REFUSED);
    assert_int_equal(submissions, 0);
    cancel.persist_id = "right";
    confirmed_cancel(&cancel);
    finish(submitted, DONE, false);
    assert_int_equal(outcome, DONE);
    confirmed_part_clear(&part);
}

static int begin(void **state)
{
    struct error error = {0};
    agent = (struct agent){.schema = schema};
    submissions = 0;
    if (uv_loop_init(&agent.loop))
        return -1;
    log_set_level(LOG_LEVEL_ERROR);
    agent.locks = locks_new();
    return snapshot_new_empty(schema, &agent.running, &error) ||
           transactions_new(&agent, agent.running, &agent.transactions, &error) ||
           !(agent.candidate = candidate_new(&agent)) || !(agent.confirmed = confirmed_new(&agent));
}

static int end(void **state)
{
    confirmed_close(agent.confirmed);
    uv_run(&agent.loop, UV_RUN_DEFAULT);
    confirmed_free(agent.confirmed);
    candidate_free(agent.candidate);
    transactions_free(agent.transactions);
    locks_free(agent.locks);
    snapshot_unref(agent.running);
    return uv_loop_close(&agent.loop);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_two_cancel_while_the_rollback_begins_again, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_a_wrong_token_cancels_nothing_just_after_a_watch,
                                        begin, end),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
