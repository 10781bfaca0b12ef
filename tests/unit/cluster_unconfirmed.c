/*
 * Clusters: the file that tells a later agent what an unfinished commit has changed.
 */
#include "tests/unit/given.h"

#include <fcntl.h>
#include <unistd.h>

#include "backends/cluster/unconfirmed.h"
#include "base/file.h"
#include "base/record.h"

#include <cmocka.h>

#define CLUSTER(content)                                                                           \
    "<cluster xmlns='urn:noria:yang:noria-cluster' "                                               \
    "xmlns:nc='urn:ietf:params:xml:ns:netconf:base:1.0'>" content "</cluster>"
#define RESOURCE(name, type) "<resource><name>" name "</name><type>" type "</type></resource>"

static char folder[64], path[96];
static struct snapshot *before, *after;

/* A commit that makes, changes and deletes an entry, and leaves the container without values. */
static int store(void **unused)
{
    struct cluster_unconfirmed none = {0}, tried = {0};
    struct change_set changes;
    snprintf(folder, sizeof(folder), "/tmp/noria-tried-XXXXXX");
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof(path), "%s/" CLUSTER_UNCONFIRMED_FILE, folder);
    before =
        given_snapshot(NULL, CLUSTER("<name>shop</name>" RESOURCE("a", "A") RESOURCE("b", "B")));
    after = given_snapshot(
        before, CLUSTER("<name nc:operation='delete'>shop</name>" RESOURCE("a", "Other") RESOURCE(
                    "c", "C") "<resource nc:operation='delete'><name>b</name></resource>"));
    change_set_make(before, after, &changes);
    assert_true(cluster_unconfirmed_add(&tried, &changes, "first"));
    assert_true(cluster_unconfirmed_add(&tried, &changes, "second"));
    assert_int_equal(cluster_unconfirmed_store(&tried, &none, folder, false, NULL), DONE);
    cluster_unconfirmed_clear(&tried);
    change_set_free(&changes);
    return 0;
}

static int remove_all(void **unused)
{
    const struct cluster_unconfirmed none = {0};
    snapshot_unref(before);
    snapshot_unref(after);
    return cluster_unconfirmed_store(&none, &none, folder, true, NULL) != DONE || rmdir(folder);
}

static void what_was_tried_is_read_back(void **unused)
{
    struct cluster_unconfirmed tried = {0};
    assert_int_equal(cluster_unconfirmed_load(&tried, schema, folder, NULL), DONE);
    assert_string_equal(tried.base, "first");
    assert_int_equal(tried.count, 4);
    struct snapshot *made = cluster_unconfirmed_on(&tried, before);
    assert_int_equal(made->count, after->count);
    for (size_t i = 0; i < made->count; i++)
        assert_true(entry_same(made->entries[i], after->entries[i]));
    snapshot_unref(made);
    cluster_unconfirmed_clear(&tried);
}

static enum outcome load(char *data, size_t size)
{
    struct cluster_unconfirmed tried = {0};
    int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);
    record_header((unsigned char *)data, data + RECORD_HEADER_SIZE, size - RECORD_HEADER_SIZE);
    assert_true(file_write(fd, data, size));
    close(fd);
    enum outcome outcome = cluster_unconfirmed_load(&tried, schema, folder, NULL);
    assert_true(outcome == DONE || (!tried.count && !tried.base));
    cluster_unconfirmed_clear(&tried);
    return outcome;
}

/* The checksum is right, as it is where another version has written the file. */
static void a_file_of_another_form_is_refused_whole(void **unused)
{
    size_t size, refused = 0;
    char *data = file_read_at(AT_FDCWD, path, 1 << 20, &size);
    for (size_t i = RECORD_HEADER_SIZE; i < size; i++) {
        const char kept = data[i];
        load(data, i);
        data[i] = kept ? '\0' : 'x';
        refused += load(data, size) != DONE;
        data[i] = kept;
    }
    assert_true(refused > size / 2);
    free(data);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(what_was_tried_is_read_back, store, remove_all),
        cmocka_unit_test_setup_teardown(a_file_of_another_form_is_refused_whole, store, remove_all),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
