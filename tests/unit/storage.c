/*
 * Volume groups: which steps a change takes, and what is refused with which numbers.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "backends/storage/plan.h"
#include "backends/storage/sanlock.h"

#include <cmocka.h>

#define REPORT                                                                                     \
    "{\"report\":[{\"vg\":[{\"vg_name\":\"vg\",\"vg_uuid\":\"a-b\",\"vg_size\":\"419430400\","     \
    "\"vg_free\":\"209715200\",\"vg_extent_size\":\"4194304\",\"vg_lock_type\":\"%s\","            \
    "\"vg_missing_pv_count\":\"0\"}],\"pv\":[{\"pv_name\":\"/dev/a\",\"pv_major\":\"7\","          \
    "\"pv_minor\":\"0\",\"pv_used\":\"209715200\"}],\"lv\":[{\"lv_name\":\"data\","                \
    "\"lv_uuid\":\"c-d\",\"lv_size\":\"209715200\",\"lv_tags\":\"%s\"}]}]}"

static struct storage_disk disks[] = {
    {.device = "/dev/a"}, {.device = "/dev/b", .content = {.state = DISK_HOLDS, .name = "ext4"}}};
static struct kernel_device device = {.uuid = "abcd", .major = 254, .size = 200 * MEBIBYTE};
static struct kernel_mount mount = {.major = 254, .point = "/srv", .type = "ext4"};

static struct storage_volume data(uint64_t size, enum storage_type type, const char *point)
{
    struct storage_volume volume = {.name = "data",
                                    .size = size * MEBIBYTE,
                                    .activation = STORAGE_EXCLUSIVE,
                                    .type = type,
                                    .journals = 2};
    snprintf(volume.mount_point, sizeof(volume.mount_point), "%s", point);
    return volume;
}

static struct storage_group group_of(struct storage_volume *volume)
{
    disks[0].number = makedev(7, 0);
    return (struct storage_group){
        .name = "vg", .disks = disks, .disk_count = 1, .volumes = volume, .volume_count = !!volume};
}

/* The steps as words, "extend grow". */
static const char *steps_of(const struct storage_case *of)
{
    static const char *const names[] = {
        "create-group", "start-locks", "add-disk",   "remove-disk", "create",  "extend",
        "refresh",      "activate",    "deactivate", "make",        "mount",   "remount",
        "unmount",      "grow",        "journals",   "stop-locks",  "destroy", "destroy-group"};
    static char text[300];
    char fault[512];
    struct storage_plan plan = {0};
    storage_plan_make(of, &plan, fault);
    text[0] = 0;
    for (size_t i = 0; i < plan.count; i++)
        snprintf(text + strlen(text), sizeof(text) - strlen(text), "%s%s", i ? " " : "",
                 names[plan.steps[i].verb]);
    storage_plan_free(&plan);
    return *fault ? fault[0] == 'L' ? "no group" : "missing" : text;
}

static struct lvm_report *report_of(const char *lock, const char *tags)
{
    char text[2000];
    snprintf(text, sizeof(text), REPORT, lock, tags);
    struct lvm_report *report = lvm_report_read(text, 1);
    assert_non_null(report);
    return report;
}

static void steps_are_the_smallest_difference(void **state)
{
    struct lvm_report *report = report_of("", "");
    struct storage_volume small = data(200, STORAGE_EXT4, "/srv"),
                          large = data(300, STORAGE_EXT4, "/srv"),
                          off = data(200, STORAGE_EXT4, "/srv"),
                          moved = data(200, STORAGE_EXT4, "/mnt");
    struct storage_group before = group_of(&small), grown = group_of(&large), rest = group_of(&off),
                         other = group_of(&moved), none = group_of(NULL);
    struct kernel_view idle = {0}, busy = {.devices = &device,
                                           .device_count = 1,
                                           .mounts = &mount,
                                           .mount_count = 1};
    const struct lvm_group *there = lvm_group_find(report, "vg");
    struct storage_case of = {.after = &before, .view = &idle, .change = true};
    off.activation = STORAGE_INACTIVE;
    assert_string_equal(steps_of(&of), "create-group create make mount");
    of.there = there;
    assert_string_equal(steps_of(&of), "activate make mount grow");
    of.view = &busy;
    assert_string_equal(steps_of(&of), "");
    of.before = &before;
    of.after = &grown;
    assert_string_equal(steps_of(&of), "extend grow");
    of.after = &rest;
    assert_string_equal(steps_of(&of), "unmount deactivate");
    of.after = &other;
    assert_string_equal(steps_of(&of), "unmount mount grow");
    small.removal = STORAGE_DESTROY;
    of.after = &none;
    assert_string_equal(steps_of(&of), "unmount deactivate destroy");
    of.after = NULL;
    before.removal = STORAGE_KEEP;
    assert_string_equal(steps_of(&of), "unmount deactivate");
    of = (struct storage_case){.after = &before, .view = &idle};
    assert_string_equal(steps_of(&of), "no group");
    lvm_report_unref(report);
}

static void expect_refusal(const struct storage_case *of, const char *message)
{
    struct error err = {0};
    assert_int_equal(storage_check(of, &err), REFUSED);
    if (!strstr(error_message(&err), message))
        fail_msg("'%s' instead of '%s'", error_message(&err), message);
    error_clear(&err);
}

static void refusals_name_numbers(void **state)
{
    struct lvm_report *report = report_of("", "");
    struct storage_volume small = data(200, STORAGE_GFS2, ""), large = data(500, STORAGE_GFS2, ""),
                          less = data(100, STORAGE_GFS2, "");
    struct storage_group before = group_of(&small), after = group_of(&large);
    struct kernel_view view = {.devices = &device, .device_count = 1};
    struct storage_case of = {.before = &before,
                              .after = &after,
                              .there = lvm_group_find(report, "vg"),
                              .view = &view,
                              .change = true};
    expect_refusal(&of, "vg/data needs 300 MiB more, and vg has 200 MiB free");
    after.volumes = &less;
    expect_refusal(&of,
                   "vg/data has 200 MiB and cannot shrink to 100: GFS2 cannot be made smaller");
    after.volumes = &small;
    assert_int_equal(storage_check(&of, NULL), DONE);
    after.shared = true;
    expect_refusal(&of, "has another lock type");
    of.after = NULL;
    expect_refusal(&of, "holds 1 logical volumes, as data (gfs2, 200 MiB)");
    lvm_report_unref(report);
}

static void only_a_changed_setting_grows_a_volume(void **state)
{
    struct lvm_report *report = report_of("", "");
    struct storage_volume old = data(0, STORAGE_BARE, ""), new = old;
    struct storage_group before = group_of(&old), after = group_of(&new);
    struct kernel_view view = {.devices = &device, .device_count = 1};
    const struct storage_case of = {.before = &before,
                                    .after = &after,
                                    .there = lvm_group_find(report, "vg"),
                                    .view = &view,
                                    .change = true};
    report->groups->free = 0;
    old.share = new.share = 75; /* The group has got another disk since. */
    assert_int_equal(storage_check(&of, NULL), DONE);
    assert_string_equal(steps_of(&of), "");
    new.share = 76;
    expect_refusal(&of, "needs 104 MiB more");
    assert_string_equal(steps_of(&of), "extend");
    lvm_report_unref(report);
}

static void growth_needs_all_disks_and_space_unless_it_is_thin(void **state)
{
    struct lvm_report *report = report_of("", "");
    struct storage_volume old = data(200, STORAGE_BARE, ""), new = data(800, STORAGE_BARE, "");
    struct storage_group before = group_of(&old), after = group_of(&new);
    struct kernel_view view = {0};
    const struct storage_case of = {
        .before = &before, .after = &after, .there = report->groups, .view = &view, .change = true};
    strcpy(report->groups->volumes->pool, "[cache_cpool]");
    expect_refusal(&of, "needs 600 MiB more");
    strcpy(report->groups->volumes->pool, "pool");
    assert_int_equal(storage_check(&of, NULL), DONE);
    struct lvm_report *grown = lvm_report_resized(report, "vg", "data", new.size);
    assert_int_equal(grown->groups->free, report->groups->free);
    report->groups->missing = 1;
    expect_refusal(&of, "vgreduce --removemissing");
    new.size = old.size;
    assert_int_equal(storage_check(&of, NULL), DONE);
    lvm_report_unref(grown);
    lvm_report_unref(report);
}

static void a_follower_takes_no_disk_into_a_shared_group(void **state)
{
    struct lvm_report *report = report_of("dlm", "");
    struct storage_disk both[] = {{.device = "/dev/a", .number = makedev(7, 0)},
                                  {.device = "/dev/c", .number = makedev(7, 1)}};
    struct storage_group one = {.name = "vg", .shared = true, .disks = both, .disk_count = 1},
                         two = one;
    struct storage_case of = {.after = &one, .change = true};
    both[0].content.state = both[1].content.state = DISK_EMPTY;
    two.disk_count = 2;
    assert_int_equal(storage_check(&of, NULL), DONE);
    of.terms.follows = true;
    expect_refusal(&of, "its /dev/a into the shared volume group vg, but that is another disk");
    one.shared = false;
    assert_int_equal(storage_check(&of, NULL), DONE);
    one.shared = true;
    of.there = report->groups;
    assert_int_equal(storage_check(&of, NULL), DONE);
    of.before = &one;
    of.after = &two;
    expect_refusal(&of, "its /dev/c into");
    of.there = NULL;
    assert_int_equal(storage_check(&of, NULL), DONE);
    lvm_report_unref(report);
}

static void a_volume_needs_its_pool_and_its_origin(void **state)
{
    const struct lvm_volume pool = {"pool"}, plain = {"plain"}, thin = {"thin", .pool = "pool"},
                            thin_snapshot = {"a", .pool = "pool", .origin = "thin"},
                            old_snapshot = {"b", .origin = "thin"},
                            overlay = {"c", .pool = "pool", .origin = "plain"};
    assert_true(lvm_volume_needs(&thin, &pool) && lvm_volume_needs(&old_snapshot, &thin) &&
                lvm_volume_needs(&overlay, &plain));
    assert_false(lvm_volume_needs(&thin_snapshot, &thin) || lvm_volume_needs(&pool, &thin) ||
                 lvm_volume_needs(&plain, &pool));
}

static void a_report_names_the_holder_and_can_grow(void **state)
{
    struct lvm_report *report = report_of("dlm", "mine,noria.holder=node-1:7"), *other;
    const struct lvm_group *group = lvm_group_find(report, "vg");
    assert_true(group->shared);
    assert_string_equal(group->volumes[0].holder, "node-1");
    assert_int_equal(group->volumes[0].holder_node, 7);
    assert_null(lvm_report_resized(report, "vg", "data", 500 * MEBIBYTE));
    other = lvm_report_resized(report, "vg", "data", 300 * MEBIBYTE);
    assert_int_equal(lvm_group_find(other, "vg")->free, 100 * MEBIBYTE);
    assert_int_equal(group->free, 200 * MEBIBYTE);
    lvm_report_unref(other);
    lvm_report_unref(report);
    assert_null(lvm_report_read("{\"report\":[{\"vg\":[]}]}", 1));
    assert_null(lvm_report_read("  WARNING: no JSON", 1));
}

/* As sanlock 3.8.5 prints it. */
static void a_silent_node_is_lost(void **state)
{
    static const char status[] = "1 timestamp 26\n    last_check=99\n    last_live=98\n"
                                 "    owner_id=1\n    timestamp=26\n    io_timeout=10\n"
                                 "12 timestamp 30\n    last_check=99\n    last_live=32\n"
                                 "    owner_id=12\n    timestamp=30\n    io_timeout=2\n";
    struct sanlock_host host;
    (void)state;
    assert_true(sanlock_host_read(status, 12, &host));
    assert_int_equal(host.renewal, 32);
    assert_int_equal(host.silence, 67);
    assert_int_equal(host.fails, 16);
    assert_int_equal(host.dead, 76);
    assert_true(sanlock_host_read(status, 1, &host));
    assert_int_equal(host.silence, 1);
    assert_int_equal(host.dead, 140);
    assert_false(sanlock_host_read(status, 2, &host));
    assert_false(sanlock_host_read("", 1, &host));
    assert_true(sanlock_is_unwatched("daemon 1.node-1\n    use_watchdog=0\n    gid=0\n"));
    assert_false(sanlock_is_unwatched("daemon 1.node-1\n    use_watchdog=1\n    gid=0\n"));
}

static void a_volume_has_two_paths(void **state)
{
    (void)state;
    assert_true(storage_is_volume("/dev/shop/web", "shop", "web"));
    assert_true(storage_is_volume("/dev/mapper/my--shop-web--data", "my-shop", "web-data"));
    assert_true(storage_is_volume("/dev/mapper/my--shop-web--data", "my-shop", NULL));
    assert_false(storage_is_volume("/dev/mapper/my--shop-web--data", "my", NULL));
    assert_false(storage_is_volume("/dev/mapper/shop-web-data", "shop", "web-data"));
    assert_false(storage_is_volume("/dev/shop/web2", "shop", "web"));
    assert_false(storage_is_volume("/dev/shop2/web", "shop", NULL));
    assert_false(storage_is_volume("/dev/shop", "shop", NULL));
    assert_false(storage_is_volume("UUID=shop", "shop", NULL));
    assert_false(storage_is_volume("", "shop", NULL));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(steps_are_the_smallest_difference),
        cmocka_unit_test(refusals_name_numbers),
        cmocka_unit_test(only_a_changed_setting_grows_a_volume),
        cmocka_unit_test(growth_needs_all_disks_and_space_unless_it_is_thin),
        cmocka_unit_test(a_follower_takes_no_disk_into_a_shared_group),
        cmocka_unit_test(a_volume_needs_its_pool_and_its_origin),
        cmocka_unit_test(a_report_names_the_holder_and_can_grow),
        cmocka_unit_test(a_silent_node_is_lost),
        cmocka_unit_test(a_volume_has_two_paths),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
