/*
 * Runs a round, which is one atomic commit across the group: it takes effect on all members that
 * take part, or on none.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/replica/protocol/internal.h"

/*
 * The interval, in milliseconds, at which a member repeats its vote during a commit, as a sign of
 * life.
 */
#define HEARTBEAT_MS 500

/*
 * During a commit, a member counts as hung if it sends nothing for SILENCE_MS while the group is
 * delivering messages. The timeout grows by one millisecond per BYTES_PER_MS bytes of proposed
 * changes.
 */
#define SILENCE_MS 2000
#define BYTES_PER_MS 1000

/* A commit is aborted if the group's messaging delivers nothing for this long. */
#define STALL_MS 15000

/*
 * How many attempts at a commit in a row other members may abandon without a reason before the
 * client gets an error.
 */
#define ATTEMPTS_MAX 20

static struct voter *find_voter(struct round *round, uint32_t id)
{
    for (size_t i = 0; round->active && i < round->count; i++)
        if (round->voters[i].id == id)
            return &round->voters[i];
    return NULL;
}

/* Whether all other members that vote on the commit have reached at least `stage`. */
static bool others_reached(const struct round *round, enum stage stage)
{
    for (size_t i = 0; i < round->count; i++)
        if (i != round->self && round->voters[i].stage < stage)
            return false;
    return true;
}

static void send_vote(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    const struct voter *self = &round->voters[round->self];
    struct text out = protocol_message(MESSAGE_VOTE);
    protocol->spoke = protocol_now(protocol);
    round->told = self->stage < STAGE_APPLIED ? self->stage : STAGE_APPLIED;
    wire_add_number(&out, protocol->spoke);
    commit_id_write(&out, round->id);
    wire_add_number(&out, round->told);
    wire_add_number(&out, self->common);
    protocol_send(protocol, &out);
}

/*
 * Abort the current commit. The member that proposed it tells the others at once. Any other member
 * reports the abort only after it has rolled back.
 */
static void abort_round(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    if (round->aborted || round->decided)
        return;
    round->aborted = true;
    if (round->own && round->id.author)
        status_send(protocol, round->id, STAGE_RELEASED, NULL);
}

static void free_proposal(struct proposal *proposal)
{
    if (proposal)
        wire_close(&proposal->reader);
    free(proposal);
}

static void drop_proposals(struct protocol *protocol, uint32_t origin)
{
    for (struct proposal **at = &protocol->proposals; *at;) {
        struct proposal *proposal = *at;
        if (proposal->voters[0] != origin) {
            at = &proposal->next;
            continue;
        }
        *at = proposal->next;
        status_send(protocol, proposal->id, STAGE_RELEASED, NULL);
        free_proposal(proposal);
    }
}

static void end_round(struct protocol *protocol)
{
    free_proposal(protocol->round.proposal);
    error_clear(&protocol->round.error);
    protocol->round = (struct round){0};
    text_free(&protocol->deltas);
}

/* The steps of the transaction. */

/*
 * Apply the transaction once all members have prepared it and it is this member's turn. If an
 * engine's state is shared between nodes, the members change that engine one after the other, in
 * the order of voters[].
 */
static void apply_in_turn(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    const uint32_t own = round->voters[round->self].common;
    uint32_t before = 0, after = 0;
    if (!others_reached(round, STAGE_PREPARED))
        return;
    for (size_t i = 0; i < round->count; i++) {
        const struct voter *voter = &round->voters[i];
        if (i < round->self && (voter->common & own) && voter->stage < STAGE_APPLIED)
            return;
        before |= i < round->self ? voter->common : 0;
        after |= i > round->self ? voter->common : 0;
    }
    round->waiting = false;
    protocol->host.apply(protocol->host.arg, before, after);
}

static void store(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    if (round->kind == ROUND_COMMIT) {
        if (protocol->self.status.confirmed_commit.first.author)
            wire_add_number(&protocol->deltas, DELTA_CONFIRM);
        protocol->host.describe(protocol->host.arg, &protocol->deltas,
                                round->checkpoint ? DELTA_CHECKPOINT : DELTA_APPEND, round->id);
    }
    round->waiting = false;
    if (protocol->deltas.failed) {
        fail_memory(&round->error);
        round->decided = false;
        abort_round(protocol);
        protocol->host.abandon(protocol->host.arg);
        return;
    }
    round->decided = true;
    protocol->host.store(protocol->host.arg, protocol->deltas.data);
}

static void step(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    const enum stage stage = round->voters[round->self].stage;
    if (round->aborted) {
        round->waiting = false;
        protocol->host.abandon(protocol->host.arg);
        return;
    }
    if (stage == STAGE_PREPARED)
        apply_in_turn(protocol);
    else if (round->own ? others_reached(round, STAGE_APPLIED) : round->decided)
        store(protocol);
    /*
     * Report this member's progress in a vote. With only two members, the one that received the
     * proposal is the last to prepare. It applies at once, so it skips the vote for "prepared" and
     * reports both stages in its next vote.
     */
    const bool applying = stage == STAGE_PREPARED && !round->waiting;
    const bool awaited = !round->own || round->voters[0].common;
    if (round->count > 1 && awaited && round->told < stage && (!applying || round->count > 2))
        send_vote(protocol);
}

static void add_name(char *names, size_t size, const char *name)
{
    const size_t length = strlen(names);
    snprintf(names + length, size - length, "%s%s", length ? " " : "", name);
}

static void answer(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    char holders[PROTOCOL_MEMBERS_MAX * 66] = "", lacking[sizeof(holders)] = "";
    const bool stored = round->voters[0].stage == STAGE_STORED;
    add_name(holders, sizeof(holders), protocol->self.member.name);
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct voter *voter = find_voter(round, protocol->peers[i].member.id);
        add_name(voter && voter->stage == STAGE_STORED ? holders : lacking, sizeof(holders),
                 protocol->peers[i].member.name);
    }
    if (stored || round->error.outcome != DONE)
        protocol->attempts = 0;
    CLEANUP(error_clear) struct error error = {0};
    error_move(&error, &round->error);
    end_round(protocol);
    protocol->requested = false;
    protocol->host.answer(protocol->host.arg,
                          &(struct protocol_answer){.again = !stored && error.outcome == DONE,
                                                    .error = &error,
                                                    .holders = holders,
                                                    .lacking = lacking});
}

/* Timeouts. */

static void watch_voters(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    const uint64_t echo = protocol->echo > round->began ? protocol->echo : round->began;
    const uint64_t since = protocol->late_echo > round->began ? protocol->late_echo : round->began;
    const bool stalled = protocol_now(protocol) - echo > STALL_MS + round->patience;
    for (size_t i = 0; i < (round->own ? round->count : 1); i++) {
        struct peer *peer = protocol_peer(protocol, round->voters[i].id);
        if (!peer || round->voters[i].stage >= STAGE_STORED)
            continue;
        const uint64_t heard = peer->heard > since ? peer->heard : since;
        if (stalled && round->own && !round->decided)
            fail(&round->error, TAG_RESOURCE_DENIED, NULL,
                 "The group's ring has delivered nothing for %d s, and nothing was changed: 'noria "
                 "group' shows its links.",
                 STALL_MS / 1000);
        if (stalled || (echo > heard && echo - heard > round->patience)) {
            peer->silent = peer->silent || !stalled;
            round_lose(protocol, peer->member.id);
        }
    }
}

void round_lose(struct protocol *protocol, uint32_t member)
{
    struct round *round = &protocol->round;
    struct voter *voter = find_voter(round, member);
    drop_proposals(protocol, member);
    if (!voter || voter->stage >= STAGE_STORED || (!round->own && voter != round->voters))
        return;
    voter->stage = STAGE_RELEASED;
    abort_round(protocol);
}

/* Starting a commit round. */

static void begin_proposed(struct protocol *protocol)
{
    struct proposal *proposal = protocol->proposals;
    struct round *round = &protocol->round;
    protocol->proposals = proposal->next;
    if (proposal->token != protocol->self.token || protocol->self.status.held || protocol->broken ||
        protocol->taking_back) {
        status_send(protocol, proposal->id, STAGE_RELEASED, NULL);
        free_proposal(proposal);
        return;
    }
    *round = (struct round){.active = true,
                            .id = proposal->id,
                            .kind = proposal->job.kind,
                            .checkpoint = proposal->checkpoint,
                            .count = proposal->count,
                            .began = protocol_now(protocol),
                            .patience = SILENCE_MS + strlen(proposal->job.changes) / BYTES_PER_MS,
                            .proposal = proposal};
    for (size_t i = 0; i < proposal->count; i++) {
        round->voters[i].id = proposal->voters[i];
        round->self = proposal->voters[i] == protocol->self.member.id ? i : round->self;
    }
    round->voters[0].stage = STAGE_PREPARED;
    round->voters[0].common = proposal->common;
    protocol->spoke = round->began;
    protocol->host.begin(protocol->host.arg, &proposal->job);
}

static void begin_own(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    *round = (struct round){.own = true, .kind = protocol->request.kind};
    const enum admission admission = admission_judge(protocol, round, &round->error);
    round->count = 1; /* the voters are chosen once the transaction is prepared */
    round->active = admission == ADMISSION_GO;
    if (admission == ADMISSION_GO)
        protocol->host.begin(protocol->host.arg, NULL);
    else if (admission == ADMISSION_REFUSE)
        answer(protocol);
    else
        end_round(protocol);
}

bool protocol_takes_part(const struct protocol *protocol, uint32_t member)
{
    const struct round *round = &protocol->round;
    /*
     * Before the commit is proposed, it has no id and `count` is 1. The expected voters that
     * begin_own() has found are still in voters[], so search the whole array.
     */
    const size_t count = round->id.author ? round->count : PROTOCOL_MEMBERS_MAX;
    for (size_t i = 0; round->active && i < count; i++)
        if (round->voters[i].id == member)
            return true;
    return false;
}

bool protocol_has_given_up(const struct protocol *protocol)
{
    return protocol->round.active && protocol->round.aborted;
}

void round_advance(struct protocol *protocol)
{
    struct round *round = &protocol->round;
    if (round->active && round->count > 1)
        watch_voters(protocol);
    if (round->waiting)
        step(protocol);
    if (round->ended && others_reached(round, STAGE_STORED))
        answer(protocol);
    const bool occupied = protocol->catch_up.state == CATCH_UP_RUNNING;
    while (!round->active && !occupied && protocol->proposals)
        begin_proposed(protocol);
    if (!round->active && !occupied && protocol->requested)
        begin_own(protocol);
    if ((round->count > 1 || protocol->proposals) &&
        protocol_now(protocol) - protocol->spoke >= HEARTBEAT_MS)
        send_vote(protocol);
}

/* Events of the transaction. */

static void propose(struct protocol *protocol, const char *changes, const char *terms)
{
    struct round *round = &protocol->round;
    struct text out = protocol_message(MESSAGE_PROPOSE);
    commit_id_write(&out, round->id);
    wire_add_number(&out, protocol->self.token);
    wire_add_number(&out, round->kind);
    wire_add_number(&out, round->checkpoint);
    wire_add_number(&out, round->voters[0].common);
    wire_add_number(&out, round->count);
    for (size_t i = 0; i < round->count; i++)
        wire_add_number(&out, round->voters[i].id);
    wire_add_string(&out, terms);
    wire_add_string(&out, changes);
    round->began = protocol->spoke = protocol_now(protocol);
    round->patience = SILENCE_MS + strlen(changes) / BYTES_PER_MS;
    round->told = STAGE_PREPARED;
    if (protocol_send(protocol, &out))
        return;
    round->count = 1;
    round->aborted = true;
    fail(&round->error, TAG_RESOURCE_DENIED, NULL,
         "The change cannot be sent to the other members, and nothing was changed: try again. "
         "'noria group' shows whether the ring is down.");
}

void round_prepared(struct protocol *protocol, uint32_t common, const char *changes,
                    const char *terms)
{
    struct round *round = &protocol->round;
    if (round->own && (round->aborted || protocol->taking_back ||
                       admission_judge(protocol, round, &round->error) != ADMISSION_GO)) {
        round->count = 1;
        round->aborted = true;
    }
    round->voters[round->self].stage = STAGE_PREPARED;
    round->voters[round->self].common = common;
    round->waiting = true;
    if (!round->own || round->aborted)
        return;
    round->id = protocol_next_id(protocol);
    round->ordered = round->count == 1;
    if (round->count > 1)
        propose(protocol, changes, terms);
}

void round_applied(struct protocol *protocol)
{
    protocol->round.voters[protocol->round.self].stage = STAGE_APPLIED;
    protocol->round.waiting = true;
}

static void note_stored(struct protocol *protocol)
{
    const struct round *round = &protocol->round;
    struct confirmed_commit *confirmed_commit = &protocol->self.status.confirmed_commit;
    if (protocol->deltas.length)
        protocol_take_deltas(protocol, protocol->deltas.data);
    if (round->kind == ROUND_CONFIRMED_COMMIT)
        *confirmed_commit = (struct confirmed_commit){
            .first = confirmed_commit->first.author ? confirmed_commit->first : round->id,
            .last = round->id,
            .owner = round->voters[0].id};
    status_changed(protocol);
}

void round_ended(struct protocol *protocol, enum job_end end, struct error *error)
{
    struct round *round = &protocol->round;
    const enum stage stage = end == JOB_STORED ? STAGE_STORED : STAGE_RELEASED;
    round->voters[round->self].stage = stage;
    if (end == JOB_STORED)
        note_stored(protocol);
    if (!round->own) {
        status_send(protocol, round->id, stage, end == JOB_STALE ? NULL : error);
        end_round(protocol);
        return;
    }
    /* A failed rollback is worse than any earlier error, so it replaces that error. */
    if (end != JOB_STALE && (round->error.outcome == DONE || error->tag == TAG_ROLLBACK_FAILED))
        error_move(&round->error, error);
    if (round->id.author && !round->aborted)
        status_send(protocol, round->id, stage, NULL);
    round->aborted = end != JOB_STORED;
    round->ended = true;
}

/* Messages. */

static bool read_proposal(struct proposal *proposal, uint32_t sender, uint32_t self)
{
    struct wire_reader *reader = &proposal->reader;
    bool for_us = false;
    proposal->id = commit_id_read(reader);
    proposal->token = wire_number(reader);
    const uint64_t kind = wire_number(reader);
    proposal->checkpoint = wire_number(reader);
    proposal->common = (uint32_t)wire_number(reader);
    proposal->count = wire_count(reader);
    if (kind > ROUND_LOCK || proposal->count > PROTOCOL_MEMBERS_MAX || !proposal->id.author)
        return false;
    for (size_t i = 0; i < proposal->count; i++) {
        proposal->voters[i] = (uint32_t)wire_number(reader);
        for_us = for_us || proposal->voters[i] == self;
    }
    proposal->job.kind = (enum round_kind)kind;
    proposal->job.terms = wire_word(reader);
    proposal->job.changes = wire_word(reader);
    return !reader->bad && for_us && proposal->voters[0] == sender;
}

void round_receive_proposal(struct protocol *protocol, uint32_t sender, struct wire_reader *reader)
{
    struct round *round = &protocol->round;
    if (sender == protocol->self.member.id) {
        round->ordered = round->ordered || commit_id_same(commit_id_read(reader), round->id);
        return;
    }
    struct proposal *proposal = xcalloc(1, sizeof(*proposal)), **last = &protocol->proposals;
    proposal->reader = *reader;
    *reader = (struct wire_reader){.bad = true};
    if (!read_proposal(proposal, sender, protocol->self.member.id)) {
        free_proposal(proposal);
        return;
    }
    snprintf(proposal->member, sizeof(proposal->member), "%s", protocol_name(protocol, sender));
    proposal->job.member = proposal->member;
    /* A member proposes only one commit at a time, so its new proposal cancels its earlier ones. */
    drop_proposals(protocol, sender);
    if (round->active && !round->own && round->voters[0].id == sender)
        abort_round(protocol);
    while (*last)
        last = &(*last)->next;
    *last = proposal;
    /*
     * Of two concurrent proposals, the one that the group's ordered broadcast delivers first wins.
     * Ours has not been delivered yet, so abort it.
     */
    if (round->active && round->own && !round->ordered)
        abort_round(protocol);
}

void round_receive_vote(struct protocol *protocol, uint32_t sender, struct wire_reader *reader)
{
    const uint64_t sent = wire_number(reader);
    const struct commit_id id = commit_id_read(reader);
    const uint64_t stage = wire_number(reader), common = wire_number(reader);
    struct voter *voter = find_voter(&protocol->round, sender);
    if (reader->bad || stage > STAGE_APPLIED)
        return;
    if (sender == protocol->self.member.id) {
        const uint64_t now = protocol_now(protocol);
        protocol->echo = sent <= now ? sent : protocol->echo;
        /*
         * The group's messaging has delivered our own vote late, so it may be delaying the other
         * members' votes too.
         */
        if (now - protocol->echo > SILENCE_MS / 2)
            protocol->late_echo = now;
    } else if (voter && commit_id_same(id, protocol->round.id) && stage > voter->stage) {
        voter->stage = (enum stage)stage;
        voter->common = (uint32_t)common;
    }
}

/*
 * For advice in an error message: return " --alone" if leaving one member out of this commit would
 * lose the quorum, and otherwise "".
 */
static const char *alone_option(const struct protocol *protocol)
{
    return admission_has_enough(protocol, protocol->round.count - 1) ? "" : " --alone";
}

/*
 * Use another member's error as the error that the client gets for this commit, prefixed with the
 * member's name.
 */
static void take_veto(struct protocol *protocol, uint32_t member, const struct error *error)
{
    struct error *own = &protocol->round.error;
    if (error->tag == TAG_ROLLBACK_FAILED)
        error_clear(own);
    if (own->outcome != DONE)
        return;
    const char *name = protocol_name(protocol, member);
    /*
     * Suggest --without only for a problem of that one member, such as a full disk. A failure that
     * points into the configuration may be a mistake that only this member can notice, because it
     * runs the service. A commit without the member would then stop the service everywhere. A
     * member that does not know a setting would be held, and miss all later commits.
     */
    if (error->outcome == REFUSED || error->path || error->tag == TAG_OPERATION_NOT_SUPPORTED)
        fail(own, error->tag, error->path, "On %s: %s", name, error_message(error));
    else
        fail(own, error->tag, error->path,
             "On %s: %s 'noria commit --without %s%s' leaves that member out.", name,
             error_message(error), name, alone_option(protocol));
    own->outcome = error->outcome;
    if (error->app_tag)
        error_set_app_tag(own, error->app_tag);
}

void round_receive_end(struct protocol *protocol, uint32_t sender, struct commit_id id,
                       enum stage stage, const struct error *error)
{
    struct round *round = &protocol->round;
    struct voter *voter = find_voter(round, sender);
    for (const struct proposal *waiting = protocol->proposals; waiting; waiting = waiting->next) {
        if (waiting->voters[0] == sender && commit_id_same(waiting->id, id)) {
            drop_proposals(protocol, sender);
            break;
        }
    }
    if (!voter || !commit_id_same(id, round->id) || (!round->own && voter != round->voters))
        return;
    voter->stage = stage;
    if (stage == STAGE_STORED) {
        round->decided = round->decided || (!round->own && !round->aborted);
        return;
    }
    if (round->own && !round->decided && error->outcome != DONE)
        take_veto(protocol, sender, error);
    else if (round->own && !round->decided && !round->aborted &&
             ++protocol->attempts > ATTEMPTS_MAX)
        fail(&round->error, TAG_RESOURCE_DENIED, NULL,
             "%s drops out of this commit again and again, and nothing was changed: 'noria commit "
             "--without %s%s' leaves that member out.",
             protocol_name(protocol, sender), protocol_name(protocol, sender),
             alone_option(protocol));
    abort_round(protocol);
}

void round_clear(struct protocol *protocol)
{
    for (struct proposal *next; protocol->proposals; protocol->proposals = next) {
        next = protocol->proposals->next;
        free_proposal(protocol->proposals);
    }
    end_round(protocol);
}
