/*
 * Clusters: commits and orders as plans against a CIB, and what corosync can take as it runs.
 * With an argument, it plans commits of files for tests/cibs/measure.py.
 */
#include "tests/unit/given.h"

#include <fcntl.h>

#include "backends/cluster/pacemaker/cib_order.h"
#include "backends/cluster/pacemaker/cib_overdue.h"
#include "backends/cluster/pacemaker/cib_plan.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "backends/cluster/pacemaker/corosync_change.h"
#include "backends/cluster/pacemaker/patch.h"
#include "backends/cluster/pacemaker/schema.h"
#include "base/file.h"

#include <cmocka.h>

/* In a CIB. */
#define DUMMY(id, more)                                                                            \
    "<primitive id='" id "' class='ocf' provider='pacemaker' type='Dummy'>" more "</primitive>"
#define PAIR(id, name, value) "<nvpair id='" id "' name='" name "' value='" value "'/>"
#define META(id, pairs) "<meta_attributes id='" id "'>" pairs "</meta_attributes>"
#define PARAMETERS(id, pairs) "<instance_attributes id='" id "'>" pairs "</instance_attributes>"
#define STOPPED(id) META(id "-m", PAIR(id "-r", "target-role", "Stopped"))
#define DEVICE(id) "<primitive id='" id "' class='stonith' type='fence_dummy'/>"

/* In a configuration. */
#define ENTRY(list, name, more) "<" list "><name>" name "</name>" more "</" list ">"
#define GONE(list, name) "<" list " nc:operation='delete'><name>" name "</name></" list ">"
#define VALUE(list, name, value) ENTRY(list, name, "<value>" value "</value>")
#define AGENT "<provider>pacemaker</provider><type>Dummy</type>"
#define FENCE "<class>stonith</class><type>fence_dummy</type>"
#define WEB(more) ENTRY("resource", "web", AGENT more)
#define MEMBER(name) ENTRY("member", name, AGENT)

#define SECOND INT64_C(1000000000)

struct given {
    const char *version, *options, *resources, *constraints;
};

/* The cluster of a test, and what is configured there. */
static xmlDoc *live;
static struct snapshot *running;
static char *said; /* the last patch or refusal */

static struct snapshot *edited(const struct snapshot *base, const char *content)
{
    char *text;
    assert_true(asprintf(&text,
                         "<cluster xmlns='urn:noria:yang:noria-cluster' "
                         "xmlns:nc='urn:ietf:params:xml:ns:netconf:base:1.0' "
                         "xmlns:yang='urn:ietf:params:xml:ns:yang:1'>%s</cluster>",
                         content) > 0);
    struct snapshot *snapshot = given_snapshot(base, text);
    free(text);
    return snapshot;
}

static int end(void **unused)
{
    xmlFreeDoc(live);
    snapshot_unref(running);
    free(said);
    said = NULL;
    live = NULL;
    running = NULL;
    return 0;
}

static void begin(struct given given, const char *configured)
{
    char *text;
    end(NULL);
    assert_true(
        asprintf(&text,
                 "<cib validate-with='pacemaker-%s' epoch='7'><configuration><crm_config>"
                 "<cluster_property_set id='o'>%s</cluster_property_set></crm_config><nodes>"
                 "<node id='1' uname='one'/></nodes><resources>%s</resources><constraints>%s"
                 "</constraints></configuration><status/></cib>",
                 given.version ? given.version : "3.9", given.options ? given.options : "",
                 given.resources ? given.resources : "",
                 given.constraints ? given.constraints : "") > 0);
    live = cib_parse(text, strlen(text), false);
    running = edited(NULL, configured);
    free(text);
}

static bool take(struct cib *cib, enum outcome outcome, struct error *error)
{
    char *patch = outcome == DONE ? patch_make(live, cib, false) : NULL;
    free(said);
    said = patch ? patch : strdup(error_message(error));
    if (outcome == DONE) {
        xmlFreeDoc(live);
        live = xmlCopyDoc(cib->document, 1);
    }
    error_clear(error);
    cib_close(cib);
    return outcome == DONE;
}

/* @param base Not NULL: the commit is taken back instead. */
static bool plan(const struct snapshot *after, const xmlDoc *base)
{
    struct change_set changes;
    struct error error = {0};
    struct cib cib;
    assert_int_equal(change_set_make(running, after, &changes, &error), DONE);
    assert_true(cib_open(&cib, live));
    const struct cib_change change = {schema, &changes, base, !base, base, 1000, true};
    enum outcome outcome = cib_check(&changes, &error);
    bool well = take(&cib, outcome == DONE ? cib_plan(&cib, &change, &error) : outcome, &error);
    change_set_free(&changes);
    return well;
}

static bool commit(const char *content)
{
    struct snapshot *after = edited(running, content);
    bool well = plan(after, NULL);
    snapshot_unref(well ? running : after);
    running = well ? after : running;
    return well;
}

static bool order(struct cluster_command command)
{
    struct error error = {0};
    struct cib cib;
    assert_true(cib_open(&cib, live));
    return take(&cib, cib_order(&cib, &command, 1000 * SECOND, &error), &error);
}

#define ORDER(VERB, TARGET, ...)                                                                   \
    order((struct cluster_command){.verb = CLUSTER_##VERB, .target = (TARGET), __VA_ARGS__})

/* How often the CIB has a text, in which ' stands for ". */
static int count(const char *part)
{
    char *text = cib_print(xmlDocGetRootElement(live));
    int found = 0;
    for (char *c = text; (c = strchr(c, '"'));)
        *c = '\'';
    for (const char *at = text; (at = strstr(at, part)); at++)
        found++;
    free(text);
    return found;
}

static char drifted[256]; /* the last setting that differs */

static void note(void *arg, const struct entry *entry, const char *setting)
{
    snprintf(drifted, sizeof(drifted), "%s", setting);
    ++*(int *)arg;
}

static int drift(void)
{
    struct cib cib;
    int found = 0;
    assert_true(cib_open(&cib, live));
    assert_true(cib_differences(&cib, schema, running, note, &found));
    assert_false(cib_is_touched(cib.configuration));
    cib_close(&cib);
    return found;
}

#define assert_commits(CONTENT) assert_string_equal(commit(CONTENT) ? "" : said, "")
#define assert_refuses(CONTENT, WORDS)                                                             \
    assert_string_equal(!commit(CONTENT) && strstr(said, WORDS) ? (WORDS) : said, WORDS)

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

static void a_stop_outlasts_commits_and_ends_itself_alone(void **unused)
{
    begin((struct given){0}, "");
    assert_commits(
        ENTRY("group", "shop",
              ENTRY("member", "a", AGENT VALUE("option", "target-role", "Started"))
                  ENTRY("member", "b", AGENT VALUE("option", "target-role", "Stopped"))));
    assert_true(ORDER(STOP, "shop") && ORDER(STOP, "b"));
    assert_true(ORDER(STOP, "shop"));
    assert_string_equal(said, "");
    assert_int_equal(count("value='Stopped'"), 3);
    assert_int_equal(drift(), 0);
    assert_false(ORDER(START, "a"));
    assert_non_null(strstr(said, "noria call cluster resource shop start"));
    assert_commits(
        ENTRY("group", "shop", ENTRY("member", "a", VALUE("option", "target-role", "Promoted"))));
    assert_int_equal(count("value='Stopped'"), 3);
    assert_true(ORDER(START, "shop", .ends = CLUSTER_STOP) &&
                ORDER(START, "b", .ends = CLUSTER_STOP));
    assert_int_equal(count("value='Stopped'") + count("value='Promoted'"), 2);
    assert_int_equal(count("noria-stop") + drift(), 0);
    assert_true(ORDER(START, "b"));
    assert_int_equal(count("value='Stopped'"), 0);
}

static void a_timed_stop_does_not_end_a_later_one(void **unused)
{
    const int64_t until = 2000 * SECOND;
    begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
    assert_true(ORDER(STOP, "web", .until = until) && ORDER(STOP, "web"));
    assert_true(ORDER(START, "web", .ends = CLUSTER_STOP, .until = until));
    assert_int_equal(count("value='Stopped'"), 1);
    assert_true(ORDER(STOP, "web", .until = until));
    assert_true(ORDER(START, "web", .ends = CLUSTER_STOP, .until = until));
    assert_int_equal(count("value='Stopped'"), 0);
}

static void a_deletion_that_is_taken_back_keeps_the_orders(void **unused)
{
    begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
    assert_true(ORDER(STOP, "web") && ORDER(BAN, "web", .node = "two"));
    xmlDoc *base = xmlCopyDoc(live, 1);
    struct snapshot *after = edited(running, GONE("resource", "web"));
    assert_true(plan(after, NULL));
    assert_int_equal(count("web"), 0);
    assert_true(plan(after, base));
    assert_int_equal(count("value='Stopped'"), 1);
    assert_int_equal(count("cli-ban-web-on-two"), 1);
    xmlFreeDoc(base);
    snapshot_unref(after);
}

static void a_stop_whose_time_is_over_does_not_come_back(void **unused)
{
    for (int over = 0; over < 2; over++) {
        begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
        assert_true(ORDER(STOP, "web", .until = (over ? 1000 : 1001) * SECOND));
        xmlDoc *base = xmlCopyDoc(live, 1);
        struct snapshot *after = edited(running, GONE("resource", "web"));
        assert_true(plan(after, NULL) && plan(after, base));
        assert_int_equal(count("value='Stopped'"), !over);
        xmlFreeDoc(base);
        snapshot_unref(after);
    }
}

static void a_timed_order_yields_to_a_longer_one_of_others(void **unused)
{
    static const struct cluster_command kinds[][2] = {
        {{CLUSTER_STOP, "web"}, {CLUSTER_START, "web"}},
        {{CLUSTER_BAN, "web", "one"}, {CLUSTER_CLEAR, "web"}},
        {{CLUSTER_MOVE, "web", "one"}, {CLUSTER_CLEAR, "web"}},
        {{CLUSTER_STANDBY, "one"}, {CLUSTER_ONLINE, "one"}},
        {{CLUSTER_MAINTENANCE, "remote"}, {CLUSTER_ONLINE, "remote"}},
    };
    for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
        struct cluster_command given = kinds[i][0], ending = kinds[i][1];
        ending.ends = given.verb;
        given.yields = true;
        begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
        for (int64_t until = 2000; until <= 3000; until += 1000) {
            given.until = until * SECOND;
            assert_true(order(given) && *said);
        }
        given.until = ending.until = 2000 * SECOND;
        assert_true(order(given) && !*said);
        assert_true(order(ending) && !*said);
        ending.until = 3000 * SECOND;
        assert_true(order(ending));
        assert_int_equal(count("<nvpair") + count("<rsc_location"), 0);
    }
    assert_true(ORDER(STOP, "web") && ORDER(BAN, "web", .node = "one"));
    assert_true(ORDER(STOP, "web", .until = 2000 * SECOND, .yields = true) && !*said);
    assert_true(ORDER(BAN, "web", .node = "one", .until = 2000 * SECOND, .yields = true) && !*said);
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
        assert_int_equal(change_set_make(running, after, &changes, NULL), DONE);
        assert_int_equal(cib_needs_base(&changes), cases[i].needs);
        change_set_free(&changes);
        snapshot_unref(after);
    }
}

static void moves_and_bans_end_themselves_alone(void **unused)
{
    const int64_t until = 2000 * SECOND + 1;
    begin((struct given){.resources = DUMMY("web", STOPPED("web"))}, WEB(""));
    assert_true(ORDER(BAN, "web", .node = "two") &&
                ORDER(BAN, "web", .node = "three", .until = until));
    assert_true(ORDER(MOVE, "web", .node = "one") && ORDER(MOVE, "web", .node = "one"));
    assert_string_equal(said, "");
    assert_int_equal(count("end='1970-01-01 00:33:21Z'"), 1);
    assert_true(ORDER(CLEAR, "web", .ends = CLUSTER_BAN, .until = until));
    assert_int_equal(count("cli-ban-web-on-two") + count("cli-prefer-web") + count("'Stopped'"), 3);
    assert_int_equal(count("three"), 0);
    assert_true(ORDER(MOVE, "web", .node = "two"));
    assert_int_equal(count("<rsc_location"), 1);
    assert_commits(GONE("resource", "web"));
    assert_int_equal(count("web"), 0);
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

static void a_move_ends_no_other_order_without_a_word(void **unused)
{
    char warning[CLUSTER_WARNING_SIZE] = "";
    begin((struct given){.resources = DUMMY("web", "")}, WEB(""));
    assert_true(ORDER(BAN, "web", .node = "two") && ORDER(MOVE, "web", .node = "one"));
    assert_false(ORDER(MOVE, "web", .node = "two", .until = 2000 * SECOND, .yields = true));
    assert_non_null(strstr(said, "the ban of web from two"));
    assert_false(ORDER(MOVE, "web", .node = "three", .until = 2000 * SECOND, .yields = true));
    assert_non_null(strstr(said, "the move of web to one"));
    assert_true(ORDER(MOVE, "web", .node = "two", .warning = warning));
    assert_string_equal(
        warning, "This has ended the ban of web from two. This has ended the move of web to one.");
    assert_true(ORDER(CLEAR, "web") && ORDER(BAN, "web", .node = "two", .until = 1500 * SECOND));
    assert_true(ORDER(MOVE, "web", .node = "two", .until = 2000 * SECOND, .yields = true));
    assert_int_equal(count("<rsc_location"), 1);
}

static void any_agent_ends_overdue_orders(void **unused)
{
    struct error error = {0};
    struct cib cib;
    begin((struct given){.resources = "<group id='g'>" DUMMY("a", "") "</group>" DUMMY("b", "")
                             DUMMY("c", "")},
          "");
    assert_true(ORDER(STOP, "a", .until = 2000 * SECOND) &&
                ORDER(STOP, "b", .until = 3000 * SECOND) && ORDER(STOP, "c"));
    assert_true(ORDER(STANDBY, "one", .until = 1500 * SECOND) &&
                ORDER(MAINTENANCE, "one", .until = 2500 * SECOND));
    assert_true(cib_open(&cib, live));
    assert_int_equal(cib_end_overdue(&cib, 0), 1500);
    assert_false(cib_is_touched(cib.configuration));
    assert_int_equal(cib_end_overdue(&cib, 2000), 2500);
    assert_true(take(&cib, DONE, &error));
    assert_int_equal(count("value='Stopped'"), 2);
    assert_int_equal(count("name='standby'"), 0);
    assert_int_equal(count("name='maintenance'"), 1);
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

#define CONF(totem, first, second)                                                                 \
    "totem {\n cluster_name: shop\n" totem "}\nnodelist {\n node {\n name: a\n nodeid: 1\n" first  \
    "}\n" second "}\n"
#define LINKS "ring0_addr: 10.0.0.1\nring1_addr: fd00::1\n"
#define PEER(id, links) "node {\n name: b\n nodeid: " id "\n" links "}\n"
#define BOTH PEER("2", "ring0_addr: 10.0.0.2\nring1_addr: fd00::2\n")
#define SECURE "crypto_cipher: aes256\ncrypto_hash: sha256\n"

static void what_would_split_a_cluster_is_refused(void **unused)
{
    static const struct {
        const char *wanted;
        bool other_key;
        const char *words;
    } cases[] = {
        {CONF(SECURE "token: 9\n",
              "ring0_addr: 10.0.0.1\nring1_addr: fd00:0::1\nring2_addr: 10.2.0.1\n", BOTH),
         false, ""},
        {CONF(SECURE, LINKS, PEER("2", "ring0_addr: 10.0.0.2\n")), false, ""},
        {CONF(SECURE, LINKS, BOTH), true, "another key"},
        {CONF("", LINKS, BOTH), false, "another key"},
        {CONF(SECURE "crypto_cipher: aes128\n", LINKS, BOTH), false, "another cipher"},
        {CONF(SECURE "cluster_name: mall\n", LINKS, BOTH), false, "another name"},
        {CONF(SECURE "transport: udpu\n", LINKS, BOTH), false, "another transport"},
        {CONF(SECURE, "ring0_addr: 10.0.0.9\n", BOTH), false, "link 0 of a"},
        {CONF(SECURE, LINKS, PEER("7", "ring0_addr: 10.0.0.2\n")), false, "another id for b"},
        {CONF(SECURE, LINKS, PEER("2", "ring1_addr: fd00::2\n")), false, "last link to b"},
        {CONF(SECURE, LINKS, ""), false, "b is a member"},
    };
    struct cluster_state *members = cluster_state_new();
    struct cluster_node *peer = cluster_node(members, "b");
    peer->member = CLUSTER_YES;
    cluster_link(peer, 0)->connected = true;
    cluster_link(peer, 1)->connected = false;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct corosync_change change = {CONF("# secauth: off\n secauth: on\n", LINKS, BOTH),
                                               cases[i].wanted, cases[i].other_key, members,
                                               "stop"};
        struct error error = {0};
        const char *told = corosync_change_check(&change, &error) == DONE ? "" : error.message;
        assert_string_equal(*cases[i].words && strstr(told, cases[i].words) ? cases[i].words : told,
                            cases[i].words);
        error_clear(&error);
    }
    cluster_state_unref(members);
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

#define TEST(NAME) cmocka_unit_test_teardown(NAME, end)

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
        TEST(a_stop_outlasts_commits_and_ends_itself_alone),
        TEST(a_timed_stop_does_not_end_a_later_one),
        TEST(a_deletion_that_is_taken_back_keeps_the_orders),
        TEST(a_stop_whose_time_is_over_does_not_come_back),
        TEST(a_timed_order_yields_to_a_longer_one_of_others),
        TEST(only_values_change_without_a_base),
        TEST(moves_and_bans_end_themselves_alone),
        TEST(taking_back_restores_the_values_of_others),
        TEST(a_move_ends_no_other_order_without_a_word),
        TEST(any_agent_ends_overdue_orders),
        TEST(typos_that_pacemaker_would_ignore_are_refused),
        TEST(drift_names_the_setting_and_no_order),
        TEST(times_are_read_as_pacemaker_reads_them),
        TEST(what_would_split_a_cluster_is_refused),
    };
    if (argument_count > 1)
        return plan_files();
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
