/*
 * Calls that hang on helper threads, and the log's queue.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "backends/health/checkers/checkers.h"
#include "backends/health/io/poller.h"
#include "base/log_queue.h"
#include "base/offload.h"

#include <cmocka.h>

#define LONG_MS 60000

static sem_t gate;
static atomic_int entered;

static void hang(const char *subject, void *data)
{
    entered++;
    sem_wait(&gate);
}

static void measure(const char *subject, void *data)
{
    *(size_t *)data = strlen(subject);
}

static void compute(const char *subject, void *data)
{
    for (const uint64_t end = uv_hrtime() + 800000000; uv_hrtime() < end;)
        continue;
}

static bool answers(const char *subject)
{
    size_t length = 0;
    const struct offload_call call = {subject, measure, &length, sizeof(length)};
    return offload_wait(&call, LONG_MS, NULL) && length == strlen(subject);
}

static void a_path_that_hangs_is_waited_for_once(void **state)
{
    assert_false(offload_wait(&(struct offload_call){"/a/hangs", hang}, 1, NULL));
    assert_int_equal(errno, ETIMEDOUT);
    assert_true(answers("/a/beside"));
    assert_false(answers("/a/hangs"));
    sem_post(&gate);
    while (!answers("/a/hangs"))
        usleep(1000);
}

static void work_does_not_count_for_the_limit(void **state)
{
    assert_true(offload_wait(&(struct offload_call){"work", compute}, 500, NULL));
}

static void count(void *arg, const void *data)
{
    ++*(int *)arg;
}

static void a_folder_that_hangs_takes_few_threads(void **state)
{
    struct offload *jobs[100];
    uv_loop_t loop;
    int done = 0;
    uv_loop_init(&loop);
    entered = 0;
    for (int i = 0; i < 100; i++) {
        char path[32];
        snprintf(path, sizeof(path), "/b/%d", i);
        jobs[i] = offload_start(&loop, &(struct offload_call){path, hang}, count, &done);
    }
    assert_true(answers("/c/elsewhere"));
    for (int i = 0; i < 90; i++)
        offload_cancel(jobs[i]);
    while (entered < 4)
        usleep(1000);
    for (int i = 0; i < 100; i++)
        sem_post(&gate);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(done, 10);
    assert_int_equal(entered, 4 + 10);
    assert_int_equal(uv_loop_close(&loop), 0);
}

static void each_line_of_the_log_is_written_or_counted(void **state)
{
    const int lines = 8000, errors = dup(STDERR_FILENO);
    char line[1024];
    int ends[2], written = 0;
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    dup2(ends[1], STDERR_FILENO);
    log_queue_start();
    for (int i = 0; i < lines; i++)
        log_queue_write(line, (size_t)snprintf(line, sizeof(line), "%999d\n", i));
    FILE *reader = fdopen(ends[0], "r");
    while (fgets(line, sizeof(line), reader) && strlen(line) == 1000)
        written++;
    log_queue_flush();
    dup2(errors, STDERR_FILENO);
    fclose(reader);
    char expected[64];
    snprintf(expected, sizeof(expected), ": %d lines were dropped", lines - written);
    assert_non_null(strstr(line, expected));
}

static atomic_int stored_digits;

static void store_digit(const char *subject, void *data)
{
    sem_wait(&gate);
    stored_digits = 10 * stored_digits + *(int *)data;
}

static void the_latest_write_follows_the_one_that_hangs(void **state)
{
    for (int digit = 1; digit <= 4; digit++) {
        const struct offload_call call = {"/state/file", store_digit, &digit, sizeof(digit)};
        assert_false(offload_wait_latest(&call, 1));
    }
    sem_post(&gate);
    sem_post(&gate);
    while (!answers("/state/file"))
        uv_sleep(1);
    assert_int_equal(stored_digits, 14);
}

static void file_checks_leave_inotify_to_their_helpers(void **state)
{
    uv_loop_t loop;
    uv_loop_init(&loop);
    struct health_poller *poller = health_poller_new(&loop);
    const int next = open("/", O_PATH);
    close(next);
    file_checker.end(file_checker.begin(poller, &loop));
    assert_true(inotify_add_watch(next, "/", IN_CREATE) >= 0);
    health_poller_free(poller);
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_loop_close(&loop);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(file_checks_leave_inotify_to_their_helpers),
        cmocka_unit_test(the_latest_write_follows_the_one_that_hangs),
        cmocka_unit_test(a_path_that_hangs_is_waited_for_once),
        cmocka_unit_test(work_does_not_count_for_the_limit),
        cmocka_unit_test(a_folder_that_hangs_takes_few_threads),
        cmocka_unit_test(each_line_of_the_log_is_written_or_counted),
    };
    sem_init(&gate, 0, 0);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
