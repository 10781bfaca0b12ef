/*
 * Parsing operations: the result is libyang's own, and a request that fails loses no memory.
 */
#include "tests/unit/given.h"

#include <malloc.h>

#include "agent/schema/libyang.h"
#include "base/text.h"

#include <cmocka.h>

#define BASE "urn:ietf:params:xml:ns:netconf:base:1.0"
#define RPC "<rpc xmlns=\"" BASE "\" xmlns:nc=\"" BASE "\" message-id=\"1\">"
#define SNMP "<snmp-agent xmlns=\"urn:noria:yang:noria-agent\"/>"
#define VRRP "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"/>"
#define SERVER(name) SERVERS "<virtual-server><name>" name "</name></virtual-server>" END

/* What stands before and behind the content of a <config> or <filter>. */
static const char *const frames[][2] = {
    {RPC "<edit-config><target><running/></target><config>", "</config></edit-config></rpc>"},
    {RPC "<edit-config><nc:config\n xmlns:v='urn:noria:yang:noria-vrrp'>",
     "</nc:config><target><running/></target></edit-config></rpc>"},
    {RPC "<copy-config><target><running/></target><source><config>",
     "</config></source></copy-config></rpc>"},
    {RPC "<validate><source><config>", "</config></source></validate></rpc>"},
    {RPC "<get><filter type=\"subtree\">", "</filter></get></rpc>"},
    {RPC "<get-config><source><running/></source><filter>", "</filter></get-config></rpc>"},
};

static char *request_of(const char *const frame[2], const char *content)
{
    char *request;
    assert_true(asprintf(&request, "%s%s%s", frame[0], content, frame[1]) > 0);
    return request;
}

/* The operation as XML, or the message of the error; frees the trees. */
static char *result_of(LY_ERR error, struct lyd_node *envelope, struct lyd_node *operation)
{
    char *text = error ? strdup(ly_err_first(schema->ctx)->msg) : NULL;
    if (!error)
        lyd_print_mem(&text, operation, LYD_XML, LYD_PRINT_SHRINK | LYD_PRINT_KEEPEMPTYCONT);
    lyd_free_all(envelope);
    lyd_free_all(operation);
    ly_err_clean(schema->ctx, NULL);
    return text;
}

static char *parsed_by_agent(const char *request)
{
    struct lyd_node *envelope = NULL, *operation = NULL;
    LY_ERR error =
        libyang_parse_operation(schema->ctx, request, LYD_TYPE_RPC_NETCONF, &envelope, &operation);
    return result_of(error, envelope, operation);
}

static char *parsed_by_libyang(const char *request)
{
    struct lyd_node *envelope = NULL, *operation = NULL;
    struct ly_in *in;
    assert_int_equal(ly_in_new_memory(request, &in), LY_SUCCESS);
    LY_ERR error =
        lyd_parse_op(schema->ctx, NULL, in, LYD_XML, LYD_TYPE_RPC_NETCONF, &envelope, &operation);
    ly_in_free(in, 0);
    return result_of(error, envelope, operation);
}

static void the_result_is_that_of_libyang(void **state)
{
    static const char *const contents[] = {
        "",
        "text",
        SNMP,
        VRRP SERVER("a") SNMP,
        SERVER("b") " <!-- <x> --> " SNMP "\n" SERVER("a"),
        "<unknown><config><a/><b/></config></unknown>" SNMP "<other><![CDATA[<a>]]></other>",
        SNMP "text" VRRP,
        "text" SNMP VRRP,
        SNMP "<a></b>",
        SNMP "<a",
    };
    for (size_t f = 0; f < sizeof(frames) / sizeof(*frames); f++) {
        for (size_t c = 0; c < sizeof(contents) / sizeof(*contents); c++) {
            char *request = request_of(frames[f], contents[c]);
            char *ours = parsed_by_agent(request), *theirs = parsed_by_libyang(request);
            assert_string_equal(ours, theirs);
            free(theirs);
            free(ours);
            free(request);
        }
    }
}

/* Under AddressSanitizer the heap's size tells nothing, and its search for leaks judges. */
static void a_request_that_fails_loses_no_memory(void **state)
{
    static const char *const mistakes[] = {
        "<a></b>", "text", "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\" nc:operation=\"wrong\"/>"};
    for (size_t m = 0; m < sizeof(mistakes) / sizeof(*mistakes); m++) {
        struct text content = {0};
        text_add_string(&content, SNMP);
        for (int i = 0; i < 1000; i++)
            text_add_string(&content, SERVER("a"));
        text_add_string(&content, mistakes[m]);
        for (size_t f = 0; f < sizeof(frames) / sizeof(*frames); f++) {
            char *request = request_of(frames[f], content.data);
            size_t before = mallinfo2().uordblks;
            char *result = parsed_by_agent(request);
            assert_int_not_equal(result[0], '<');
            assert_in_range(mallinfo2().uordblks, 0, before + 50000);
            free(result);
            free(request);
        }
        text_free(&content);
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_result_is_that_of_libyang),
        cmocka_unit_test(a_request_that_fails_loses_no_memory),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
