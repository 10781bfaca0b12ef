/*
 * Clusters: commits as plans against a CIB.
 * With an argument, it plans commits of files for tests/cibs/measure.py.
 */
#include "tests/unit/given_cib.h"

#include <fcntl.h>
#include <unistd.h>

#include "backends/cluster/pacemaker/cib_value.h"
#include "backends/cluster/shared_storage.h"
#include "base/file.h"
#include "distribution.h"

static void values_are_found_by_their_names(void **unused)
{
    begin((struct given){.options = PAIR("q", "no-quorum-policy", "ignore"),
                         .resources = DUMMY("web", PARAMETERS("a", PAIR("a1", "fake", "1"))
                                                       META("web-meta_attributes", ""))},
          "");
    assert_commits(VALUE("option", "no-quorum-policy", "ignore")
                       WEB(VALUE("parameter", "fake", "1")));
    assert_string_equal(said, "");
    assert_commits(WEB(VALUE("parameter", "fake", "&lt;2")));
    assert_string_equal(
        said, "<diff format=\"2\"><change operation=\"modify\" path=\"/cib/configuration/resources/"
              "primitive[@id='web']/instance_attributes[@id='a']/nvpair[@id='a1']\"><change-list>"
              "<change-attr name=\"value\" operation=\"set\" value=\"&lt;2\"/></change-list>"
              "<change-result><nvpair id=\"a1\" name=\"fake\" value=\"&lt;2\"/></change-result>"
              "</change></diff>");
    assert_commits(VALUE("option", "no-quorum-policy", "stop")
                       WEB(VALUE("option", "priority", "3")));
    assert_int_equal(count("no-quorum-policy"), 1);
    assert_int_equal(count("<meta_attributes"), 1);
    assert_int_equal(drift(), 0);
}

static void what_means_the_same_is_no_change(void **unused)
{
    begin(
        (struct given){
            .version = "3.5",
            .resources = "<master id='m'>" DUMMY(
                "db",
                "<operations><op id='x' name='monitor' interval='PT1M' "
                "role='Master' timeout='2min' enabled='1'/></operations>") "</master>" DUMMY("web",
                                                                                             ""),
            .constraints = "<rsc_order id='after' first='m' then='web' score='0'/>"},
        "");
    assert_commits(
        ENTRY("clone", "m",
              "<promotable>true</promotable>" ENTRY(
                  "member", "db",
                  AGENT ENTRY("operation", "monitor",
                              "<interval>60</interval><role>Promoted</role><timeout>120</"
                              "timeout><enabled>true</enabled>")))
            ENTRY("order", "after", "<first>m</first><then>web</then><kind>Optional</kind>"));
    assert_string_equal(said, "");
    assert_commits(
        ENTRY("colocation", "near",
              "<resource>web</resource><with>m</with><with-role>Promoted</with-role>")
            ENTRY("resource-default-set", "work",
                  ENTRY("rule", "r",
                        ENTRY("expression", "e",
                              "<attribute>a</attribute><operation>defined</operation>"))));
    assert_int_equal(count("with-rsc-role='Master'"), 1);
    assert_refuses(ENTRY("colocation", "near", "<influence>false</influence>"),
                   "cibadmin --upgrade");
    assert_commits(ENTRY("clone", "m", "<promotable>false</promotable>"));
    assert_int_equal(count("<clone id='m'"), 1);
    assert_int_equal(drift(), 0);
}

static void what_others_have_set_stays(void **unused)
{
    begin(
        (struct given){
            .resources = "<group id='shop'>" DUMMY(
                "web",
                META("m", PAIR("m1", "priority", "1") PAIR(
                              "m2", "target-role",
                              "Stopped")) "<operations><op id='x' name='monitor' interval='9'/><op "
                                          "id='y' name='start' interval='0'/></operations>")
                DUMMY("theirs", "") "</group>"},
        ENTRY("group", "shop",
              ENTRY("member", "web",
                    AGENT VALUE("option", "priority", "1")
                        ENTRY("operation", "start", "<interval>0</interval>"))));
    assert_int_equal(drift(), 0);
    assert_commits(GONE("group", "shop") WEB(""));
    assert_int_equal(count("<group") + count("priority") + count("'start'"), 0);
    assert_int_equal(count("'Stopped'") + count("id='x'") + count("id='theirs'"), 3);
}

static void members_keep_their_order_and_their_stop(void **unused)
{
    begin((struct given){0}, "");
    assert_commits(ENTRY("group", "shop", MEMBER("a") MEMBER("b") MEMBER("c")));
    assert_true(ORDER(STOP, "shop"));
    assert_commits(ENTRY("group", "shop",
                         "<member yang:insert='first'><name>c</name></member>" GONE("member", "a"))
                       ENTRY("resource", "a", AGENT));
    assert_int_equal(
        count("id='c' class='ocf' provider='pacemaker' type='Dummy'/><primitive id='b'"), 1);
    assert_int_equal(count("'Stopped'"), 2);
    assert_commits(GONE("group", "shop") ENTRY("clone", "shop", MEMBER("b") MEMBER("c")));
    assert_commits(ENTRY("clone", "shop", GONE("member", "c")));
    assert_int_equal(count("<group"), 0);
    assert_int_equal(drift(), 0);
}

static void a_shared_set_changes_for_one_resource_alone(void **unused)
{
    begin(
        (struct given){
            .resources =
                DUMMY("db", PARAMETERS("s", PAIR("s1", "fake",
                                                 "1")) "<operations id='ops'><op id='x' "
                                                       "name='monitor' interval='9'/></operations>")
                    DUMMY("web", "<instance_attributes id-ref='s'/><operations id-ref='ops'/>")},
        "");
    assert_commits(WEB(VALUE("parameter", "fake", "1")
                           ENTRY("operation", "monitor", "<interval>9</interval>")));
    assert_string_equal(said, "");
    assert_commits(WEB(VALUE("parameter", "fake", "2") ENTRY(
        "operation", "monitor", "<interval>9</interval><timeout>5</timeout>")));
    assert_int_equal(
        count(PAIR("s1", "fake", "1")) + count("<op id='x' name='monitor' interval='9'/>"), 2);
    assert_int_equal(count("id-ref"), 0);
    assert_int_equal(drift(), 0);
}

static void a_refusal_names_its_cause(void **unused)
{
    begin((struct given){.resources = DUMMY("web", "") "<group id='g'>" DUMMY("db", "") "</group>",
                         .constraints = "<rsc_order id='theirs' first='db' then='web'/>"},
          WEB(""));
    assert_refuses(GONE("resource", "web"), "removes web, which the order theirs refers to");
    assert_refuses(ENTRY("resource", "g", AGENT), "has a group g");
    assert_refuses(ENTRY("group", "mine", MEMBER("db")), "last member out of the group g");
    assert_refuses(ENTRY("order", "o2", "<first>db</first><then>x</then>"), "refers to x");
    assert_refuses(WEB(VALUE("secret", "password", "a&#10;b")), "control characters");
    assert_refuses(VALUE("option", "x", "a&#9;b"), "control characters");
    assert_refuses(
        "<node-attribute><node>two</node><name>a</name><value>1</value></node-attribute>",
        "no node two");
}

static void no_commit_ends_fencing_without_a_word(void **unused)
{
    static const char *const refused[] = {
        GONE("clone", "all"),
        ENTRY("clone", "all", VALUE("option", "target-role", "stopped")),
        ENTRY("clone", "all", ENTRY("member", "power", "<class>service</class>")),
        VALUE("option", "fencing-enabled", "off"),
        ENTRY("option-set", "night", VALUE("option", "stonith-enabled", "N")),
    };
    begin((struct given){.resources = "<clone id='all'>" DEVICE("power") "</clone>"},
          ENTRY("clone", "all", ENTRY("member", "power", FENCE)));
    for (size_t i = 0; i < sizeof(refused) / sizeof(*refused); i++)
        assert_refuses(refused[i], "without-fencing");
    assert_commits(VALUE("option", "stonith-enabled", "Yes"));
    assert_commits(GONE("clone", "all") ENTRY("resource", "other", FENCE));
    begin((struct given){.options = PAIR("w", "have-watchdog", "true")
                             PAIR("t", "stonith-watchdog-timeout", "10s"),
                         .resources = DEVICE("power")},
          VALUE("option", "stonith-watchdog-timeout", "10s") ENTRY("resource", "power", FENCE));
    assert_commits(GONE("resource", "power"));
    assert_refuses(GONE("option", "stonith-watchdog-timeout"), "watchdog");
}

static void taking_back_keeps_what_the_cluster_had(void **unused)
{
    begin((struct given){.options = PAIR("q", "no-quorum-policy", "ignore"),
                         .resources = DUMMY("web", PARAMETERS("a", PAIR("a1", "fake", "1")))},
          "");
    xmlDoc *base = xmlCopyDoc(live, 1);
    struct snapshot *after =
        edited(running, VALUE("option", "no-quorum-policy", "stop")
                            ENTRY("group", "shop",
                                  ENTRY("member", "web",
                                        AGENT VALUE("parameter", "fake", "2")
                                            VALUE("parameter", "more", "3")) MEMBER("new")));
    assert_true(plan(after, NULL));
    assert_true(plan(after, base));
    char *then = cib_print(xmlDocGetRootElement(base)),
         *now = cib_print(xmlDocGetRootElement(live));
    assert_string_equal(now, then);
    free(then);
    free(now);
    xmlFreeDoc(base);
    snapshot_unref(after);
}

static void taking_back_starts_nothing_that_others_had_deleted(void **unused)
{
    begin((struct given){.resources = "<group id='shop'>" DUMMY("a", "") "</group>"},
          WEB("") ENTRY("group", "shop", MEMBER("a") MEMBER("b"))
              ENTRY("clone", "all", MEMBER("c")));
    xmlDoc *base = xmlCopyDoc(live, 1);
    struct snapshot *after =
        edited(running, GONE("resource", "web") GONE("group", "shop") GONE("clone", "all"));
    assert_true(plan(after, NULL) && plan(after, base));
    assert_int_equal(count("<primitive") + count("<group") + count("<clone"), 2);
    assert_int_equal(count("<group id='shop'><primitive id='a'"), 1);
    snapshot_unref(after);
    xmlFreeDoc(base);
}

static void only_values_change_without_a_base(void **unused)
{
    static const struct {
        const char *edit;
        bool needs;
    } cases[] = {{WEB(VALUE("parameter", "fake", "2")), false},
                 {WEB(VALUE("parameter", "other", "1")), true},
                 {WEB(GONE("parameter", "fake") VALUE("parameter", "other", "1")), true},
                 {GONE("resource", "web"), true},
                 {ENTRY("resource", "new", AGENT), true}};
    begin((struct given){0}, WEB(VALUE("parameter", "fake", "1")));
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct snapshot *after = edited(running, cases[i].edit);
        struct change_set changes;
        change_set_make(running, after, &changes);
        assert_int_equal(cib_needs_base(&changes), cases[i].needs);
        change_set_free(&changes);
        snapshot_unref(after);
    }
}

static void taking_back_restores_the_values_of_others(void **unused)
{
    static const char *const edits[] = {
        WEB(VALUE("parameter", "fake", "three") VALUE("option", "priority", "3")
                VALUE("parameter", "gone", "3") "<operation><name>monitor</name><interval>10</"
                                                "interval><timeout>3</timeout></operation>")
            VALUE("option", "no-quorum-policy", "freeze")
                ENTRY("location", "here", "<score>3</score>"),
        WEB(GONE("parameter", "fake") GONE("option", "priority") GONE(
            "parameter",
            "gone") "<operation "
                    "nc:operation='delete'><name>monitor</name><interval>10</interval></operation>")
            GONE("option", "no-quorum-policy"),
        GONE("resource", "web") GONE("location", "here")};
    for (size_t i = 0; i < sizeof(edits) / sizeof(*edits); i++) {
        begin(
            (struct given){
                .options = PAIR("q", "no-quorum-policy", "ignore"),
                .resources = DUMMY(
                    "web", PARAMETERS("a", PAIR("a1", "fake", "two"))
                               META("m", PAIR("m1", "priority",
                                              "2")) "<operations><op id='x' name='monitor' "
                                                    "interval='10' timeout='2s'/></operations>"),
                .constraints = "<rsc_location id='here' rsc='web' node='one' score='2'/>"},
            WEB(VALUE("parameter", "fake", "one") VALUE("option", "priority", "1")
                    VALUE("parameter", "gone", "1") "<operation><name>monitor</name><interval>10</"
                                                    "interval><timeout>1</timeout></operation>")
                VALUE("option", "no-quorum-policy", "stop")
                    ENTRY("location", "here",
                          "<resource>web</resource><node>one</node><score>1</score>"));
        xmlDoc *base = xmlCopyDoc(live, 1);
        struct snapshot *after = edited(running, edits[i]);
        assert_true(plan(after, NULL) && plan(after, base));
        assert_int_equal(count("name='fake' value='two'") + count("name='priority' value='2'") +
                             count("timeout='2s'") + count("score='2'") + count("value='ignore'"),
                         5);
        assert_int_equal(count("gone"), 0);
        xmlFreeDoc(base);
        snapshot_unref(after);
    }
}

#define NODE_RULE(NAME, MORE)                                                                      \
    ENTRY("rule", NAME,                                                                            \
          MORE ENTRY("expression", NAME "-e",                                                      \
                     "<attribute>a</attribute><operation>defined</operation>"))

static void settings_of_another_version_are_refused(void **unused)
{
    const char *policy = VALUE("option", "no-quorum-policy", "fence");
    const char *renamed = VALUE("option", "fencing-watchdog-timeout", "70s");
    begin((struct given){.options = PAIR("v", "dc-version", "2.1.5-a3f44794f94")}, "");
    assert_refuses(policy, "Pacemaker 2.1.5 would ignore");
    begin((struct given){.options = PAIR("v", "dc-version", "3.0.0-3.0.0")}, "");
    assert_commits(policy);
    assert_refuses(renamed, "its earlier name");
    assert_refuses(ENTRY("bundle", "box", "<rkt><image>web</image></rkt>"), "Use podman");
    begin((struct given){.options = PAIR("v", "dc-version", "3.0.10-1")}, "");
    assert_commits(renamed);
}

static void what_pacemaker_3_no_longer_obeys_is_refused_there(void **unused)
{
    static const char *const dropped[][2] = {
        {WEB(ENTRY("rule-set", "s", NODE_RULE("r", "") VALUE("option", "priority", "1"))),
         "an expression about nodes"},
        {WEB(VALUE("option", "migration-threshold", "-1")), "a negative migration-threshold"},
        {WEB(VALUE("option", "restart-type", "restart")), "restart-type"},
        {VALUE("option", "remove-after-stop", "true"), "remove-after-stop"},
    };
    for (size_t i = 0; i < COUNT(dropped); i++) {
        begin((struct given){.options = PAIR("v", "dc-version", "2.1.5-a3f44794f94")}, "");
        assert_commits(dropped[i][0]);
        begin((struct given){.options = PAIR("v", "dc-version", "3.0.0-3.0.0")}, "");
        assert_refuses(dropped[i][0], dropped[i][1]);
    }
    assert_commits(WEB(ENTRY("rule-set", "s", NODE_RULE("r", "") VALUE("parameter", "fake", "1"))));
}

static void what_the_schema_4_has_dropped_is_explained(void **unused)
{
    begin((struct given){.version = "4.0"}, "");
    assert_commits(WEB("") ENTRY("location", "l",
                                 "<resource>web</resource>" NODE_RULE("r", "<score>1</score>")));
    assert_refuses(ENTRY("location", "l", NODE_RULE("s", "<score>2</score>")),
                   "one rule in a location");
    assert_refuses(VALUE("option", "stonith-action", "poweroff"), "has dropped");
}

static void typos_that_pacemaker_would_ignore_are_refused(void **unused)
{
    begin(
        (struct given){.options = PAIR("q", "symmetric-cluster", "maybe")},
        "<name>shop</name>" ENTRY(
            "node", "two", "<id>2</id><link><number>0</number><address>10.0.0.2</address></link>"));
    assert_commits(VALUE("option", "symmetric-cluster", "maybe") WEB(""));
    assert_refuses(VALUE("option", "maintenance-mode", "ture"),
                   "'ture' for maintenance-mode. Use true or false");
    assert_refuses(VALUE("option", "no-quorum-policy", "stpo"), "one of: stop, freeze");
    assert_refuses(WEB(VALUE("option", "target-role", "Stoped")), "target-role of web");
    assert_refuses(VALUE("resource-default", "resource-stickiness", "1oo"), "a number");
    assert_refuses(WEB(VALUE("option", "failure-timeout", "soon")), "a time");
    assert_refuses(
        ENTRY("location", "l", "<resource>web</resource><node>node1</node><score>1</score>"),
        "the node node1");
    assert_commits(
        VALUE("option", "maintenance-mode", "No") VALUE("option", "mine", "ture")
            WEB(VALUE("option", "target-role", "stopped") VALUE("option", "failure-timeout", "PT1M")
                    VALUE("option", "priority", "-INFINITY") VALUE("parameter", "notify", "me")
                        VALUE("option", "remote-node", "guest"))
                ENTRY("location", "l", "<resource>web</resource><node>two</node><score>1</score>")
                    ENTRY("location", "m",
                          "<resource>web</resource><node>guest</node><score>1</score>"));
}

static void drift_names_the_setting_and_no_order(void **unused)
{
    begin((struct given){.resources = "<group id='g'>" DUMMY(
                             "a", PARAMETERS("p", PAIR("p1", "fake", "2"))) "</group>"},
          ENTRY("group", "g", ENTRY("member", "a", AGENT VALUE("parameter", "fake", "1"))));
    assert_int_equal(drift(), 1);
    assert_string_equal(drifted, "parameter fake of a");
    begin((struct given){.resources = DUMMY("web", STOPPED("web"))},
          WEB(VALUE("option", "target-role", "Stopped")));
    assert_true(ORDER(START, "web"));
    assert_int_equal(drift(), 0);
    assert_true(ORDER(STOP, "web"));
    assert_int_equal(drift(), 0);
}

/* Return what the cluster is to have for a GFS2 that it mounts. */
static struct snapshot *want_gfs2(const char *options)
{
    struct snapshot *wanted = NULL;
    AUTO_FREE char *text = xformat(
        "<storage xmlns='urn:noria:yang:noria-storage'><cluster-resources/><lock-manager><fencing>"
        "none</fencing></lock-manager><volume-group><name>vg</name><lock-type>dlm</lock-type>"
        "<physical-volume><device>/dev/sdc</device></physical-volume><logical-volume><name>lv</"
        "name>"
        "<size>8</size><activation>shared</activation><file-system><type>gfs2</type><mount-point>/"
        "srv"
        "</mount-point>%s</file-system></logical-volume></volume-group></storage>",
        options);
    AUTO_SNAPSHOT struct snapshot *configured = given_snapshot(running, text);
    assert_int_equal(cluster_wanted(schema, configured, &wanted, NULL), DONE);
    return wanted;
}

static void cut_from_cib(const char *part)
{
    AUTO_FREE char *text = cib_print(xmlDocGetRootElement(live));
    char *at = strstr(text, part);
    assert_non_null(at);
    memmove(at, at + strlen(part), strlen(at + strlen(part)) + 1);
    xmlFreeDoc(live);
    live = cib_parse(text, strlen(text), false);
}

static void only_a_new_shared_gfs2_gets_the_option_for_locks(void **unused)
{
    static const struct {
        const char *options, *written, *new_part;
    } rows[] = {{"", "name='options' value='lockproto=lock_dlm'", " name=\"options\""},
                {"<options>ro</options>", "value='ro,lockproto=lock_dlm'", ",lockproto=lock_dlm"}};
    for (size_t i = 0; i < COUNT(rows); i++) {
        begin((struct given){0}, "");
        AUTO_SNAPSHOT struct snapshot *shared = want_gfs2(rows[i].options);
        assert_true(plan(shared, NULL));
        assert_int_equal(count(rows[i].written), 1);
        /* 0.6.0 has made the resource, and a member that joins plans it anew. */
        cut_from_cib(rows[i].new_part);
        assert_true(plan(shared, NULL));
        assert_int_equal(count(rows[i].written), 0);
        snapshot_unref(running);
        running = snapshot_ref(shared);
        assert_int_equal(drift(), 0);
    }
}

static void times_are_read_as_pacemaker_reads_them(void **unused)
{
    static const struct {
        const char *text;
        int64_t milliseconds;
    } cases[] = {{"10", 10000},       {"2 min", 120000},   {"3secs", 3000},
                 {"500MS", 500},      {"PT30S", 30000},    {"P10S", 10000},
                 {"PT1H1M", 3660000}, {"P1M", 2592000000}, {"P", -1},
                 {"soon", -1},        {"-1", -1},          {"P99999999999999999999Y", -1}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_int_equal(cib_milliseconds(cases[i].text, true), cases[i].milliseconds);
}

/*
 * Each line of standard input names a file with a configuration and, behind a tab, one with a CIB.
 * The answer is a line: the patch of a first commit, nothing if there is none, or why it is
 * refused.
 */
static int plan_files(void)
{
    const size_t most = (size_t)64 << 20;
    char line[8192];
    while (!given_schema(NULL) && fgets(line, sizeof(line), stdin)) {
        char *rest = line;
        size_t size = 0;
        char *configuration = file_read_at(AT_FDCWD, strsep(&rest, "\t"), most, NULL);
        char *text = rest ? file_read_at(AT_FDCWD, strsep(&rest, "\n"), most, &size) : NULL;
        live = text ? cib_parse(text, size, false) : NULL;
        running = edited(NULL, "");
        struct snapshot *after =
            configuration && live ? given_snapshot(running, configuration) : NULL;
        if (after)
            plan(after, NULL);
        puts(after ? said : "A file cannot be read.");
        fflush(stdout);
        snapshot_unref(after);
        end(NULL);
        free(text);
        free(configuration);
    }
    return forget_schema(NULL);
}

int main(int argument_count, char **arguments)
{
    const struct CMUnitTest tests[] = {
        TEST(values_are_found_by_their_names),
        TEST(what_means_the_same_is_no_change),
        TEST(what_others_have_set_stays),
        TEST(members_keep_their_order_and_their_stop),
        TEST(a_shared_set_changes_for_one_resource_alone),
        TEST(a_refusal_names_its_cause),
        TEST(no_commit_ends_fencing_without_a_word),
        TEST(taking_back_keeps_what_the_cluster_had),
        TEST(taking_back_starts_nothing_that_others_had_deleted),
        TEST(only_values_change_without_a_base),
        TEST(taking_back_restores_the_values_of_others),
        TEST(settings_of_another_version_are_refused),
        TEST(what_pacemaker_3_no_longer_obeys_is_refused_there),
        TEST(typos_that_pacemaker_would_ignore_are_refused),
        TEST(drift_names_the_setting_and_no_order),
        TEST(only_a_new_shared_gfs2_gets_the_option_for_locks),
        TEST(times_are_read_as_pacemaker_reads_them),
    };
    const struct CMUnitTest with_schema_4[] = {TEST(what_the_schema_4_has_dropped_is_explained)};
    if (argument_count > 1)
        return plan_files();
    int failed = cmocka_run_group_tests(tests, given_schema, forget_schema);
    /* Debian 13 has this schema. */
    if (!access(NORIA_PACEMAKER_SCHEMAS "/pacemaker-4.0.rng", R_OK))
        failed += cmocka_run_group_tests(with_schema_4, given_schema, forget_schema);
    return failed;
}
