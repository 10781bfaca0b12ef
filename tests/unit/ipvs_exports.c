/*
 * Replies of routing daemons that the tests with the real bird and frr do not bring about.
 */
#include "tests/unit/given.h"

#include "backends/ipvs/routes/exports.h"

#include <cmocka.h> /* its macro fail() hides base/outcome.h's function */

static bool has(struct ipvs_exports *exports, const char *text)
{
    struct ip_address address;
    ipvs_prefixes_sort(&exports->prefixes);
    return ipvs_prefix_parse(text, &address) && ipvs_prefixes_have(&exports->prefixes, &address);
}

static void an_aggregate_counts_and_a_default_route_does_not(void **state)
{
    struct ipvs_exports exports = {0};
    char reply[] = "1007-Table master4:\n"
                   " 0.0.0.0/0        unicast [static1 05:43:29.464] * (200)\n"
                   " \tvia 192.0.2.254 on eth0\n"
                   " 203.0.113.0/25   blackhole [static1 05:43:29.464] * (200)\n"
                   " 2001:db8::80/128 blackhole [kernel2 05:43:29.464] * (10)\n"
                   "0000 \n";
    assert_true(ipvs_parse_bird_routes(reply, &exports));
    assert_true(has(&exports, "203.0.113.80") && has(&exports, "2001:db8::80"));
    assert_false(has(&exports, "203.0.113.128") || has(&exports, "192.0.2.254"));
    ipvs_prefixes_clear(&exports.prefixes);
}

static void only_a_protocol_with_a_neighbour_is_established(void **state)
{
    struct ipvs_exports exports = {0};
    char reply[] = "1002-kernel1 Kernel master4 up    05:43:29.442\n"
                   " ospf1       OSPF   master4 up    05:43:29.442  Alone\n"
                   " ospf2       OSPF   master4 up    05:43:29.442  Running\n"
                   " bgp1        BGP    ---     start 05:43:29.442  Active\n"
                   "1006-  BGP state:          Active\n"
                   "0000 \n";
    assert_true(ipvs_parse_bird_sessions(reply, &exports));
    assert_int_equal(exports.count, 3);
    for (size_t i = 0; i < exports.count; i++)
        assert_int_equal(exports.sessions[i].established, i == 1);
    assert_string_equal(exports.sessions[2].state, "Active");
}

static void only_an_operator_disables_a_session(void **state)
{
    struct ipvs_exports bird = {0}, frr = {0};
    char protocols[] = "1002-bgp1 BGP --- down  05:43:29.442\n"
                       "1006-  BGP state:          Down\n"
                       "     Last error:       \n"
                       "1002-bgp2 BGP --- down  05:43:29.442  Automatic shutdown: Route limit\n"
                       "1006-  BGP state:          Down\n"
                       "     Last error:       Automatic shutdown: Route limit exceeded\n"
                       "1002-bgp3 BGP --- start 05:43:29.442  Active\n"
                       "0000 \n";
    char summary[] = "{\"ipv6Unicast\": {\"peers\": {\"a\": {\"state\": \"Idle (Admin)\"},"
                     "\"b\": {\"state\": \"Idle (PfxCt)\"}, \"c\": {\"state\": \"Active\"}}}}";
    assert_true(ipvs_parse_bird_sessions(protocols, &bird));
    assert_true(ipvs_parse_frr_sessions(summary, &frr));
    assert_true(bird.count == 3 && frr.count == 3);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(bird.sessions[i].disabled, i == 0);
        assert_int_equal(frr.sessions[i].disabled, i == 0);
    }
}

static void an_error_is_not_an_empty_list(void **state)
{
    struct ipvs_exports exports = {0};
    assert_false(ipvs_parse_bird_routes((char[]){"9001 syntax error\n"}, &exports));
    assert_false(ipvs_parse_bird_status((char[]){"8007 Access denied\n"}, &exports));
    assert_false(ipvs_parse_bird_sessions((char[]){"8007 Access denied\n"}, &exports));
    assert_false(ipvs_parse_frr_sessions((char[]){"% Unknown command\n"}, &exports));
    assert_false(ipvs_parse_frr_routes((char[]){""}, &exports));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_aggregate_counts_and_a_default_route_does_not),
        cmocka_unit_test(only_a_protocol_with_a_neighbour_is_established),
        cmocka_unit_test(only_an_operator_disables_a_session),
        cmocka_unit_test(an_error_is_not_an_empty_list),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
