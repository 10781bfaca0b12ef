/*
 * Gathers the state of the group for group_judge(), and publishes the conditions that this function
 * finds.
 */
#include <net/if.h>
#include <stdlib.h>
#include <sys/utsname.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/group/judge.h"
#include "agent/node/addresses.h"
#include "base/milliseconds.h"

#define CLOCK_LIMIT (2 * GROUP_SECOND)

/*
 * A member's clock offset must last this long before it is reported. The late status messages of an
 * overloaded machine also look like a wrong clock.
 */
#define CLOCK_MS 60000

/*
 * The maximum number of bound addresses in a status message, to keep the message small. All members
 * walk the same configuration in the same order, so their truncated lists are still comparable.
 */
#define ADDRESSES_TOLD 500

void group_note_clock(struct group_peer *peer, int64_t offset, int64_t now_ms)
{
    const bool off = llabs(offset) > CLOCK_LIMIT;
    if (!off || !peer->clock_off_ms)
        peer->clock_off_ms = off ? now_ms : 0;
    if (!off || now_ms - peer->clock_off_ms < CLOCK_MS)
        peer->clock_offset = 0;
    /* ignore jitter, so that it does not change the alarm */
    else if (llabs(offset - peer->clock_offset) > CLOCK_LIMIT)
        peer->clock_offset = offset;
}

/* The addresses of virtual servers that this node has bound (bind-address). */

/* Add an entry's address if it is on an interface that answers ARP or neighbour discovery. */
static void add_if_answering(json_t *bound, const struct node_addresses *own,
                             const struct lyd_node *node)
{
    const char *text = leaf_value(node, "address");
    struct ip_address address;
    if (json_object_size(bound) >= ADDRESSES_TOLD || !ip_parse(text, &address))
        return;
    EACH_WITH_ADDRESS(&own->index, address, at) {
        const struct ifaddrs *link = at->thing;
        if ((link->ifa_flags & (IFF_RUNNING | IFF_LOOPBACK | IFF_NOARP)) == IFF_RUNNING)
            json_object_set_new(bound, text, json_true());
    }
}

json_t *group_bound_addresses(const struct schema *schema, const struct snapshot *running)
{
    CLEANUP(node_addresses_clear) struct node_addresses own = {0};
    json_t *bound = json_object();
    EACH_ENTRY(schema, running, GROUP_SERVERS, server) {
        if (!child_node(server->node, "bind-address"))
            continue;
        if (json_object_size(bound) >= ADDRESSES_TOLD || !node_addresses_read(&own))
            break;
        add_if_answering(bound, &own, server->node);
        CHILDREN(server->node, "member", member)
            add_if_answering(bound, &own, member);
    }
    return bound;
}

/* Publishing. */

void group_observe(struct group *group)
{
    const int64_t now = milliseconds_now();
    if (group->stopping || group->agent->ending)
        return;
    struct judgement judgement = {.table = &group_conditions};
    struct utsname node;
    struct group_observation seen = {
        .schema = group->agent->schema,
        .running = group->agent->running,
        .membership = &group->membership,
        .up = group->up,
        .fault = group->fault,
        .has_met = group->has_met,
        .away_seconds = group->away_seconds,
        .unstable = group_is_unstable(&group->stability, now) ? &group->stability : NULL,
        .too_few = group_has_too_few(group),
        .has_twin = group_has_twin(group),
        .token_ms = group_token_ms(group),
        .host_name = uname(&node) ? NULL : node.nodename,
        .lost_address =
            group_present_count(group) < group->peer_count ? group_lost_address(group) : NULL,
        .count = group->peer_count};
    for (size_t i = 0; i < seen.count; i++) {
        const struct group_peer *peer = &group->peers[i];
        seen.members[i] = (struct group_seen_member){
            .peer = peer,
            .summary =
                peer->id == group->membership.self ? group->summaries.own : group_summary_of(peer),
            .away_seconds = peer->present ? 0 : (unsigned)((now - peer->since_ms) / 1000)};
    }
    group_judge(&seen, &judgement);
    conditions_publish(group->agent, GROUP_PATH, &judgement);
}
