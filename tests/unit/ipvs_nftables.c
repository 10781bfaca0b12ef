/*
 * The rules in nftables: what a change costs, that changes add up to the whole, and that noria-root
 * takes messages for its own table alone.
 */
#include "tests/unit/given.h"

#include <linux/netfilter/nfnetlink.h>
#include <sched.h>
#include <unistd.h>

#include "backends/ipvs/filter/kernel.h"
#include "backends/ipvs/filter/layout.h"
#include "backends/ipvs/filter/listing.h"
#include "backends/ipvs/filter/nftnl.h"
#include "backends/ipvs/model/ports.h"
#include "privilege/filter_message.h"
#include "privilege/privilege.h"

#include <cmocka.h> /* its macro fail() hides base/outcome.h's function */

#define RATE(rate) "<client-limits><connection-rate>" #rate "</connection-rate></client-limits>"
#define MANY 300

/* Replace what a virtual server claims. */
static void lay_out(struct filter_ruleset *ruleset, struct filter_needs *needs, unsigned number,
                    const char *service, const char *settings)
{
    char xml[1024];
    struct filter_needs old = *needs;
    size_t count;
    snprintf(xml, sizeof xml, SERVERS "<virtual-server><name>v</name>%s%s</virtual-server>" END,
             service, settings);
    struct snapshot *snapshot = given_snapshot(NULL, xml);
    const size_t first = snapshot_range(
        snapshot, schema_unit_find(schema, "/noria-virtual-server:virtual-servers/virtual-server"),
        &count);
    const struct filter_settings read = filter_settings_of(snapshot->entries[first]->node);
    filter_lay_out(ruleset, &read, number, SCOPE_PORTS, needs);
    filter_claim_release(&old.claim, ruleset);
    snapshot_unref(snapshot);
}

static void lay_out_port(struct filter_ruleset *ruleset, struct filter_needs *all, unsigned port,
                         const char *settings)
{
    char service[64];
    snprintf(service, sizeof service, "<address>192.0.2.1</address><port>%u</port>", port + 1);
    lay_out(ruleset, &all[port], port + 1, service, settings);
}

static void let_go(struct filter_ruleset *ruleset, struct filter_needs *all, size_t count)
{
    for (size_t i = 0; i < count; i++)
        filter_claim_release(&all[i].claim, ruleset);
    filter_ruleset_settle(ruleset);
    assert_int_equal(ruleset->rules.count + ruleset->others.count, 0);
    filter_ruleset_clear(ruleset);
}

/* A new rule or a new jump would have the kernel validate all chains. */
static void a_changed_limit_is_one_element(void **state)
{
    struct filter_ruleset ruleset = {0};
    struct filter_needs all[MANY] = {0};
    struct filter_batch batch = {0};
    char subject[FILTER_SUBJECT_SIZE];
    size_t rules = 0;
    for (unsigned i = 0; i < MANY; i++) {
        lay_out_port(&ruleset, all, i, i % 2 ? RATE(10) : RATE(20));
        rules = i == 1 ? ruleset.rules.count : rules;
    }
    assert_int_equal(ruleset.rules.count, rules);
    filter_ruleset_settle(&ruleset);
    lay_out_port(&ruleset, all, 0, RATE(20));
    assert_false(filter_ruleset_changes(&ruleset));
    lay_out_port(&ruleset, all, 0, RATE(10));
    filter_batch_change(&batch, &ruleset);
    assert_int_equal(batch.count, 2);
    for (uint32_t i = 1; i <= batch.count; i++)
        assert_string_equal(filter_subject(&batch, i, subject),
                            "an element of the set rate_values");
    filter_batch_clear(&batch);
    let_go(&ruleset, all, MANY);
}

/* Directors of different versions synchronise connections by their marks. */
static void the_mark_of_extra_ports_never_changes(void **state)
{
    struct ipvs_service_id id = {
        .family = AF_INET, .protocol = IPPROTO_TCP, .port = 21, .address = {192, 0, 2, 80}};
    assert_int_equal(ipvs_ports_mark(&id), 0x2ada3828);
}

/* -- With this machine's kernel, which is often newer than that of the lab ----------------------
 */

static const char *const services[] = {
    "<address>192.0.2.1</address><port>80</port>",
    "<address>192.0.2.1</address><port>53</port><protocol>udp</protocol>",
    "<address>2001:db8::1</address><port>80</port><protocol>sctp</protocol>",
    "<address>2001:db8::1</address><port>0</port><persistence/>",
    "<firewall-mark>7</firewall-mark>",
    "<address>192.0.2.1</address><port>21</port>",
    "<address>2001:db8::1</address><port>21</port><persistence/>",
    "<address>192.0.2.1</address><port>81</port><extra-port>90-99</extra-port>",
    "<address>192.0.2.1</address><port>82</port><extra-port>83</extra-port>",
    "<address>2001:db8::1</address><port>81</port><extra-port>90-99</extra-port>",
    ("<member><name>a</name><address>10.0.0.0</address><prefix-length>29</prefix-length><port>1"
     "</port></member><member><name>b</name><firewall-mark>8</firewall-mark><address-family>ipv6"
     "</address-family></member>"),
};

static const char *const choices[][3] = {
    {"",
     "<source-nat>true</source-nat><source-nat-address>10.0.0.254</source-nat-address>"
     "<source-nat-last-address>10.0.0.255</source-nat-last-address>",
     "<source-nat>true</source-nat>"},
    {"", "<allowed-client>10.0.0.0/8</allowed-client>",
     "<allowed-client>2001:db8::/61</allowed-client><allowed-client>10.0.0.1/32</allowed-client>"},
    {"", RATE(10),
     "<client-limits><connection-rate>5</connection-rate><open-connections>5</open-connections>"
     "</client-limits>"},
    {"", "<dscp><requests>ef</requests></dscp>",
     "<dscp><requests>0</requests><replies>46</replies></dscp>"},
};

static void random_changes_leave_what_is_wanted(void **state)
{
    struct filter_ruleset ruleset = {0};
    struct filter_needs all[COUNT(services)] = {0};
    struct filter_batch batch = {0};
    char reason[FILTER_REASON_SIZE], settings[512];
    unsigned seed = 1;
    if (unshare(CLONE_NEWNET) || !filter_is_supported(reason))
        skip(); /* test_nftables.py does the same with packets, in a guest */
    const int handle = privilege_open_filter(NULL);
    filter_batch_make(&batch, &ruleset);
    for (int step = 0; step < 200; step++) {
        struct filter_differences found = {0};
        if (batch.count && !filter_send(handle, &batch, reason)) {
            if (strstr(reason, "needs the modules"))
                skip();
            fail_msg("step %d: %s", step, reason);
        }
        filter_ruleset_settle(&ruleset);
        assert_int_equal(filter_compare(NULL, &ruleset, &found), 0);
        assert_string_equal(found.text, "");
        const unsigned server = (unsigned)rand_r(&seed) % COUNT(services);
        const bool any = rand_r(&seed) % 3;
        int length = 0;
        *settings = '\0';
        for (size_t i = 0; any && i < COUNT(choices); i++)
            length += snprintf(settings + length, sizeof settings - (size_t)length, "%s",
                               choices[i][rand_r(&seed) % 3]);
        lay_out(&ruleset, &all[server], server + 1, services[server], settings);
        filter_batch_change(&batch, &ruleset);
    }
    char bell;
    assert_int_equal(read(handle, &bell, 1), -1); /* our own changes do not ring */
    close(handle);
    filter_batch_clear(&batch);
    let_go(&ruleset, all, COUNT(services));
}

/* -- What noria-root takes ----------------------------------------------------------------------
 */

struct attribute {
    struct nlattr header;
    char value[8];
};

struct message {
    struct nlmsghdr header;
    struct nfgenmsg body;
    struct attribute attributes[2];
};

static struct message message_of(uint16_t type, size_t attributes)
{
    const struct attribute table = {{4 + sizeof PRIVILEGE_FILTER_TABLE, NFTA_TABLE_NAME},
                                    PRIVILEGE_FILTER_TABLE};
    return (struct message){
        {.nlmsg_len = (uint32_t)(offsetof(struct message, attributes) + attributes * sizeof table),
         .nlmsg_type = NFNL_SUBSYS_NFTABLES << 8 | type,
         .nlmsg_flags = NLM_F_REQUEST},
        {.nfgen_family = NFPROTO_INET},
        {table, table}};
}

static bool stays(struct message message, bool changes)
{
    return privilege_stay_in_filter((const char *)&message, message.header.nlmsg_len, changes);
}

static void only_the_own_table_is_changed_or_read(void **state)
{
    struct message message;
    assert_true(stays(message_of(NFT_MSG_DELTABLE, 1), true));
    assert_true(stays(message_of(NFT_MSG_GETRULE, 1), false));
    assert_false(stays(message_of(NFT_MSG_DELTABLE, 1), false));
    assert_false(stays(message_of(NFT_MSG_DELTABLE, 0), true)); /* flush ruleset */
    assert_false(stays(message_of(NFT_MSG_NEWFLOWTABLE, 1), true));
    message = message_of(NFT_MSG_DELRULE, 2);
    message.attributes[1].value[0] = 'N';
    assert_false(stays(message, true));
    message = message_of(NFT_MSG_DELTABLE, 2);
    message.attributes[1].header.nla_type = NFTA_TABLE_HANDLE;
    assert_false(stays(message, true));
    message = message_of(NFT_MSG_DELTABLE, 1);
    message.body.nfgen_family = NFPROTO_UNSPEC;
    assert_false(stays(message, true));
    message = message_of(NFT_MSG_DELTABLE, 1);
    message.header.nlmsg_type = NFNL_SUBSYS_CTNETLINK << 8 | NFT_MSG_DELTABLE;
    assert_false(stays(message, true));
    message = message_of(NFT_MSG_DELRULE, 1);
    for (size_t size = 0; size <= sizeof message; size++)
        assert_int_equal(privilege_stay_in_filter((const char *)&message, size, true),
                         size == message.header.nlmsg_len);
}

static int begin(void **state)
{
    return filter_open_library(NULL, 0) ? given_schema(state) : -1;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_changed_limit_is_one_element),
        cmocka_unit_test(the_mark_of_extra_ports_never_changes),
        cmocka_unit_test(only_the_own_table_is_changed_or_read),
        cmocka_unit_test(random_changes_leave_what_is_wanted),
    };
    return cmocka_run_group_tests(tests, begin, forget_schema);
}
