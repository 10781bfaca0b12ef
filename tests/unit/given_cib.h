/*
 * For tests: a CIB and its configuration, which commits and orders change.
 */
#ifndef NORIA_TESTS_GIVEN_CIB_H
#define NORIA_TESTS_GIVEN_CIB_H

#include "tests/unit/given.h"

#include "backends/cluster/pacemaker/cib_order.h"
#include "backends/cluster/pacemaker/cib_plan.h"
#include "backends/cluster/pacemaker/patch.h"
#include "backends/cluster/pacemaker/schema.h"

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

static inline struct snapshot *edited(const struct snapshot *base, const char *content)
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

static inline int end(void **unused)
{
    xmlFreeDoc(live);
    snapshot_unref(running);
    free(said);
    said = NULL;
    live = NULL;
    running = NULL;
    return 0;
}

static inline void begin(struct given given, const char *configured)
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

static inline bool take(struct cib *cib, enum outcome outcome, struct error *error)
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
static inline bool plan(const struct snapshot *after, const xmlDoc *base)
{
    struct change_set changes;
    struct error error = {0};
    struct cib cib;
    change_set_make(running, after, &changes);
    cib_open(&cib, live);
    const struct cib_change change = {schema, &changes, base, !base, base, 1000, true};
    enum outcome outcome = cib_check(&changes, &error);
    bool well = take(&cib, outcome == DONE ? cib_plan(&cib, &change, &error) : outcome, &error);
    change_set_free(&changes);
    return well;
}

static inline bool commit(const char *content)
{
    struct snapshot *after = edited(running, content);
    bool well = plan(after, NULL);
    snapshot_unref(well ? running : after);
    running = well ? after : running;
    return well;
}

static inline bool order(struct cluster_command command)
{
    struct error error = {0};
    struct cib cib;
    cib_open(&cib, live);
    return take(&cib, cib_order(&cib, &command, 1000 * SECOND, &error), &error);
}

#define ORDER(VERB, TARGET, ...)                                                                   \
    order((struct cluster_command){.verb = CLUSTER_##VERB, .target = (TARGET), __VA_ARGS__})

/* How often the CIB has a text, in which ' stands for ". */
static inline int count(const char *part)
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

static inline void note(void *arg, const struct entry *entry, const char *setting)
{
    snprintf(drifted, sizeof(drifted), "%s", setting);
    ++*(int *)arg;
}

static inline int drift(void)
{
    struct cib cib;
    int found = 0;
    cib_open(&cib, live);
    cib_differences(&cib, schema, running, note, &found);
    assert_false(cib_is_touched(cib.configuration));
    cib_close(&cib);
    return found;
}

#define assert_commits(CONTENT) assert_string_equal(commit(CONTENT) ? "" : said, "")
#define assert_refuses(CONTENT, WORDS)                                                             \
    assert_string_equal(!commit(CONTENT) && strstr(said, WORDS) ? (WORDS) : said, WORDS)

#define TEST(NAME) cmocka_unit_test_teardown(NAME, end)

#endif
