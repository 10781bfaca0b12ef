/*
 * What members of a device group say to each other. Byte 0 says who reads: 'p' the packets of the
 * ring (each behind an octet with its length), 'j' the answer to a join, 't' a token, 'o' orders,
 * 'r' a report of readiness, and '0' to '3' the listener of that channel.
 */
#include "agent/group/internal.h"
#include "agent/group/judge.h"
#include "agent/group/pieces.h"
#include "agent/group/token.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/report_format.h"
#include "agent/steering/order_book.h"
#include "tests/fuzz/fuzz.h"

static void on_whole(void *arg, uint32_t sender, enum ring_channel channel, const void *data,
                     size_t size)
{
    free(string_of(data, size));
}

static void read_packets(const uint8_t *data, size_t size)
{
    struct pieces *pieces = pieces_new(1, on_whole, NULL);
    for (size_t at = 0; at < size && data[at] < size - at; at += 1U + data[at])
        pieces_receive(pieces, 1 + at % 2, data + at + 1, data[at]);
    pieces_free(pieces);
}

static void read_membership(const uint8_t *data, size_t size)
{
    static struct membership first, second;
    if (!membership_parse((const char *)data, size, &first))
        return;
    char *text = membership_print(&first);
    if (!membership_parse(text, strlen(text), &second) ||
        roster_merge(&first.roster, &second.roster))
        abort();
    free(text);
    free(membership_corosync_conf(&first, "alpha", 0));
}

static void read_token(const uint8_t *data, size_t size)
{
    struct group_token token;
    char *text = string_of(data, size);
    group_token_read(text, &token);
    free(text);
}

static void read_orders(const uint8_t *data, size_t size)
{
    struct order_book book = {0}, again = {0};
    json_t *slots = json_loadb((const char *)data, size, 0, NULL), *printed = json_array();
    order_book_merge(&book, slots);
    order_book_prune(&book, 5);
    if (!order_book_to_json(&book, printed) || !order_book_merge(&again, printed))
        abort();
    order_book_clear(&book);
    order_book_clear(&again);
    json_decref(slots);
    json_decref(printed);
}

static void read_report(const uint8_t *data, size_t size)
{
    struct report *report = report_new(json_loadb((const char *)data, size, 0, NULL));
    const struct reports reports = {.members = {{"alpha", report}, {"bravo", report}}, .count = 2};
    struct judgement judgement = {.table = &readiness_conditions};
    reports_count_peers(&reports, SERVICE_INSTANCE, "web");
    readiness_judge(&reports, &judgement);
    judgement_free(&judgement);
    report_free(report);
}

/* The judge reads what the members have said. This node has no modules and no configuration. */
static void judge(const struct group *group)
{
    static const struct schema no_modules;
    static const struct snapshot empty;
    struct judgement judgement = {.table = &group_conditions};
    struct group_observation seen = {.schema = &no_modules,
                                     .running = &empty,
                                     .membership = &group->membership,
                                     .up = true,
                                     .fault = "",
                                     .count = group->peer_count};
    for (size_t i = 0; i < seen.count; i++)
        seen.members[i] = (struct group_seen_member){.peer = &group->peers[i],
                                                     .summary = group->peers[i].summary};
    group_judge(&seen, &judgement);
    judgement_free(&judgement);
}

/* A member without a ring and without a state folder hears from another one. */
static void hear(enum ring_channel channel, const uint8_t *data, size_t size)
{
    static const struct membership pair = {
        .self = 1,
        .port = 5415,
        .roster = {.link_mask = 1,
                   .count = 2,
                   .members = {{1, "alpha", {"192.0.2.1"}}, {2, "bravo", {"192.0.2.2"}}}}};
    static struct agent agent = {.options.state_dir = "/nonexistent"};
    static struct group group = {.agent = &agent, .stopping = true, .unstored = true};
    if (!group.summaries.own) {
        log_set_level(LOG_LEVEL_ERROR);
        uv_mutex_init(&group.lock);
        group_exchange_open(&group);
        group_summaries_open(&group);
        group_tunnels_open(&group);
    }
    group_put(&group, &(struct membership){0});
    group_put(&group, &pair);
    group_peer(&group, 2)->present = true;
    if (channel == RING_MEMBERS) /* probes have rosters, too */
        group_take_probe(&group, 2, 0, (const char *)data, size);
    if (group.listeners[channel].message && group_peer(&group, 2))
        group.listeners[channel].message(&group, 2, data, size);
    judge(&group);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (!size--)
        return 0;
    const uint8_t reader = *data++;
    if (reader == 'p')
        read_packets(data, size);
    else if (reader == 'j')
        read_membership(data, size);
    else if (reader == 't')
        read_token(data, size);
    else if (reader == 'r')
        read_report(data, size);
    else if (reader == 'o')
        read_orders(data, size);
    else if (reader >= '0' && reader <= '0' + RING_FORWARD)
        hear(reader - '0', data, size);
    return 0;
}
