/*
 * Changes the group's corosync key after a member has been removed.
 *
 * When all members are present and the removed ones have left the corosync ring, the member with
 * the lowest id proposes a new key. Each member stores it as its spare key, and confirms this. When
 * all have confirmed, each swaps its two keys and restarts corosync. The messages are:
 *
 *     {"offer": KEY}
 *     {"stored": the beginning of that key}
 *
 * A member that crashes in between does not know whether the others have swapped. So both keys are
 * kept until all members have met again, and a member that finds nobody tries the other key.
 */
#include <string.h>
#include <sys/random.h>

#include "agent/group/internal.h"
#include "base/milliseconds.h"

/*
 * During a key change, a member that finds no other member switches between the old and the new
 * corosync key. It does so after a random delay of between one and two times this value.
 */
#define ALONE_MS 10000

/*
 * A new key is proposed again after this time, in case a member could not store the first proposal.
 */
#define OFFER_MS 10000

/* A member's confirmation identifies the proposed key by this many leading characters. */
#define TAG_LENGTH 8

/*
 * Whether the corosync key can be changed now: the ring has all members and no other node, and
 * corosync is not about to restart.
 */
static bool may_change(const struct group *group)
{
    return group->up && !group_is_leaving(group) && group->in_ring_count == group->peer_count &&
           group_present_count(group) == group->peer_count &&
           !uv_is_active((const uv_handle_t *)&group->restart);
}

static bool is_due(const struct membership *membership)
{
    return membership->key.removals < membership->roster.removals;
}

static void forget_answers(struct group *group)
{
    for (size_t i = 0; i < group->peer_count; i++)
        group->peers[i].has_offer = false;
}

static void offer_key(struct group *group)
{
    const struct membership *membership = &group->membership;
    struct group_key offer;
    group->offered_ms = milliseconds_now();
    if (is_due(membership) && group->peers[0].id == membership->self &&
        group_key_make(&offer, membership->roster.removals))
        group_send_json(group, RING_MEMBERS, json_pack("{so}", "offer", group_key_to_json(&offer)));
}

void group_key_review(struct group *group)
{
    struct membership next = group->membership;
    forget_answers(group);
    if (!may_change(group))
        return;
    if (!is_due(&next) && *next.spare.text) {
        next.spare = (struct group_key){0};
        group_keep(group, &next);
        log_notice(AREA_GROUP, "all members use the new key");
    }
    offer_key(group);
}

static void swap_keys(struct group *group)
{
    struct membership next = group->membership;
    next.key = group->membership.spare;
    next.spare = group->membership.key;
    group_keep(group, &next);
    group_restart_ring(group);
}

static void take_offer(struct group *group, const struct group_key *offer)
{
    struct membership next = group->membership;
    CLEANUP(error_clear) struct error err = {0};
    next.spare = *offer;
    forget_answers(group);
    if (group_store(group, &next, &err) == DONE)
        group_send_json(group, RING_MEMBERS, json_pack("{ss#}", "stored", offer->text, TAG_LENGTH));
    else
        log_error(AREA_GROUP, "the group keeps its old key for now: %s", error_message(&err));
}

static void take_answer(struct group *group, uint32_t sender)
{
    group_peer(group, sender)->has_offer = true;
    for (size_t i = 0; i < group->peer_count; i++)
        if (!group->peers[i].has_offer)
            return;
    log_notice(AREA_GROUP, "the ring restarts with a new key, as a member was removed");
    swap_keys(group);
}

void group_key_message(struct group *group, uint32_t sender, json_t *message)
{
    const char *tag = json_string_value(json_object_get(message, "stored"));
    const char *spare = group->membership.spare.text;
    struct group_key offer;
    if (!may_change(group))
        return;
    if (group_key_from_json(json_object_get(message, "offer"), &offer) && *offer.text)
        take_offer(group, &offer);
    else if (tag && *spare && !strncmp(tag, spare, TAG_LENGTH))
        take_answer(group, sender);
}

void group_key_tick(struct group *group)
{
    uint16_t random = 0;
    /*
     * Propose a new key again. Do not discard the confirmations of the previous proposal here.
     * Every member does that when the new proposal arrives, and thus at the same point in
     * corosync's message order.
     */
    if (may_change(group) && milliseconds_now() - group->offered_ms >= OFFER_MS)
        offer_key(group);
    if (!*group->membership.spare.text || !group->up || group->in_ring_count > 1 ||
        group_is_leaving(group)) {
        group->other_key_ms = 0;
    } else if (!group->other_key_ms) {
        /*
         * Randomise the delay: two members that always swapped keys at the same time would never
         * meet.
         */
        if (getrandom(&random, sizeof(random), 0) < 0)
            random = (uint16_t)group->membership.self;
        group->other_key_ms = milliseconds_now() + ALONE_MS + random % ALONE_MS;
    } else if (milliseconds_now() >= group->other_key_ms) {
        log_info(AREA_GROUP, "no member answers during a change of the key: trying the other key");
        group->other_key_ms = 0;
        swap_keys(group);
    }
}
