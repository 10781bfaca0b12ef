/*
 * The judge of VRRP, over all that keepalived can report.
 *
 * The numbers are VRRP_STATE_* and VRRP_EVENT_* of keepalived/include/vrrp.h, of all versions; the
 * dump has them as "state". The words are those of notify_fifo() in keepalived/vrrp/vrrp_notify.c.
 */
#include "tests/unit/given.h"

#include <arpa/inet.h>
#include <net/if.h>

#include "backends/vrrp/judge.h"
#include "backends/vrrp/model/configured.h"
#include "base/processor_time.h"
#include "base/text.h"
#include "tests/unit/given_judgement.h"

#include <cmocka.h>

#define CONFIGURATION                                                                              \
    "<vrrp xmlns='urn:noria:yang:noria-vrrp'><instance><name>web</name>"                           \
    "<interface>eth0</interface><virtual-router-id>1</virtual-router-id>"                          \
    "<virtual-address><address>10.0.0.1</address></virtual-address></instance>"                    \
    "<sync-group><name>all</name><member>web</member></sync-group>"                                \
    "<static-address><address>10.0.0.1</address><interface>eth0</interface></static-address>"      \
    "</vrrp>"

#define UP (IFF_UP | IFF_RUNNING)

static struct snapshot *running;

/* A case: the node has 10.0.0.1 on an interface, or another address if that is NULL. */
struct situation {
    struct vrrp_item item;
    struct vrrp_observation seen;
    char *interface;
    unsigned flags;
    enum vrrp_topic topic;
};

/* @return The kinds of its conditions. Static. */
static const char *judged(struct situation situation)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    const struct ifaddrs link = {.ifa_name = situation.interface ? situation.interface : "eth0",
                                 .ifa_flags = situation.flags,
                                 .ifa_addr = (struct sockaddr *)&address};
    struct judgement judgement = {.table = &vrrp_conditions, .topic = situation.topic};
    inet_pton(AF_INET, situation.interface ? "10.0.0.1" : "10.0.0.2", &address.sin_addr);
    CLEANUP(node_addresses_clear) struct node_addresses links = {0};
    node_addresses_index(&links, &link);
    situation.seen.links = &links;
    situation.seen.item = &situation.item;
    situation.seen.statics = lookup_list(schema, running, VRRP_STATIC);
    situation.seen.node = situation.item.group ? lookup_node(schema, running, VRRP_GROUP, "all")
                                               : lookup_node(schema, running, VRRP_INSTANCE, "web");
    vrrp_judge(&situation.seen, &judgement);
    const char *kinds = judgement_kinds(&judgement);
    assert_true(judgement.object_count);
    judgement_free(&judgement);
    return kinds;
}

static bool is_well(enum vrrp_state state, bool group, bool holds)
{
    return !*judged((struct situation){.item = {.state = state, .group = group},
                                       .seen.engine = VRRP_ENGINE_RUNNING,
                                       .interface = holds ? "eth0" : NULL,
                                       .flags = UP});
}

static void assert_well_only_as(enum vrrp_state state, bool master, bool backup)
{
    assert_int_equal(is_well(state, false, true), master);
    assert_int_equal(is_well(state, false, false), backup);
    assert_int_equal(is_well(state, true, false), master || backup);
}

static void take_state(const struct vrrp_dumped *dumped, void *state)
{
    *(enum vrrp_state *)state = dumped->state;
}

static void the_judge_knows_each_state_of_a_dump(void **unused)
{
    static const int numbers[] = {0, 1, 2, 3, 4, 5, 97, 98, 99, 1000, 1001, 1002, 77, -1};
    for (size_t i = 0; i < sizeof(numbers) / sizeof(*numbers); i++) {
        CLEANUP(vrrp_dump_clear) struct vrrp_dump parsed = {0};
        char dump[80];
        enum vrrp_state state = 0;
        snprintf(dump, sizeof(dump), "[{\"data\":{\"iname\":\"web\",\"state\":%d}}]", numbers[i]);
        assert_true(vrrp_dump_read(&parsed, dump, strlen(dump), take_state, &state));
        assert_well_only_as(state, numbers[i] == 2, numbers[i] == 1);
    }
}

static void the_judge_knows_each_word_of_the_fifo(void **unused)
{
    static const char *const words[] = {"MASTER",  "MASTER_PRIORITY",     "BACKUP",
                                        "FAULT",   "BACKUP_PRIORITY",     "STOP",
                                        "DELETED", "MASTER_RX_LOWER_PRI", "{UNKNOWN}"};
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
        char line[80];
        struct vrrp_notice notice;
        snprintf(line, sizeof(line), "INSTANCE \"web\" %s 100", words[i]);
        vrrp_notice_read(line, &notice);
        assert_well_only_as(notice.state, !strncmp(words[i], "MASTER", 6),
                            !strncmp(words[i], "BACKUP", 6));
    }
}

static void the_judge_names_each_cause(void **unused)
{
    static const struct order order = {.kind = VRRP_ORDER_FAIL_OVER, .owner = "root"};
    const struct vrrp_observation plain = {.engine = VRRP_ENGINE_RUNNING};
    const struct vrrp_observation handed = {.engine = VRRP_ENGINE_RUNNING, .fail_over = &order};
    const struct {
        const char *kinds;
        struct situation situation;
    } cases[] = {
        {"", {{.state = VRRP_MASTER}, plain, "eth0:1", UP}},
        {"vrrp-address-missing", {{.state = VRRP_MASTER}, plain, "eth", UP}},
        {"vrrp-address-missing", {{.state = VRRP_MASTER}, plain, "eth0", IFF_UP}},
        {"vrrp-split-brain", {{.state = VRRP_MASTER, .rival = "Two."}, plain, "eth0", UP}},
        {"vrrp-address-stray", {{.state = VRRP_BACKUP}, plain, "eth0", UP}},
        {"", {{.state = VRRP_BACKUP}, plain, "lo", UP | IFF_LOOPBACK}},
        {"vrrp-fault", {{.state = VRRP_FAULT}, plain}},
        {"vrrp-not-started", {{.state = VRRP_INITIALIZE}, plain}},
        {"", {{.state = VRRP_INITIALIZE}, {.engine = VRRP_ENGINE_RUNNING, .disabled = true}}},
        {"vrrp-handed-over", {{.state = VRRP_FAULT}, handed}},
        {"vrrp-handed-over", {{.state = VRRP_FAULT, .group = true}, handed}},
        {"vrrp-handed-over vrrp-address-stray", {{.state = VRRP_FAULT}, handed, "eth0", UP}},
        {"vrrp-handing-over vrrp-handed-over", {{.state = VRRP_MASTER}, handed, "eth0", UP}},
        {"vrrp-successor-lost",
         {{.state = VRRP_FAULT}, {.fail_over = &order, .successor_silent = true}}},
        {"vrrp-priority-ordered",
         {{.state = VRRP_BACKUP, .order.kind = VRRP_ORDER_PRIORITY}, plain}},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(judged(cases[i].situation), cases[i].kinds);
}

static void the_judge_needs_keepalived_for_a_static_address(void **unused)
{
    for (enum vrrp_engine engine = 0; engine <= VRRP_ENGINE_RUNNING + 1; engine++) {
        struct situation situation = {.seen.engine = engine, .topic = VRRP_TOPIC_ENGINE};
        assert_string_not_equal(judged(situation), "");
        situation.interface = "eth0";
        assert_int_equal(!*judged(situation),
                         engine == VRRP_ENGINE_RUNNING || engine == VRRP_ENGINE_UNUSED);
    }
}

/* Return the milliseconds in which a master with so many addresses is judged ten times. */
static int64_t time_judging(unsigned count)
{
    CLEANUP(text_free) struct text xml = {0};
    CLEANUP(node_addresses_clear) struct node_addresses links = {0};
    AUTO_FREE struct sockaddr_in *addresses = xcalloc(count, sizeof(*addresses));
    AUTO_FREE struct ifaddrs *entries = xcalloc(count, sizeof(*entries));
    text_printf(&xml, "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name>web</name>"
                      "<interface>eth0</interface><virtual-router-id>1</virtual-router-id>");
    for (unsigned i = 0; i < count; i++) {
        addresses[i] = (struct sockaddr_in){AF_INET, .sin_addr.s_addr = htonl(0x0a000001 + i)};
        entries[i] = (struct ifaddrs){.ifa_name = (char *)"eth0",
                                      .ifa_flags = UP,
                                      .ifa_addr = (struct sockaddr *)&addresses[i]};
        node_addresses_index(&links, &entries[i]);
        entries[i].ifa_next = i + 1 < count ? &entries[i + 1] : NULL;
        text_printf(&xml, "<virtual-address><address>%s</address></virtual-address>",
                    inet_ntoa(addresses[i].sin_addr));
    }
    text_printf(&xml, "</instance></vrrp>");
    AUTO_SNAPSHOT struct snapshot *snapshot = given_snapshot(NULL, text_string(&xml));
    const struct vrrp_observation seen = {
        .engine = VRRP_ENGINE_RUNNING,
        .links = &links,
        .node = lookup_node(schema, snapshot, VRRP_INSTANCE, "web"),
        .item = &(struct vrrp_item){.state = VRRP_MASTER, .last_change = 1}};
    const int64_t began = processor_ms();
    for (int round = 0; round < 10; round++) {
        struct judgement judgement = {.table = &vrrp_conditions};
        vrrp_judge(&seen, &judgement);
        assert_int_equal(judgement.count, 0);
        judgement_free(&judgement);
    }
    return processor_ms() - began;
}

static void the_judge_takes_no_search_for_each_address(void **unused)
{
    const int64_t few = time_judging(500), many = time_judging(5000);
    assert_in_range(many, 0, 30 * few + 100);
}

static int set_up(void **state)
{
    if (given_schema(state))
        return -1;
    running = given_snapshot(NULL, CONFIGURATION);
    return 0;
}

static int tear_down(void **state)
{
    snapshot_unref(running);
    return forget_schema(state);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_judge_knows_each_state_of_a_dump),
        cmocka_unit_test(the_judge_knows_each_word_of_the_fifo),
        cmocka_unit_test(the_judge_names_each_cause),
        cmocka_unit_test(the_judge_needs_keepalived_for_a_static_address),
        cmocka_unit_test(the_judge_takes_no_search_for_each_address),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
