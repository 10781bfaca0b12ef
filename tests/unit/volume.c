/*
 * What drbdsetup tells, and what is made of it: lines of DRBD 8.4 and 9.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/volume/drbd/diagnostics.h"
#include "backends/volume/drbd/keywords.h"
#include "backends/volume/drbd/table.h"

#include <cmocka.h>

#define SECOND INT64_C(1000000000)
#define LONG_NAME "a123456789b123456789c123456789d123456789e123456789f123456789g123456789"

static bool take(struct drbd_table *table, const char *line, int64_t now,
                 const struct drbd_watcher *watcher)
{
    char copy[4096];
    struct drbd_event event;
    snprintf(copy, sizeof(copy), "%s", line);
    return drbd_event_read(copy, &event) && drbd_table_take(table, &event, now, watcher);
}

static void take_all(struct drbd_table *table, const char *const *lines)
{
    for (; *lines; lines++)
        assert_true(take(table, *lines, SECOND, NULL));
}

static const char *const one_peer[] = {
    "exists resource name:r0 role:Secondary suspended:no write-ordering:flush",
    "exists connection name:r0 peer-node-id:0 conn-name:peer connection:Connected role:Primary",
    "exists device name:r0 volume:0 minor:3 disk:Inconsistent size:1000 read:1 written:2",
    "exists peer-device name:r0 conn-name:peer volume:0 replication:SyncTarget peer-disk:UpToDate",
    "change peer-device name:r0 conn-name:peer volume:0 received:0 sent:0 out-of-sync:1000",
    "exists -",
    NULL};

static void a_first_state_is_complete_at_its_end(void **state)
{
    struct drbd_table table = {0};
    take_all(&table, one_peer);
    assert_true(table.complete);
    const struct drbd_resource *resource = drbd_resource_find(&table, "r0");
    const struct drbd_device *device = drbd_device_find(resource, 0);
    assert_string_equal(resource->role, "Secondary");
    assert_int_equal(device->minor, 3);
    assert_string_equal(device->disk, "Inconsistent");
    assert_null(device->quorum); /* 8.4 has none */
    assert_null(drbd_resource_find(&table, "r1"));
    drbd_table_clear(&table);
}

static void progress_has_a_rate(void **state)
{
    struct drbd_table table = {0};
    take_all(&table, one_peer);
    assert_true(take(&table,
                     "change peer-device name:r0 conn-name:peer volume:0 received:400 sent:0 "
                     "out-of-sync:600 pending:0 unacked:0",
                     5 * SECOND, NULL));
    const struct drbd_peer_device *peer =
        drbd_peer_device_find(drbd_resource_find(&table, "r0")->connections, 0);
    assert_int_equal(peer->rate, 100);
    assert_int_equal((int)drbd_done(peer), 40);
    assert_int_equal(peer->progressed, 5 * SECOND);
    drbd_table_clear(&table);
}

static void note(void *arg, const struct drbd_change *change)
{
    char *told = arg;
    snprintf(told + strlen(told), 200 - strlen(told), "%s>%s ", change->before, change->after);
}

static void passing_states_are_not_told(void **state)
{
    static const char *const lines[] = {
        "change connection name:r0 conn-name:peer connection:NetworkFailure role:Unknown",
        "change connection name:r0 conn-name:peer connection:Unconnected",
        "change connection name:r0 conn-name:peer connection:Connecting",
        "change connection name:r0 conn-name:peer connection:Connected", NULL};
    struct drbd_table table = {0};
    char told[200] = "";
    const struct drbd_watcher watcher = {note, told};
    take_all(&table, one_peer);
    for (size_t i = 0; lines[i]; i++)
        assert_true(take(&table, lines[i], 2 * SECOND, &watcher));
    assert_string_equal(told, "Connected>Connecting Connecting>Connected ");
    drbd_table_clear(&table);
}

static void lines_that_contradict_the_table_are_refused(void **state)
{
    static const char *const lines[] = {
        "change resource role:Primary", "change device name:r9 volume:0 disk:UpToDate",
        "change peer-device name:r0 conn-name:other volume:0 peer-disk:UpToDate",
        "rename resource name:r0 new_name:r1", NULL};
    struct drbd_table table = {0};
    take_all(&table, one_peer);
    for (size_t i = 0; lines[i]; i++)
        assert_false(take(&table, lines[i], SECOND, NULL));
    drbd_table_clear(&table);
}

static void lines_about_unknown_things_are_skipped(void **state)
{
    static const char *const lines[] = {"",
                                        "exists",
                                        "change -",
                                        "explode resource name:r0 role:Primary",
                                        "exists tunnel name:r0 role:Primary",
                                        "exists tunnel",
                                        "change device name:r0 volume:x disk:UpToDate",
                                        "exists resource name:" LONG_NAME " role:Primary",
                                        "exists device name:" LONG_NAME " volume:0 disk:UpToDate",
                                        "exists connection name:r0 conn-name:" LONG_NAME
                                        " connection:Connected",
                                        NULL};
    struct drbd_table table = {0};
    take_all(&table, one_peer);
    take_all(&table, lines);
    assert_int_equal(table.count, 1);
    assert_int_equal(table.resources->connection_count, 1);
    assert_string_equal(table.resources->role, "Secondary");
    assert_string_equal(table.resources->devices->disk, "Inconsistent");
    drbd_table_clear(&table);
}

static void an_unknown_word_costs_its_field_alone(void **state)
{
    static const char *const lines[] = {
        "change resource name:r0 role:Emperor novalue :x suspended:quorum,bored promotion_score:x",
        "change device name:r0 volume:0 minor:x disk:Shiny client:unknown quorum:no size:-1 read:7",
        "change connection name:r0 conn-name:peer connection:Entangled role:Secondary",
        "change peer-device name:r0 conn-name:peer volume:0 replication:SyncBoth done:nan",
        "change peer-device name:r0 volume:0 resync-suspended:max-parallel",
        "change peer-device name:r0 volume:0 peer-disk:Outdated",
        "change peer-device name:r0 volume:0 out-of-sync:99999999999999999999999",
        NULL};
    struct drbd_table table = {0};
    char told[200] = "";
    const struct drbd_watcher watcher = {note, told};
    take_all(&table, one_peer);
    for (size_t i = 0; lines[i]; i++)
        assert_true(take(&table, lines[i], SECOND, i ? &watcher : NULL));
    const struct drbd_resource *resource = table.resources;
    const struct drbd_device *device = resource->devices;
    const struct drbd_peer_device *peer = resource->connections->devices;
    assert_string_equal(resource->role, DRBD_UNKNOWN);
    assert_int_equal(resource->suspended, DRBD_QUORUM | DRBD_OTHER);
    assert_int_equal(resource->promotion_score, -1);
    assert_int_equal(device->minor, 3);
    assert_string_equal(device->disk, DRBD_UNKNOWN);
    assert_string_equal(device->client, DRBD_UNKNOWN);
    assert_string_equal(device->quorum, "false");
    assert_int_equal(device->unknown, DRBD_SIZE);
    assert_int_equal(device->read, 7);
    assert_string_equal(resource->connections->state, DRBD_UNKNOWN);
    assert_string_equal(resource->connections->role, "Secondary");
    assert_string_equal(peer->replication, DRBD_UNKNOWN);
    assert_int_equal(peer->suspended, DRBD_OTHER);
    assert_int_equal(peer->unknown, DRBD_OUT_OF_SYNC);
    assert_true(peer->done < 0);
    assert_string_equal(told, "UpToDate>Outdated ");

    assert_true(take(&table, "change device name:r0 volume:0 disk:UpToDate size:5", 1, &watcher));
    assert_int_equal(device->unknown, 0);
    assert_string_equal(told, "UpToDate>Outdated Inconsistent>UpToDate ");
    drbd_table_clear(&table);
}

static void only_no_means_not_suspended(void **state)
{
    assert_int_equal(drbd_reasons("no", DRBD_USER), 0);
    assert_int_equal(drbd_reasons("", DRBD_USER), DRBD_OTHER);
    assert_int_equal(drbd_reasons("user,peer", DRBD_USER), DRBD_USER | DRBD_OTHER);
    assert_int_equal(drbd_reasons("no-disk", DRBD_NO_DATA), DRBD_NO_DATA);
}

static void a_line_may_have_any_number_of_fields(void **state)
{
    struct drbd_table table = {0};
    char line[4096] = "change resource";
    for (int i = 0; i <= 200; i++)
        snprintf(line + strlen(line), 32, i < 200 ? " new%d:1" : " name:r0 role:Primary", i);
    take_all(&table, one_peer);
    assert_true(take(&table, line, SECOND, NULL));
    assert_string_equal(table.resources->role, "Primary");
    drbd_table_clear(&table);
}

static void objects_go(void **state)
{
    static const char *const lines[] = {
        "destroy peer-device name:r0 peer-node-id:0 conn-name:peer volume:0",
        "destroy connection name:r0 peer-node-id:0 conn-name:peer",
        "destroy device name:r0 volume:0 minor:3", "destroy resource name:r0", NULL};
    struct drbd_table table = {0};
    take_all(&table, one_peer);
    take_all(&table, lines);
    assert_int_equal(table.count, 0);
    drbd_table_clear(&table);
}

static void complaints_are_for_operators(void **state)
{
    char *text = drbd_diagnostics("md_offset 67104768\n\nFound some data\n\n"
                                  " ==> This might destroy existing data! <==\n"
                                  "Do you want to proceed?\nOperation canceled.\n"
                                  "Command 'drbdsetup connect --shared-secret=x' terminated\n");
    assert_string_equal(text, "Found some data ==> This might destroy existing data! <==");
    free(text);
}

/* As drbdadm 9.22 prints them for DRBD 8.4. */
static void complaints_of_many_are_told_apart(void **state)
{
    static const char output[] =
        "/lib/drbd/drbdsetup-84 new-resource r2 \n"
        "drbdmeta 2 v08 /dev/loop2 internal apply-al \n"
        "Marked additional 4 MB as out-of-sync based on AL.\n"
        "/lib/drbd/drbdsetup-84 attach 2 /dev/loop2 /dev/loop2 internal \n"
        "drbdmeta 3 v08 /dev/loop3 internal apply-al \n"
        "No valid meta data found\n"
        "drbdmeta 4 v08 /dev/loop4 internal apply-al \n"
        "/lib/drbd/drbdsetup-84 attach 4 /dev/loop4 /dev/loop4 internal \n"
        "4: Failure: (104) Can not open backing device.\n"
        "Command '/lib/drbd/drbdsetup-84 attach 4 /dev/loop4 /dev/loop4 internal' terminated with "
        "exit code 10\n"
        "/lib/drbd/drbdsetup-84 connect r5 ipv4:10.0.0.1:1 ipv4:10.0.0.2:1 --shared-secret=x \n"
        "Command '/lib/drbd/drbdsetup-84 connect r5 ipv4:10.0.0.1:1 ipv4:10.0.0.2:1 "
        "--shared-secret=x' did not terminate within 5 seconds\n";
    static const char *const expected[][2] = {
        {"3", "No valid meta data found"},
        {"4", "4: Failure: (104) Can not open backing device."},
        {"r5", ""}};
    size_t count;
    struct command_failure *failures = drbd_failures_find(output, &count);
    assert_int_equal(count, 3);
    for (size_t i = 0; i < sizeof(expected) / sizeof(*expected); i++) {
        assert_string_equal(failures[i].object, expected[i][0]);
        assert_string_equal(failures[i].text, expected[i][1]);
    }
    command_failures_free(failures, count);
    assert_null(drbd_failures_find("drbd.conf:4: Parse error\n", &count));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_first_state_is_complete_at_its_end),
        cmocka_unit_test(progress_has_a_rate),
        cmocka_unit_test(passing_states_are_not_told),
        cmocka_unit_test(lines_that_contradict_the_table_are_refused),
        cmocka_unit_test(lines_about_unknown_things_are_skipped),
        cmocka_unit_test(an_unknown_word_costs_its_field_alone),
        cmocka_unit_test(only_no_means_not_suspended),
        cmocka_unit_test(a_line_may_have_any_number_of_fields),
        cmocka_unit_test(objects_go),
        cmocka_unit_test(complaints_are_for_operators),
        cmocka_unit_test(complaints_of_many_are_told_apart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
