/*
 * Clusters of Heartbeat: settings that its files cannot carry, and what both nodes must agree on.
 */
#include "tests/unit/given.h"

#include "backends/cluster/heartbeat/agreement.h"
#include "backends/cluster/heartbeat/settings.h"

#include <cmocka.h>

#define OPTION(NAME, VALUE) "<option><name>" NAME "</name><value>" VALUE "</value></option>"
#define SERVICE "<name>web</name><class>systemd</class><type>nginx</type>"
#define LINK(NUMBER, ADDRESS)                                                                      \
    "<link><number>" NUMBER "</number><address>" ADDRESS "</address></link>"
#define NODES(LINKS)                                                                               \
    "<node><name>a</name><id>1</id>" LINK("0", "10.0.0.1") "</node>"                               \
                                                           "<node><name>b</name><id>2</id>" LINKS  \
                                                           "</node>"
#define LOCATION "<location><name>l</name><resource>web</resource><node>a</node><score>1</score>"

static struct snapshot *snapshot_of(const struct snapshot *base, const char *content)
{
    char text[2048];
    snprintf(text, sizeof(text),
             "<cluster xmlns=\"urn:noria:yang:noria-cluster\"><engine>heartbeat</engine>%s"
             "</cluster>",
             content);
    return given_snapshot(base, text);
}

/* Add something to what is stored. @param reason Part of the refusal; NULL: it is accepted. */
static void commit(const char *stored, const char *added, const char *reason)
{
    struct snapshot *before = snapshot_of(NULL, stored), *after = snapshot_of(before, added);
    struct change_set changes;
    struct error err = {0};
    change_set_make(before, after, &changes);
    enum outcome outcome = heartbeat_check_settings(schema, &changes, &err);
    if (reason ? outcome != REFUSED || !err.path || !strstr(err.message, reason) : outcome != DONE)
        fail_msg("%s: %s", added, outcome == DONE ? "accepted" : err.message);
    error_clear(&err);
    change_set_free(&changes);
    snapshot_unref(before);
    snapshot_unref(after);
}

static void what_the_files_cannot_carry_is_refused(void **unused)
{
    static const char *const cases[][2] = {
        {"<quorum><device><host>192.0.2.9</host></device></quorum>", "leave device out"},
        {"<quorum><two-node>false</two-node></quorum>", NULL},
        {"<clone><name>all</name><member>" SERVICE "</member></clone>", "one node at a time"},
        {"<alert><name>a</name><path>/bin/true</path></alert>", "no programs"},
        {"<resource>" SERVICE OPTION("priority", "1") "</resource>", "no options"},
        {"<resource>" SERVICE "<parameter><name>a</name><value>b</value></parameter></resource>",
         "no parameters"},
        {"<resource>" SERVICE "</resource>", NULL},
        {LOCATION "<resource-discovery>never</resource-discovery></location>",
         "resource-discovery"},
        {LOCATION "</location>", "two nodes"},
        {OPTION("no-quorum-policy", "stop"), "no directive"},
        {OPTION("keepalive", "soon"), "a time"},
        {OPTION("keepalive", "1s"), "a time"},
        {OPTION("keepalive", "1.5"), "less than half"},
        {OPTION("keepalive", "1499ms"), NULL},
        {OPTION("initdead", "2"), "at least"},
        {OPTION("udpport", "694,695"), "65535"},
        {OPTION("realtime", "maybe"), "on or off"},
        {OPTION("logfacility", "local8"), "syslog"},
        {OPTION("watchdog", "/dev/watchdog\nrespawn root /bin/sh"), "full path"},
        {NODES(LINK("0", "10.0.0.2")), NULL},
        {NODES(LINK("0", "2001:db8::2")), "same version"},
        {NODES(LINK("0", "10.0.0.2") LINK("1", "10.1.0.2")), "link 1"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        commit("", cases[i][0], cases[i][1]);
}

static void what_is_stored_is_refused_when_it_matters(void **unused)
{
    commit(OPTION("realtime", "maybe"), OPTION("debug", "1"), NULL);
    commit(OPTION("realtime", "maybe"), NODES(LINK("0", "10.0.0.2")), "on or off");
    commit(OPTION("keepalive", "1"), "<totem><token>2000</token></totem>", "less than half");
}

#define FAILBACK "auto_failback on\n"
#define PAIR "node a\nnode b\n"
#define UCAST "ucast eth0 10.0.0.2\n"
#define KEY "auth 1\n1 sha1 secret\n"

static void nodes_must_agree_on_some_settings(void **unused)
{
    static const char *const cases[][3] = {
        {"auto_failback off\nnode B,a # c\n" UCAST "ucast eth1 10.1.0.2\n", "# x\n" KEY, ""},
        {FAILBACK PAIR "udpport 694\nbcast eth0\n", KEY, ""},
        {FAILBACK PAIR UCAST, "auth 1\n1 sha1 Secret\n", "the key"},
        {FAILBACK PAIR UCAST, "auth 1\n1 crc\n", "the key"},
        {FAILBACK PAIR UCAST "udpport 695", KEY, "udpport"},
        {PAIR UCAST, KEY, "the protocol of auto_failback"},
        {FAILBACK "node a c\n" UCAST, KEY, "the name of a node"},
        {FAILBACK PAIR "ucast eth1 10.0.0.2\nucast eth0 10.1.0.2\n", KEY, "all links"},
        {"", NULL, ""},
    };
    char ha_cf[] = FAILBACK PAIR UCAST, authkeys[] = KEY;
    const struct heartbeat_files files = {.ha_cf = ha_cf, .authkeys = authkeys};
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const char *what = heartbeat_disagreement(cases[i][0], cases[i][1], &files);
        assert_string_equal(what ? what : "", cases[i][2]);
    }
}

static void a_resource_that_changes_its_node_is_found(void **unused)
{
    assert_null(heartbeat_find_moved("a disk web\nb mail\n", "A web\nb mail news\n"));
    char *name = heartbeat_find_moved("a disk web\nb mail\n", "a disk\nb mail web\n");
    assert_string_equal(name, "web");
    free(name);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_the_files_cannot_carry_is_refused),
        cmocka_unit_test(what_is_stored_is_refused_when_it_matters),
        cmocka_unit_test(nodes_must_agree_on_some_settings),
        cmocka_unit_test(a_resource_that_changes_its_node_is_found),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
