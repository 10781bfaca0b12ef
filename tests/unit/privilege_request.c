/*
 * Requests to noria-root: they arrive as they were, and what is malformed is no request.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/array.h"
#include "privilege/exchange.h"

static char *const arguments[] = {"drbdadm", "", "up", NULL};
static char *const environment[] = {"PATH=/bin", NULL};
static const struct privilege_sysctl sysctls[] = {
    {.name = "vs/conntrack", .value = "1"},
    {.name = "conf/%s/rp_filter", .interface = "all"},
};

/* One of each kind, with all that it can have. */
static const struct request cases[] = {
    {.operation = OPEN_NETLINK, .namespace = "/run/netns/a", .number = 16, .detail = 1U << 31},
    {.operation = WRITE_SYSCTLS, .sysctls = sysctls, .count = COUNT(sysctls), .number = 1},
    {.operation = OPEN_SOCKET,
     .socket = {.family = 2, .type = 1, .mark = UINT32_MAX, .interface = "eth0"}},
    {.operation = START_PROGRAM,
     .program = {.arguments = arguments, .environment = environment, .folder = "/"}},
    {.operation = SIGNAL_DAEMON, .number = 4000000, .detail = -1},
    {.operation = WRITE_FILE, .path = "/etc/dlm/dlm.conf", .data = "a\0b", .size = 4},
    {.operation = RENAME_FILE, .path = "/a", .name = "/b"},
};

static void assert_same_text(const char *a, const char *b)
{
    if (a && b)
        assert_string_equal(a, b);
    else
        assert_true(!a && !b);
}

static void assert_same(const struct request *a, const struct request *b)
{
    assert_int_equal(a->operation, b->operation);
    assert_same_text(a->namespace, b->namespace);
    assert_same_text(a->path, b->path);
    assert_same_text(a->name, b->name);
    assert_int_equal(a->number, b->number);
    assert_int_equal(a->detail, b->detail);
    assert_int_equal(a->size, b->size);
    assert_memory_equal(a->data, b->data, a->size);
    assert_int_equal(a->socket.mark, b->socket.mark);
    assert_same_text(a->socket.interface, b->socket.interface);
    assert_int_equal(a->count, b->count);
    for (size_t i = 0; i < a->count; i++) {
        assert_same_text(a->sysctls[i].name, b->sysctls[i].name);
        assert_same_text(a->sysctls[i].interface, b->sysctls[i].interface);
        assert_same_text(a->sysctls[i].value, b->sysctls[i].value);
    }
    for (size_t i = 0; a->program.arguments && (i == 0 || a->program.arguments[i - 1]); i++)
        assert_same_text(a->program.arguments[i], b->program.arguments[i]);
}

static void test_arrival(void **state)
{
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct request request;
        char *octets;
        size_t size;
        assert_true(request_write(&cases[i], &octets, &size));
        assert_true(request_read(octets, size, &request));
        assert_same(&cases[i], &request);
        request_clear(&request);
        free(octets);
    }
}

static void test_user(void **state)
{
    struct program_user *user = calloc(1, sizeof(*user) + 2 * sizeof(gid_t));
    /* One field at a time: a whole struct would bring undefined padding into the comparison. */
    user->has_uid = true;
    user->uid = 7;
    user->gid = 8;
    user->group_count = 2;
    user->groups[1] = 9;
    struct request given = cases[3], request;
    given.program.user = user;
    char *octets;
    size_t size;
    assert_true(request_write(&given, &octets, &size));
    assert_true(request_read(octets, size, &request));
    assert_memory_equal(request.program.user, user, sizeof(*user) + 2 * sizeof(gid_t));
    request_clear(&request);
    free(octets);
    free(user);
}

/* Each begins a whole request, and is none. */
static void test_cut(void **state)
{
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct request request;
        char *octets;
        size_t size;
        assert_true(request_write(&cases[i], &octets, &size));
        for (size_t part = 0; part < size; part++) {
            char *piece = malloc(part ? part : 1); /* so that a sanitizer sees its end */
            memcpy(piece, octets, part);
            assert_false(request_read(piece, part, &request));
            free(piece);
        }
        free(octets);
    }
}

/* Whatever is read has what its operation needs. The seed is fixed. */
static void test_changed(void **state)
{
    unsigned seed = 22;
    for (size_t round = 0; round < 200000; round++) {
        struct request request;
        char *octets;
        size_t size;
        assert_true(request_write(&cases[round % COUNT(cases)], &octets, &size));
        for (int changes = 1 + rand_r(&seed) % 4; changes; changes--)
            octets[(size_t)rand_r(&seed) % size] =
                (char)(rand_r(&seed) % 3 ? rand_r(&seed) % 9 : -1);
        if (request_read(octets, size, &request)) {
            assert_true(request.operation != RENAME_FILE || (request.path && request.name));
            assert_true(request.operation != START_PROGRAM || request.program.arguments);
            request_clear(&request);
        }
        free(octets);
    }
}

/* Messages that no agent sends: they are refused, and their descriptors closed. */
static void test_messages(void **state)
{
    static const struct {
        uint64_t size, places;
        size_t files;
    } heads[] = {{0, 0, 0}, {1, 0, 0}, {UINT64_MAX, 0, 1}, {70000, 0, 0}, {0, 1, 0}, {0, 8, 1}};
    struct request request;
    char *octets;
    int ends[2], next = dup(0);
    close(next);
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), 0);
    for (size_t i = 0; i < COUNT(heads); i++) {
        const struct iovec part = {(void *)&heads[i], 2 * sizeof(uint64_t)};
        assert_true(message_send(ends[0], &part, 1, &ends[0], heads[i].files));
        assert_int_equal(exchange_hear(ends[1], &octets, &request), -1);
        assert_int_equal(errno, EBADMSG);
    }
    assert_true(exchange_ask(ends[0], &cases[0]));
    assert_int_equal(exchange_hear(ends[1], &octets, &request), 1);
    request_clear(&request);
    free(octets);
    close(ends[0]);
    assert_int_equal(exchange_hear(ends[1], &octets, &request), 0);
    close(ends[1]);
    int after = dup(0);
    assert_int_equal(after, next);
    close(after);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_arrival), cmocka_unit_test(test_user),     cmocka_unit_test(test_cut),
        cmocka_unit_test(test_changed), cmocka_unit_test(test_messages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
