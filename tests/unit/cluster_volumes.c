/*
 * Clusters: resources of ocf:noria:volume against the volumes that they name.
 */
#include "tests/unit/given.h"

#include "backends/cluster/volumes.h"

#include <cmocka.h>

#define CLUSTER(CONTENT) "<cluster xmlns='urn:noria:yang:noria-cluster'>" CONTENT "</cluster>"
#define AGENT "<provider>noria</provider><type>volume</type>"
#define PARAMETER "<parameter><name>resource</name><value>web</value></parameter>"
#define PLAIN(NAME) "<resource><name>" NAME "</name>" AGENT PARAMETER "</resource>"
#define CLONE                                                                                      \
    "<clone><name>data</name><promotable>true</promotable><member><name>copy</"                    \
    "name>" AGENT PARAMETER "</member></clone>"
#define TEMPLATE                                                                                   \
    "<template><name>t</name>" AGENT "</template>"                                                 \
    "<resource><name>disk</name><template>t</template>" PARAMETER "</resource>"

#define NODE(NAME, HOST)                                                                           \
    "<node><name>" NAME "</name><address>10.0.0." HOST "</address><port>7788</port></node>"
#define VOLUME(MORE)                                                                               \
    "<volumes xmlns='urn:noria:yang:noria-volume'><resource><name>web</name>" NODE("a", "1")       \
        NODE("b", "2") "<volume><number>0</number><minor>0</minor><disk>/dev/sdb</disk>"           \
                       "</volume>" MORE "</resource></volumes>"
#define MANAGED VOLUME("<cluster-manager>pacemaker</cluster-manager>")
#define FOLLOWING VOLUME("<vrrp-instance>web</vrrp-instance>")

/* Without validation, so that no VRRP instance is needed. */
static struct snapshot *snapshot_of(const char *xml)
{
    struct snapshot *empty = NULL, *made = NULL;
    struct error err = {0};
    assert_int_equal(snapshot_new_empty(schema, &empty, &err), DONE);
    if (edit_by_xml(empty, xml, EDIT_MERGE, &made, &err) != DONE)
        fail_msg("%s", error_message(&err));
    snapshot_unref(empty);
    return made;
}

/* @param refusal A part of the message; NULL: the change passes. */
static void check(struct cluster_volumes_change change, const char *from, const char *to,
                  const char *refusal)
{
    struct snapshot *before = snapshot_of(from), *after = snapshot_of(to);
    struct change_set changes;
    struct error err = {0};
    change_set_make(before, after, &changes);
    change.schema = schema;
    change.changes = &changes;
    change.before = before;
    change.after = after;
    assert_int_equal(cluster_volumes_check(&change, &err), refusal ? REFUSED : DONE);
    assert_true(!refusal || strstr(error_message(&err), refusal));
    error_clear(&err);
    change_set_free(&changes);
    snapshot_unref(before);
    snapshot_unref(after);
}

static const struct cluster_volumes_change alone, grouped = {.grouped = true};

static void a_change_of_either_side_is_refused(void **unused)
{
    check(alone, MANAGED, MANAGED CLUSTER(CLONE), NULL);
    check(alone, CLUSTER(""), CLUSTER(TEMPLATE), "not configured");
    check(alone, MANAGED CLUSTER(PLAIN("disk")), CLUSTER(PLAIN("disk")), "not configured");
    check(alone, FOLLOWING, FOLLOWING CLUSTER(PLAIN("disk")), "VRRP");
    check(alone, VOLUME("") CLUSTER(TEMPLATE), FOLLOWING CLUSTER(TEMPLATE), "VRRP");
    check(alone, VOLUME(""), VOLUME("") CLUSTER(CLONE), "cluster-manager");
    check(alone, MANAGED CLUSTER(CLONE), VOLUME("") CLUSTER(CLONE), "cluster-manager");
    check(alone, MANAGED CLUSTER(CLONE), MANAGED CLUSTER(CLONE PLAIN("disk")), "another resource");
}

static void a_renaming_and_a_whole_removal_pass(void **unused)
{
    check(alone, MANAGED CLUSTER(PLAIN("old")), MANAGED CLUSTER(PLAIN("new")), NULL);
    check(alone, MANAGED CLUSTER(CLONE), VOLUME(""), NULL);
    check(alone, MANAGED CLUSTER(CLONE), CLUSTER(""), NULL);
}

static void an_earlier_mistake_passes(void **unused)
{
    check(alone, FOLLOWING CLUSTER(PLAIN("disk")),
          VOLUME("<vrrp-instance>other</vrrp-instance>") CLUSTER(PLAIN("disk")), NULL);
}

static void a_volume_may_be_on_other_nodes(void **unused)
{
    static const char three[] = VOLUME(NODE("c", "3")) CLUSTER(PLAIN("disk"));
    check(alone, three, CLUSTER(PLAIN("disk")), NULL);
    check(grouped, three, CLUSTER(PLAIN("disk")), "not configured");
    check((struct cluster_volumes_change){.grouped = true, .partial = true}, CLUSTER(""),
          CLUSTER(PLAIN("disk")), NULL);
}

#define SERVICE(NAME, MORE)                                                                        \
    "<service><name>" NAME "</name><unit>" NAME ".service</unit>" MORE "</service>"

static void only_a_service_that_stops_is_an_interruption(void **unused)
{
    static const struct {
        const char *xml;
        bool interrupts;
    } cases[] = {
        {VOLUME(SERVICE("a", "") SERVICE("b", "") SERVICE("c", "")) CLUSTER(CLONE), false},
        {VOLUME(SERVICE("a", "<stop-timeout>9</stop-timeout>") SERVICE("b", "")) CLUSTER(CLONE),
         false},
        {VOLUME(SERVICE("b", "") SERVICE("a", "")) CLUSTER(CLONE), true},
        {VOLUME(SERVICE("a", "")) CLUSTER(CLONE), true},
    };
    struct snapshot *before = snapshot_of(VOLUME(SERVICE("a", "") SERVICE("b", "")) CLUSTER(CLONE));
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct snapshot *after = snapshot_of(cases[i].xml);
        struct change_set changes;
        size_t found = 0;
        change_set_make(before, after, &changes);
        for (size_t j = 0; j < changes.count; j++)
            found += cluster_volumes_find_interrupted(schema, after, &changes.changes[j]) != NULL;
        assert_int_equal(found, cases[i].interrupts);
        change_set_free(&changes);
        snapshot_unref(after);
    }
    snapshot_unref(before);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_change_of_either_side_is_refused),
        cmocka_unit_test(a_renaming_and_a_whole_removal_pass),
        cmocka_unit_test(an_earlier_mistake_passes),
        cmocka_unit_test(a_volume_may_be_on_other_nodes),
        cmocka_unit_test(only_a_service_that_stops_is_an_interruption),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
