/*
 * Mount points: which volumes systemd mounts at a boot, and the order of nested mounts.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "backends/storage/fstab.h"
#include "backends/storage/nesting.h"
#include "base/array.h"

#include <cmocka.h>

#define LOCAL "nofail,x-systemd.before=local-fs.target,x-systemd.device-timeout=30"
#define NETWORK "nofail,_netdev,x-systemd.before=remote-fs.target,x-systemd.device-timeout=30"

static void a_volume_is_never_mounted_before_an_outer_one(void **state)
{
    static const struct {
        const char *point, *options; /* Of the outer volume. The inner one is at /srv/a. */
        const char *line;            /* The last line, which is the inner volume's, or NULL. */
        enum storage_type type;
        bool shared, stacked, stopped, remote;
    } rows[] = {
        {"/srv", "", "/dev/vg/in /srv/a xfs " LOCAL ",ro\n", STORAGE_EXT4},
        {"/srv", "", "/dev/vg/in /srv/a xfs " LOCAL ",ro\n", STORAGE_EXT4, .stopped = true},
        {"/srv", "_netdev", "/dev/vg/in /srv/a xfs " NETWORK ",ro\n", STORAGE_EXT4},
        {"/srv", "", "/dev/vg/in /srv/a xfs " NETWORK ",ro\n", STORAGE_GFS2},
        {"/srv", "", "/dev/vg/in /srv/a xfs " NETWORK ",ro\n", STORAGE_EXT4, .remote = true},
        {"/srv", "", NULL, STORAGE_GFS2, .shared = true},
        {"/srv", "", NULL, STORAGE_EXT4, .stacked = true},
        {"/sr", "", "/dev/vg/in /srv/a xfs " LOCAL ",ro\n", STORAGE_GFS2, .shared = true},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct place list[] = {
            {.group = {.name = "vg", .shared = rows[i].shared},
             .volume = {.name = "out", .type = rows[i].type},
             .stacked = rows[i].stacked,
             .remote = rows[i].remote,
             .stopped = rows[i].stopped},
            {.group = {.name = "vg"},
             .volume = {
                 .name = "in", .type = STORAGE_XFS, .mount_point = "/srv/a", .options = "ro"}}};
        snprintf(list[0].volume.mount_point, STORAGE_PATH_SIZE, "%s", rows[i].point);
        snprintf(list[0].volume.options, STORAGE_PATH_SIZE, "%s", rows[i].options);
        AUTO_FREE char *text = fstab_text(&(struct places){.list = list, .count = 2}, NULL);
        const char *last = strstr(text, "/dev/vg/in");
        assert_string_equal(last ? last : text, rows[i].line ? rows[i].line : "");
    }
}

static void the_mount_point_decides_about_the_unit(void **state)
{
    static const char *const rows[][2] = {
        {"/", NULL},         {"/var", NULL},      {"/var/lib", NULL}, {"/var/tmp", NULL},
        {"/tmp", NULL},      {"/var/www", LOCAL}, {"/home/a", LOCAL}, {"/net/a", NETWORK},
        {"/san/a", NETWORK}, {"/srv/a", NULL},    {"/srv/b", NULL},   {"/srv/c", LOCAL},
        {"/srv/d", NULL},    {"/home", NULL}};
    char system[] = "/dev/sda2 /home ext4 defaults\nserver:/ /net nfs4 defaults\n"
                    "/dev/sdb /san xfs noatime,_netdev\n/srv/a /export/a none bind\n"
                    "tmpfs /srv/b/cache tmpfs defaults\n/srv/c/x /export/c none bind,nofail\n"
                    "/srv/d/x /export/d none bind\n";
    AUTO_FCLOSE FILE *file = fmemopen(system, strlen(system), "r");
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct place place = {.volume = {.type = STORAGE_EXT4}};
        snprintf(place.volume.mount_point, STORAGE_PATH_SIZE, "%s", rows[i][0]);
        AUTO_FREE char *text = fstab_text(&(struct places){.list = &place, .count = 1}, file);
        if (rows[i][1] ? !strstr(text, rows[i][1]) : *text)
            fail_msg("%s: '%s'", rows[i][0], text);
    }
}

static void a_volume_of_the_system_leaves_inner_volumes_their_units(void **state)
{
    char system[] = "/dev/vg/var /var ext4 defaults\n/dev/vg/log /var/log ext4 defaults\n";
    AUTO_FCLOSE FILE *file = fmemopen(system, strlen(system), "r");
    struct place list[] = {{.volume = {.type = STORAGE_EXT4, .mount_point = "/var"}},
                           {.volume = {.type = STORAGE_EXT4, .mount_point = "/var/lib/mysql"}}};
    AUTO_FREE char *text = fstab_text(&(struct places){.list = list, .count = 2}, file);
    assert_non_null(strstr(text, " /var/lib/mysql ext4 " LOCAL));
}

/* In the steps, a small letter mounts a volume, a capital unmounts it, and a digit activates it. */
static void nested_steps_follow_the_paths(void **state)
{
    static const struct storage_volume volumes[] = {{.mount_point = "/a"},
                                                    {.mount_point = "/a/b"},
                                                    {.mount_point = "/a/b/c"},
                                                    {.mount_point = "/ab"}};
    static const struct {
        const char *mounted, *steps, *ordered;
    } rows[] = {
        {"", "2c1b0a", "210abc"}, {"", "3d0a", "3d0a"}, {"", "1b3d0a", "10ab3d"},
        {"abc", "ABC", "CBA"},    {"ad", "AD", "AD"},   {"ab", "AaBb", "BAab"},
        {"ab", "BbAa", "BAab"},   {"ba", "BA", "AB"},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        static const char *const signs[] = {"abcd", "ABCD", "0123"};
        static const enum storage_verb verbs[] = {STORAGE_MOUNT, STORAGE_UNMOUNT, STORAGE_ACTIVATE};
        struct kernel_mount mounts[4] = {0};
        struct kernel_view view = {.mounts = mounts, .mount_count = strlen(rows[i].mounted)};
        CLEANUP(storage_plan_free) struct storage_plan plan = {0};
        char ordered[8] = "";
        for (size_t j = 0; j < view.mount_count; j++)
            memcpy(mounts[j].point, volumes[rows[i].mounted[j] - 'a'].mount_point,
                   STORAGE_PATH_SIZE);
        for (const char *sign = rows[i].steps; *sign; sign++) {
            const size_t kind = *sign >= 'a' ? 0 : *sign >= 'A' ? 1 : 2;
            struct storage_step step = {.verb = verbs[kind],
                                        .volume = &volumes[*sign - *signs[kind]],
                                        .extents = (uint64_t)*sign};
            memcpy(step.mount_point, step.volume->mount_point, STORAGE_PATH_SIZE);
            ARRAY_APPEND(plan.steps, plan.count, plan.room, step);
        }
        nesting_order_steps(&plan, &view);
        for (size_t j = 0; j < plan.count; j++)
            ordered[j] = (char)plan.steps[j].extents;
        assert_string_equal(ordered, rows[i].ordered);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_volume_is_never_mounted_before_an_outer_one),
        cmocka_unit_test(the_mount_point_decides_about_the_unit),
        cmocka_unit_test(a_volume_of_the_system_leaves_inner_volumes_their_units),
        cmocka_unit_test(nested_steps_follow_the_paths),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
