/*
 * What the agent and noria-snmp say to each other: it arrives as it was, also in several messages,
 * and whatever else comes is refused without harm.
 */
#include "agent/snmp/messages.h"
#include "agent/snmp/wire/pdu.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static const oid name[] = {1, 3, 6, 1, 4, 1, 32473, 4294967295};
#define NAME_LENGTH (sizeof(name) / sizeof(oid))

/* A request with a value of each kind. */
static netsnmp_pdu *make_request(void)
{
    const long number = -5;
    const struct counter64 wide = {.high = 7, .low = 9};
    struct sockaddr_in peer = {.sin_family = AF_INET, .sin_port = 4711};
    netsnmp_pdu *pdu = snmp_pdu_create(SNMP_MSG_SET);
    pdu->version = SNMP_VERSION_2c;
    pdu->reqid = 42;
    pdu->community = (u_char *)strdup("writer");
    pdu->community_len = 6;
    pdu->transport_data = malloc(sizeof(peer));
    memcpy(pdu->transport_data, &peer, sizeof(peer));
    pdu->transport_data_length = sizeof(peer);
    snmp_pdu_add_variable(pdu, name, NAME_LENGTH, ASN_INTEGER, &number, sizeof(number));
    snmp_pdu_add_variable(pdu, name, NAME_LENGTH, ASN_OCTET_STR, "text", 4);
    snmp_pdu_add_variable(pdu, name, NAME_LENGTH, ASN_OBJECT_ID, name, sizeof(name));
    snmp_pdu_add_variable(pdu, name, NAME_LENGTH, ASN_COUNTER64, &wide, sizeof(wide));
    snmp_pdu_add_variable(pdu, name, NAME_LENGTH, ASN_NULL, NULL, 0);
    return pdu;
}

static void test_a_request_arrives(void **state)
{
    struct octets octets = {0};
    netsnmp_pdu *sent = make_request();
    pdu_put_request(&octets, sent);
    netsnmp_pdu *got = pdu_get_request(&octets);
    assert_non_null(got);
    assert_int_equal(got->command, SNMP_MSG_SET);
    assert_int_equal(got->reqid, 42);
    assert_memory_equal(got->community, "writer", 7);
    assert_memory_equal(got->transport_data, sent->transport_data, sizeof(struct sockaddr_in));
    const netsnmp_variable_list *at = got->variables;
    for (const netsnmp_variable_list *of = sent->variables; of; of = of->next_variable) {
        assert_non_null(at);
        assert_int_equal(at->type, of->type);
        assert_int_equal(snmp_oid_compare(at->name, at->name_length, name, NAME_LENGTH), 0);
        assert_int_equal(at->val_len, of->val_len);
        if (of->val_len)
            assert_memory_equal(at->val.string, of->val.string, of->val_len);
        at = at->next_variable;
    }
    assert_null(at);
    snmp_free_pdu(sent);
    snmp_free_pdu(got);
    octets_free(&octets);
}

/* The random numbers have a fixed seed: a message that fails does so in each run. */
static void test_what_is_spoilt_does_no_harm(void **state)
{
    struct octets octets = {0};
    netsnmp_pdu *sent = make_request();
    unsigned refused = 0;
    srandom(7);
    pdu_put_request(&octets, sent);
    struct octets whole = {.data = malloc(octets.length), .length = octets.length};
    memcpy(whole.data, octets.data, octets.length);
    for (int i = 0; i < 20000; i++) {
        octets_clear(&octets);
        octets.length = i % 3 ? whole.length : (size_t)random() % whole.length;
        memcpy(octets.data, whole.data, octets.length);
        for (int j = 0; j < 3 && octets.length; j++)
            octets.data[(size_t)random() % octets.length] = (unsigned char)random();
        netsnmp_pdu *got = pdu_get_request(&octets);
        refused += !got;
        snmp_free_pdu(got);
        octets.at = 0;
        octets.bad = false;
        snmp_settings_free(messages_get_managers(&octets));
    }
    assert_in_range(refused, 1000, 19999);
    snmp_free_pdu(sent);
    free(whole.data);
    octets_free(&octets);
}

static void test_users_and_targets_arrive(void **state)
{
    struct octets octets = {0};
    struct snmp_user user = {.name = (char *)"ann", .hash = (char *)"sha256", .auth = {2, {1, 2}}};
    struct snmp_destination target = {.name = (char *)"nms",
                                      .address = (char *)"192.0.2.9",
                                      .port = 162,
                                      .community = (char *)"public",
                                      .inform = true,
                                      .retries = 3};
    const struct snmp_settings settings = {
        .user_count = 1, .users = &user, .destination_count = 1, .destinations = &target};
    messages_put_managers(&octets, &settings);
    struct snmp_settings *got = messages_get_managers(&octets);
    assert_non_null(got);
    assert_string_equal(got->users[0].name, "ann");
    assert_int_equal(got->users[0].auth.length, 2);
    assert_memory_equal(got->users[0].auth.octets, user.auth.octets, 2);
    assert_string_equal(got->destinations[0].address, "192.0.2.9");
    assert_string_equal(got->destinations[0].community, "public");
    assert_null(got->destinations[0].user);
    assert_true(got->destinations[0].inform);
    snmp_settings_free(got);
    octets_free(&octets);
}

static void test_a_long_message_arrives(void **state)
{
    static struct ipc_message sent_by, received_by;
    const struct octets_head head = {.kind = SNMP_RESPONSE, .number = 5, .file = -1};
    struct octets_head got = {0};
    struct octets sent = {0}, received = {0};
    int ends[2], parts = 0, more;
    static char text[100000];
    memset(text, 'a', sizeof(text) - 1);
    octets_put_text(&sent, text);
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
    assert_true(octets_send(ends[0], &head, &sent, &sent_by));
    do {
        more = octets_receive(ends[1], &got, &received, &received_by);
        parts++;
    } while (more == 2);
    assert_int_equal(more, 1);
    assert_int_equal(parts, 2);
    assert_int_equal(got.kind, SNMP_RESPONSE);
    assert_int_equal(got.number, 5);
    char *arrived = octets_get_text(&received);
    assert_string_equal(arrived, text);
    free(arrived);
    octets_free(&sent);
    octets_free(&received);
    close(ends[0]);
    close(ends[1]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_request_arrives),
        cmocka_unit_test(test_what_is_spoilt_does_no_harm),
        cmocka_unit_test(test_users_and_targets_arrive),
        cmocka_unit_test(test_a_long_message_arrives),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
