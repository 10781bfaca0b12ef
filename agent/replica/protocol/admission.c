/*
 * Decides whether a client's request may start a commit round (one commit across the group), and
 * which members vote in that round.
 */
#include <stdio.h>
#include <string.h>

#include "agent/replica/protocol/internal.h"

/*
 * How long a commit waits, in milliseconds, before it is refused because of another member's lock.
 * The lock may already be released, with the message about that still on its way.
 */
#define UNLOCK_MS 200

/*
 * How long a commit waits for a member that has just arrived or is catching up. The wait restarts
 * whenever that member makes progress.
 */
#define CATCH_UP_MS 3000

/*
 * The longest time that a commit waits for members to catch up before it is refused or goes ahead
 * without them.
 */
#define WAIT_MS 15000

/*
 * A member that holds a lock answers a liveness probe every second. If no message has come from it
 * for this long, it may be hanging.
 */
#define ALIVE_MS 1500

bool admission_has_enough(const struct protocol *protocol, size_t voters)
{
    const struct protocol_request *request = &protocol->request;
    return request->alone || request->kind == ROUND_LOCK ||
           (request->needs_all ? voters : 2 * voters) > protocol->peer_count;
}

static bool is_passed_over(const struct protocol_request *request, uint32_t member)
{
    for (size_t i = 0; i < PROTOCOL_MEMBERS_MAX; i++)
        if (request->without[i] == member)
            return true;
    return false;
}

/*
 * Decide whether the request must wait or be refused because a peer has a datastore lock or an
 * unconfirmed commit. Either one blocks commits on all members.
 */
static enum admission judge_holder(const struct protocol *protocol, const struct peer *peer,
                                   uint64_t waited, struct error *err)
{
    const struct member_status *own = &protocol->self.status, *status = &peer->status;
    const enum error_tag tag = protocol->request.kind == ROUND_LOCK ? TAG_LOCK_DENIED : TAG_IN_USE;
    const bool ending = status->confirmed_commit.first.author &&
                        commit_id_same(status->confirmed_commit.first, own->ended_unconfirmed);
    const bool locked = status->local.locked && !own->local.locked;
    if (!locked && (!status->local.unconfirmed || own->local.unconfirmed))
        return ADMISSION_GO;
    const bool doubtful = protocol_now(protocol) - peer->heard > ALIVE_MS;
    if (waited < ((ending && !locked) || doubtful ? WAIT_MS : UNLOCK_MS))
        return ADMISSION_WAIT;
    const char *name = peer->member.name;
    if (locked)
        refuse(err, tag, NULL,
               "A session on %s has locked running: try again when it is done. 'noria --member %s "
               "show netconf-state/datastores' names it, and 'noria --member %s call kill-session "
               "session-id ID' ends it.",
               name, name, name);
    else
        refuse(err, tag, NULL,
               "A confirmed commit is pending on %s: confirm or cancel it there first.", name);
    return ADMISSION_REFUSE;
}

static enum admission refuse_minority(const struct protocol *protocol, const struct round *round,
                                      struct error *err)
{
    char absent[PROTOCOL_MEMBERS_MAX * 68] = "";
    for (size_t i = 0; i < protocol->peer_count; i++) {
        bool votes = false;
        for (size_t v = 0; v < round->count; v++)
            votes = votes || round->voters[v].id == protocol->peers[i].member.id;
        const size_t length = strlen(absent);
        if (!votes)
            snprintf(absent + length, sizeof(absent) - length, "%s%s", length ? ", " : "",
                     protocol->peers[i].member.name);
    }
    fail(err, TAG_RESOURCE_DENIED, NULL,
         "This commit needs %s of the group's %zu members, and %s cannot take part: 'noria group' "
         "says why. 'noria commit --alone' commits without them.",
         protocol->request.needs_all ? "all" : "half", protocol->peer_count + 1, absent);
    error_set_app_tag(err, "group-not-writable");
    return ADMISSION_REFUSE;
}

/* Decide whether this member's own state keeps it from committing. */
static enum admission judge_self(const struct protocol *protocol, bool any_size, uint64_t waited,
                                 struct error *err)
{
    const char *held = protocol->self.status.held, *fresh = protocol_fresh_source(protocol);
    const bool empty = !protocol->log->vector.count;
    if (protocol->broken)
        fail(err, TAG_RESOURCE_DENIED, NULL,
             "The agent lacks memory: run 'systemctl restart noriad'.");
    else if (empty && !held && waited < CATCH_UP_MS)
        return ADMISSION_WAIT;
    else if (empty && fresh)
        fail(err, TAG_RESOURCE_DENIED, NULL,
             "All members that are present have lost the group's configuration. 'noria group sync "
             "--from %s' starts anew with what that member has now.",
             fresh);
    else if (empty && !held)
        fail(err, TAG_RESOURCE_DENIED, NULL,
             "This member has lost the group's configuration, and gets it from the next member "
             "that it meets. If no member will return, run 'noria group leave'.");
    else if (empty)
        fail(err, TAG_RESOURCE_DENIED, NULL,
             "This member has lost the group's configuration, and cannot take it back: %s 'noria "
             "alarms' shows the ways out.",
             held);
    else if (held && !any_size)
        fail(err, TAG_RESOURCE_DENIED, NULL,
             "This member lacks commits of the group, and cannot catch up: %s Commit on another "
             "member, or here by 'noria commit --alone'.",
             held);
    else
        return ADMISSION_GO;
    return ADMISSION_REFUSE;
}

enum admission admission_judge(const struct protocol *protocol, struct round *round,
                               struct error *err)
{
    const struct protocol_request *request = &protocol->request;
    const struct vector *own = &protocol->log->vector;
    const uint64_t now = protocol_now(protocol), waited = now - protocol->requested_at;
    const bool any_size = request->alone || request->kind == ROUND_LOCK;
    /* While there is a lock or an unconfirmed commit, no member catches up. */
    const bool frozen =
        protocol->self.status.local.locked || protocol->self.status.local.unconfirmed;
    const char *ahead = NULL;
    bool coming = false, soon = false;
    const enum admission self = judge_self(protocol, any_size, waited, err);
    if (self != ADMISSION_GO)
        return self;
    round->voters[0] = (struct voter){.id = protocol->self.member.id};
    round->count = 1;
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct peer *peer = &protocol->peers[i];
        if (!peer->member.present || peer->silent || is_passed_over(request, peer->member.id))
            continue;
        const enum admission holder = judge_holder(protocol, peer, waited, err);
        if (holder != ADMISSION_GO)
            return holder;
        if (status_is_known(peer) && peer->token == protocol->self.token && !peer->status.held) {
            round->voters[round->count++] = (struct voter){.id = peer->member.id};
            continue;
        }
        const bool lacks_ours = !vector_covers(&peer->status.vector, own);
        const bool has_more = !vector_covers(own, &peer->status.vector);
        if (frozen || peer->status.held || protocol->self.status.held ||
            (lacks_ours && has_more && status_with_conflicts(protocol)))
            continue;
        ahead = has_more && !lacks_ours ? peer->member.name : ahead;
        coming = true;
        soon = soon || now - peer->changed < CATCH_UP_MS;
    }
    const size_t all = protocol->peer_count + 1;
    const bool enough = admission_has_enough(protocol, round->count);
    if (waited < WAIT_MS && (ahead || soon || (coming && !enough)))
        return ADMISSION_WAIT;
    if (ahead && !any_size) {
        fail(err, TAG_RESOURCE_DENIED, NULL,
             "This member is still catching up with %s: try again, or commit there. 'noria commit "
             "--alone' does not wait for that.",
             ahead);
        return ADMISSION_REFUSE;
    }
    round->checkpoint = round->count == all;
    return enough ? ADMISSION_GO : refuse_minority(protocol, round, err);
}
