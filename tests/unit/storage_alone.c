/*
 * Volume groups in a build without clusters.
 */
#include "backends/storage/backend.h"
#include "backends/storage/storage.h"
#include "tests/unit/given.h"

#include <cmocka.h>

#define STORAGE(inside) "<storage xmlns=\"urn:noria:yang:noria-storage\">" inside "</storage>"

static int given_storage_alone(void **state)
{
    static char dirs[] = NORIA_TEST_YANG_DIRS;
    const struct yang_module *const modules[] = {storage_backend.modules, NULL};
    const char *folders[8] = {NULL};
    struct error error = {0};
    size_t count = 0;
    for (char *folder = strtok(dirs, ":"); folder; folder = strtok(NULL, ":"))
        folders[count++] = folder;
    if (schema_load(folders, modules, &schema, &error) == DONE)
        return 0;
    fprintf(stderr, "%s\n", error_message(&error));
    return -1;
}

/* Nobody would mount the shared groups. */
static void test_cluster_resources_need_the_cluster_engine(void **state)
{
    struct error error = {0};
    struct snapshot *own = given_snapshot(NULL, STORAGE(""));
    struct snapshot *lent = given_snapshot(own, STORAGE("<cluster-resources/>"));
    assert_int_equal(storage_check_owners(schema, own, &error), DONE);
    assert_int_equal(storage_check_owners(schema, lent, &error), REFUSED);
    assert_non_null(strstr(error_message(&error), "built without the engine 'cluster'"));
    error_clear(&error);
    snapshot_unref(lent);
    snapshot_unref(own);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cluster_resources_need_the_cluster_engine),
    };
    return cmocka_run_group_tests(tests, given_storage_alone, forget_schema);
}
