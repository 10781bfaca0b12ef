/*
 * The row of a removed server: settings, checks, SNMP index, XML, and cost.
 */
#include "given.h"

#include "agent/datastore/lookup.h"
#include "agent/steering/removed_rows.h"
#include "agent/steering/steering.h"
#include "base/processor_time.h"
#include "base/text.h"

#include <cmocka.h>

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"
#define WEB(CONTENT)                                                                               \
    SERVERS "<virtual-server><name>web</name><address>192.0.2.1</address><port>80</port>" CONTENT  \
            "</virtual-server>" END
#define REAL(HOST, CONTENT)                                                                        \
    "<real-server><address>10.0.0." HOST "</address><port>80</port>" CONTENT "</real-server>"
#define CHECKS(PATH)                                                                               \
    "<health xmlns='urn:noria:yang:noria-health'><check><name>page</name><http><url><path>" PATH   \
    "</path></url></http></check></health>"
#define MAINTENANCE                                                                                \
    "<maintenance xmlns='urn:noria:yang:noria-operations'><order>drain</order></maintenance>"

static const struct entry *web_of(const struct snapshot *snapshot)
{
    return lookup_entry(schema, snapshot, UNIT, "web");
}

static const struct lyd_node *find(const struct entry *entry, const char *address)
{
    return steering_configured_in(entry->node, &(struct steering_key){"web", address, 80, false});
}

/* Offer each real server of `former` as a row. */
static struct entry *extend(const struct entry *former, const struct entry *own)
{
    struct removed_rows rows = {};
    CHILDREN(former->node, "real-server", real)
        ARRAY_APPEND(rows.nodes, rows.count, rows.room, real);
    struct entry *extended = removed_rows_add(own, former, &rows);
    free((void *)rows.nodes);
    return extended;
}

static struct entry *extend_by_text(const struct entry *own, json_t *text)
{
    json_auto_t *texts = json_pack("{so}", "any", text);
    return removed_rows_add(own, own, &(struct removed_rows){.texts = texts});
}

static void test_a_row_keeps_its_settings_and_its_checks(void **state)
{
    AUTO_SNAPSHOT struct snapshot *before = given_snapshot(
        nullptr, WEB(CHECKS("/blue") REAL("1", "<tag>blue</tag>" MAINTENANCE) REAL("2", "")));
    AUTO_SNAPSHOT struct snapshot *after = given_snapshot(
        nullptr, WEB(CHECKS("/green") REAL("2", "<enabled>false</enabled><weight>7</weight>")));
    AUTO_ENTRY struct entry *first = extend(web_of(before), web_of(after));
    AUTO_ENTRY struct entry *next = extend(first, web_of(after)); /* As by a later commit. */
    const struct lyd_node *deleted = find(next, "10.0.0.1"), *disabled = find(next, "10.0.0.2");
    assert_string_equal(leaf_value(deleted, "removal"), "deleted");
    assert_string_equal(leaf_value(deleted, "enabled"), "false");
    assert_string_equal(leaf_value(deleted, "tag"), "blue");
    assert_null(child_node(deleted, "maintenance"));
    assert_string_equal(leaf_value(disabled, "removal"), "disabled");
    assert_string_equal(leaf_value(disabled, "weight"), "7");
    CHILDREN(next->node, "real-server", real) {
        assert_string_equal(leaf_value(real, "health/inherit-checks"), "false");
        assert_string_equal(leaf_value(real, "health/check/http/url/path"), "/blue");
        assert_int_equal(lookup_count(child_node(real, "health"), "check"), 1);
    }
}

static void test_a_configured_server_gets_no_row(void **state)
{
    AUTO_SNAPSHOT struct snapshot *snapshot = given_snapshot(nullptr, WEB(REAL("1", "")));
    assert_null(extend(web_of(snapshot), web_of(snapshot)));
    assert_null(extend_by_text(web_of(snapshot), removed_row_bare_text("10.0.0.1", 80)));
}

static void test_a_text_keeps_the_row_and_its_number(void **state)
{
    AUTO_SNAPSHOT struct snapshot *before =
        given_snapshot(nullptr, WEB(REAL("1", CHECKS("/own") "<weight>3</weight>")));
    AUTO_SNAPSHOT struct snapshot *after = given_snapshot(nullptr, WEB(REAL("2", "")));
    const struct lyd_node *source = find(web_of(before), "10.0.0.1");
    AUTO_ENTRY struct entry *stored = extend_by_text(web_of(after), removed_row_text(source, 41));
    const struct lyd_node *row = find(stored, "10.0.0.1");
    assert_string_equal(leaf_value(row, "weight"), "3");
    assert_string_equal(leaf_value(row, "health/check/http/url/path"), "/own");
    assert_int_equal(entry_row_number(stored, row), 41);
    assert_null(child_node(row, "number"));

    /* Another member's row takes no number that a later commit will give. */
    AUTO_ENTRY struct entry *sent = extend_by_text(web_of(after), removed_row_text(source, 0));
    assert_true(entry_row_number(sent, find(sent, "10.0.0.1")) > 1'000'000);
    assert_int_equal(sent->last_row, web_of(after)->last_row);
}

static void test_a_bad_text_adds_nothing(void **state)
{
    static const char *const texts[] = {
        "", "<real-server", "<port xmlns='urn:noria:yang:noria-virtual-server'>81</port>",
        "<real-server xmlns='urn:noria:yang:noria-virtual-server'><port>80</port></real-server>"};
    AUTO_SNAPSHOT struct snapshot *snapshot = given_snapshot(nullptr, WEB(""));
    for (size_t i = 0; i < COUNT(texts); i++)
        assert_null(extend_by_text(web_of(snapshot), json_string(texts[i])));
    assert_null(extend_by_text(web_of(snapshot), json_integer(1)));
    assert_null(extend_by_text(web_of(snapshot), removed_row_bare_text("no address", 80)));
}

/* Return the milliseconds of processor time in which all real servers get rows. */
static int64_t time_removal(unsigned reals)
{
    CLEANUP(text_free) struct text xml = {};
    text_add_string(&xml, SERVERS "<virtual-server><name>web</name><address>192.0.2.1</address>"
                                  "<port>80</port>");
    for (unsigned i = 0; i < reals; i++)
        text_printf(&xml, "<real-server><address>10.0.%u.%u</address><port>80</port></real-server>",
                    i / 250, i % 250 + 1);
    text_add_string(&xml, "</virtual-server>" END);
    AUTO_SNAPSHOT struct snapshot *before = given_snapshot(nullptr, xml.data);
    AUTO_SNAPSHOT struct snapshot *after = given_snapshot(nullptr, WEB(""));
    const int64_t begun = processor_ms();
    AUTO_ENTRY struct entry *extended = extend(web_of(before), web_of(after));
    assert_int_equal(lookup_count(extended->node, "real-server"), reals);
    return processor_ms() - begun;
}

static void test_the_cost_is_linear(void **state)
{
    const int64_t few = time_removal(1000), many = time_removal(8000);
    assert_in_range(many, 0, 24 * few + 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_row_keeps_its_settings_and_its_checks),
        cmocka_unit_test(test_a_configured_server_gets_no_row),
        cmocka_unit_test(test_a_text_keeps_the_row_and_its_number),
        cmocka_unit_test(test_a_bad_text_adds_nothing),
        cmocka_unit_test(test_the_cost_is_linear),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
