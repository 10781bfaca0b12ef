/*
 * Readiness: from conditions to services, the rule for serving, and the hold of VRRP.
 */
#include "tests/unit/given.h"

#include "agent/core/agent.h"
#include "agent/readiness/assess.h"
#include "agent/readiness/cover.h"
#include "agent/readiness/gate.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/report_format.h"
#include "backends/vrrp/hold.h"
#include "tests/unit/given_judgement.h"
#include "tests/unit/given_report.h"

#include <cmocka.h>

#define SERVER(NAME) "/noria-virtual-server:virtual-servers/virtual-server[name='" NAME "']"
#define INSTANCE(NAME, N)                                                                          \
    "<instance><name>" NAME "</name><interface>eth0</interface><virtual-router-id>" N              \
    "</virtual-router-id><virtual-address><address>10.0.0." N                                      \
    "</address></virtual-address></instance>"
#define THREE_INSTANCES INSTANCE("a", "1") INSTANCE("b", "2") INSTANCE("c", "3")

static const char configuration[] = SERVERS
    "<virtual-server><name>web</name><address>10.0.0.1</address><port>80</port>"
    "<announce xmlns='urn:noria:yang:noria-announce'/></virtual-server>"
    "<virtual-server><name>far</name><address>10.0.0.9</address><port>80</port></virtual-server>"
    "<virtual-server><name>mark</name><firewall-mark>1</firewall-mark></virtual-server>"
    "<virtual-server><name>range</name><member><name>m</name><address>10.0.0.3</address>"
    "<last-address>10.0.0.5</last-address><port>80</port></member></virtual-server>" END
    "<vrrp xmlns='urn:noria:yang:noria-vrrp'>" THREE_INSTANCES
    "<sync-group><name>g</name><member>a</member><member>b</member></sync-group></vrrp>";

enum { HARMLESS, WAITS, BROKEN, UNROUTED, ORDERED };

static const struct condition_kind kinds[] = {
    [HARMLESS] = {"harmless"},
    [WAITS] = {"waits", .readiness = READINESS_NOT_YET},
    [BROKEN] = {"broken", .readiness = READINESS_NOT},
    [UNROUTED] = {"unrouted", .readiness = READINESS_NOT, .services = SERVICE_BIT(SERVICE_ROUTE)},
    [ORDERED] = {"ordered", .nature = CONDITION_ORDERED, .readiness = READINESS_NOT},
};

static char letter_of(const struct report *report, enum service_kind kind, const char *name)
{
    const struct service_state state = report_state(report, kind, name);
    return "ryn?o"[state.ordered ? 4 : state.readiness];
}

static void a_condition_counts_for_the_services_that_need_its_object(void **state)
{
    static const struct condition_table table = CONDITION_TABLE(kinds);
    static struct agent agent;
    static const struct {
        int kind;
        const char *resource;
        const char *expected; /* the instances, and the route: ready, not yet, not, ordered */
    } cases[] = {
        {HARMLESS, SERVER("web"), "rrrr"},
        {BROKEN, SERVER("web"), "nnrn"},
        {WAITS, SERVER("web") "/real-server[address='10.1.0.1'][port='80']", "yyry"},
        {BROKEN, SERVER("far"), "rrrr"},
        {BROKEN, SERVER("mark"), "nnnr"},
        {BROKEN, SERVER("range"), "rrnr"},
        {BROKEN, "/noria-director:directors/director[name='main']", "nnnn"},
        {UNROUTED, "/noria-director:directors/director[name='main']", "rrrn"},
        {BROKEN, READINESS_TOP "/status/member[name='alpha']", "nnnn"},
        {BROKEN, "/noria-vrrp:vrrp", "nnnr"},
        {ORDERED, "/noria-vrrp:vrrp/instance[name='b']", "oorr"},
    };
    struct snapshot *running = given_snapshot(NULL, configuration);
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct findings findings = {.agent = &agent, .own = {.table = &table}};
        bool settling;
        judgement_add(&findings.own, cases[i].kind, cases[i].resource, "It is so.");
        struct report *report = report_new(assess_services(schema, running, &findings, &settling));
        const char found[] = {letter_of(report, SERVICE_INSTANCE, "a"),
                              letter_of(report, SERVICE_INSTANCE, "b"),
                              letter_of(report, SERVICE_INSTANCE, "c"),
                              letter_of(report, SERVICE_ROUTE, "web"), '\0'};
        assert_string_equal(found, cases[i].expected);
        assert_int_equal(settling, cases[i].kind == WAITS);
        report_free(report);
        judgement_free(&findings.own);
    }
    snapshot_unref(running);
}

static void a_fault_from_traffic_is_no_outage_in_the_report(void **state)
{
    static struct agent agent;
    AUTO_SNAPSHOT struct snapshot *running = given_snapshot(NULL, configuration);
    for (int from_traffic = 0; from_traffic < 2; from_traffic++) {
        const struct condition_kind kind = {"silent", .from_traffic = from_traffic};
        const struct condition_table table = {&kind, 1};
        struct findings findings = {.agent = &agent, .own = {.table = &table}};
        bool settling;
        judgement_add(&findings.own, 0, SERVER("web"), "It is so.")->outage = true;
        struct report *report = report_new(assess_services(schema, running, &findings, &settling));
        const struct reported_service *service = report_service(report, SERVICE_INSTANCE, "a");
        assert_int_equal(!service->outage, from_traffic);
        assert_int_equal(!faults_any(service->faults), from_traffic);
        report_free(report);
        judgement_free(&findings.own);
    }
}

/* @param faults Of web, mark and the instance a: ready, not yet, or not. */
static json_t *report_with(const struct snapshot *running, const char *faults, bool serves)
{
    static const struct condition_table table = CONDITION_TABLE(kinds);
    static const char *const resources[] = {SERVER("web"), SERVER("mark"),
                                            "/noria-vrrp:vrrp/instance[name='a']"};
    static struct agent agent;
    struct findings findings = {.agent = &agent, .own = {.table = &table}};
    bool settling;
    for (size_t i = 0; i < COUNT(resources); i++)
        if (faults[i] != 'r')
            judgement_add(&findings.own, faults[i] == 'y' ? WAITS : BROKEN, resources[i], "So.");
    json_t *report = assess_services(schema, running, &findings, &settling);
    if (serves)
        json_object_set_new(report, REPORT_SERVING, json_pack("{s{sb}}", "vrrp-instance", "a", 1));
    judgement_free(&findings.own);
    return report;
}

static void members_share_a_fault_whatever_its_words(void **state)
{
    AUTO_SNAPSHOT struct snapshot *running = given_snapshot(NULL, configuration);
    struct report *own = report_new(report_with(running, "nrr", true));
    json_t *same = report_with(running, "nrr", false);
    json_t *other = report_with(running, "rnr", false), *const peers[] = {same, other};
    json_t *instances = json_object_get(json_object_get(same, REPORT_FITNESS), "vrrp-instance");
    json_array_set_new(json_object_get(instances, "a"), 1, json_string("In other words."));
    for (size_t i = 0; i < COUNT(peers); i++) {
        struct report *peer = report_new(peers[i]);
        const struct reports reports = {{{"alpha", own}, {"bravo", peer}}, 2};
        assert_int_equal(reports_share_fault(&reports, SERVICE_INSTANCE, "a"), i == 0);
        report_free(peer);
    }
    report_free(own);
}

static void a_virtual_server_that_is_down_for_both_does_not_count(void **state)
{
    static const struct {
        const char *own, *master;
        bool preempts;
    } cases[] = {
        {"rnr", "rnr", true},  {"nnr", "rnr", false}, {"ynr", "rnr", false}, {"yyr", "rnr", false},
        {"rny", "rnr", false}, {"nnr", "ynr", false}, {"nrr", "rnr", true},  {"nnr", "rnn", true},
        {"nnn", "nnr", true},  {"rnr", "nnr", true},
    };
    struct snapshot *running = given_snapshot(NULL, configuration);
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *own = report_new(report_with(running, cases[i].own, false));
        struct report *master = report_new(report_with(running, cases[i].master, true));
        const struct reports reports = {{{"alpha", own}, {"bravo", master}}, 2};
        struct gate_facts facts = {SERVICE_INSTANCE, report_fitness(own, SERVICE_INSTANCE, "a"),
                                   reports_count_peers(&reports, SERVICE_INSTANCE, "a"), true, 1};
        reports_excuse_shared_faults(&reports, "a", &facts.own, &facts.peers);
        assert_int_equal(gate_allows(&(struct gate){0}, &facts), cases[i].preempts);
        report_free(own);
        report_free(master);
    }
    snapshot_unref(running);
}

static void a_node_stands_back_only_for_a_better_one(void **state)
{
    static const struct {
        struct service_peers peers;
        enum service_kind kind;
        enum readiness own;
        bool allows;
    } cases[] = {
        {{.away = 1}, SERVICE_INSTANCE, READINESS_NOT, true},
        {{.unknown = 1}, SERVICE_INSTANCE, READINESS_NOT, true},
        {{.serving = 1, .unready = 1, .not_ready = 1}, SERVICE_INSTANCE, READINESS_NOT, true},
        {{.serving = 1, .unready = 1, .settling = 1}, SERVICE_INSTANCE, READINESS_NOT, false},
        {{.ready = 1}, SERVICE_INSTANCE, READINESS_NOT, false},
        {{.ready = 1}, SERVICE_ROUTE, READINESS_NOT, true},
        {{.ready = 1}, SERVICE_INSTANCE, READINESS_NOT_YET, true},
        {{.ready = 1, .ready_serving = 1}, SERVICE_INSTANCE, READINESS_NOT_YET, false},
        {{.ready = 1, .ready_serving = 1}, SERVICE_INSTANCE, READINESS_READY, true},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct gate_facts facts = {cases[i].kind, {cases[i].own}, cases[i].peers, true, 1};
        assert_int_equal(gate_allows(&(struct gate){0}, &facts), cases[i].allows);
    }
}

/* @return The seconds until a node that serves stops, or one that does not begins. */
static int seconds_until_change(struct gate *gate, struct gate_facts *facts, enum readiness own)
{
    int seconds = 0;
    facts->own.readiness = own;
    for (; seconds < 1000 && gate_allows(gate, facts) == facts->own.serves; seconds++)
        facts->now += 1000;
    facts->own.serves = !facts->own.serves;
    return seconds;
}

static void a_node_that_yields_again_waits_longer(void **state)
{
    struct gate gate = {0};
    struct gate_facts facts = {.own.serves = true,
                               .peers = {.ready = 1, .ready_serving = 1},
                               .yields = true,
                               .now = 1,
                               .answered = true};
    for (int factor = 1; factor <= 4; factor *= 2) {
        assert_int_equal(seconds_until_change(&gate, &facts, READINESS_NOT), 3);
        assert_int_equal(seconds_until_change(&gate, &facts, READINESS_READY), 10 * factor);
    }
    facts.now += GATE_MEMORY_MS;
    assert_int_equal(seconds_until_change(&gate, &facts, READINESS_NOT), 3);
}

static void a_node_yields_only_on_fresh_results(void **state)
{
    struct gate gate = {0};
    struct gate_facts facts = {
        .own = {READINESS_NOT, .serves = true}, .peers.ready = 1, .yields = true, .now = 1};
    assert_true(gate_allows(&gate, &facts) && gate.doubts);
    gate.question = 7;
    facts.now += INT64_C(10) * GATE_PATIENCE_MS;
    assert_true(gate_allows(&gate, &facts));
    facts.peers = (struct service_peers){.unready = 1, .not_ready = 1};
    assert_true(gate_allows(&gate, &facts) && !gate.doubts && !gate.question);
    facts.peers = (struct service_peers){.ready = 1};
    facts.answered = true;
    assert_int_equal(seconds_until_change(&gate, &facts, READINESS_NOT), 3);
}

#define FIT(READINESS) "{\"fitness\":{\"volume\":{\"web\":[" #READINESS "]}}"

static void only_a_fault_of_the_standby_is_a_warning(void **state)
{
    static const char *const cases[][2] = {
        {FIT(0) "}", ""},
        {FIT(1) "}", "standby-late"},
        {FIT(2) "}", "group-no-standby"},
        {FIT(2) ",\"duty\":2}", "member-in-maintenance"},
        {"{}", ""},
        {"no report", ""},
    };
    struct report *own =
        report_new(json_loads(FIT(0) ",\"serving\":{\"volume\":{\"web\":true}}}", 0, NULL));
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *other = report_new(json_loads(cases[i][0], 0, NULL));
        struct judgement judgement = {.table = &readiness_conditions};
        readiness_judge(&(struct reports){{{"alpha", own}, {"bravo", other}}, 2}, &judgement);
        assert_string_equal(judgement_kinds(&judgement), cases[i][1]);
        judgement_free(&judgement);
        report_free(other);
    }
    report_free(own);
}

static void a_member_that_is_too_old_is_never_ready(void **state)
{
    static const char *const messages[] = {FIT(0) ",\"question\":7,\"names\":{}}",
                                           FIT(0) ",\"question\":7,\"names\":{},\"fragile\":{}}"};
    for (unsigned is_current = 0; is_current < COUNT(messages); is_current++) {
        const char *message = messages[is_current];
        int64_t question;
        struct report *other = report_receive(message, strlen(message), &question);
        const struct service_peers peers = reports_count_peers(
            &(struct reports){{{"alpha"}, {"bravo", other}}, 2}, SERVICE_VOLUME, "web");
        assert_int_equal(peers.ready, is_current);
        assert_int_equal(peers.unknown, !is_current);
        assert_int_equal(question, 7);
        report_free(other);
    }
}

/* @return The seconds for which a backup is held, while it hears a master; 100 at most. */
static int seconds_held(struct vrrp_hold hold, struct vrrp_hold_facts facts, int heard)
{
    struct vrrp_item item = {.state = VRRP_BACKUP, .hold = hold, .heard_priority = heard};
    int seconds = -1;
    do {
        item.heard_at = facts.now += 1000;
        vrrp_hold_update(&item, &facts);
    } while (++seconds < 100 && item.hold.held);
    return seconds;
}

#define ROUTE(READINESS) "{'fitness':{'route':{'web':[" #READINESS "]}}"
#define SERVES ",'serving':{'route':{'web':true}}"
#define FAILS ",'outages':{'route':{'web':'It is full.'}}"

static struct report *parse_report(const char *quoted)
{
    char text[256];
    snprintf(text, sizeof(text), "%s}", quoted);
    for (char *at = text; (at = strchr(at, '\''));)
        *at = '"';
    return report_new(json_loads(text, 0, NULL));
}

static void a_service_that_fails_its_clients_is_critical_on_each_member(void **state)
{
    static const char *const cases[][3] = {
        {ROUTE(0), ROUTE(0) SERVES FAILS, "service-outage"},
        {ROUTE(0) SERVES, ROUTE(0) SERVES FAILS, ""},
        {ROUTE(2) FAILS, ROUTE(2) SERVES FAILS, ""}, /* its own fault says so */
        {ROUTE(0), ROUTE(0), ""},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *own = parse_report(cases[i][0]), *other = parse_report(cases[i][1]);
        struct judgement judgement = {.table = &readiness_conditions};
        readiness_judge(&(struct reports){{{"alpha", own}, {"bravo", other}}, 2}, &judgement);
        assert_string_equal(judgement_kinds(&judgement), cases[i][2]);
        judgement_free(&judgement);
        report_free(own);
        report_free(other);
    }
}

#define DB(READINESS, MORE) "{'cluster':{'fitness':{'db':[" #READINESS "]}" MORE "}"
#define SEES_DB ",'sights':{'cluster-resource':{'db':1}}"

static void a_resource_lacks_a_standby_only_by_a_fault_of_its_own(void **state)
{
    static const char *const cases[][2] = {
        {DB(2, "") SEES_DB, "group-no-standby"},
        {DB(2, ""), ""}, /* the cluster manager is down */
        {DB(1, "") SEES_DB, ""},
        {DB(0, ",'orders':{'db':'It is pinned.'}") SEES_DB, ""},
    };
    struct report *own = parse_report(DB(0, ",'serving':{'db':true}"));
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *other = parse_report(cases[i][0]);
        struct judgement judgement = {.table = &readiness_conditions};
        readiness_judge(&(struct reports){{{"alpha", own}, {"bravo", other}}, 2}, &judgement);
        assert_string_equal(judgement_kinds(&judgement), cases[i][1]);
        judgement_free(&judgement);
        report_free(other);
    }
    report_free(own);
}

#define ALL_FIT(READINESS)                                                                         \
    "{'fitness':{'route':{'web':[0]},'vrrp-instance':{'a':[" #READINESS "],'c':[0]}}"
#define ALL_SERVED ",'serving':{'route':{'web':true},'vrrp-instance':{'a':true,'c':true}}"
#define WORKS ALL_FIT(0) ALL_SERVED
#define RESTS "{'duty':2"

static void a_fault_is_lowered_only_while_another_member_serves_well(void **state)
{
    static const struct condition_kind unknown = {"unknown", .nature = CONDITION_UNKNOWN,
                                                  .readiness = READINESS_NOT};
    static const struct condition_kind two_masters = {"vrrp-split-brain"};
    static const struct {
        const struct condition_kind *kind;
        const char *resource, *own, *other;
        enum cover expected;
        bool meeting;
        const char *departed;
    } cases[] = {
        {&kinds[BROKEN], SERVER("web"), "{", WORKS, COVER_WARNING},
        {&kinds[BROKEN], SERVER("web"), "{'duty':1", WORKS, COVER_WARNING},
        {&kinds[BROKEN], SERVER("web"), RESTS, WORKS, COVER_NOTE},
        {&unknown, SERVER("web"), RESTS, WORKS, COVER_WARNING},
        {&kinds[BROKEN], SERVER("web"), RESTS SERVES, WORKS, COVER_NONE},
        {&kinds[BROKEN], SERVER("web"), RESTS, WORKS FAILS, COVER_NONE, true},
        {&kinds[BROKEN], SERVER("web"), RESTS, ALL_FIT(2) ALL_SERVED, COVER_NONE},
        {&kinds[BROKEN], SERVER("web"), RESTS, ALL_FIT(0) SERVES, COVER_NONE, true},
        {&kinds[BROKEN], SERVER("web"),
         RESTS ",'fitness':{'route':{'web':[0]}},'gateways':{'web':['b']}", WORKS, COVER_NONE},
        {&kinds[BROKEN], SERVER("web"), RESTS, "no report", COVER_NONE},
        {&kinds[BROKEN], SERVER("web"), RESTS, "no report", COVER_NOTE, true},
        {&kinds[BROKEN], SERVER("web"), "{", "no report", COVER_WARNING, .departed = WORKS},
        {&kinds[BROKEN], SERVER("web"), "{", "no report", COVER_NONE, .departed = WORKS FAILS},
        {&kinds[BROKEN], SERVER("web"), WORKS, "no report", COVER_NONE, .departed = WORKS},
        {&kinds[BROKEN], SERVER("range"), RESTS, WORKS, COVER_NOTE},
        {&kinds[BROKEN], SERVER("far"), RESTS, WORKS, COVER_NONE},
        {&kinds[BROKEN], SERVER("mark"), RESTS, WORKS, COVER_NONE},
        {&kinds[BROKEN], SERVER("deleted"), RESTS, WORKS, COVER_NONE},
        {&kinds[BROKEN], "/noria-director:directors/director[name='main']", RESTS, WORKS,
         COVER_NONE},
        {&kinds[BROKEN], "/noria-vrrp:vrrp/instance[name='a']", RESTS, WORKS, COVER_NOTE},
        {&two_masters, "/noria-vrrp:vrrp/instance[name='a']", RESTS, WORKS, COVER_NONE},
        {&kinds[BROKEN], "/noria-volume:volumes/resource[name='web']", RESTS,
         FIT(0) ",'serving':{'volume':{'web':true}}", COVER_NONE},
    };
    struct snapshot *running = given_snapshot(NULL, configuration);
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *own = parse_report(cases[i].own), *other = parse_report(cases[i].other);
        const struct reports reports = {{{"alpha", own}, {"bravo", other}}, 2};
        struct report *departed = cases[i].departed ? parse_report(cases[i].departed) : NULL;
        const struct cover_facts facts = {schema,   running,          running,
                                          &reports, cases[i].meeting, departed};
        const struct condition fault = {cases[i].kind, ALARM_CRITICAL,
                                        .resource = (char *)cases[i].resource};
        assert_int_equal(cover_find(&facts, &fault), cases[i].expected);
        report_free(departed);
        report_free(own);
        report_free(other);
    }
    snapshot_unref(running);
}

static void a_backup_is_held_no_longer_than_needed(void **state)
{
    const struct vrrp_hold learning = {.learning = true}, barred = {.barred = true};
    struct vrrp_hold_facts facts = {.allowed = true,
                                    .priority = 150,
                                    .preempts = true,
                                    .interval_ms = 1000,
                                    .learning_ms = 30000};
    assert_int_equal(seconds_held(learning, facts, 100), 30);
    assert_int_equal(seconds_held(learning, facts, 200), 0);
    assert_int_equal(seconds_held(learning, facts, 0), 2);
    facts.table = CONNECTION_TABLE_RECEIVED;
    assert_int_equal(seconds_held(learning, facts, 100), 0);
    facts.table = CONNECTION_TABLE_COMING;
    assert_int_equal(seconds_held(learning, facts, 100), 100);
    facts.table = CONNECTION_TABLE_UNANSWERED;
    facts.preempt_ms = 12000;
    assert_int_equal(seconds_held(learning, facts, 100), 18);
    facts.peers.away = 1;
    assert_int_equal(seconds_held(barred, facts, 100), 0);
    facts.readiness = READINESS_NOT;
    assert_int_equal(seconds_held(barred, facts, 100), 30);
    facts.tracks = true;
    assert_int_equal(seconds_held(barred, facts, 100), 100);
}

static void a_node_that_has_met_nobody_displaces_no_working_master(void **state)
{
    const struct vrrp_hold stranger = {.stranger = true};
    struct vrrp_hold_facts facts = {.allowed = true, .interval_ms = 1000, .peers.away = 1};
    assert_int_equal(seconds_held(stranger, facts, 100), 100);
    assert_int_equal(
        seconds_held((struct vrrp_hold){.stranger = true, .stranger_heard = 102}, facts, 100), 0);
    facts.peers.present = 1;
    assert_int_equal(seconds_held(stranger, facts, 100), 0);
    facts.peers = (struct service_peers){0}; /* it is in no group */
    assert_int_equal(seconds_held(stranger, facts, 100), 0);
}

/* Let seconds pass in a state. Return the priority of an instance that is configured with 150. */
static int pass_seconds(struct vrrp_item *item, struct vrrp_hold_facts *facts,
                        enum vrrp_state state, int seconds)
{
    item->state = state;
    while (seconds--) {
        facts->now += 1000;
        if (item->heard_priority)
            item->heard_at = facts->now;
        vrrp_hold_update(item, facts);
    }
    return !item->hold.held ? 150 : item->hold.outranks ? 2 : 1;
}

#define FAILED .serves = true, .readiness = READINESS_NOT
#define LACKS_MINOR .readiness = READINESS_NOT, .down = {"minor"}

static void only_a_fault_that_this_node_lacks_makes_it_the_better_master(void **state)
{
    static const struct {
        struct member alpha, bravo;
        unsigned outdone;
    } cases[] = {
        {.bravo = {{.serves = true}}},
        {.bravo = {{FAILED}}, .outdone = 1},
        {.bravo = {{FAILED, .advisory = true}}},
        {{{LACKS_MINOR}}, {{FAILED, .down = {"minor"}}}},
        {{{LACKS_MINOR}}, {{FAILED, .down = {"minor"}}, .sends = NO_NAMES}},
        {{{LACKS_MINOR}}, {{FAILED, .down = {"minor", "web"}}}, 1},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct report *own = write_report(SERVICE_INSTANCE, false, &cases[i].alpha),
                      *peer = write_report(SERVICE_INSTANCE, false, &cases[i].bravo);
        const struct reports reports = {{{"alpha", own}, {"bravo", peer}}, 2};
        assert_int_equal(reports_count_peers(&reports, SERVICE_INSTANCE, "s0").outdone,
                         cases[i].outdone);
        report_free(own);
        report_free(peer);
    }
}

static void a_failed_master_ends_each_wait_for_the_table(void **state)
{
    const enum connection_table_progress tables[] = {CONNECTION_TABLE_COMING,
                                                     CONNECTION_TABLE_PARTIAL};
    for (size_t i = 0; i < COUNT(tables); i++) {
        struct vrrp_item item = {.heard_priority = 150};
        struct vrrp_hold_facts facts = {true,
                                        .peers = {.present = 1, .serving = 1, .ready_serving = 1},
                                        .priority = 100,
                                        .interval_ms = 1000,
                                        .learning_ms = 12000,
                                        .table = tables[i]};
        vrrp_hold_begin_learning(&item);
        pass_seconds(&item, &facts, VRRP_BACKUP, 100);
        assert_true(item.hold.learning);
        /* A virtual server is down on both members. */
        facts.peers = (struct service_peers){.present = 1, .serving = 1, .not_ready = 1};
        pass_seconds(&item, &facts, VRRP_BACKUP, 1);
        assert_true(item.hold.learning);
        facts.peers.outdone = 1;
        pass_seconds(&item, &facts, VRRP_BACKUP, 1);
        assert_false(item.hold.learning);
    }
}

static void a_ready_standby_learns_again_while_its_table_is_behind(void **state)
{
    const struct service_peers good = {.present = 1, .serving = 1, .ready_serving = 1};
    const struct service_peers failed = {.present = 1, .serving = 1, .not_ready = 1};
    const struct {
        enum connection_table_progress table;
        struct service_peers peers;
        int heard;
        bool learns;
    } cases[] = {
        {CONNECTION_TABLE_COMING, good, 200, false}, /* a short loss */
        {CONNECTION_TABLE_BEHIND, good, 200, true},
        {CONNECTION_TABLE_BEHIND, {0}, 200, true},
        {CONNECTION_TABLE_SILENT, good, 200, true},
        {CONNECTION_TABLE_SILENT, {0}, 200, false}, /* the master's agent may be stopped */
        {CONNECTION_TABLE_SILENT, {.away = 1}, 200, false},
        {CONNECTION_TABLE_BEHIND, failed, 200, false},
        {CONNECTION_TABLE_BEHIND, good, 100, false}, /* it is about to preempt */
        {CONNECTION_TABLE_BEHIND, good, 0, false},   /* it is alone */
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct vrrp_item item = {.heard_priority = cases[i].heard};
        struct vrrp_hold_facts facts = {true,
                                        .peers = cases[i].peers,
                                        .priority = 150,
                                        .preempts = true,
                                        .interval_ms = 1000,
                                        .learning_ms = 12000,
                                        .table = cases[i].table};
        assert_int_equal(pass_seconds(&item, &facts, VRRP_BACKUP, 100), 150);
        item.heard_priority -= item.heard_priority / 10; /* That moves nothing. */
        pass_seconds(&item, &facts, VRRP_BACKUP, 5);
        assert_int_equal(item.hold.learning, cases[i].learns);
        facts.peers = failed;
        pass_seconds(&item, &facts, VRRP_BACKUP, 1);
        assert_false(item.hold.learning);
        facts.peers = cases[i].peers;
        pass_seconds(&item, &facts, VRRP_BACKUP, 5);
        assert_int_equal(item.hold.learning, cases[i].learns);
    }
}

static const struct vrrp_hold_facts lone_member = {.allowed = true,
                                                   .priority = 150,
                                                   .preempts = true,
                                                   .interval_ms = 1000,
                                                   .learning_ms = 12000,
                                                   .peers.away = 1};

static void a_node_behind_a_slow_port_leaves_the_traffic_to_its_peer(void **state)
{
    struct vrrp_item item = {
        .hold = {.learning = true, .stranger = true, .isolation.active = true}};
    struct vrrp_hold_facts facts = lone_member;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_BACKUP, 4), 1);
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 50), 1);
    facts.link_works = true;
    facts.peers = (struct service_peers){.present = 1, .serving = 1};
    facts.table = CONNECTION_TABLE_COMING;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 1), 1);
    item.heard_priority = 100;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_BACKUP, 20), 1);
    facts.table = CONNECTION_TABLE_RECEIVED;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_BACKUP, 1), 150);
}

static void a_lone_master_with_traffic_outranks_a_node_that_returns(void **state)
{
    struct vrrp_item item = {.hold.isolation.active = true};
    struct vrrp_hold_facts facts = lone_member;
    facts.link_works = true;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 1000), 2);
    facts.peers = (struct service_peers){.present = 1};
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 1), 150);

    /* The link flaps. The peer's last report is from before its take-over. */
    item.hold.isolation =
        (struct vrrp_isolation){.active = true, .lost_link = true, .was_master = true};
    facts.link_works = false;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_FAULT, 1), 1);
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 10), 2);
    facts.peers = (struct service_peers){0}; /* it is in no group */
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 50), 2);
    facts.link_works = true;
    assert_int_equal(pass_seconds(&item, &facts, VRRP_MASTER, 3), 150);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_condition_counts_for_the_services_that_need_its_object),
        cmocka_unit_test(a_fault_from_traffic_is_no_outage_in_the_report),
        cmocka_unit_test(members_share_a_fault_whatever_its_words),
        cmocka_unit_test(a_virtual_server_that_is_down_for_both_does_not_count),
        cmocka_unit_test(a_node_stands_back_only_for_a_better_one),
        cmocka_unit_test(a_node_that_yields_again_waits_longer),
        cmocka_unit_test(a_node_yields_only_on_fresh_results),
        cmocka_unit_test(only_a_fault_of_the_standby_is_a_warning),
        cmocka_unit_test(a_member_that_is_too_old_is_never_ready),
        cmocka_unit_test(a_resource_lacks_a_standby_only_by_a_fault_of_its_own),
        cmocka_unit_test(a_service_that_fails_its_clients_is_critical_on_each_member),
        cmocka_unit_test(a_fault_is_lowered_only_while_another_member_serves_well),
        cmocka_unit_test(a_backup_is_held_no_longer_than_needed),
        cmocka_unit_test(only_a_fault_that_this_node_lacks_makes_it_the_better_master),
        cmocka_unit_test(a_failed_master_ends_each_wait_for_the_table),
        cmocka_unit_test(a_ready_standby_learns_again_while_its_table_is_behind),
        cmocka_unit_test(a_node_that_has_met_nobody_displaces_no_working_master),
        cmocka_unit_test(a_node_behind_a_slow_port_leaves_the_traffic_to_its_peer),
        cmocka_unit_test(a_lone_master_with_traffic_outranks_a_node_that_returns),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
