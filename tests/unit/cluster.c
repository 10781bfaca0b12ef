/*
 * Clusters: what crm_mon says, and what pacemaker's schema refuses.
 */
#include "tests/unit/given.h"

#include "backends/cluster/pacemaker/document.h"
#include "backends/cluster/pacemaker/schema.h"
#include "backends/cluster/pacemaker/status.h"

#include <cmocka.h>

#define CLUSTER "<cluster xmlns=\"urn:noria:yang:noria-cluster\">"
#define FLAGS                                                                                      \
    "active=\"true\" orphaned=\"false\" blocked=\"false\" managed=\"true\" failed=\"false\""

/* As crm_mon 2.1.5 writes it, but for what nobody reads. */
static const char said[] =
    "<?xml version=\"1.0\"?>\n<pacemaker-result api-version=\"2.25\">"
    "<pacemakerd state=\"running\"/><summary>"
    "<current_dc present=\"true\" name=\"alpha\" id=\"1\" with_quorum=\"true\"/>"
    "<cluster_options stonith-enabled=\"true\" maintenance-mode=\"false\"/></summary><nodes>"
    "<node name=\"alpha\" id=\"1\" online=\"true\" expected_up=\"true\" is_dc=\"true\" "
    "resources_running=\"2\"/>"
    "<node name=\"bravo\" id=\"2\" online=\"false\" unclean=\"true\" expected_up=\"true\"/>"
    "<node name=\"carol\" id=\"3\" online=\"false\" expected_up=\"false\"/></nodes><resources>"
    "<resource id=\"web\" resource_agent=\"ocf:heartbeat:nginx\" role=\"Stopped\" "
    "target_role=\"Started\" " FLAGS "/>"
    "<clone id=\"all\" multi_state=\"true\" disabled=\"false\"><resource id=\"db\" "
    "resource_agent=\"ocf:x:db\" role=\"Unpromoted\" " FLAGS "><node name=\"bravo\" id=\"2\"/>"
    "</resource><resource id=\"db\" resource_agent=\"ocf:x:db\" role=\"Promoted\" " FLAGS
    "><node name=\"alpha\" id=\"1\"/></resource></clone></resources><node_history>"
    "<node name=\"alpha\"><resource_history id=\"web\" fail-count=\"INFINITY\" "
    "last-failure=\"Tue Dec 22 04:44:33 2026\"/></node></node_history><failures>"
    "<failure op_key=\"web_start_0\" node=\"alpha\" exitstatus=\"error\" "
    "exitreason=\"no &lt;port&gt;\" last-rc-change=\"2026-12-22 04:44:33Z\"/></failures>"
    "<fence_history><fence_event action=\"off\" target=\"bravo\" status=\"failed\" "
    "exit-reason=\"No such device\"/></fence_history></pacemaker-result>";

static struct cluster_state *state_of(const char *text)
{
    struct cluster_state *state = cluster_state_new();
    struct lyd_node *result = document_parse(schema->ctx, text);
    struct cluster_node *node = cluster_node(state, "2"); /* corosync knows a number alone */
    node->id = 2;
    status_add(result, state);
    lyd_free_all(result);
    return state;
}

static void what_crm_mon_says_is_the_state(void **unused)
{
    struct cluster_state *state = state_of(said);
    const struct cluster_resource *web = cluster_resource_find(state, "web");
    const struct cluster_resource *db = cluster_resource_find(state, "db");
    assert_int_equal(state->manager, CLUSTER_SERVICE_RUNNING);
    assert_string_equal(state->coordinator, "alpha");
    assert_int_equal(state->node_count, 3);
    assert_int_equal(cluster_node_find(state, "alpha")->state, CLUSTER_NODE_ONLINE);
    assert_int_equal(cluster_node_find(state, "bravo")->state, CLUSTER_NODE_UNCLEAN);
    assert_true(cluster_node_find(state, "carol")->planned);
    assert_int_equal(state->fencing, CLUSTER_NO); /* it is on, and has no device */
    assert_int_equal(web->state, CLUSTER_RESOURCE_STOPPED);
    assert_int_equal(cluster_place_find(web, "alpha")->fail_count, 1000000);
    assert_string_equal(cluster_place_find(web, "alpha")->last_failure, "2026-12-22T04:44:33Z");
    assert_int_equal(db->state, CLUSTER_RESOURCE_PROMOTED);
    assert_int_equal(db->place_count, 2);
    assert_string_equal(db->member_of, "all");
    assert_string_equal(state->failures[0].reason, "no <port>");
    assert_string_equal(state->failures[0].time, "2026-12-22T04:44:33Z");
    assert_string_equal(state->fencings[0].reason, "No such device");
    cluster_state_unref(state);
}

static void what_is_no_answer_says_nothing(void **unused)
{
    static const char nameless[] = "<pacemaker-result><summary/><resources><resource/></resources>"
                                   "<failures><failure/></failures></pacemaker-result>";
    const char *const texts[] = {"", "crm_mon: error", "<a><b></a>", "<a/>", nameless};
    for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
        struct cluster_state *state = state_of(texts[i]);
        assert_int_equal(state->resource_count, 0);
        assert_int_equal(state->failure_count, 0);
        cluster_state_unref(state);
    }
}

static void pacemakers_schema_says_what_is_wrong(void **unused)
{
    struct snapshot *before = given_snapshot(NULL, CLUSTER "</cluster>");
    struct snapshot *after =
        given_snapshot(before, CLUSTER "<resource><name>web</name><class>systemd</class>"
                                       "<provider>x</provider><type>y</type></resource></cluster>");
    struct change_set changes;
    struct error error = {0};
    change_set_make(before, after, &changes);
    assert_int_equal(cib_check(&changes, &error), REFUSED);
    assert_string_equal(error.path, "/noria-cluster:cluster/resource[name='web']");
    error_clear(&error);
    change_set_free(&changes);
    snapshot_unref(before);
    snapshot_unref(after);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_crm_mon_says_is_the_state),
        cmocka_unit_test(what_is_no_answer_says_nothing),
        cmocka_unit_test(pacemakers_schema_says_what_is_wrong),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
