/*
 * Mount points of storage and volumes: as the kernel writes them, and as a person may.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include "base/mount_line.h"

#include <cmocka.h>

static void escapes_are_decoded(void **state)
{
    struct mount_line mount;
    assert_true(
        mount_line_read("36 1 254:3 /a\\134b /srv/my\\040files rw - ext4 /dev/x rw", &mount));
    assert_string_equal(mount.point, "/srv/my files");
    assert_string_equal(mount.root, "/a\\b");
    assert_int_equal(mount.minor, 3);
}

static void paths_are_resolved(void **state)
{
    static const char *const cases[][2] = {
        {"/no-such//a/./b/", "/no-such/a/b"},
        {"/no-such/a/../b", "/no-such/b"},
        {"/../", "/"},
        {"/proc/self/root/no-such/...", "/no-such/..."},
    };
    char resolved[PATH_MAX];
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        mount_point_resolve(cases[i][0], resolved);
        assert_string_equal(resolved, cases[i][1]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(escapes_are_decoded),
        cmocka_unit_test(paths_are_resolved),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
