/*
 * The changes that members of a device group send each other become the same entries again.
 */
#include "tests/unit/given.h"

#include "agent/replica/entries.h"

#include <cmocka.h>

#define MANY 300 /* enough to be read in bulk */

static struct snapshot *given_servers(void)
{
    struct text xml = {0};
    text_add_string(&xml, SERVERS);
    for (int i = 0; i < MANY; i++) {
        char one[256];
        snprintf(one, sizeof(one),
                 "<virtual-server><name>s%d</name><address>192.0.2.1</address><port>%d</port>%s"
                 "</virtual-server>",
                 i, i + 1, i % 7 ? "" : "<description>a &amp; b</description>");
        text_add_string(&xml, one);
    }
    text_add_string(&xml, END);
    struct snapshot *snapshot = given_snapshot(NULL, xml.data);
    text_free(&xml);
    return snapshot;
}

/* Send many servers, and one more entry unless name is NULL. @return The error's message. */
static char *send_servers(const char *name, const char *text)
{
    struct sharing sharing;
    struct snapshot *empty, *sent = given_servers(), *made = NULL, *valid = NULL;
    struct shared_changes changes;
    struct text wire = {0};
    struct error error = {0};
    assert_int_equal(sharing_init(&sharing, schema, NULL), DONE);
    assert_int_equal(snapshot_new_empty(schema, &empty, NULL), DONE);
    const struct effective_view view = {schema, &sharing, "alpha", true};
    assert_true(shared_changes_find(&view, empty, sent, &changes));
    assert_int_equal(changes.count, MANY);
    shared_changes_write(&wire, &changes);
    shared_changes_clear(&changes);
    if (name) {
        wire_add_string(&wire, name);
        wire_add_string(&wire, text);
    }
    if (entries_change(&view, empty, wire.data, &made, &error) == DONE) {
        assert_int_equal(transaction_validate(schema, empty, made, &valid, NULL), DONE);
        assert_true(shared_changes_find(&view, sent, valid, &changes));
        assert_int_equal(changes.count, 0);
        shared_changes_clear(&changes);
    }
    char *message = error.outcome == DONE ? NULL : strdup(error_message(&error));
    error_clear(&error);
    text_free(&wire);
    snapshot_unref(valid);
    snapshot_unref(made);
    snapshot_unref(sent);
    snapshot_unref(empty);
    sharing_clear(&sharing);
    return message;
}

static void many_new_entries_arrive_as_they_were_sent(void **state)
{
    char *message = send_servers(NULL, NULL);
    assert_null(message);
    free(message);
}

static void what_a_member_does_not_know_asks_for_an_upgrade(void **state)
{
    static const char *const contents[] = {
        "<name>new</name><of-tomorrow>1</of-tomorrow>",
        "<name>new</name><leaf xmlns=\"urn:of:tomorrow\">1</leaf>",
        "<name>new</name><port>of-tomorrow</port>", "<name>other</name>", "<name>new"};
    for (size_t i = 0; i < sizeof(contents) / sizeof(*contents); i++) {
        char text[256];
        snprintf(text, sizeof(text),
                 "<virtual-server xmlns=\"urn:noria:yang:noria-virtual-server\">%s"
                 "</virtual-server>",
                 contents[i]);
        char *message =
            send_servers("/noria-virtual-server:virtual-servers/virtual-server[name='new']", text);
        assert_non_null(message);
        assert_non_null(strstr(message, "upgrade it first"));
        free(message);
    }
}

#define WEB_PATH "/noria-virtual-server:virtual-servers/virtual-server[name='web']"
#define WEB(content)                                                                               \
    "<virtual-server xmlns=\"urn:noria:yang:noria-virtual-server\"><name>web</name>" content       \
    "</virtual-server>"
#define PLACE(port) "<address>192.0.2.1</address><port>" port "</port>"
#define LIST(name) "<rule-list><name>" name "</name></rule-list>"
#define LISTS(a, b, c)                                                                             \
    "<nacm xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-acm\">" LIST(a) LIST(b)                \
        LIST(c) "</nacm>"

/* The versions have one conflict of so many settings, and our side of it gives the text. */
static void assert_one_conflict(struct entry_versions entry, size_t settings, const char *text)
{
    const struct effective_view view = {.schema = schema};
    struct entry_source source = {.view = &view};
    const struct entry_store store = entries_store(&source);
    struct merge_plan plan = {.store = &store, .detailed = true};
    struct conflicts conflicts = {0};
    merge_plan_add(&plan, &entry, SIDE_BOTH, (const char *[]){NULL, NULL});
    merge_plan_finish(&plan);
    assert_true(merge_plan_show(&plan, &conflicts));
    assert_int_equal(conflicts.count, 1);
    assert_int_equal(conflicts.list->settings.count, settings);
    plan.choices[conflicts.list->choice].side = SIDE_OURS;
    char *merged = merge_plan_text(&plan, entry.name, &plan.failed);
    assert_false(plan.failed);
    assert_string_equal(merged, text);
    free(merged);
    conflicts_clear(&conflicts);
    merge_plan_clear(&plan);
}

static void two_cases_of_a_choice_are_one_conflict(void **state)
{
    assert_one_conflict((struct entry_versions){WEB_PATH,
                                                WEB(PLACE("80")),
                                                {WEB("<firewall-mark>1</firewall-mark>"),
                                                 WEB("<description>x</description>" PLACE("81"))}},
                        3, WEB("<description>x</description><firewall-mark>1</firewall-mark>"));
}

static void two_orders_of_a_list_are_one_conflict(void **state)
{
    assert_one_conflict((struct entry_versions){"/ietf-netconf-acm:nacm",
                                                LISTS("a", "b", "c"),
                                                {LISTS("c", "a", "b"), LISTS("b", "a", "c")}},
                        1, LISTS("c", "a", "b"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(many_new_entries_arrive_as_they_were_sent),
        cmocka_unit_test(what_a_member_does_not_know_asks_for_an_upgrade),
        cmocka_unit_test(two_cases_of_a_choice_are_one_conflict),
        cmocka_unit_test(two_orders_of_a_list_are_one_conflict),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
