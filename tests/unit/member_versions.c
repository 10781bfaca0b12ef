/*
 * The versions of an entry that member values make.
 */
#include "agent/datastore/child_index.h"
#include "agent/datastore/member_rows.h"
#include "base/text.h"
#include "given.h"

#include <cmocka.h>

#define WEB "/noria-virtual-server:virtual-servers/virtual-server[name='web']"
#define WEIGHT WEB "/real-server[address='10.0.0.1'][port='80']/weight"
#define VALUE(MEMBER, NUMBER)                                                                      \
    "<group-sync xmlns='urn:noria:yang:noria-group-sync'><member-value><path>" WEIGHT              \
    "</path><member>" MEMBER "</member><value>" NUMBER "</value></member-value></group-sync>"

static struct snapshot *given_long_list(void)
{
    CLEANUP(text_free) struct text xml = {0};
    text_add_string(&xml, SERVERS "<virtual-server><name>web</name><address>192.0.2.80</address>"
                                  "<port>80</port>");
    for (int i = 1; i <= CHILD_INDEX_FROM; i++)
        text_printf(&xml, "<real-server><address>10.0.0.%d</address><port>80</port></real-server>",
                    i);
    text_add_string(&xml, "</virtual-server>" END VALUE("alpha", "2"));
    return given_snapshot(NULL, xml.data);
}

static struct entry *version_of(const struct snapshot *snapshot, const char *member)
{
    struct entry *own;
    member_rows_apply(schema, snapshot, entry_at_path(schema, snapshot, WEB), member, &own, NULL);
    return own;
}

static const char *weight_of(const struct entry *entry)
{
    return lyd_get_value(entry_tree_find(entry->tree, WEIGHT));
}

static void a_version_lasts_until_its_values_change(void **state)
{
    AUTO_SNAPSHOT struct snapshot *first = given_long_list();
    AUTO_SNAPSHOT struct snapshot *second = given_snapshot(first, VALUE("bravo", "3"));
    AUTO_SNAPSHOT struct snapshot *third = given_snapshot(second, VALUE("alpha", "4"));
    AUTO_SNAPSHOT struct snapshot *unfit = given_snapshot(third, VALUE("alpha", "heavy"));
    AUTO_ENTRY struct entry *shared = version_of(first, "bravo");
    AUTO_ENTRY struct entry *alpha = version_of(first, "alpha");
    AUTO_ENTRY struct entry *bravo = version_of(second, "bravo");
    AUTO_ENTRY struct entry *again = version_of(second, "alpha");
    AUTO_ENTRY struct entry *changed = version_of(third, "alpha");
    assert_null(version_of(unfit, "alpha"));
    AUTO_ENTRY struct entry *back = version_of(first, "alpha");
    assert_ptr_equal(shared, entry_at_path(schema, first, WEB));
    assert_ptr_equal(again, alpha);
    assert_string_equal(weight_of(alpha), "2");
    assert_string_equal(weight_of(bravo), "3");
    assert_string_equal(weight_of(changed), "4");
    assert_string_equal(weight_of(back), "2");
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_version_lasts_until_its_values_change)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
