/*
 * The agent's end of noria-checks, whose place the test takes.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/program/companion.h"
#include "backends/health/child.h"
#include "backends/health/io/check.h"
#include "backends/health/io/child_messages.h"
#include "base/ipc.h"

#include <cmocka.h>

static int ends[2]; /* The agent's, and that of the process. */

struct companion *companion_start(uv_loop_t *loop, const struct companion_options *options)
{
    assert_false(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends));
    return (struct companion *)ends;
}

int companion_socket(const struct companion *companion)
{
    return ends[0];
}

void companion_replace_stopped(struct companion *companion)
{
}

void companion_end(struct companion *companion)
{
    close(ends[0]);
    close(ends[1]);
}

static unsigned ended;

static void on_ended(struct check_job *job, const struct check_result *result)
{
    ended++;
}

/* Begin a run. @return Its number, as the process is told it. */
static unsigned start(struct child_check *check, struct check_job *job, uv_loop_t *loop)
{
    static struct ipc_message message;
    unsigned number, run = 0;
    health_child_start(check, job, HEALTH_SECOND, "<http/>");
    uv_run(loop, UV_RUN_NOWAIT);
    do
        assert_int_equal(ipc_receive(ends[1], &message), 1);
    while (message.kind != CHILD_RUN);
    assert_int_equal(sscanf(ipc_text(&message, 0), "%u %u", &number, &run), 2);
    assert_int_equal(number, check->number);
    return run;
}

static void answer(const struct child_check *check, unsigned run, uv_loop_t *loop)
{
    static struct ipc_message message;
    char text[128];
    snprintf(text, sizeof(text), CHILD_RESULT_FORMAT, check->number, run, CHECK_PASSED,
             CHECK_WEIGHT_NONE, 0, 1000ULL, 0);
    ipc_begin(&message, CHILD_RESULTS, 0);
    ipc_add(&message, text);
    ipc_add(&message, "");
    assert_true(ipc_send(ends[1], &message));
    uv_run(loop, UV_RUN_NOWAIT);
}

/* It was on its way when a commit replaced the check. */
static void a_result_is_not_that_of_the_next_check(void **state)
{
    static const struct check_runner runner = {.ended = on_ended};
    static const struct checker checker = {.name = "http"};
    static struct agent agent;
    struct check_target target = {0};
    struct check_job job = {
        .checker = &checker, .runner = &runner, .target = &target, .timeout = 1000};
    struct child_check before, after;
    uv_loop_t loop;
    uv_loop_init(&loop);
    struct backend backend = {.agent = &agent, .loop = &loop};
    struct health_child *child = health_child_new(&backend);
    assert_true(socket_address_parse("127.0.0.1", 80, &target.address));

    assert_true(health_child_add(child, &before, "<http/>"));
    unsigned late = start(&before, &job, &loop);
    health_child_cancel(&before);
    health_child_remove(&before);
    assert_true(health_child_add(child, &after, "<http/>"));
    unsigned run = start(&after, &job, &loop);
    answer(&after, late, &loop);
    assert_int_equal(ended, 0);
    answer(&after, run, &loop);
    assert_int_equal(ended, 1);

    health_child_remove(&after);
    health_child_free(child);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_result_is_not_that_of_the_next_check),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
