/*
 * What the watch makes of a change of the configuration.
 */
#include "agent/watch/scope.h"

#include "agent/readiness/report.h"
#include "base/string_match.h"
#include "given.h"

#include <cmocka.h>

#define PATH(NAME) "/noria-virtual-server:virtual-servers/virtual-server[name='" NAME "']"
#define INSTANCE_PATH "/noria-vrrp:vrrp/instance[name='web']"
#define GONE " xmlns:nc='urn:ietf:params:xml:ns:netconf:base:1.0' nc:operation='delete'"

#define SERVER(NAME, CONTENT)                                                                      \
    SERVERS "<virtual-server><name>" NAME "</name>" CONTENT "</virtual-server>" END
#define REAL(CONTENT)                                                                              \
    "<real-server><address>10.0.0.1</address><port>80</port>" CONTENT "</real-server>"
#define HEALTH(CONTENT)                                                                            \
    "<health xmlns='urn:noria:yang:noria-health'><check><name>port</name>" CONTENT                 \
    "<tcp/></check></health>"
#define WEB "<address>192.0.2.80</address><port>80</port>" REAL("") HEALTH("")
#define SLIP HEALTH("<connect-port>81</connect-port>")
#define RENAMED(CONTENT)                                                                           \
    SERVERS "<virtual-server" GONE                                                                 \
            "><name>web</name></virtual-server><virtual-server><name>shop</name>"                  \
            "<address>192.0.2.80</address><port>80</port>" REAL("") CONTENT                        \
        "</virtual-server>" END
#define NEW SERVER("new", "<address>192.0.2.81</address><port>80</port>")
#define DISABLED SERVER("web", "<enabled>false</enabled>")

#define VRRP(CONTENT) "<vrrp xmlns='urn:noria:yang:noria-vrrp'>" CONTENT "</vrrp>"
#define INSTANCE(CONTENT) VRRP("<instance><name>web</name>" CONTENT "</instance>")
#define SCRIPT(CONTENT) VRRP("<script><name>proxy</name>" CONTENT "</script>")
#define PRIORITY "<priority>120</priority>"
#define MEMBER_VALUE(PATH, VALUE)                                                                  \
    "<group-sync xmlns='urn:noria:yang:noria-group-sync'><member-value><path>" PATH                \
    "</path><member>bravo</member><value>" VALUE "</value></member-value></group-sync>"

static const char base_xml[] = SERVER("web", WEB) VRRP(
    "<script><name>proxy</name><command>/usr/bin/true</command></script>"
    "<instance><name>web</name><interface>eth0</interface><virtual-router-id>5</virtual-router-id>"
    "<virtual-address><address>192.0.2.80</address></virtual-address></instance>");

static const struct {
    const char *name, *edit;
    bool watched;
    uint16_t effect_ms;
    bool ordered;                 /* The virtual server web has an order. */
    const char *first;            /* An edit of the configuration before the commit, or NULL. */
    const char *covered, *exempt; /* Objects, or NULL. */
    const char *blind;
} cases[] = {
    {"a description", SERVER("web", "<description>shop</description>")},
    {"a weight", SERVER("web", REAL("<weight>5</weight>"))},
    {"the weight 0", SERVER("web", REAL("<weight>0</weight>")), true},
    {"a weight that a quorum needs", SERVER("web", REAL("<weight>5</weight>")), true,
     .first =
         SERVER("web", "<health xmlns='urn:noria:yang:noria-health'><quorum>2</quorum></health>")},
    {"an instance that takes an address over",
     VRRP("<instance" GONE "><name>web</name></instance><instance><name>front</name><interface>eth0"
          "</interface><virtual-router-id>6</virtual-router-id><virtual-address><address>192.0.2.80"
          "</address></virtual-address></instance>"),
     true, 5000, .covered = "/noria-vrrp:vrrp/instance[name='front']"},
    {"a check", SERVER("web", SLIP), true, .covered = PATH("web"), .exempt = PATH("other")},
    {"a method", SERVER("web", "<forwarding-method>dr</forwarding-method>"), true, 14000},
    {"a new service", NEW},
    {"a rename", RENAMED(HEALTH(""))},
    {"a rename with a slip", RENAMED(SLIP), true, .covered = PATH("shop")},
    {"the end of a service", DISABLED, true, .exempt = PATH("web")},
    {"a disabled server", SERVER("web", SLIP), .first = DISABLED},
    {"a server that an order serves", SERVER("web", SLIP), true, .first = DISABLED,
     .covered = PATH("web"), .ordered = true},
    {"a server that one member enables", SERVER("web", SLIP), true,
     .first = DISABLED MEMBER_VALUE(PATH("web") "/enabled", "true"), .covered = PATH("web")},
    {"a member's weight",
     MEMBER_VALUE(PATH("web") "/real-server[address='10.0.0.1'][port='80']/weight", "5")},
    {"a member's priority", MEMBER_VALUE(INSTANCE_PATH "/priority", "5"), true, 5000},
    {"an unchecked real server", SERVER("new", REAL("")), true, .first = NEW,
     .blind = "virtual-server new"},
    {"a new real server",
     SERVER("web", "<real-server><address>10.0.0.2</address><port>80</port></real-server>"), true,
     .blind = "the clients of "},
    {"an instance", INSTANCE(PRIORITY), true, 5000, .covered = PATH("web")},
    {"a slow election", INSTANCE(PRIORITY), true, 13000,
     .first = INSTANCE("<advertise-interval>300</advertise-interval>")},
    {"a slow script", SCRIPT("<command>/usr/bin/false</command>"), true, 36000,
     .first = SCRIPT("<interval>10</interval><fall>3</fall>")},
    {"a method beside an instance",
     SERVER("web", "<forwarding-method>dr</forwarding-method>") INSTANCE(PRIORITY), true, 14000},
    {"a method beside a slow script",
     SERVER("web", "<forwarding-method>dr</forwarding-method>")
         SCRIPT("<command>/usr/bin/false</command>"),
     true, 36000, .first = SCRIPT("<interval>10</interval><fall>3</fall>")},
    {"a new service beside an instance", NEW INSTANCE(PRIORITY), true, 5000, .exempt = PATH("new")},
    {"a new service that an instance tracks",
     NEW INSTANCE(
         "<track-virtual-server><virtual-server>new</virtual-server></track-virtual-server>"),
     true, 5000, .covered = PATH("new")},
    {"a route",
     INSTANCE("<virtual-route><destination>203.0.113.0/24</destination></virtual-route>"), true,
     5000, .blind = "virtual-route"},
    {"a setting of no engine",
     "<snmp-agent xmlns='urn:noria:yang:noria-agent'><location>here</location></snmp-agent>",
     .blind = "snmp-agent"},
    {"the policy",
     "<commit-policy xmlns='urn:noria:yang:noria-history'><watch>true</watch></commit-policy>"},
};

static void each_change_has_its_scope(void **state)
{
    AUTO_SNAPSHOT struct snapshot *base = given_snapshot(NULL, base_xml);
    for (size_t i = 0; i < COUNT(cases); i++) {
        AUTO_SNAPSHOT struct snapshot *before =
            cases[i].first ? given_snapshot(base, cases[i].first) : snapshot_ref(base);
        AUTO_SNAPSHOT struct snapshot *after = given_snapshot(before, cases[i].edit);
        const uint64_t ordered = cases[i].ordered ? faults_hash(PATH("web")) : 0;
        CLEANUP(watch_scope_clear) struct watch_scope scope = {0};
        print_message("%s\n", cases[i].name);
        assert_int_equal(watch_scope_find(schema, before, after, ordered, &scope),
                         cases[i].watched);
        assert_int_equal(scope.effect_ms, cases[i].effect_ms);
        assert_true(!cases[i].covered || watch_scope_covers(&scope, cases[i].covered));
        assert_false(cases[i].exempt && watch_scope_covers(&scope, cases[i].exempt));
        AUTO_FREE char *blind = watch_join_keys(scope.blind);
        assert_true(cases[i].blind ? blind && strstr(blind, cases[i].blind) : !blind);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_change_has_its_scope)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
