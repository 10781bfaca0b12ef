/*
 * What happens when memory runs out, and the freeing of variables at the end of their scope.
 */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/array.h"
#include "base/text.h"

#include <cmocka.h>

#define TOO_MUCH (SIZE_MAX / 8)

/* AddressSanitizer is to give no memory where malloc(3) gives none. */
// NOLINTBEGIN(clang-diagnostic-reserved-identifier)
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
    return "allocator_may_return_null=1";
}
// NOLINTEND(clang-diagnostic-reserved-identifier)

/* Run a function in a child process. Return its exit status, and what it has said. */
static int run_apart(void (*function)(void), char *said, size_t size)
{
    int ends[2], status;
    assert_int_equal(pipe(ends), 0);
    const pid_t child = fork();
    if (!child) {
        dup2(ends[1], STDERR_FILENO);
        function();
        _exit(0);
    }
    close(ends[1]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    const ssize_t length = read(ends[0], said, size - 1);
    said[length > 0 ? length : 0] = '\0';
    close(ends[0]);
    return WEXITSTATUS(status);
}

static void allocate_too_much(void)
{
    AUTO_FREE char *memory = xmalloc(TOO_MUCH);
}

static void grow_an_array_too_far(void)
{
    AUTO_FREE char *array = NULL;
    size_t room = TOO_MUCH;
    alloc_set_exit_status(3);
    array_grow(&array, room, &room, 1);
}

static void grow_a_text_too_far(void)
{
    struct text text = {0};
    text_add(&text, "", TOO_MUCH);
}

static void a_failed_allocation_ends_the_process_with_a_message(void **state)
{
    char said[1024];
    assert_int_equal(run_apart(allocate_too_much, said, sizeof(said)), 1);
    assert_non_null(strstr(said, "unit_alloc: out of memory\n"));
    assert_int_equal(run_apart(grow_an_array_too_far, said, sizeof(said)), 3);
    assert_int_equal(run_apart(grow_a_text_too_far, said, sizeof(said)), 1);
}

static void a_text_that_may_fail_stays_failed(void **state)
{
    struct text text = {.may_fail = true};
    text_add(&text, "", TOO_MUCH);
    text_printf(&text, "more");
    assert_null(text_take(&text));
}

static void a_scope_closes_its_descriptor_and_keeps_errno(void **state)
{
    int number;
    {
        AUTO_CLOSE const int fd = open("/dev/null", O_RDONLY);
        AUTO_CLOSE const int closed_already = fd;
        number = fd;
        errno = EDOM;
    }
    assert_int_equal(errno, EDOM);
    assert_true(number >= 0 && fcntl(number, F_GETFD) < 0);
}

static void what_is_taken_outlives_its_scope(void **state)
{
    AUTO_FREE char *kept = NULL;
    {
        AUTO_FREE char *made = xformat("%s %d", "number", 1);
        kept = TAKE(made);
    }
    assert_string_equal(kept, "number 1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failed_allocation_ends_the_process_with_a_message),
        cmocka_unit_test(a_text_that_may_fail_stays_failed),
        cmocka_unit_test(a_scope_closes_its_descriptor_and_keeps_errno),
        cmocka_unit_test(what_is_taken_outlives_its_scope),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
