/*
 * SNMP rows of replicated volumes: of NORIA-MIB, and as drbd-reactor numbers and names them.
 */
#include "tests/unit/given.h"

#include "agent/snmp/rows.h"
#include "backends/volume/mib/tables.h"

#include <cmocka.h>

static const char configuration[] =
    "<volumes xmlns=\"urn:noria:yang:noria-volume\"><resource><name>web</name>"
    "<node><name>alpha</name><address>10.0.0.1</address><port>7788</port></node>"
    "<node><name>bravo</name><address>10.0.0.2</address><port>7788</port></node>"
    "<volume><number>0</number><minor>0</minor><disk>/dev/sda1</disk></volume>"
    "<volume><number>1</number><minor>7</minor><disk>/dev/sda2</disk></volume>"
    "<volume><number>2</number><minor>3</minor><disk>/dev/sda3</disk></volume>"
    "</resource></volumes>";

/* What the backend adds; volume 2 is not there yet. */
static const char *const state_of_web[][2] = {
    {"noria-volume:role", "Primary"},
    {"noria-volume:suspended", "quorum"},
    {"noria-volume:fault", "the disk is full"},
    {"noria-volume:order/owner", "ann"},
    {"noria-volume:peer[name='bravo']/connection-state", "Connected"},
    {"noria-volume:peer[name='bravo']/role", "Secondary"},
    {"noria-volume:volume[number='0']/disk-state", "UpToDate"},
    {"noria-volume:volume[number='0']/size", "6442450944"},
    {"noria-volume:volume[number='0']/statistics/read", "5000000000"},
    {"noria-volume:volume[number='0']/peer[name='bravo']/disk-state", "Inconsistent"},
    {"noria-volume:volume[number='0']/peer[name='bravo']/replication-state", "SyncSource"},
    {"noria-volume:volume[number='0']/peer[name='bravo']/done", "12.34"},
    {"noria-volume:volume[number='1']/disk-state", "Diskless"},
};

static struct snapshot *snapshot;
static struct operational read_state;

static int given_volumes(void **state)
{
    if (given_schema(state))
        return -1;
    snapshot = given_snapshot(NULL, configuration);
    read_state.count = snapshot->count;
    read_state.entries = calloc(snapshot->count, sizeof(*read_state.entries));
    read_state.nodes = calloc(snapshot->count, sizeof(*read_state.nodes));
    for (size_t i = 0; i < snapshot->count; i++) {
        struct entry *entry = snapshot->entries[i];
        entry->number = (uint32_t)(i + 1);
        read_state.entries[i] = entry;
        assert_int_equal(lyd_dup_single(entry->node, NULL, LYD_DUP_RECURSIVE, &read_state.nodes[i]),
                         0);
        for (size_t k = 0; k < sizeof(state_of_web) / sizeof(*state_of_web); k++)
            if (!strcmp(entry->node->schema->name, "resource"))
                assert_int_equal(lyd_new_path(read_state.nodes[i], NULL, state_of_web[k][0],
                                              state_of_web[k][1], 0, NULL),
                                 0);
    }
    return 0;
}

static int forget_volumes(void **state)
{
    for (size_t i = 0; i < read_state.count; i++)
        lyd_free_tree(read_state.nodes[i]);
    free(read_state.entries);
    free(read_state.nodes);
    snapshot_unref(snapshot);
    return forget_schema(state);
}

static struct snmp_rows rows_of(const struct snmp_table *table)
{
    struct error error = {0};
    struct snmp_rows rows;
    assert_int_equal(snmp_rows_init(&rows, table, schema->ctx, &error), DONE);
    snmp_rows_fill(&rows, &read_state);
    return rows;
}

/* The value of a column in a row, counted from 0. */
static struct snmp_value value_at(const struct snmp_rows *rows, unsigned column, size_t row)
{
    struct snmp_instance at = {.row = row};
    struct snmp_value value = {0};
    while (at.column < rows->table->column_count && rows->table->columns[at.column].id != column)
        at.column++;
    assert_true(at.column < rows->table->column_count && row < rows->count);
    assert_true(snmp_rows_has(rows, &at));
    snmp_rows_value(rows, &at, &value);
    return value;
}

static void assert_text(const struct snmp_rows *rows, unsigned column, size_t row, const char *text)
{
    struct snmp_value value = value_at(rows, column, row);
    assert_int_equal(value.length, strlen(text));
    assert_memory_equal(value.text, text, value.length);
}

static void a_volume_has_what_its_resource_has(void **state)
{
    struct snmp_rows rows = rows_of(&volume_table);

    assert_int_equal(rows.count, 3);
    assert_text(&rows, 3, 0, "web");
    assert_int_equal(value_at(&rows, 7, 0).number, 3);  /* Primary */
    assert_int_equal(value_at(&rows, 8, 0).number, 10); /* UpToDate */
    assert_int_equal(value_at(&rows, 10, 1).number, 1); /* suspended */
    struct snmp_instance down = {.column = 9, .row = 2};
    assert_int_equal(volume_table.columns[down.column].id, 10);
    assert_false(snmp_rows_has(&rows, &down));
    assert_int_equal(value_at(&rows, 13, 0).number, 6291456); /* 6 TiB */
    assert_text(&rows, 24, 2, "ann");
    assert_text(&rows, 26, 2, "the disk is full");
    snmp_rows_free(&rows);
}

static const struct entry *entry_of_web(void)
{
    size_t i = 0;
    while (strcmp(snapshot->entries[i]->node->schema->name, "resource") != 0)
        i++;
    return snapshot->entries[i];
}

static void a_peer_has_the_number_of_its_node(void **state)
{
    struct snmp_rows rows = rows_of(&volume_peer_table);
    const struct entry *entry = entry_of_web();
    struct lyd_node *node = NULL;

    assert_int_equal(lyd_find_path(entry->node, "node[name='bravo']", 0, &node), 0);
    assert_int_equal(rows.count, 1);
    assert_int_equal(value_at(&rows, 3, 0).number, entry_row_number(entry, node));
    assert_int_equal(value_at(&rows, 7, 0).number, 10); /* Connected */
    assert_int_equal(value_at(&rows, 10, 0).number, 8); /* SyncSource */
    assert_int_equal(value_at(&rows, 12, 0).number, 1234);
    snmp_rows_free(&rows);
}

static void drbd_reactor_has_rows_by_minor(void **state)
{
    struct snmp_rows rows = rows_of(&linbit_drbd_table);
    static const oid name[] = {1, 2, 0}, missing[] = {1, 2, 3};
    struct snmp_instance at = {0};

    assert_int_equal(rows.count, 2);
    assert_int_equal(snmp_rows_find(&rows, name, 3, &at), FOUND);
    assert_int_equal(snmp_rows_find(&rows, missing, 3, &at), NO_SUCH_INSTANCE);
    assert_text(&rows, 3, 0, "Primary");
    assert_text(&rows, 10, 0, "UpToDate");
    assert_text(&rows, 11, 0, "/dev/sda1");
    assert_text(&rows, 11, 1, "none");
    assert_int_equal(value_at(&rows, 4, 0).number, 1);
    assert_int_equal(value_at(&rows, 13, 0).number, 1); /* quorum, which 8.4 does not tell */
    assert_int_equal(value_at(&rows, 14, 0).number, 6291456);
    assert_int_equal(value_at(&rows, 15, 0).number, 1048576);
    assert_int_equal(value_at(&rows, 16, 0).number, 5000000000);
    assert_int_equal(value_at(&rows, 24, 0).number, 1);
    assert_int_equal(value_at(&rows, 30, 0).number, 1); /* Inconsistent */
    assert_int_equal(value_at(&rows, 34, 0).number, 0); /* UpToDate */
    assert_int_equal(value_at(&rows, 42, 0).number, 1); /* SyncSource */
    snmp_rows_free(&rows);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_volume_has_what_its_resource_has),
        cmocka_unit_test(a_peer_has_the_number_of_its_node),
        cmocka_unit_test(drbd_reactor_has_rows_by_minor),
    };
    return cmocka_run_group_tests(tests, given_volumes, forget_volumes);
}
