/*
 * What the agent and noria-snmp say to each other: it arrives as it was, also in several messages,
 * and whatever else comes is refused without harm.
 */
#include "agent/snmp/messages.h"
#include "agent/snmp/wire/pdu.h"
#include "agent/snmp/wire/response.h"
#include "agent/snmp/wire/step.h"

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

/* A response without variables. */
static netsnmp_pdu *make_response(long id)
{
    netsnmp_pdu *pdu = make_request();
    snmp_free_varbind(pdu->variables);
    pdu->variables = NULL;
    pdu->command = SNMP_MSG_RESPONSE;
    pdu->reqid = id;
    pdu->errstat = pdu->errindex = 0;
    return pdu;
}

/* Frees the PDU. @return Whether it was written; if so, Net-SNMP has written the same. */
static bool is_written(netsnmp_pdu *pdu)
{
    static struct response response;
    struct octets variables = {0};
    netsnmp_session session = {.version = SNMP_VERSION_2c};
    size_t size = 1024, length = 0;
    u_char *packet = malloc(size);
    pdu_put_variables(&variables, pdu->variables);
    const bool written = response_write(&response, pdu, variables);
    if (written) {
        netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_REVERSE_ENCODE, 1);
        assert_int_equal(snmp_build(&packet, &size, &length, &session, pdu), 0);
        assert_int_equal(response.length, length);
        assert_memory_equal(response.octets, packet + size - length, length);
    }
    free(packet);
    octets_free(&variables);
    snmp_free_pdu(pdu);
    return written;
}

/* Each number beside a power of two, where the length of its encoding changes. */
static void test_a_response_has_numbers_as_net_snmp_writes_them(void **state)
{
    for (unsigned i = 0; i < 65 * 2; i++) {
        const uint64_t number = (i / 2 < 64 ? UINT64_C(1) << i / 2 : 0) - i % 2;
        const struct counter64 wide = {.high = number >> 32, .low = number & UINT32_MAX};
        const long plus = (int32_t)number, minus = ~plus, narrow = (long)wide.low;
        const oid own[] = {1, 3, wide.low, 0, wide.high};
        netsnmp_pdu *pdu = make_response(i % 3 ? plus : minus);
        snmp_pdu_add_variable(pdu, own, 5, ASN_INTEGER, &plus, sizeof(plus));
        snmp_pdu_add_variable(pdu, own, 4, ASN_INTEGER, &minus, sizeof(minus));
        snmp_pdu_add_variable(pdu, own, 3, ASN_GAUGE, &narrow, sizeof(narrow));
        snmp_pdu_add_variable(pdu, own, 3, ASN_COUNTER, &narrow, sizeof(narrow));
        snmp_pdu_add_variable(pdu, own, 3, ASN_TIMETICKS, &narrow, sizeof(narrow));
        snmp_pdu_add_variable(pdu, own, 2, ASN_COUNTER64, &wide, sizeof(wide));
        snmp_pdu_add_variable(pdu, own, 5, ASN_IPADDRESS, &number, 4);
        assert_true(is_written(pdu));
    }
}

/* Up to the longest name, and up to a text for which there is no room. */
static void test_a_response_has_lengths_as_net_snmp_writes_them(void **state)
{
    static const char text[RESPONSE_MAX] = "text";
    oid own[MAX_OID_LEN] = {1, 3};
    for (size_t i = 2; i < MAX_OID_LEN; i++)
        own[i] = UINT32_MAX;
    for (size_t length = 0; length < RESPONSE_MAX; length += length < 300 ? 1 : 41) {
        netsnmp_pdu *pdu = make_response(1);
        const size_t count = length < 300 ? 2 : MAX_OID_LEN;
        snmp_pdu_add_variable(pdu, own, count, ASN_OCTET_STR, text, length);
        assert_true(is_written(pdu) || length > RESPONSE_MAX - 1000);
    }
}

static void test_other_responses_are_left_to_net_snmp(void **state)
{
    static const oid other[] = {2, 999};
    netsnmp_pdu *pdu = make_response(1);
    pdu->version = SNMP_VERSION_3;
    assert_false(is_written(pdu));
    pdu = make_response(1);
    pdu->msgMaxSize = 10;
    assert_false(is_written(pdu));
    pdu = make_response(1);
    snmp_pdu_add_variable(pdu, other, 2, ASN_OCTET_STR, "text", 4);
    assert_false(is_written(pdu));
    assert_false(is_written(make_request())); /* it has an OID as a value */
}

static void test_the_next_request_of_a_walk_differs_only_in_id_and_name(void **state)
{
    static const oid wanted[] = {1, 3, 6, 1, 4, 1, 9586, 100, 5};
    unsigned char next[] =
        "\x30\x2a\x02\x01\x01\x04\x06\x70\x75\x62\x6c\x69\x63\xa5\x1d\x02\x04\x12\x34\x56\x78\x02"
        "\x01\x00\x02\x01\x0a\x30\x0f\x30\x0d\x06\x09\x2b\x06\x01\x04\x01\xca\x72\x64\x05\x05\x00";
    const size_t length = sizeof(next) - 1;
    const size_t version = 4, community = 7, command = 13, repetitions = 26, value = length - 2;
    netsnmp_pdu *pdu = snmp_pdu_create(SNMP_MSG_GETBULK);
    pdu->version = SNMP_VERSION_2c;
    pdu->community = (u_char *)strdup("public");
    pdu->community_len = 6;
    pdu->errstat = 0;
    pdu->errindex = 10;
    snmp_add_null_var(pdu, name, NAME_LENGTH);
    assert_true(step_can_follow(pdu));
    const size_t fixed[] = {version, community, command, repetitions, value};
    for (size_t i = 0; i < sizeof(fixed) / sizeof(*fixed); i++) {
        next[fixed[i]] ^= 1;
        assert_false(step_read(pdu, next, length));
        next[fixed[i]] ^= 1;
    }
    for (size_t other = 0; other <= length + 1; other++)
        assert_true(other == length || !step_read(pdu, next, other));
    assert_int_equal(pdu->variables->name_length, NAME_LENGTH);
    assert_true(step_read(pdu, next, length));
    assert_int_equal(pdu->reqid, 0x12345678);
    assert_int_equal(snmp_oid_compare(pdu->variables->name, pdu->variables->name_length, wanted, 9),
                     0);
    snmp_free_pdu(pdu);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_request_arrives),
        cmocka_unit_test(test_what_is_spoilt_does_no_harm),
        cmocka_unit_test(test_users_and_targets_arrive),
        cmocka_unit_test(test_a_long_message_arrives),
        cmocka_unit_test(test_a_response_has_numbers_as_net_snmp_writes_them),
        cmocka_unit_test(test_a_response_has_lengths_as_net_snmp_writes_them),
        cmocka_unit_test(test_other_responses_are_left_to_net_snmp),
        cmocka_unit_test(test_the_next_request_of_a_walk_differs_only_in_id_and_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
