/*
 * The pure parts of a device group: pieces, rosters, tokens, stability, clocks and the order book.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <stdlib.h>
#include <string.h>

#include "agent/group/internal.h"
#include "agent/group/pieces.h"
#include "agent/group/token.h"
#include "agent/steering/order_book.h"

#include <cmocka.h>

/* Pieces. */

#define LARGE 100000

struct node {
    struct pieces *pieces;
    char heard[8]; /* the first octet of each message */
};

static char large[LARGE];

static void on_whole(void *arg, uint32_t sender, enum ring_channel channel, const void *data,
                     size_t size)
{
    struct node *node = arg;
    if (size > 1) {
        assert_int_equal(size, LARGE);
        assert_memory_equal(data, large, LARGE);
    }
    node->heard[strlen(node->heard)] = *(const char *)data;
}

static void queue(struct node *node, enum ring_channel channel, const char *data, size_t size)
{
    assert_true(pieces_queue(node->pieces, channel, memcpy(malloc(size), data, size), size));
}

/* The ring takes a packet of the first node to so many nodes. @return Whether there was one. */
static bool carry(struct node *nodes, size_t count)
{
    char copy[PIECES_PAYLOAD + 64];
    size_t size;
    const void *packet = pieces_next(nodes->pieces, &size);
    if (!packet)
        return false;
    memcpy(copy, packet, size);
    pieces_sent(nodes->pieces);
    for (size_t i = 0; i < count; i++)
        assert_true(pieces_receive(nodes[i].pieces, 1, copy, size));
    return true;
}

static void a_node_that_comes_at_any_piece_gets_the_large_message(void **state)
{
    uint32_t random = 1;
    for (size_t i = 0; i < LARGE; i++)
        large[i] = (char)((random = random * 1103515245 + 12345) >> 24);
    large[0] = 'L';
    for (size_t before = 2; before <= LARGE / PIECES_PAYLOAD + 1; before++) {
        struct node nodes[3] = {0};
        for (uint32_t i = 0; i < 3; i++)
            nodes[i].pieces = pieces_new(i + 1, on_whole, &nodes[i]);
        queue(nodes, RING_REPLICA, large, LARGE);
        queue(nodes, RING_REPLICA, "b", 1);
        assert_true(carry(nodes, 2));
        queue(nodes, RING_ORDERS, "o", 1);
        for (size_t i = 1; i < before; i++)
            assert_true(carry(nodes, 2));
        for (size_t i = 0; i < 3; i++)
            pieces_forget(nodes[i].pieces, 0);
        while (carry(nodes, 3))
            continue;
        assert_string_equal(nodes[0].heard, "oLb");
        assert_string_equal(nodes[1].heard, "oLb");
        assert_string_equal(nodes[2].heard, "Lb");
        for (size_t i = 0; i < 3; i++)
            pieces_free(nodes[i].pieces);
    }
}

/* Rosters. */

static void add(struct roster *roster, uint32_t id, char name)
{
    struct roster_member member = {.id = id, .name = {name}};
    snprintf(member.addresses[0], GROUP_ADDRESS_SIZE, "192.0.2.%u", (unsigned)id);
    roster_add(roster, &member);
}

static void rosters_merge_alike_and_a_removal_wins(void **state)
{
    static struct roster one = {.link_mask = 1}, other, before;
    for (uint32_t id = 1; id <= 7; id++)
        add(&one, id, (char)('a' + id));
    other = one;
    roster_remove(&one, 3);
    add(&one, 20, 'x');
    add(&one, 21, 'y');
    add(&other, 10, 'x');
    before = one;
    assert_true(roster_merge(&one, &other));
    assert_true(roster_merge(&other, &before));
    assert_false(roster_merge(&one, &other));
    assert_false(roster_merge(&other, &one));
    assert_int_equal(one.count, 8);
    assert_null(roster_find(&other, 3));
    assert_int_equal(roster_find_name(&one, "x")->id, 10);
}

static void a_group_of_eight_takes_no_ninth_member(void **state)
{
    static struct group group = {.peer_count = GROUP_MEMBERS_MAX};
    struct error err = {0};
    assert_int_equal(group_check_room(&group, &err), REFUSED);
    assert_non_null(strstr(err.message, "has 8 members"));
    error_clear(&err);
}

/* Tokens. */

static void any_mistyped_character_of_a_token_is_noticed(void **state)
{
    const struct group_token given[] = {{"192.0.2.1", 830, 'd', {1, 2}, {3, 4}},
                                        {"2001:db8::1", 65535, 's', {255}, {255}}};
    for (size_t i = 0; i < 2; i++) {
        struct group_token read;
        char text[GROUP_TOKEN_SIZE];
        group_token_write(&given[i], text);
        assert_int_equal(group_token_read(text, &read), TOKEN_GOOD);
        assert_string_equal(read.address, given[i].address);
        assert_int_equal(read.port, given[i].port);
        assert_memory_equal(read.secret, given[i].secret, sizeof(read.secret));
        for (char *at = text; *at; at++) {
            const char right = *at;
            *at = right == 'b' ? 'c' : 'b';
            assert_int_not_equal(group_token_read(text, &read), TOKEN_GOOD);
            *at = right;
        }
    }
}

/* Stability and clocks. */

/* Start corosync, and have the ring break each second. @return At which break the node rests. */
static int breaks_until_rest(struct group_stability *stability, size_t members, bool reaches,
                             int64_t *now)
{
    stability->size = 0;
    for (int breaks = 0; breaks < 10; breaks++)
        if (group_note_ring(stability, 1, members, reaches, *now += 1000))
            return breaks;
    return 0;
}

static void a_member_that_is_left_out_rests_longer_each_time(void **state)
{
    static const int64_t rests[] = {30000, 60000, 120000, 240000, 300000, 300000};
    struct group_stability stability = {0};
    int64_t now = 100000;
    for (size_t i = 0; i < sizeof(rests) / sizeof(*rests); i++) {
        assert_in_range(breaks_until_rest(&stability, 3, true, &now), 1, 3);
        assert_int_equal(stability.rest_end - now, rests[i]);
        now = stability.rest_end;
        assert_true(group_is_unstable(&stability, now));
    }
    group_note_ring(&stability, 3, 3, false, now);
    assert_false(group_is_unstable(&stability, now));
}

static void half_of_a_group_and_a_member_without_links_never_rest(void **state)
{
    struct group_stability half = {0}, alone = {0}, booting = {0};
    int64_t now = 100000;
    assert_int_equal(breaks_until_rest(&alone, 3, false, &now), 0);
    for (int breaks = 0; breaks < 10; breaks++)
        assert_false(group_note_ring(&half, 2, 4, true, now += 1000));
    assert_true(group_is_unstable(&half, now));
    assert_false(group_is_unstable(&half, now + 60000));
    for (size_t size = 1; size <= 8; size++)
        assert_false(group_note_ring(&booting, size, 8, true, now));
    assert_false(group_is_unstable(&booting, now));
}

static void the_last_of_three_never_rests_when_the_others_go(void **state)
{
    struct group_stability stability = {0};
    int64_t now = 100000;
    for (int turn = 0; turn < 5; turn++)
        for (size_t size = 3; size; size--)
            assert_false(group_note_ring(&stability, size, 3, true, now += 1000));
}

static void one_of_a_pair_rests_only_if_merges_fail_again_and_again(void **state)
{
    struct group_stability restored = {0}, flapping = {0};
    int64_t now = 100000;
    assert_int_equal(breaks_until_rest(&restored, 2, true, &now), 5);
    for (int turn = 0; turn < 30; turn++)
        assert_false(group_note_ring(&flapping, turn % 3 ? 1 : 2, 2, true, now += 1000));
}

static void late_summaries_are_no_clock_that_is_off(void **state)
{
    struct group_peer peer = {0};
    for (int64_t late = 20; late >= 0; late -= 5)
        group_note_clock(&peer, -late * GROUP_SECOND, 1000);
    assert_int_equal(peer.clock_offset, 0);
    group_note_clock(&peer, 3 * GROUP_SECOND, 6000);
    group_note_clock(&peer, 3 * GROUP_SECOND, 61000);
    assert_int_equal(peer.clock_offset, 0);
    group_note_clock(&peer, 3 * GROUP_SECOND, 66000);
    assert_int_equal(peer.clock_offset, 3 * GROUP_SECOND);
}

/* The order book. */

static void give(struct order_book *book, uint32_t member, unsigned kind, int64_t since)
{
    const struct order order = {.kind = kind, .since = since};
    assert_non_null(order_book_give(book, ORDER_ON_REAL, "web", member, &order));
}

static void tell(const struct order_book *from, struct order_book *to)
{
    json_t *slots = json_array();
    assert_true(order_book_to_json(from, slots) && order_book_merge(to, slots));
    json_decref(slots);
}

static unsigned kind_in(const struct order_book *book)
{
    const struct order_slot *winner =
        order_page_winner(order_book_find(book, ORDER_ON_REAL, "web"));
    return winner ? winner->order.kind : ORDER_NONE;
}

static void a_word_ends_what_its_giver_knew_whatever_the_clocks_say(void **state)
{
    struct order_book one = {0}, other = {0}, stale = {0};
    give(&one, 1, 2, 1000);
    tell(&one, &other);
    tell(&one, &stale);
    give(&other, 2, 1, 10);
    tell(&other, &one);
    assert_int_equal(kind_in(&one), 1);
    give(&other, 2, ORDER_NONE, 5);
    tell(&other, &one);
    tell(&stale, &one);
    assert_int_equal(kind_in(&one), ORDER_NONE);
    order_book_prune(&stale, 5000);
    assert_int_equal(kind_in(&stale), 2);
    order_book_prune(&one, 5000);
    assert_null(order_book_find(&one, ORDER_ON_REAL, "web"));
    order_book_clear(&one);
    order_book_clear(&other);
    order_book_clear(&stale);
}

static void a_snapshot_brings_no_ended_order_back(void **state)
{
    const int64_t year = 365 * INT64_C(86400000000000);
    struct order_book book = {0}, snapshot = {0};
    char target[16];
    give(&book, 1, 2, 5 * year);
    tell(&book, &snapshot);
    give(&book, 1, ORDER_NONE, 5 * year + 1);
    for (int i = 0; i < 3000; i++) {
        snprintf(target, sizeof(target), "older%d", i);
        order_book_give(&book, ORDER_ON_REAL, target, 1, &(struct order){.since = year});
    }
    order_book_trim(&book, 6 * year);
    assert_int_equal(book.pages[ORDER_ON_REAL].count, 1);
    tell(&snapshot, &book);
    tell(&book, &snapshot);
    assert_int_equal(kind_in(&book), ORDER_NONE);
    assert_int_equal(kind_in(&snapshot), ORDER_NONE);
    order_book_clear(&book);
    order_book_clear(&snapshot);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_snapshot_brings_no_ended_order_back),
        cmocka_unit_test(a_node_that_comes_at_any_piece_gets_the_large_message),
        cmocka_unit_test(rosters_merge_alike_and_a_removal_wins),
        cmocka_unit_test(a_group_of_eight_takes_no_ninth_member),
        cmocka_unit_test(any_mistyped_character_of_a_token_is_noticed),
        cmocka_unit_test(a_member_that_is_left_out_rests_longer_each_time),
        cmocka_unit_test(half_of_a_group_and_a_member_without_links_never_rest),
        cmocka_unit_test(the_last_of_three_never_rests_when_the_others_go),
        cmocka_unit_test(one_of_a_pair_rests_only_if_merges_fail_again_and_again),
        cmocka_unit_test(late_summaries_are_no_clock_that_is_off),
        cmocka_unit_test(a_word_ends_what_its_giver_knew_whatever_the_clocks_say),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
