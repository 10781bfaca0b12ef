/*
 * Clusters: the changes that corosync can take as it runs.
 */
#include "backends/cluster/pacemaker/corosync_change.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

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

#define NODE(id, votes) "node {\n name: n" #id "\n nodeid: " #id "\n quorum_votes: " #votes "\n}\n"
#define VOTING(nodes, quorum) "nodelist {\n" NODE(1, 1) nodes "}\nquorum {\n" quorum "}\n"
#define DEVICE(votes) "device {\n model: net\n" votes "}\n"

/* Only the first node is a member. */
static void what_would_take_the_quorum_is_refused(void **unused)
{
    static const struct {
        enum outcome outcome;
        const char *wanted, *device, *present;
    } cases[] = {
        {DONE, VOTING("", "")},
        {REFUSED, VOTING(NODE(2, 1), "")},
        {DONE, VOTING(NODE(2, 0), "")},
        {DONE, VOTING(NODE(2, 1), "two_node: 1\n")},
        {REFUSED, VOTING(NODE(2, 1), "auto_tie_breaker: 1\n")},
        {DONE, VOTING(NODE(2, 1), ""), NULL, VOTING("", "auto_tie_breaker: 1\n")},
        {DONE, VOTING(NODE(2, 1), DEVICE("votes: 1\n")), "voting"},
        {REFUSED, VOTING(NODE(2, 1), DEVICE("votes: 1\n"))},
        {REFUSED, VOTING(NODE(2, 2), DEVICE("votes: 1\n")), "voting"},
        {REFUSED, VOTING(NODE(2, 1), ""), "voting"},
        {DONE, VOTING(NODE(2, 1) NODE(3, 1), DEVICE("")), "voting"},
        {REFUSED, VOTING(NODE(2, 1) NODE(3, 1), DEVICE("")), "silent"},
    };
    struct cluster_state *members = cluster_state_new();
    cluster_node(members, "n1")->member = CLUSTER_YES;
    cluster_node(members, "n1")->id = 1;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct corosync_change change = {cases[i].present ? cases[i].present : VOTING("", ""),
                                               cases[i].wanted, false, members, "stop"};
        members->device_state = cases[i].device;
        members->quorate = CLUSTER_YES;
        if (corosync_change_check(&change, NULL) != cases[i].outcome)
            fail_msg("case %zu", i);
        members->quorate = CLUSTER_NO; /* there is no quorum to lose */
        assert_int_equal(corosync_change_check(&change, NULL), DONE);
    }
    cluster_state_unref(members);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(what_would_split_a_cluster_is_refused),
                                       cmocka_unit_test(what_would_take_the_quorum_is_refused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
