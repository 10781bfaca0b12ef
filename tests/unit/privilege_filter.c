/*
 * Dumps of nftables that a commit of another program interrupts. A pair of sockets stands for the
 * kernel, as a real interruption is a race.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/* NOLINTNEXTLINE(bugprone-suspicious-include): the dump takes its socket in a static function */
#include "privilege/filter.c"

/* @return What a dump gives when so many of its tries are interrupted. */
static int dump_with_interruptions(int count)
{
    int ends[2], file = memfd_create("dump", MFD_CLOEXEC);
    assert_int_equal(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, ends), 0);
    for (int i = 0; i <= count; i++) {
        const struct {
            struct nlmsghdr header;
            int error;
        } done = {.header = {.nlmsg_len = sizeof(done),
                             .nlmsg_type = NLMSG_DONE,
                             .nlmsg_flags = NLM_F_MULTI | (i < count ? NLM_F_DUMP_INTR : 0)}};
        assert_int_equal(send(ends[1], &done, sizeof(done), 0), sizeof(done));
    }
    const int error = ask_kernel(ends[0], file, "dump", 4);
    close(ends[0]);
    close(ends[1]);
    close(file);
    return error;
}

static void test_an_interrupted_dump_is_repeated(void **state)
{
    assert_int_equal(dump_with_interruptions(0), 0);
    assert_int_equal(dump_with_interruptions(DUMP_TRIES - 1), 0);
}

static void test_a_dump_that_never_gets_whole_fails(void **state)
{
    assert_int_equal(dump_with_interruptions(DUMP_TRIES), EAGAIN);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_interrupted_dump_is_repeated),
        cmocka_unit_test(test_a_dump_that_never_gets_whole_fails),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
