/*
 * Clusters: resources against the metadata of their agents.
 */
#include "tests/unit/given_cib.h"

#include "backends/cluster/pacemaker/cib_advice.h"

#define IP VALUE("parameter", "ip", "1")
#define MONITOR(interval, more)                                                                    \
    ENTRY("operation", "monitor", "<interval>" interval "</interval>" more)
#define ADVISED(whether) "<advised-operations>" whether "</advised-operations>"
#define CLONE(more)                                                                                \
    ENTRY("clone", "all", "<promotable>true</promotable>" ENTRY("member", "web", AGENT IP more))

static const char dummy[] =
    "<resource-agent><parameters><parameter name='ip' required='1' obsoletes='addr'/>"
    "<parameter name='addr' required='1' deprecated='1'/>"
    "<parameter name='host'><deprecated><replaced-with name='ip'/></deprecated></parameter>"
    "<parameter name='mask' required='1'><content default='24'/></parameter></parameters><actions>"
    "<action name='start' timeout='90'/><action name='stop' timeout='2m'/>"
    "<action name='monitor' depth='10' interval='99s' timeout='9s'/>"
    "<action name='monitor' depth='0' interval='10s' timeout='30s'/>"
    "<action name='monitor' role='Master' interval='10s' timeout='31s'/>"
    "<action name='promote' timeout='40s'/><action name='migrate_to' timeout='20s'/>"
    "</actions></resource-agent>";
static const char device[] =
    "<resource-agent><parameters><parameter name='plug' required='1'/>"
    "</parameters><actions><action name='monitor'/></actions></resource-agent>";

static struct metadata cache;

static int set_up(void **state)
{
    metadata_store(&cache, "ocf:pacemaker:Dummy",
                   &(struct program_result){.output = {dummy, sizeof(dummy) - 1, false}});
    metadata_store(&cache, "stonith:fence_dummy",
                   &(struct program_result){.output = {device, sizeof(device) - 1, false}});
    metadata_store(&cache, "ocf:pacemaker:Broken",
                   &(struct program_result){.output = {"<res", 4, false}});
    return given_schema(state);
}

static int tear_down(void **state)
{
    metadata_clear(&cache);
    return forget_schema(state);
}

/* Go to a configuration, which is taken. @return The refusal, or "". */
static const char *go_to(struct snapshot *after, const xmlDoc *base)
{
    struct change_set changes;
    struct error error = {0};
    struct cib cib;
    change_set_make(running, after, &changes);
    cib_open(&cib, live);
    const struct cib_change change = {
        .schema = schema, .changes = &changes, .base = base, .exact = true};
    const struct cib_advice advice = {.metadata = &cache, .before = live, .checks = !base};
    assert_int_equal(cib_plan(&cib, &change, &error), DONE);
    const bool well = take(&cib, cib_advise(&cib, &change, &advice, &error), &error);
    assert_string_equal(cache.missing.text, "");
    change_set_free(&changes);
    snapshot_unref(well ? running : after);
    running = well ? after : running;
    return well ? "" : said;
}

/* The operations of the resource web: "name/interval/time-out[role] " each. */
static const char *operations(void)
{
    static char text[512];
    struct cib cib;
    cib_open(&cib, live);
    *text = '\0';
    CIB_EACH(op, xml_find(cib_find(&cib, "web"), "operations"))
    snprintf(text + strlen(text), sizeof(text) - strlen(text), "%s/%s/%s%s ", xml_value(op, "name"),
             xml_value(op, "interval"), xml_value_or(op, "timeout", ""),
             xml_value_or(op, "role", ""));
    cib_close(&cib);
    return text;
}

/* The kinds of the gaps, by their first letters. */
static const char *gaps(void)
{
    static char text[8];
    struct cluster_gaps found = {0};
    struct cib cib;
    cib_open(&cib, live);
    cib_find_gaps(&cib, schema, running, &cache, 0, &found);
    memset(text, 0, sizeof(text));
    for (size_t i = 0; i < found.count && i < sizeof(text) - 1; i++)
        text[i] = "pmt"[found.list[i].kind];
    cluster_gaps_clear(&found);
    cib_close(&cib);
    return text;
}

static void expect(const char *content, const char *wanted)
{
    assert_string_equal(go_to(edited(running, content), NULL), "");
    assert_string_equal(operations(), wanted);
    assert_int_equal(drift(), 0);
}

#define TIMEOUTS "start/0s/90s stop/0s/120s "
#define ALL "monitor/10s/30s " TIMEOUTS

static void parameters_are_checked(void **unused)
{
    static const char *const cases[][2] = {
        {WEB(IP VALUE("parameter", "trace_ra", "1")), ""},
        {WEB(VALUE("parameter", "addr", "1")), ""},
        {WEB(VALUE("secret", "host", "1")), ""},
        {WEB(""), "lacks the parameter 'ip'"},
        {WEB(IP VALUE("secret", "masc", "1")), "no parameter 'masc'. It has: ip, mask."},
        {WEB(VALUE("parameter", "x", "1") "<check-parameters>false</check-parameters>"), ""},
        {ENTRY("group", "g", IP MEMBER("web")), ""},
        {ENTRY("clone", "c", MEMBER("web")), "lacks the parameter"},
        {ENTRY("template", "t", AGENT IP) ENTRY("resource", "web", "<template>t</template>"), ""},
        {ENTRY("template", "t", AGENT VALUE("parameter", "x", "1"))
             ENTRY("resource", "web", "<template>t</template>" IP),
         "no parameter 'x'"},
        {ENTRY("resource", "f", FENCE VALUE("parameter", "pcmk_off_timeout", "1")), ""},
        {ENTRY("resource", "f", FENCE VALUE("parameter", "pcmk_hostlist", "a")), "no parameter"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        begin((struct given){0}, "");
        const char *answer = go_to(edited(running, cases[i][0]), NULL);
        if (!*cases[i][1] || !strstr(answer, cases[i][1]))
            assert_string_equal(answer, cases[i][1]);
    }
}

static void a_new_resource_gets_what_is_not_configured(void **unused)
{
    static const char *const cases[][2] = {
        {WEB(IP), ALL},
        {WEB(IP ADVISED("false")), ""},
        {WEB(IP MONITOR("7", "")), "monitor/7s/30s " TIMEOUTS},
        {WEB(IP MONITOR("7", "<timeout>5</timeout>")), "monitor/7s/5s " TIMEOUTS},
        {WEB(IP) VALUE("operation-default", "timeout", "50"), "monitor/10s/ "},
        {ENTRY("template", "t", AGENT IP MONITOR("7", ""))
             ENTRY("resource", "web", "<template>t</template>"),
         TIMEOUTS},
        {CLONE(""), "monitor/10s/30s monitor/11s/31sPromoted " TIMEOUTS "promote/0s/40s "},
        {ENTRY("resource", "web", "<provider>pacemaker</provider><type>Broken</type>" IP),
         "monitor/60s/ "},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        begin((struct given){0}, "");
        expect(cases[i][0], cases[i][1]);
        assert_string_equal(gaps(), "");
    }
}

static void the_advice_follows_later_commits(void **unused)
{
    begin((struct given){0}, "");
    expect(WEB(IP), ALL);
    assert_non_null(strstr(go_to(edited(running, WEB(GONE("parameter", "ip"))), NULL), "lacks"));
    expect(WEB(MONITOR("7", "")), TIMEOUTS "monitor/7s/30s ");
    expect(WEB("<operation "
               "nc:operation='delete'><name>monitor</name><interval>7</interval></operation>"),
           TIMEOUTS "monitor/10s/30s ");
    expect(VALUE("operation-default", "timeout", "50"), "monitor/10s/ ");
    expect(GONE("resource", "web") CLONE(""), "monitor/10s/ monitor/11s/Promoted ");
    expect(CLONE(MONITOR("11", "")), "monitor/11s/ monitor/10s/Promoted ");
    expect(GONE("clone", "all") WEB(IP) GONE("operation-default", "timeout"), ALL);
    expect(WEB(ADVISED("false")), "");
}

static void an_adopted_resource_stays_and_has_gaps(void **unused)
{
    begin((struct given){.resources = DUMMY("web", PARAMETERS("p", PAIR("x", "x", "1")))}, "");
    expect(WEB(VALUE("parameter", "x", "2")), "");
    assert_string_equal(gaps(), "pmt");
    static const char *const trials[][2] = {{GONE("resource", "web"), ""},
                                            {WEB(ADVISED("true")), ALL}};
    for (size_t i = 0; i < 2; i++) {
        xmlDoc *base = xmlCopyDoc(live, 1);
        struct snapshot *before = snapshot_ref(running);
        expect(trials[i][0], trials[i][1]);
        assert_string_equal(go_to(before, base), "");
        assert_string_equal(operations(), "");
        xmlFreeDoc(base);
    }
    expect(WEB(IP GONE("parameter", "x") ADVISED("true")), ALL);
    assert_string_equal(gaps(), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(parameters_are_checked),
        TEST(a_new_resource_gets_what_is_not_configured),
        TEST(the_advice_follows_later_commits),
        TEST(an_adopted_resource_stays_and_has_gaps),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
