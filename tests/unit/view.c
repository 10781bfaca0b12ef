/*
 * The tables of the command and the page: what they make of a status, and of replies without
 * types.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "agent/page/page.h"
#include "view/chart.h"
#include "view/data.h"
#include "view/table.h"

#include <cmocka.h>

#define SERVERS "/noria-virtual-server:virtual-servers"
#define WEB SERVERS "/virtual-server[name='web']"
#define REAL(ADDRESS, PORT) WEB "/real-server[address='" ADDRESS "'][port='" PORT "']"
#define ENTRY(LIST, STATUS, NATURE, RESOURCE, STATE)                                               \
    "<" LIST "><status>" STATUS "</status><nature>" NATURE "</nature><resource>" RESOURCE          \
    "</resource><kind>some-kind</kind><state>" STATE "</state></" LIST ">"
#define FAULT(STATUS, RESOURCE, STATE) ENTRY("reason", STATUS, "fault", RESOURCE, STATE)
#define NODE_STATUS(REASONS, MORE)                                                                 \
    "<verdict><status>warning</status><number-of-reasons>" #REASONS "</number-of-reasons>" MORE    \
    "</verdict>"
#define A_REAL(ADDRESS, PORT)                                                                      \
    "<real-server><address>" ADDRESS "</address><port>" PORT "</port><health><status><state>up"    \
    "</state></status></health></real-server>"

#define REALS A_REAL("2001:db8::1", "80") A_REAL("2001:db8::1", "8080")
#define STATE                                                                                      \
    "<virtual-servers><virtual-server><name>web</name><oper-status>active</oper-status>" REALS     \
    "</virtual-server><virtual-server><name>web2</name><oper-status>active</oper-status>"          \
    "</virtual-server></virtual-servers>"

static struct ly_ctx *ctx;

/* A reply, and the status in it. */
struct given {
    struct lyd_node *tree;
    struct view_status node_status;
};

static struct given given(const char *xml)
{
    struct given made = {0};
    char *whole;
    assert_true(asprintf(&whole, "<data xmlns=\"urn:test\">%s</data>", xml) > 0);
    assert_int_equal(
        lyd_parse_data_mem(ctx, whole, LYD_XML, LYD_PARSE_OPAQ | LYD_PARSE_ONLY, 0, &made.tree), 0);
    free(whole);
    view_status_read(&made.node_status, data_find(made.tree, "verdict"),
                     data_find(made.tree, "conditions"), data_find(made.tree, "alarms"));
    return made;
}

static void forget(struct given *made)
{
    view_status_free(&made->node_status);
    lyd_free_all(made->tree);
}

/* Hold the rows of a table against "TONE TEXT; TONE TEXT". */
static void expect_rows(const char *xml, const struct view_table *table, const char *template,
                        const char *expected)
{
    static const char *const tones[] = {"none", "well", "noted", "warning", "critical"};
    struct given made = given(xml);
    struct view_rows rows = {0};
    char found[512] = "";
    for (const struct lyd_node *top = lyd_child(made.tree); top; top = top->next)
        view_rows_add(&rows, table, top, &made.node_status);
    for (size_t i = 0; i < rows.count; i++) {
        char *text = view_text(&rows.list[i], template);
        snprintf(found + strlen(found), sizeof(found) - strlen(found), "%s%s %s", i ? "; " : "",
                 tones[rows.list[i].standing.tone], text);
        free(text);
    }
    assert_string_equal(found, expected);
    free(rows.list);
    forget(&made);
}

static void a_row_is_drawn_by_the_verdict(void **state)
{
    static const struct {
        const char *reply, *servers, *reals;
    } cases[] = {
        {STATE NODE_STATUS(0, ""), "well serves; well serves", "well up; well up"},
        /* The heaviest condition gives the word. A fault says nothing of what is below it. */
        {STATE NODE_STATUS(2, FAULT("critical", WEB, "full") FAULT("warning", WEB, "no route")),
         "critical full; well serves", "well up; well up"},
        /* A fault below gives the colour alone. Port 80 is not port 8080. */
        {STATE NODE_STATUS(1, FAULT("warning", REAL("2001:db8::1", "80"), "down")),
         "warning serves; well serves", "warning down; well up"},
        {STATE NODE_STATUS(
             0, ENTRY("note", "well", "ordered", REAL("2001:db8::1", "8080"), "drained")),
         "well serves; well serves", "well up; noted up"},
        {STATE NODE_STATUS(2, FAULT("warning", REAL("2001:db8::1", "80"), "down")
                                  ENTRY("reason", "warning", "unknown", SERVERS, "unknown")),
         "warning unknown; warning unknown", "warning unknown; warning unknown"},
        {STATE NODE_STATUS(0, ENTRY("note", "well", "pending", WEB, "starting")),
         "noted starting; well serves", "noted up; noted up"},
        /* The lists are cut. */
        {STATE NODE_STATUS(201, FAULT("critical", WEB, "full")), "critical full; none active",
         "none up; none up"},
        {STATE NODE_STATUS(201, "") "<conditions><number-of-conditions>1</"
                                    "number-of-conditions>" ENTRY("condition", "critical", "fault",
                                                                  WEB, "full") "</conditions>",
         "critical full; well serves", "well up; well up"},
        /* Access control hides the reasons. */
        {STATE "<verdict><status>critical</status><area><name>virtual-servers</name>"
               "<status>critical</status></area></verdict>",
         "none active; none active", "none up; none up"},
        /* Access control hides the whole status. */
        {STATE "<alarms><alarm-list><alarm><resource>" WEB "</resource><alarm-type-id>a:quorum-lost"
               "</alarm-type-id><is-cleared>false</is-cleared><perceived-severity>critical"
               "</perceived-severity></alarm></alarm-list></alarms>",
         "critical quorum lost; none active", "none up; none up"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        expect_rows(cases[i].reply, view_servers.tables, "{*}", cases[i].servers);
        expect_rows(cases[i].reply, &view_real_servers, "{*}", cases[i].reals);
    }
}

#define ONE_REAL(LEAVES)                                                                           \
    "<virtual-servers><virtual-server><name>web</name><real-server><address>10.0.0.1</"            \
    "address><port>80</port>" LEAVES "</real-server></virtual-server></virtual-servers>"
#define CHECK(STATE, MORE) "<health><status><state>" STATE "</state>" MORE "</status></health>"
#define REFUSED "<check><state>down</state><last-error>refused</last-error></check>"
#define IN_TABLE(STATUS) "<oper-status>" STATUS "</oper-status>"
#define ORDER(KIND, MORE)                                                                          \
    "<order><kind>" KIND "</kind><owner>olga</owner><reason>test</reason>" MORE "</order>"
#define ORDERED NODE_STATUS(0, ENTRY("note", "well", "ordered", REAL("10.0.0.1", "80"), "ordered"))

static void a_real_server_has_its_check_and_its_order_apart(void **state)
{
    static const struct {
        const char *reply, *text;
        enum tone tone;
    } cases[] = {
        {ONE_REAL(CHECK("up", "") IN_TABLE("active")) NODE_STATUS(0, ""), "well up//", TONE_WELL},
        {ONE_REAL(CHECK("up", "") IN_TABLE("drained") ORDER("drain", "<drained>true</drained>"))
             ORDERED,
         "noted no new clients, up//drained by olga: test", TONE_NOTED},
        {ONE_REAL(CHECK("down", REFUSED) IN_TABLE("drained") ORDER("drain", "")) ORDERED,
         "noted down/refused/drain by olga: test", TONE_NOTED},
        {ONE_REAL(CHECK("down", REFUSED) IN_TABLE("active") ORDER("force-up", "")) ORDERED,
         "noted gets clients, down/refused/force-up by olga: test", TONE_NOTED},
        {ONE_REAL(CHECK("up", "") IN_TABLE("withdrawn") ORDER("force-down", "")) ORDERED,
         "noted no clients, up//force-down by olga: test", TONE_NOTED},
        {ONE_REAL(CHECK("down", REFUSED) ORDER("override-weight", "<weight>5</weight>"))
             NODE_STATUS(1, FAULT("warning", REAL("10.0.0.1", "80"), "down")),
         "warning down/refused/override-weight 5 by olga: test", TONE_WARNING},
        {ONE_REAL("<enabled>false</enabled>" ORDER("leave", "")) NODE_STATUS(0, ""),
         "well disabled, drains//", TONE_NOTED},
        {ONE_REAL(IN_TABLE("disabled")) NODE_STATUS(0, ""), "well disabled//", TONE_NOTED},
        {ONE_REAL(IN_TABLE("disabled"))
             NODE_STATUS(1, FAULT("warning", REAL("10.0.0.1", "80"), "left")),
         "warning left//", TONE_WARNING},
        {ONE_REAL(CHECK("down", "<exception>other-role</exception>")), "none other role//",
         TONE_NONE},
        /* Access control hides the status. */
        {ONE_REAL(CHECK("down", REFUSED)), "none down/refused/", TONE_WARNING},
        {ONE_REAL(CHECK("up", "")), "none up//", TONE_NONE},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct given made = given(cases[i].reply);
        struct view_rows rows = {0};
        expect_rows(cases[i].reply, &view_real_servers, "{#STATE}/[{#WHY}]/[{#ORDER}]",
                    cases[i].text);
        view_rows_add(&rows, &view_real_servers, lyd_child(made.tree), &made.node_status);
        assert_int_equal(view_row_tone(rows.list), cases[i].tone);
        free(rows.list);
        forget(&made);
    }
}

#define ALARM(RESOURCE, TYPE)                                                                      \
    "<alarms><alarm-list><alarm><resource>" RESOURCE "</resource><alarm-type-id>a:" TYPE           \
    "</alarm-type-id><is-cleared>false</is-cleared><perceived-severity>major</"                    \
    "perceived-severity></alarm></alarm-list></alarms>"

/* A user who may read only the alarms. */
static void an_alarm_gives_the_word_unless_the_state_says_the_same(void **state)
{
    expect_rows(ONE_REAL(CHECK("down", "")) ALARM(REAL("10.0.0.1", "80"), "real-server-down"),
                &view_real_servers, "{*}", "warning down");
    expect_rows(ONE_REAL(CHECK("up", "") ORDER("drain", ""))
                    ALARM(REAL("10.0.0.1", "80"), "real-server-slow"),
                &view_real_servers, "{*}", "warning real server slow");
}

static void a_sorry_server_has_its_check_its_use_and_its_order_apart(void **state)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"<in-use>true</in-use>", " serves in their place"},
        {CHECK("up", "") "<tag>spare</tag>", " is up; tags spare"},
        {CHECK("down", REFUSED) "<in-use>true</in-use>", " is down, and gets the clients: refused"},
        {CHECK("down", REFUSED) ORDER("drain", ""), " is down: refused; drain by olga: test"},
        {ORDER("drain", "<drained>true</drained>"), " is unchecked; drained by olga: test"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct given made = given(cases[i][0]);
        char *text = view_describe_sorry(made.tree);
        assert_string_equal(text, cases[i][1]);
        free(text);
        forget(&made);
    }
}

static void each_faulty_server_is_named_once_and_the_worst_first(void **state)
{
    char *names[4];
    struct given made = given(NODE_STATUS(
        6, FAULT("critical", SERVERS "/virtual-server[name='web2']",
                 "full") FAULT("critical", REAL("10.0.0.2", "80"), "full")
               FAULT("warning", SERVERS "/virtual-server[name='db']", "full")
                   FAULT("warning", WEB, "full") FAULT("warning", REAL("10.0.0.3", "80"), "down")
                       FAULT("warning",
                             "/noria-vrrp:vrrp/instance[name='an-instance-with-a-long-name']",
                             "fault") ENTRY("note", "well", "ordered",
                                            SERVERS "/virtual-server[name='mail']", "off")));
    assert_int_equal(view_faulty_servers(&made.node_status, names, 0), 0);
    assert_int_equal(view_faulty_servers(&made.node_status, names, 4), 3);
    for (size_t i = 0; i < 3; i++) {
        assert_string_equal(names[i], ((const char *[]){"web2", "web", "db"})[i]);
        free(names[i]);
    }
    forget(&made);
}

static void a_value_fills_only_the_columns_of_its_interval(void **state)
{
    struct chart chart = chart_new(1000, 100, 10);
    chart_add(&chart, 1010, 30, 2);
    chart_add(&chart, 1075, 5, 7);
    chart_add(&chart, 1080, 5, 3);
    chart_add(&chart, 1120, 30, 0);
    assert_memory_equal(chart.values, ((double[]){2, -1, -1, -1, -1, -1, -1, 7, -1, 0}),
                        10 * sizeof(double));
    assert_true(chart.peak == 7);
    chart_add(&chart, 1130, 40, 5); /* The interval ends after the chart. */
    assert_true(chart.values[9] == 5 && chart.values[10] == 0);
    assert_string_equal(chart_label(0.25, false).text, "0.25");
    assert_string_equal(chart_label(12345, false).text, "12.3k");
    assert_string_equal(chart_label(23.5 * (1 << 30), true).text, "23.5 GiB");
}

static void only_invisible_controls_mislead(void **state)
{
    assert_int_equal(format_misleading_length("\u202eabc"), 3);
    assert_int_equal(format_misleading_length("\u061c"), 2);
    for (const char *const *text =
             (const char *[]){"", "a", "\u00e4", "\u2027", "\u202f", "\342\200", NULL};
         *text; text++)
        assert_int_equal(format_misleading_length(*text), 0);
}

static void without_a_verdict_only_alarms_are_known(void **state)
{
    struct given made =
        given("<alarms><alarm-list><alarm><resource>" WEB "</resource><is-cleared>false"
              "</is-cleared><perceived-severity>minor</perceived-severity></alarm><alarm><resource>"
              "/v:vrrp</resource><is-cleared>true</is-cleared></alarm></alarm-list></alarms>");
    assert_int_equal(view_area_tone(&made.node_status, NULL), TONE_WARNING);
    assert_int_equal(view_area_tone(&made.node_status, "virtual-servers"), TONE_WARNING);
    assert_int_equal(view_area_tone(&made.node_status, "vrrp"), TONE_NONE);
    forget(&made);
    made = given("");
    assert_int_equal(view_node_tone(&made.node_status, NULL), TONE_NONE);
    forget(&made);
}

static void a_verdict_is_cut_only_if_the_agent_has_more(void **state)
{
    struct given reasons = given(NODE_STATUS(201, ""));
    struct given notes = given(NODE_STATUS(0, "<number-of-notes>201</number-of-notes>"));
    assert_true(view_status_is_cut(reasons.node_status.node) && !reasons.node_status.whole);
    assert_true(view_status_is_cut(notes.node_status.node) && !notes.node_status.whole);
    forget(&reasons);
    forget(&notes);
}

static void paths_of_a_verdict_keep_their_keys(void **state)
{
    static const char *const cases[][2] = {
        {"/a:b/c[name=\"it's\"]/x:d", "b|c|it's|d|"},
        {"/a:b/a:c[a:name='/dev/\"x\"]:[y']", "b|c|/dev/\"x\"]:[y|"},
        {"/a:b/status/c[name='status']", "b|c|status|"},
        {"/a:b[c='never ends", "b|never ends|"},
        {"//['", "|||"},
        {"", ""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char *path = view_path(cases[i][0]);
        for (char *step = path; (step = strchr(step, *VIEW_STEP));)
            *step = '|';
        assert_string_equal(path, cases[i][1]);
        free(path);
    }
}

static const struct view_section *section_of(const char *id)
{
    const struct view_section *const *section = view_registry;
    while (strcmp((*section)->id, id) != 0)
        section++;
    return *section;
}

#define ON(NODE, ROLE) "<on-node><node>" NODE "</node><state>" ROLE "</state></on-node>"
#define PLACES ON("a", "unpromoted") ON("b", "stopped") ON("c", "promoted")
#define CLONE                                                                                      \
    "<cluster><status><resource><name>pg</name><agent>x</agent><state>promoted</state>" PLACES     \
    "</resource></status></cluster>"

static void a_resource_has_all_its_nodes_and_its_verdict(void **state)
{
    const struct view_table *resources = &section_of("cluster")->tables[2];
    expect_rows(CLONE NODE_STATUS(0, ""), resources, resources->about,
                "well x, on a (unpromoted), c (promoted)");
    /* The condition names the resource's configuration. */
    expect_rows(CLONE NODE_STATUS(1, FAULT("warning", "/c:cluster/resource[name='pg']", "failed")),
                resources, "{#STATE}", "warning promoted, failed");
}

static void a_volume_has_a_row_for_each_peer_and_the_verdict_of_its_parts(void **state)
{
    expect_rows("<volumes><resource><name>r0</name><role>Primary</role><volume><number>0</number>"
                "<disk-state>UpToDate</disk-state><peer><name>b</name><done>7</done></peer>"
                "</volume><peer><name>a</name></peer><peer><name>b</name></peer></resource>"
                "</volumes>" NODE_STATUS(
                    1, FAULT("warning", "/v:volumes/resource[name='r0']/peer[name='b']", "behind")),
                section_of("volumes")->tables, "[{#VOLUME} ]{#PEER} {*}[ {#SYNCHRONISED}]",
                "warning r0 a behind; warning b behind 7 %");
}

#define VRRP "/noria-vrrp:vrrp"
#define INSTANCE VRRP "/instance[name='web']"
#define AN_INSTANCE(LEAVES) "<vrrp><instance><name>web</name>" LEAVES "</instance></vrrp>"
#define ROLE(NAME) AN_INSTANCE("<state>" NAME "</state>")

static void a_role_stays_beside_a_condition_that_does_not_replace_it(void **state)
{
    static const struct {
        const char *reply, *text;
    } cases[] = {
        {ROLE("backup") NODE_STATUS(0, ENTRY("note", "well", "ordered", INSTANCE, "handed over")),
         "noted backup, handed over"},
        {ROLE("master") NODE_STATUS(1, FAULT("critical", INSTANCE, "two masters")),
         "critical two masters"},
        /* The last known role may be outdated. */
        {ROLE("master") NODE_STATUS(1, ENTRY("reason", "warning", "unknown", VRRP, "unknown")),
         "warning unknown"},
        /* keepalived has not told a role yet. */
        {AN_INSTANCE("") NODE_STATUS(0, ENTRY("note", "well", "pending", VRRP, "starting")),
         "noted starting"},
        {AN_INSTANCE("") ALARM(INSTANCE, "vrrp-not-started"), "warning vrrp not started"},
    };
    for (size_t i = 0; i < COUNT(cases); i++)
        expect_rows(cases[i].reply, section_of("vrrp")->tables, "{*}", cases[i].text);
}

#define GROUP "/s:storage/volume-group[name='vg']"
#define PART GROUP "/logical-volume[name='lv']"
#define A_GROUP(LEAVES) "<storage><volume-group><name>vg</name>" LEAVES "</volume-group></storage>"

static void a_volume_group_tells_of_itself_before_its_parts(void **state)
{
    static const struct {
        const char *reply, *text;
    } cases[] = {
        {A_GROUP("") NODE_STATUS(2, FAULT("critical", PART, "not mounted")
                                        FAULT("warning", GROUP, "partial")),
         "critical partial"},
        /* Access control hides the status. An operator's order explains the alarm. */
        {A_GROUP("") ALARM(PART, "not-mounted"), "warning not mounted"},
        {A_GROUP(ORDER("stop", "")) ALARM(PART, "not-mounted"), "warning stopped by order"},
    };
    for (size_t i = 0; i < COUNT(cases); i++)
        expect_rows(cases[i].reply, section_of("storage")->tables, "{*}", cases[i].text);
}

static void texts_of_a_verdict_stay_text(void **state)
{
    struct given made =
        given("<vrrp><instance><name>{name}[%s|&lt;b&gt;</name></instance></vrrp>" NODE_STATUS(
            1, FAULT("warning", "/v:vrrp/instance[name='{name}[%s|&lt;b&gt;']", "&lt;i&gt;%n")));
    struct lyd_node *top = lyd_child(made.tree);
    const struct page_state read = {.parts = {{.count = 1, .trees = &top, .nodes = &top}},
                                    .node_status = made.node_status};
    struct page_writer page = {.state = &read};
    page_put_section(&page, section_of("vrrp"));
    assert_non_null(strstr(page.body.data, "<bdi class=\"name\">{name}[%s|&lt;b&gt;</bdi>"));
    assert_non_null(strstr(page.body.data, "<span class=\"state worse\">&lt;i&gt;%n</span>"));
    text_free(&page.body);
    text_free(&page.links);
    forget(&made);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_row_is_drawn_by_the_verdict),
        cmocka_unit_test(a_real_server_has_its_check_and_its_order_apart),
        cmocka_unit_test(an_alarm_gives_the_word_unless_the_state_says_the_same),
        cmocka_unit_test(a_sorry_server_has_its_check_its_use_and_its_order_apart),
        cmocka_unit_test(each_faulty_server_is_named_once_and_the_worst_first),
        cmocka_unit_test(a_value_fills_only_the_columns_of_its_interval),
        cmocka_unit_test(only_invisible_controls_mislead),
        cmocka_unit_test(without_a_verdict_only_alarms_are_known),
        cmocka_unit_test(a_verdict_is_cut_only_if_the_agent_has_more),
        cmocka_unit_test(paths_of_a_verdict_keep_their_keys),
        cmocka_unit_test(a_resource_has_all_its_nodes_and_its_verdict),
        cmocka_unit_test(a_volume_has_a_row_for_each_peer_and_the_verdict_of_its_parts),
        cmocka_unit_test(a_role_stays_beside_a_condition_that_does_not_replace_it),
        cmocka_unit_test(a_volume_group_tells_of_itself_before_its_parts),
        cmocka_unit_test(texts_of_a_verdict_stay_text),
    };
    if (ly_ctx_new(NULL, 0, &ctx))
        return 1;
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    ly_ctx_destroy(ctx);
    return failed;
}
