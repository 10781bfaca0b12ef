/*
 * The pure functions of base/ for addresses, arrays, numbers and strings.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include "base/array.h"
#include "base/ip_address.h"
#include "base/number.h"
#include "base/string_match.h"

#include <cmocka.h>

static struct ip_address address_of(const char *text)
{
    struct ip_address address;
    assert_true(ip_parse(text, &address));
    return address;
}

static void an_address_has_no_zone_length_or_port(void **state)
{
    static const char *const wrong[] = {NULL,         "",           "192.0.2",     "192.0.2.1/24",
                                        "fe80::1%lo", "192.0.02.1", "192.0.2.1:80"};
    char text[INET6_ADDRSTRLEN];
    for (size_t i = 0; i < COUNT(wrong); i++)
        assert_int_equal(ip_family(wrong[i]), AF_UNSPEC);
    assert_string_equal(ip_text(address_of("2001:DB8:0::01"), text), "2001:db8::1");
    assert_string_equal(ip_text(ip_of_socket(NULL), text), "");
}

static void a_prefix_covers_its_own_family_up_to_its_last_address(void **state)
{
    char text[INET6_ADDRSTRLEN];
    const struct ip_address prefix = ip_prefix(address_of("192.0.2.77"), 27);
    assert_string_equal(ip_text(prefix, text), "192.0.2.64");
    assert_true(ip_covers(prefix, address_of("192.0.2.95")));
    assert_false(ip_covers(prefix, address_of("192.0.2.96")));
    assert_true(ip_covers(ip_prefix(prefix, 0), address_of("198.51.100.1")));
    assert_false(ip_covers(ip_prefix(prefix, 0), address_of("::")));
    assert_true(ip_covers(address_of("::1"), address_of("::1")));
    assert_false(ip_covers(address_of("::1"), address_of("::")));
}

static void a_socket_address_holds_its_address_and_port(void **state)
{
    static const char *const texts[] = {"192.0.2.1", "2001:db8::1"};
    union socket_address address;
    for (size_t i = 0; i < COUNT(texts); i++) {
        assert_true(socket_address_parse(texts[i], 830, &address));
        assert_true(ip_equal(ip_of_socket(&address.any), address_of(texts[i])));
        assert_int_equal(socket_address_port(&address), 830);
        assert_int_equal(socket_address_size(&address),
                         i ? sizeof(address.v6) : sizeof(address.v4));
    }
}

static int compare_numbers(const void *key, const void *element)
{
    return *(const int *)key - *(const int *)element;
}

static void a_key_belongs_before_its_equals(void **state)
{
    AUTO_FREE int *numbers = NULL;
    size_t count = 0, room = 0;
    for (int i = 0; i < 100; i++)
        ARRAY_APPEND(numbers, count, room, i / 2);
    for (int key = 0; key <= 50; key++)
        assert_int_equal(array_lower_bound(&key, numbers, count, sizeof(key), compare_numbers),
                         2 * key);
}

static void a_number_is_digits_alone(void **state)
{
    static const char *const wrong[] = {NULL, "", "-1", "+1", " 1", "1 ", "0x1", "256"};
    uint64_t number = 7;
    for (size_t i = 0; i < COUNT(wrong); i++)
        assert_false(number_parse(wrong[i], 255, &number));
    assert_false(number_parse("18446744073709551616", UINT64_MAX, &number));
    assert_int_equal(number, 7);
    assert_true(number_parse("0255", 255, &number));
    assert_int_equal(number, 255);
}

static void strings_match_at_their_ends_and_in_lists(void **state)
{
    static const char *const words[] = {"one", "two", NULL};
    assert_string_equal(after_prefix("eth0", "eth"), "0");
    assert_false(starts_with("et", "eth"));
    assert_true(ends_with("a.conf", ".conf") && !ends_with("f", ".conf"));
    assert_true(same_string(NULL, NULL) && !same_string("", NULL));
    assert_int_equal(string_index("two", words, COUNT(words)), 1);
    assert_int_equal(string_index(NULL, words, COUNT(words)), -1);
    assert_true(string_is_listed("two", words) && !string_is_listed(NULL, words));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_address_has_no_zone_length_or_port),
        cmocka_unit_test(a_prefix_covers_its_own_family_up_to_its_last_address),
        cmocka_unit_test(a_socket_address_holds_its_address_and_port),
        cmocka_unit_test(a_key_belongs_before_its_equals),
        cmocka_unit_test(a_number_is_digits_alone),
        cmocka_unit_test(strings_match_at_their_ends_and_in_lists),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
