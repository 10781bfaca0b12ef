/*
 * The record of connections: which entry wins, what a removal drops, and a lack of room.
 */
#include "backends/ipvs/sync/records.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "backends/ipvs/sync/removals.h"
#include "base/array.h"

#include <cmocka.h>

/* The kernel's states of TCP. */
enum { ESTABLISHED = 1, SYN_RECV = 3, TIME_WAIT = 5 };

#define MANY 20000
#define SMALL_FILE 200000 /* octets, for about 2,000 records */

static char folder[] = "/tmp/noria-records.XXXXXX", path[64];
static struct sync_records *records;
static struct rlimit usual_limit;

static int open_records(void **state)
{
    unlink(path);
    records = sync_records_open(folder);
    sync_records_close_gaps(records, sync_records_begin_epoch(records));
    return !sync_records_are_whole(records);
}

static int close_records(void **state)
{
    sync_records_close(records);
    return setrlimit(RLIMIT_FSIZE, &usual_limit) || unlink(path);
}

static struct sync_entry make_entry(uint32_t client, uint8_t state, uint8_t server)
{
    struct sync_entry entry = {.client = {AF_INET, .port = 1024},
                               .virtual = {AF_INET, {192, 0, 2, 80}, 80},
                               .real = {AF_INET, {198, 51, 100, server}, 8080},
                               .protocol = IPPROTO_TCP,
                               .state = state,
                               .flags = state == ESTABLISHED ? 0 : IP_VS_CONN_F_INACTIVE,
                               .timeout = 900};
    memcpy(entry.client.address, &client, sizeof client);
    return entry;
}

static void put_range(uint32_t first, uint32_t count, uint8_t state, uint8_t server)
{
    for (uint32_t client = first; client < first + count; client++) {
        const struct sync_entry entry = make_entry(client, state, server);
        sync_records_put(records, &entry, SYNC_FROM_DAEMON);
    }
}

static size_t count_records(uint8_t state, uint8_t server)
{
    struct sync_entry entry;
    size_t count = 0;
    for (size_t cursor = 0; sync_records_read(records, &cursor, &entry, 1);)
        count += entry.state == state && entry.real.address[3] == server;
    return count;
}

static off_t find_file_size(void)
{
    struct stat file;
    assert_int_equal(stat(path, &file), 0);
    return file.st_size;
}

static void a_late_entry_replaces_no_established_connection(void **state)
{
    static const struct {
        uint8_t state, server;
        bool wins;
    } cases[] = {
        {SYN_RECV, 1, false}, {TIME_WAIT, 2, false}, {TIME_WAIT, 1, true}, {ESTABLISHED, 2, true}};
    for (uint32_t i = 0; i < COUNT(cases); i++) {
        const struct sync_entry late = make_entry(i, cases[i].state, cases[i].server);
        put_range(i, 1, ESTABLISHED, 1);
        assert_int_equal(sync_records_put(records, &late, SYNC_FROM_TABLE), cases[i].wins);
        assert_int_equal(count_records(late.state, cases[i].server), cases[i].wins);
    }
}

static void a_removal_drops_only_the_records_of_its_destination(void **state)
{
    struct ipvs_destination reals[] = {{.id = {AF_INET, 8080, {198, 51, 100, 1}}},
                                       {.id = {AF_INET, 8081, {198, 51, 100, 2}}},
                                       {.id = {AF_INET, 8080, {198, 51, 100, 3}}}};
    const struct ipvs_service web = {.id = {AF_INET, IPPROTO_TCP, 80, 0, {192, 0, 2, 80}},
                                     .destinations = &reals[2],
                                     .count = 1};
    const struct ipvs_service_id other = {AF_INET, IPPROTO_TCP, 443, 0, {192, 0, 2, 80}};
    struct {
        struct ipvs_operation operation;
        size_t left;
    } cases[] = {
        {{IPVS_DELETE, &other, .old_destination = &reals[0]}, 30},
        {{IPVS_DELETE, &web.id, .old_destination = &reals[1]}, 30},
        {{IPVS_DELETE, &web.id, .old_destination = &reals[0], .result = IPVS_NOT_RUN}, 30},
        {{IPVS_DELETE, &web.id, .old_destination = &reals[0]}, 20},
        {{IPVS_DELETE, &web.id, .old_service = &web}, 10},
    };
    for (uint8_t server = 1; server <= 3; server++)
        put_range(100 * server, 10, ESTABLISHED, server);
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct sync_removals removals = {0};
        assert_false(
            sync_removals_note(&removals, &(struct ipvs_operations){&cases[i].operation, 1}));
        sync_removals_apply(&removals, records);
        assert_int_equal(sync_records_count(records), cases[i].left);
    }
    assert_int_equal(count_records(ESTABLISHED, 2), 10);
}

static void open_connections_displace_closed_ones(void **state)
{
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){SMALL_FILE, usual_limit.rlim_max}),
                     0);
    put_range(0, MANY, TIME_WAIT, 1);
    put_range(MANY, 1000, ESTABLISHED, 1);
    for (uint32_t client = 2 * MANY; client < 3 * MANY; client++) {
        put_range(client, 1, ESTABLISHED, 2);
        put_range(client, 1, TIME_WAIT, 2);
    }
    assert_int_equal(count_records(ESTABLISHED, 1), 1000);
    assert_int_equal(sync_records_count(records), 1000);
    assert_true(sync_records_are_whole(records));
    put_range(0, MANY, ESTABLISHED, 2);
    assert_false(sync_records_are_whole(records));
}

static void the_memory_returns_after_a_peak(void **state)
{
    put_range(0, MANY, ESTABLISHED, 1);
    const uint32_t epoch = sync_records_begin_epoch(records);
    put_range(1, 1, ESTABLISHED, 2);
    put_range(MANY - 10, 10, ESTABLISHED, 2);
    const off_t peak = find_file_size();
    sync_records_pin(records, true);
    sync_records_sweep(records, epoch);
    assert_int_equal(find_file_size(), peak);
    sync_records_pin(records, false);
    sync_records_sweep(records, 0);
    assert_true(find_file_size() < peak / 100);
    put_range(MANY - 10, 10, ESTABLISHED, 2);
    assert_int_equal(count_records(ESTABLISHED, 2), 11);
    assert_int_equal(sync_records_count(records), 11);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_late_entry_replaces_no_established_connection,
                                        open_records, close_records),
        cmocka_unit_test_setup_teardown(a_removal_drops_only_the_records_of_its_destination,
                                        open_records, close_records),
        cmocka_unit_test_setup_teardown(open_connections_displace_closed_ones, open_records,
                                        close_records),
        cmocka_unit_test_setup_teardown(the_memory_returns_after_a_peak, open_records,
                                        close_records),
    };
    if (!mkdtemp(folder) || getrlimit(RLIMIT_FSIZE, &usual_limit))
        return 1;
    snprintf(path, sizeof path, "%s/" SYNC_RECORDS_FILE, folder);
    signal(SIGXFSZ, SIG_IGN);
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    return rmdir(folder) || failed;
}
