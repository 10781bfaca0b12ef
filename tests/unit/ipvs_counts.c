/*
 * What the kernel's counts of connections and replies say: silent and full real servers.
 */
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "backends/ipvs/director/silence.h"
#include "backends/ipvs/model/capacity.h"

/* One comparison of a table with one destination. @return Whether that is silent. */
static bool is_silent(struct ipvs_silence *silence, uint32_t method, uint64_t connections,
                      uint64_t replies)
{
    struct ipvs_destination destination = {.id = {.family = AF_INET},
                                           .method = method,
                                           .weight = 1,
                                           .statistics = {.connections = connections,
                                                          .in_packets = connections + replies,
                                                          .out_packets = replies}};
    struct ipvs_service service = {.id = {.family = AF_INET, .protocol = IPPROTO_TCP},
                                   .destinations = &destination,
                                   .count = 1};
    ipvs_silence_find(NULL, &(struct ipvs_table){.services = &service, .count = 1}, silence);
    return silence->nat.count + silence->direct.count;
}

static void replies_that_stop_are_missed(void **state)
{
    struct ipvs_silence silence = {0};
    assert_false(is_silent(&silence, IP_VS_CONN_F_MASQ, 100, 500));
    assert_false(is_silent(&silence, IP_VS_CONN_F_MASQ, 102, 500));
    assert_true(is_silent(&silence, IP_VS_CONN_F_MASQ, 103, 500));
    assert_false(is_silent(&silence, IP_VS_CONN_F_MASQ, 110, 501));
    assert_false(is_silent(&silence, IP_VS_CONN_F_MASQ, 2, 0)); /* the counters were reset */
    assert_true(is_silent(&silence, IP_VS_CONN_F_MASQ, 3, 0));
    ipvs_silence_clear(&silence);
}

static void a_change_of_the_method_begins_anew(void **state)
{
    struct ipvs_silence silence = {0};
    assert_false(is_silent(&silence, IP_VS_CONN_F_DROUTE, 5, 0));
    assert_false(is_silent(&silence, IP_VS_CONN_F_MASQ, 200, 0));
    assert_false(is_silent(&silence, IP_VS_CONN_F_MASQ, 200, 0));
    assert_true(is_silent(&silence, IP_VS_CONN_F_MASQ, 203, 0));
    ipvs_silence_clear(&silence);
}

static void clients_of_dr_have_to_send_a_second_packet(void **state)
{
    struct ipvs_silence silence = {0};
    assert_false(is_silent(&silence, IP_VS_CONN_F_DROUTE, 100, 300));
    assert_false(is_silent(&silence, IP_VS_CONN_F_DROUTE, 107, 300));
    assert_true(is_silent(&silence, IP_VS_CONN_F_DROUTE, 108, 300));
    assert_true(silence.direct.outage && silence.outages.count == 1);
    assert_false(is_silent(&silence, IP_VS_CONN_F_DROUTE, 200, 301));
    ipvs_silence_clear(&silence);
}

static void silence_rests_without_clients(void **state)
{
    struct ipvs_silence silence = {0};
    for (int i = 0; i < 8; i++)
        assert_int_equal(is_silent(&silence, IP_VS_CONN_F_MASQ, 3, 0), i < 5);
    assert_true(is_silent(&silence, IP_VS_CONN_F_MASQ, 4, 0));
    ipvs_silence_clear(&silence);
}

static void capacity_follows_both_thresholds(void **state)
{
    struct ipvs_destination both[] = {{.weight = 1, .upper_threshold = 8, .active = 8},
                                      {.weight = 1, .upper_threshold = 8, .inactive = 5}};
    struct ipvs_service service = {.scheduler = "wlc", .destinations = both, .count = 2};
    assert_int_equal(ipvs_capacity_of(&service), IPVS_CAPACITY_ROOM);
    strcpy(service.scheduler, "dh");
    assert_int_equal(ipvs_capacity_of(&service), IPVS_CAPACITY_SOME);
    both[1].active = 1;
    assert_int_equal(ipvs_capacity_of(&service), IPVS_CAPACITY_DOUBTFUL);
    both[1].lower_threshold = 7;
    assert_int_equal(ipvs_capacity_of(&service), IPVS_CAPACITY_SOME);
    both[1].weight = 0;
    assert_int_equal(ipvs_capacity_of(&service), IPVS_CAPACITY_FULL);
    both[0].weight = 0;
    assert_int_equal(ipvs_capacity_of(&service), IPVS_CAPACITY_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(replies_that_stop_are_missed),
        cmocka_unit_test(a_change_of_the_method_begins_anew),
        cmocka_unit_test(clients_of_dr_have_to_send_a_second_packet),
        cmocka_unit_test(silence_rests_without_clients),
        cmocka_unit_test(capacity_follows_both_thresholds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
