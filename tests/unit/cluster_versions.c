/*
 * Clusters: what differs in the output of crm_mon from pacemaker 2.1.5 to 3.0.
 */
#include "tests/unit/given.h"

#include "backends/cluster/pacemaker/document.h"
#include "backends/cluster/pacemaker/status.h"

#include <cmocka.h>

static struct cluster_state *state_of(const char *summary, const char *rest)
{
    char text[1024];
    snprintf(text, sizeof(text), "<pacemaker-result><summary>%s</summary>%s</pacemaker-result>",
             summary, rest);
    struct cluster_state *state = cluster_state_new();
    struct lyd_node *result = document_parse(schema->ctx, text);
    assert_non_null(result);
    status_add(result, state);
    lyd_free_all(result);
    return state;
}

static void times_of_all_versions_are_read(void **unused)
{
    static const char *const times[][2] = {
        {"2026-12-25 10:00:00Z", "2026-12-25T10:00:00Z"},
        {"2026-12-25 10:00:00.123456Z", "2026-12-25T10:00:00.123456Z"},
        {"2026-12-25 00:30:00.000001 +01:00", "2026-12-24T23:30:00.000001Z"},
        {"2026-12-25 10:00:00 -05:30", "2026-12-25T15:30:00Z"},
        {"2026-12-25T10:00:00Z", "2026-12-25T10:00:00Z"},
        {"Sat Dec  5 10:00:00 2026", "2026-12-05T10:00:00Z"},
        {"2026-12-25 10:00:00.Z", NULL},
        {"2026-12-25 10:00:00 soon", NULL},
        {"", NULL},
    };
    for (size_t i = 0; i < sizeof(times) / sizeof(*times); i++) {
        char history[256];
        snprintf(history, sizeof(history),
                 "<fence_history><fence_event target='b' completed='%s'/></fence_history>",
                 times[i][0]);
        struct cluster_state *state = state_of("", history);
        if (times[i][1])
            assert_string_equal(state->fencings[0].time, times[i][1]);
        else
            assert_null(state->fencings[0].time);
        cluster_state_unref(state);
    }
}

static void the_summary_has_the_state_of_pacemakerd(void **unused)
{
    struct cluster_state *state = state_of("<stack pacemakerd-state='shutting_down'/>", "");
    assert_int_equal(state->manager, CLUSTER_SERVICE_STARTING);
    cluster_state_unref(state);
    state = state_of("<stack pacemakerd-state='running'/>", "");
    assert_int_equal(state->manager, CLUSTER_SERVICE_RUNNING);
    cluster_state_unref(state);
}

static void new_names_of_attributes_are_read(void **unused)
{
    struct cluster_state *state =
        state_of("<cluster_options fencing-enabled='true'/>",
                 "<resources><resource id='power' resource_agent='stonith:fence_x' role='Started'/>"
                 "<resource id='old' removed='true' target_role='stopped'/></resources>");
    assert_int_equal(state->fencing, CLUSTER_YES);
    assert_true(cluster_resource_find(state, "old")->orphaned);
    assert_true(cluster_resource_find(state, "old")->disabled);
    cluster_state_unref(state);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(times_of_all_versions_are_read),
        cmocka_unit_test(the_summary_has_the_state_of_pacemakerd),
        cmocka_unit_test(new_names_of_attributes_are_read),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
