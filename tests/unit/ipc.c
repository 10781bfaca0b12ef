/*
 * Messages between processes of Noria: what arrives is what was sent, and what is no whole message
 * is refused.
 */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/ipc.h"

/* Two sockets, and a message for each side. */
struct pair {
    int ends[2];
    struct ipc_message sent, received;
};

static int set_up(void **state)
{
    struct pair *pair = calloc(1, sizeof(*pair));
    *state = pair;
    return !pair || socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair->ends);
}

static int tear_down(void **state)
{
    struct pair *pair = *state;
    close(pair->ends[0]);
    close(pair->ends[1]);
    free(pair);
    return 0;
}

static void test_texts_and_numbers_arrive(void **state)
{
    struct pair *pair = *state;
    ipc_begin(&pair->sent, 7, -3);
    assert_true(ipc_add(&pair->sent, "first"));
    assert_true(ipc_add(&pair->sent, ""));
    assert_true(ipc_add(&pair->sent, "third"));
    assert_true(ipc_send(pair->ends[0], &pair->sent));
    assert_int_equal(ipc_receive(pair->ends[1], &pair->received), 1);
    assert_int_equal(pair->received.kind, 7);
    assert_int_equal(pair->received.number, -3);
    assert_string_equal(ipc_text(&pair->received, 0), "first");
    assert_string_equal(ipc_text(&pair->received, 1), "");
    assert_string_equal(ipc_text(&pair->received, 2), "third");
    assert_null(ipc_text(&pair->received, 3));
    assert_int_equal(pair->received.files[0], -1);
}

static void test_a_file_arrives(void **state)
{
    struct pair *pair = *state;
    int pipes[2];
    char byte = 0;
    assert_int_equal(pipe(pipes), 0);
    ipc_begin(&pair->sent, 1, 0);
    pair->sent.files[0] = pipes[1];
    assert_true(ipc_send(pair->ends[0], &pair->sent));
    close(pipes[1]);
    assert_int_equal(ipc_receive(pair->ends[1], &pair->received), 1);
    assert_null(ipc_text(&pair->received, 0));
    assert_int_equal(write(pair->received.files[0], "x", 1), 1);
    assert_int_equal(read(pipes[0], &byte, 1), 1);
    assert_int_equal(byte, 'x');
    ipc_close(&pair->received);
    assert_int_equal(read(pipes[0], &byte, 1), 0); /* nobody else has it */
    close(pipes[0]);
}

static void test_a_text_that_is_too_long_is_left_out(void **state)
{
    struct pair *pair = *state;
    char *text = malloc(IPC_TEXT_MAX + 1);
    memset(text, 'a', IPC_TEXT_MAX);
    text[IPC_TEXT_MAX] = '\0';
    ipc_begin(&pair->sent, 1, 0);
    assert_false(ipc_add(&pair->sent, text));
    text[IPC_TEXT_MAX - 1] = '\0';
    assert_true(ipc_add(&pair->sent, text));
    assert_false(ipc_add(&pair->sent, ""));
    assert_true(ipc_send(pair->ends[0], &pair->sent));
    assert_int_equal(ipc_receive(pair->ends[1], &pair->received), 1);
    assert_string_equal(ipc_text(&pair->received, 0), text);
    free(text);
}

static void test_what_is_no_whole_message_is_refused(void **state)
{
    struct pair *pair = *state;
    static const char texts[][20] = {"short", "0123456789abcdef"
                                              "abc"};
    static const size_t sizes[] = {5, 19}; /* the second one has a text without an end */
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(send(pair->ends[0], texts[i], sizes[i], 0), sizes[i]);
        assert_int_equal(ipc_receive(pair->ends[1], &pair->received), -1);
        assert_int_equal(errno, EBADMSG);
    }
}

static void test_the_end_is_seen(void **state)
{
    struct pair *pair = *state;
    assert_int_equal(shutdown(pair->ends[0], SHUT_RDWR), 0);
    assert_int_equal(ipc_receive(pair->ends[1], &pair->received), 0);
    assert_false(ipc_send(pair->ends[1], &pair->sent));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_texts_and_numbers_arrive, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_a_file_arrives, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_a_text_that_is_too_long_is_left_out, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_what_is_no_whole_message_is_refused, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_the_end_is_seen, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
