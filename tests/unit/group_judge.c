/*
 * The judges of a device group. The states of a member are those of the leaf 'state' in
 * yang/noria-device-group.yang: corosync says only whether a member is in the ring.
 */
#include "tests/unit/given.h"

#include "agent/group/judge.h"
#include "agent/group/token.h"
#include "agent/replica/judge.h"
#include "tests/unit/given_judgement.h"

#include <cmocka.h>

#define SUMMARY(more) "{\"version\":\"" NORIA_VERSION "\"" more "}"
#define HOLDS(key, name) SUMMARY(",\"" key "\":{\"" name "\":true}")
#define INSTANCE(more)                                                                             \
    "<vrrp xmlns='urn:noria:yang:noria-vrrp'><instance><name>web</name>"                           \
    "<interface>eth0</interface><virtual-router-id>1</virtual-router-id>" more                     \
    "<virtual-address><address>10.0.0.1</address></virtual-address></instance></vrrp>"

/* A pair as alpha sees it. A summary that is NULL has not come. */
struct pair {
    struct group_peer bravo;
    const char *summaries[2];
    const char *configuration;
    unsigned away_seconds;
};

/* @return The kinds of its conditions. Static. */
static const char *judged(struct pair pair)
{
    static const struct membership membership = {.self = 1};
    const struct group_peer alpha = {
        .id = 1, .name = "alpha", .present = true, .sync_state = "level"};
    struct snapshot *running = NULL;
    if (pair.configuration)
        running = given_snapshot(NULL, pair.configuration);
    else
        assert_int_equal(snapshot_new_empty(schema, &running, NULL), DONE);
    struct group_observation seen = {
        schema, running, &membership, .up = true, .fault = "", .away_seconds = 60, .count = 2};
    struct judgement judgement = {.table = &group_conditions};
    pair.bravo.id = 2;
    strcpy(pair.bravo.name, "bravo");
    for (size_t i = 0; i < 2; i++)
        seen.members[i] = (struct group_seen_member){
            i ? &pair.bravo : &alpha,
            pair.summaries[i] ? json_loads(pair.summaries[i], 0, NULL) : NULL, pair.away_seconds};
    group_judge(&seen, &judgement);
    const char *kinds = judgement_kinds(&judgement);
    judgement_free(&judgement);
    json_decref(seen.members[0].summary);
    json_decref(seen.members[1].summary);
    snapshot_unref(running);
    return kinds;
}

static void the_judge_wants_a_member_present_heard_and_level(void **state)
{
    static const char *const levels[] = {"level", "joining", "behind",  "held", "conflict",
                                         "away",  "present", "strange", ""};
    for (size_t i = 0; i < 4 * sizeof(levels) / sizeof(*levels); i++) {
        const bool present = i & 1, heard = i & 2;
        struct pair pair = {{.present = present}, {SUMMARY(""), heard ? SUMMARY("") : NULL}};
        strcpy(pair.bravo.sync_state, levels[i / 4]);
        assert_int_equal(!*judged(pair), present && heard && i / 4 == 0);
    }
}

static void the_judge_lets_a_member_in_maintenance_be_away_for_an_hour(void **state)
{
    struct pair pair = {{.duty = GROUP_IN_MAINTENANCE}, {SUMMARY("")}, .away_seconds = 3599};
    assert_string_equal(judged(pair), "member-away-in-maintenance");
    pair.away_seconds++;
    assert_non_null(strstr(judged(pair), "group-member-away"));
}

static void the_judge_compares_what_members_hold(void **state)
{
    static const char *const cases[][4] = {
        {"", HOLDS("masters", "web"), HOLDS("standbys", "web"), INSTANCE("")},
        {"member-silent", HOLDS("standbys", "web"), NULL, INSTANCE("")},
        {"", SUMMARY(""), SUMMARY(""), INSTANCE("<enabled>false</enabled>")},
        {"group-two-masters", HOLDS("masters", "web"), HOLDS("masters", "web"), INSTANCE("")},
        {"", HOLDS("primaries", "r0"), HOLDS("primaries", "r1")},
        {"group-two-primaries", HOLDS("primaries", "r0"), HOLDS("primaries", "r0")},
        {"group-address-shared", HOLDS("addresses", "10.0.0.1"), HOLDS("addresses", "10.0.0.1")},
        {"group-versions-differ", SUMMARY(""), "{\"version\":\"" GROUP_OLDEST_VERSION "\"}"},
        {"group-versions-differ", SUMMARY(""), "{\"version\":\"0.100.0\"}"},
        {"member-too-old", SUMMARY(""), "{\"version\":\"0.7.0\"}"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(judged((struct pair){{.present = true, .sync_state = "level"},
                                                 {cases[i][1], cases[i][2]},
                                                 cases[i][3]}),
                            cases[i][0]);
}

static void the_judge_lets_a_resource_allow_two_primaries(void **state)
{
    const struct pair pair = {
        {.present = true, .sync_state = "level"},
        {HOLDS("primaries", "r0"), HOLDS("primaries", "r0")},
        "<volumes xmlns='urn:noria:yang:noria-volume'><resource><name>r0</name>"
        "<net-options><allow-two-primaries>true</allow-two-primaries></net-options>"
        "<node><name>alpha</name><address>10.0.0.1</address><port>7789</port></node>"
        "<node><name>bravo</name><address>10.0.0.2</address><port>7789</port></node>"
        "<volume><number>0</number><minor>0</minor><disk>/dev/sdz</disk></volume>"
        "</resource></volumes>"};
    if (!schema_unit_find(schema, "/noria-volume:volumes/resource"))
        skip();
    assert_string_equal(judged(pair), "");
}

static void the_judge_of_the_replica_counts_members(void **state)
{
    static const struct {
        const char *kinds;
        struct replica_observation seen;
    } cases[] = {
        {"", {.members = 0, .side = 1}},
        {"", {.members = 2, .side = 1}},
        {"group-not-writable", {.members = 3, .side = 1}},
        {"group-not-writable", {.members = 3, .side = 2, .needs_all = true}},
        {"group-member-held", {.members = 2, .side = 1, .held = "bravo", .held_reason = "No."}},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct judgement judgement = {.table = &replica_conditions};
        replica_judge(&cases[i].seen, &judgement);
        assert_string_equal(judgement_kinds(&judgement), cases[i].kinds);
        judgement_free(&judgement);
    }
}

static void a_held_member_gets_the_advice_to_sync(void **state)
{
    struct judgement judgement = {.table = &replica_conditions};
    replica_judge(
        &(struct replica_observation){
            .members = 2, .side = 1, .held = "bravo", .held_reason = "No.", .ahead = "alpha"},
        &judgement);
    assert_non_null(
        strstr(judgement.conditions[0].text, "'noria --member alpha group sync --from bravo'"));
    judgement_free(&judgement);
}

static void hear_probe(struct group *group, const char *text)
{
    group_take_probe(group, 2, 0, text, strlen(text));
}

static void only_the_later_of_two_agents_that_run_at_once_gives_way(void **state)
{
    static struct group group = {.membership.self = 1,
                                 .peers = {{.id = 1}, {.id = 2}},
                                 .peer_count = 2,
                                 .probes.start = 100};
    /* A replay from before a restart; the earlier agent; another member. */
    hear_probe(&group, "{\"twin\":1,\"start\":100,\"sent\":99}");
    hear_probe(&group, "{\"twin\":1,\"start\":150,\"sent\":160}");
    hear_probe(&group, "{\"twin\":3,\"start\":100,\"sent\":160}");
    assert_false(group_has_twin(&group));
    hear_probe(&group, "{\"twin\":1,\"start\":100,\"sent\":101}");
    assert_true(group_has_twin(&group));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_judge_wants_a_member_present_heard_and_level),
        cmocka_unit_test(the_judge_lets_a_member_in_maintenance_be_away_for_an_hour),
        cmocka_unit_test(the_judge_compares_what_members_hold),
        cmocka_unit_test(the_judge_lets_a_resource_allow_two_primaries),
        cmocka_unit_test(the_judge_of_the_replica_counts_members),
        cmocka_unit_test(a_held_member_gets_the_advice_to_sync),
        cmocka_unit_test(only_the_later_of_two_agents_that_run_at_once_gives_way),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
