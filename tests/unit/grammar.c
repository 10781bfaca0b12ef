/*
 * Lines of words as configuration, by the schema alone: what they set and delete, what they say of
 * wrong words, and what can come next. The examples need the modules noria-volume and
 * noria-cluster.
 */
#include "tests/unit/given.h"

#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/line.h"
#include "cli/grammar/next.h"
#include "tests/unit/lines_of.h"

#include <cmocka.h>

static struct lyd_node *tree_of(const char *text)
{
    struct draft draft = {.ctx = schema->ctx};
    struct error error = {0};
    unsigned line;
    if (draft_read(&draft, text, &line, &error) != DONE)
        fail_msg("%s: %s", text, error_message(&error));
    return draft.tree;
}

static void drop_namespaces(char *xml)
{
    for (char *at; xml && (at = strstr(xml, " xmlns"));) {
        const char *end = strchr(strchr(at, '"') + 1, '"') + 1;
        memmove(at, end, strlen(end) + 1);
    }
}

static void expect_lines(const char *given, const char *expected)
{
    struct lyd_node *tree = tree_of(given);
    char *text = lines_of(tree);
    assert_string_equal(text, expected);
    free(text);
    lyd_free_all(tree);
}

static void expect_error(const char *given, const char *expected)
{
    struct draft draft = {.ctx = schema->ctx};
    struct error error = {0};
    unsigned line;
    assert_int_equal(draft_read(&draft, given, &line, &error), REFUSED);
    if (!strstr(error_message(&error), expected))
        fail_msg("%s: '%s' is not in: %s", given, expected, error_message(&error));
    error_clear(&error);
    lyd_free_all(draft.tree);
}

static void test_lines_set_configuration(void **state)
{
    expect_lines("virtual-server web address 192.0.2.80 port 80",
                 "virtual-server web address 192.0.2.80 port 80\n");
    expect_lines("virtual-servers virtual-server web port 0080", "virtual-server web port 80\n");
    expect_lines("virtual-server web scheduler wrr persistence timeout 300\n"
                 "virtual-server web real-server 10.0.0.1 80 weight 5\n"
                 "virtual-server web real-server 10.0.0.1 80 weight 6 enabled false",
                 "virtual-server web scheduler wrr\n"
                 "virtual-server web persistence timeout 300s\n"
                 "virtual-server web real-server 10.0.0.1 80 enabled false weight 6\n");
    expect_lines("virtual-server web persistence", "virtual-server web persistence\n");
    expect_lines("volume web enabled false", "volumes resource web enabled false\n");
}

static void test_quotes_are_those_of_a_shell(void **state)
{
    expect_lines("virtual-server 'a' description \"it's \\\"so\\\"\" # a comment",
                 "virtual-server a description $'it\\'s \"so\"'\n");
    expect_lines("virtual-server a description a\\ b", "virtual-server a description 'a b'\n");
    expect_lines("virtual-server a description $'two\\nlines\\u009b'",
                 "virtual-server a description $'two\\nlines\\u009b'\n");
    expect_lines("\n# nothing\nvirtual-server a \\\n  description '#x'",
                 "virtual-server a description '#x'\n");
    expect_error("virtual-server 'a", "line 1 is not closed");
}

static void test_a_case_replaces_another_one(void **state)
{
    expect_lines("virtual-server web address 192.0.2.80 port 80\n"
                 "virtual-server web firewall-mark 5",
                 "virtual-server web firewall-mark 5\n");
    expect_error("virtual-server web address 192.0.2.80 firewall-mark 5",
                 "'address' or 'firewall-mark'");
}

static void test_errors_name_the_word_and_what_could_stand_there(void **state)
{
    expect_error("virtual-servr web", "did you mean 'virtual-server'?");
    expect_error("virtual-server web adress 1.2.3.4", "did you mean 'address'?");
    expect_error("virtual-server web port 70000",
                 "Invalid value '70000' for 'port': it can be 0 to");
    expect_error("virtual-server web description $'a\\x01'", "characters that no value can have");
    expect_error("virtual-server web port", "'port' needs a value: ");
    expect_error("snmp-agent target t remote-user engine-id zz",
                 "it can be bytes in hexadecimal, such as 80:00:1f:88, of 14 to 95 characters.");
    expect_error("virtual-server 'a b'", "it can be letters, digits and - . : _");
    expect_error("user admin", "write 'netconf-server user' or 'snmp-agent user'.");
    expect_error("virtual-server web scheduler best", "wrr");
    expect_error("virtual-server", "'virtual-server' needs its name");
    expect_error("virtual-server web real-server 10.0.0.1", "'real-server' needs its port");
    expect_error("virtual-server web real-server 10.0.0.1 80 scheduler wrr", "own");
    expect_error("virtual-server web tunnel",
                 "'tunnel' needs one of these names behind it: type, port");
    expect_error("virtual-server web port 80 port 81", "twice");
}

/* What is sent of a call, without namespaces; or why nothing is. */
static void expect_call(const char *line, const char *expected)
{
    struct draft draft = {.ctx = schema->ctx, .calls = true};
    struct line words = {0};
    struct error error = {0};
    unsigned number = 1;
    char *xml = NULL;
    assert_int_equal(line_read(&line, &number, &words, NULL), DONE);
    if (draft_set(&draft, words.list, words.count, &error) == DONE)
        lyd_print_mem(&xml, draft.tree, LYD_XML, LYD_PRINT_WITHSIBLINGS | LYD_PRINT_SHRINK);
    drop_namespaces(xml);
    if (!strstr(xml ? xml : error_message(&error), expected))
        fail_msg("'%s' is not in: %s", expected, xml ? xml : error_message(&error));
    free(xml);
    error_clear(&error);
    lyd_free_all(draft.tree);
    line_clear(&words);
}

static void test_a_line_calls_an_operation_with_its_input(void **state)
{
    expect_call("virtual-server web real-server 10.0.0.1 80 force-down reason 'new disk'",
                "<port>80</port><force-down><reason>new disk</reason></force-down></real-server>");
    expect_call("cluster node alpha standby",
                "<cluster><status><node><name>alpha</name><standby/></node></status></cluster>");
    expect_call("cluster status node alpha standby", "<name>alpha</name><standby/></node>");
    expect_call("volume web primary", "<volumes><resource><name>web</name><primary/></resource>");
    expect_call("emit-self-test message x", "<emit-self-test><message>x</message>");
    expect_call("", "'call' needs one of these names");
    expect_call("cluster node alpha", "behind it: standby, maintenance, online, fence.");
    expect_call("cluster node alpha standbye", "did you mean 'standby'?");
    expect_call("cluster node alpha standby id 5", "there can be reason, duration, until, wait.");
    expect_call("virtual-server web port 80", "'port' is not known in virtual-server");
    expect_call("virtual-server web drain real-server 10.0.0.1 80", "in front of 'drain'");
    expect_call("edit-config", "'edit-config' is not known in call");
}

static void test_lines_delete_configuration(void **state)
{
    static const char given[] = "virtual-server a port 80 description x enabled true\n"
                                "virtual-server b port 80\n";
    char text[512];
    static const char *const cases[][2] = {
        {"delete virtual-server a", "virtual-server b port 80\n"},
        {"delete virtual-server a description x enabled\ndelete virtual-server b",
         "virtual-server a port 80\n"},
        {"delete virtual-servers", ""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        snprintf(text, sizeof(text), "%s%s", given, cases[i][0]);
        expect_lines(text, cases[i][1]);
    }
    expect_error("virtual-server a port 80\ndelete virtual-server c",
                 "There is no virtual-server 'c'");
    expect_error("virtual-server a port 80\ndelete virtual-server a port 81", "no value '81'");
    expect_error("virtual-server a port 80\ndelete virtual-server a description", "is not set");
    expect_error("virtual-server a port 80\ndelete virtual-server", "its name");
    expect_error("delete virtual-server", "its name");
}

static void test_secrets_are_not_written(void **state)
{
    expect_lines("nacm enable-nacm true rule-list all group admin",
                 "nacm enable-nacm true\nnacm rule-list all group admin\n");
    expect_lines("snmp-agent community hidden", "# snmp-agent community is set, and not shown\n");
    struct lyd_node *old = tree_of("netconf-server user admin password '$6$salt$hash'");
    struct lyd_node *new = tree_of("netconf-server user admin password '$6$salt$other'");
    char *text = lines_of(old);
    assert_null(strstr(text, "salt"));
    assert_non_null(strstr(text, "# "));
    free(text);
    FILE *out = open_memstream(&text, &(size_t){0});
    assert_true(lines_write_difference(out, old, new, NULL));
    fclose(out);
    assert_null(strstr(text, "salt"));
    free(text);
    lyd_free_all(old);
    lyd_free_all(new);
}

#define ROWS                                                                                       \
    "--member bravo virtual-server a description 'two words'\n"                                    \
    "--member bravo virtual-server a real-server 10.0.0.1 80 weight 5\n"                           \
    "--member alpha virtual-server b\n"                                                            \
    "--member bravo virtual-server b\n"
#define PORT_OF_A "\"/noria-virtual-server:virtual-servers/virtual-server[name='a']/port\""

static void test_rows_of_a_group_are_lines_for_a_member(void **state)
{
    expect_lines(ROWS, ROWS);
    expect_lines("group-sync member-value " PORT_OF_A " bravo value 81",
                 "--member bravo virtual-server a port 81\n");
    expect_error("--member bravo", "have to follow");
    expect_error("set --member '' virtual-server a port 1", "cannot hold for a member");

    /* No such line unsets a leaf, or has a value that does not fit. */
    struct lyd_node *odd = tree_of("group-sync member-value " PORT_OF_A " alpha\n"
                                   "group-sync member-value " PORT_OF_A " bravo value many");
    char *text = lines_of(odd);
    struct lyd_node *again = tree_of(text);
    assert_int_equal(lyd_compare_siblings(odd, again, LYD_COMPARE_FULL_RECURSION), LY_SUCCESS);
    free(text);
    lyd_free_all(odd);
    lyd_free_all(again);

    struct lyd_node *old = tree_of(ROWS);
    struct lyd_node *new = tree_of(ROWS "--member bravo virtual-server a description other\n"
                                        "--member charlie virtual-server b");
    FILE *out = open_memstream(&text, &(size_t){0});
    assert_true(lines_write_difference(out, old, new, NULL));
    assert_false(lines_write_difference(out, old, old, NULL));
    fclose(out);
    assert_string_equal(text, "- --member bravo virtual-server a description 'two words'\n"
                              "+ --member bravo virtual-server a description other\n"
                              "+ --member charlie virtual-server b\n");
    free(text);
    lyd_free_all(old);
    lyd_free_all(new);
}

static void test_a_difference_has_lines_of_both_sides(void **state)
{
    struct lyd_node *old =
        tree_of("virtual-server a port 80 enabled true\nvirtual-server b port 1");
    struct lyd_node *new = tree_of("virtual-server a port 81 enabled true\n"
                                   "virtual-server c port 2 real-server 10.0.0.1 80 weight 5");
    char *text;
    FILE *out = open_memstream(&text, &(size_t){0});
    assert_true(lines_write_difference(out, old, new, NULL));
    assert_false(lines_write_difference(out, old, old, NULL));
    fclose(out);
    assert_string_equal(text, "- virtual-server b port 1\n"
                              "+ virtual-server c port 2\n"
                              "+ virtual-server c real-server 10.0.0.1 80 weight 5\n"
                              "- virtual-server a port 80\n"
                              "+ virtual-server a port 81\n");
    free(text);
    lyd_free_all(old);
    lyd_free_all(new);
}

static void test_an_edit_deletes_nothing_that_was_not_read(void **state)
{
    struct lyd_node *old = tree_of("virtual-server a port 80\nsnmp-agent location x"), *edit;
    struct draft draft = {.ctx = schema->ctx};
    char *words[] = {"virtual-server", "a"}, *xml = NULL;
    assert_int_equal(
        lyd_dup_siblings(old, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &draft.tree),
        LY_SUCCESS);
    assert_int_equal(draft_delete(&draft, words, 2, NULL), DONE);
    for (int i = 0; i < 2; i++) { /* with the empty container, and with nothing at all */
        assert_int_equal(change_between(old, i ? NULL : draft.tree, &edit, NULL), DONE);
        lyd_print_mem(&xml, edit, LYD_XML, LYD_PRINT_WITHSIBLINGS | LYD_PRINT_SHRINK);
        assert_non_null(strstr(xml,
                               "<virtual-server xmlns:nc=\"urn:ietf:params:xml:ns:netconf:base:"
                               "1.0\" nc:operation=\"remove\"><name>a</name>"));
        assert_null(strstr(xml, "virtual-servers nc:"));
        assert_null(strstr(xml, "snmp-agent nc:"));
        assert_int_equal(strstr(xml, "location") != NULL, i);
        free(xml);
        lyd_free_all(edit);
    }
    lyd_free_all(draft.tree);
    lyd_free_all(old);
}

/* All that can come next, "word" or "<>", each with a space. */
static char *next_of(const struct lyd_node *tree, enum next_purpose purpose, const char *line)
{
    struct line words = {0};
    struct next next = {0};
    struct error error = {0};
    unsigned number = 1;
    char *text;
    FILE *out = open_memstream(&text, &(size_t){0});
    assert_int_equal(line_read(&line, &number, &words, NULL), DONE);
    if (next_find(schema->ctx, tree, purpose, words.list, words.count, &next, &error) != DONE)
        fail_msg("%s", error_message(&error));
    for (size_t i = 0; i < next.count; i++)
        fprintf(out, " %s", next.words[i].word ? next.words[i].word : "<>");
    fputc(' ', out);
    fclose(out);
    next_clear(&next);
    line_clear(&words);
    return text;
}

static void test_next_words_come_from_the_schema_and_what_exists(void **state)
{
    static const struct {
        enum next_purpose purpose;
        const char *line;
        const char *has;
        const char *lacks;
    } cases[] = {
        {NEXT_SET, "", " virtual-server ", " name "},
        {NEXT_SET, "virtual-server", " mail web <> ", " port "},
        {NEXT_SET, "virtual-server web", " port ", " name "},
        {NEXT_SET, "virtual-server web port 80", " address ", " port "},
        {NEXT_SET, "virtual-server web port", " <> ", " address "},
        {NEXT_SET, "virtual-server web scheduler", " wrr ", " port "},
        {NEXT_SET, "virtual-server web enabled", " true false ", " port "},
        {NEXT_SET, "snmp-agent target x user", " ops ", " port "},
        {NEXT_EXISTS, "", " virtual-server ", " vrrp "},
        {NEXT_EXISTS, "virtual-server", " mail web ", "<>"},
        {NEXT_EXISTS, "virtual-server web real-server", " 10.0.0.1 ", "<>"},
        {NEXT_EXISTS, "virtual-server web real-server 10.0.0.1", " 80 ", "<>"},
        {NEXT_EXISTS, "virtual-server web", " port real-server ", " address "},
        {NEXT_CALL, "", " virtual-server ", " edit-config "},
        {NEXT_CALL, "virtual-server", " mail web ", "<>"},
        {NEXT_CALL, "virtual-server web", " drain ", " port "},
        {NEXT_CALL, "virtual-server web drain", " reason ", " force-down "},
        {NEXT_CALL, "virtual-server web drain timeout", " <> ", " reason "},
        {NEXT_CALL, "cluster", " node resource ", " status "},
    };
    struct lyd_node *tree = tree_of("virtual-server mail port 25\n"
                                    "virtual-server web port 80 real-server 10.0.0.1 80\n"
                                    "snmp-agent user ops");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char *text = next_of(tree, cases[i].purpose, cases[i].line);
        if (!strstr(text, cases[i].has) || strstr(text, cases[i].lacks))
            fail_msg("behind '%s':%s", cases[i].line, text);
        free(text);
    }
    lyd_free_all(tree);
}

/* The subtree filter for what next_find() needs, without namespaces. */
static void expect_filter(enum next_purpose purpose, const char *line, const char *expected)
{
    struct line words = {0};
    struct lyd_node *filter;
    struct error error = {0};
    unsigned number = 1;
    char *xml = NULL;
    assert_int_equal(line_read(&line, &number, &words, NULL), DONE);
    if (next_filter(schema->ctx, purpose, words.list, words.count, &filter, &error) != DONE)
        fail_msg("%s", error_message(&error));
    lyd_print_mem(&xml, filter, LYD_XML, LYD_PRINT_WITHSIBLINGS | LYD_PRINT_SHRINK);
    drop_namespaces(xml);
    assert_string_equal(xml ? xml : "", expected);
    free(xml);
    lyd_free_all(filter);
    line_clear(&words);
}

static void test_no_more_is_read_than_the_next_word_needs(void **state)
{
    expect_filter(NEXT_SET, "", "");
    expect_filter(NEXT_SET, "virtual-server web port", "");
    expect_filter(NEXT_SET, "virtual-server",
                  "<virtual-servers><virtual-server><name/></virtual-server></virtual-servers>");
    expect_filter(NEXT_SET, "snmp-agent target x user",
                  "<snmp-agent><user><name/></user></snmp-agent>");
    expect_filter(NEXT_SET, "virtual-server web port 80 real-server",
                  "<virtual-servers><virtual-server><name>web</name></virtual-server>"
                  "</virtual-servers>");
    expect_filter(NEXT_CALL, "virtual-server web", "");
    expect_filter(NEXT_CALL, "cluster node",
                  "<cluster><status><node><name/></node></status></cluster>");
    expect_filter(NEXT_EXISTS, "virtual-server web",
                  "<virtual-servers><virtual-server><name>web</name></virtual-server>"
                  "</virtual-servers>");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lines_set_configuration),
        cmocka_unit_test(test_quotes_are_those_of_a_shell),
        cmocka_unit_test(test_a_case_replaces_another_one),
        cmocka_unit_test(test_errors_name_the_word_and_what_could_stand_there),
        cmocka_unit_test(test_a_line_calls_an_operation_with_its_input),
        cmocka_unit_test(test_lines_delete_configuration),
        cmocka_unit_test(test_secrets_are_not_written),
        cmocka_unit_test(test_rows_of_a_group_are_lines_for_a_member),
        cmocka_unit_test(test_a_difference_has_lines_of_both_sides),
        cmocka_unit_test(test_an_edit_deletes_nothing_that_was_not_read),
        cmocka_unit_test(test_next_words_come_from_the_schema_and_what_exists),
        cmocka_unit_test(test_no_more_is_read_than_the_next_word_needs),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
