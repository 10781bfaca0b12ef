/*
 * A configuration has the same texts with every version of libyang.
 */
#include "given.h"

#include "agent/datastore/member_rows.h"

#include <cmocka.h>

#define SERVER_NAMESPACE "\"urn:noria:yang:noria-virtual-server\""
#define WEB "/noria-virtual-server:virtual-servers/virtual-server[name='web']"

/* Commit some XML, and look for a piece in the text of an entry and in libyang's own print. */
static void assert_form(const char *xml, const char *path, LYD_FORMAT format, const char *piece)
{
    AUTO_SNAPSHOT struct snapshot *snapshot = given_snapshot(NULL, xml);
    const struct entry *entry = entry_at_path(schema, snapshot, path);
    AUTO_FREE char *printed = NULL;
    assert_int_equal(lyd_print_mem(&printed, entry->node, format, LYD_PRINT_SHRINK), LY_SUCCESS);
    if (format == LYD_XML)
        assert_string_equal(entry_text(entry), printed);
    if (!strstr(printed, piece))
        fail_msg("%s\nlacks\n%s", printed, piece);
}

static void assert_server_form(const char *settings, LYD_FORMAT format, const char *piece)
{
    AUTO_FREE char *xml =
        xformat(SERVERS "<virtual-server><name>web</name><address>2001:db8::1</address>"
                        "<port>80</port>%s</virtual-server>" END,
                settings);
    assert_form(xml, WEB, format, piece);
}

static void an_identity_has_its_module(void **state)
{
    assert_server_form("<scheduler>rr</scheduler>", LYD_XML,
                       "<scheduler xmlns:nvs=" SERVER_NAMESPACE ">nvs:rr</scheduler>");
    assert_server_form("<scheduler>rr</scheduler>", LYD_JSON, "\"noria-virtual-server:rr\"");
}

static void lists_keep_the_order_of_their_input(void **state)
{
    const char *lists = "<allowed-client>2001:db8:9::/48</allowed-client>"
                        "<allowed-client>2001:db8:2::/48</allowed-client>"
                        "<real-server><address>2001:db8::9</address><port>80</port></real-server>"
                        "<real-server><address>2001:db8::2</address><port>80</port></real-server>";
    assert_server_form(lists, LYD_XML, lists);
}

static void a_prefix_is_canonical(void **state)
{
    assert_server_form("<allowed-client>2001:DB8:0::7/48</allowed-client>", LYD_XML,
                       ">2001:db8::/48<");
}

static void a_hex_string_has_lower_case(void **state)
{
    assert_form("<snmp-agent xmlns='urn:noria:yang:noria-agent'><target><name>t</name>"
                "<address>127.0.0.1</address><type>inform</type><remote-user><name>u</name>"
                "<engine-id>80:00:1F:88:AB</engine-id></remote-user></target></snmp-agent>",
                "/noria-agent:snmp-agent/target[name='t']", LYD_XML, ">80:00:1f:88:ab<");
}

static void a_path_has_the_prefixes_of_its_modules(void **state)
{
    assert_form("<nacm xmlns='urn:ietf:params:xml:ns:yang:ietf-netconf-acm'><rule-list>"
                "<name>l</name><rule><name>r</name><action>deny</action>"
                "<path xmlns:x='urn:ietf:params:xml:ns:yang:ietf-netconf-acm'>"
                "/x:nacm/x:rule-list[x:name=\"&lt;'>\"]</path></rule></rule-list></nacm>",
                "/ietf-netconf-acm:nacm", LYD_XML,
                "<path xmlns:nacm=\"urn:ietf:params:xml:ns:yang:ietf-netconf-acm\">"
                "/nacm:nacm/nacm:rule-list[nacm:name=\"&lt;'&gt;\"]</path>");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_identity_has_its_module),
        cmocka_unit_test(lists_keep_the_order_of_their_input),
        cmocka_unit_test(a_prefix_is_canonical),
        cmocka_unit_test(a_hex_string_has_lower_case),
        cmocka_unit_test(a_path_has_the_prefixes_of_its_modules),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
