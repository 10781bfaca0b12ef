/*
 * Catching up, and merging: a member that lacks commits of another pulls them.
 *
 * Of two sides that both have commits of their own, one member merges. It then has all commits, and
 * the other members catch up with it.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/replica/protocol/internal.h"

/* A held member tries again after this time, in milliseconds; one that was only busy, sooner. */
#define HELD_MS 10000
#define BUSY_MS 200

/* So long a package may take. */
#define PULL_MS 20000

static void set_held(struct protocol *protocol, const char *reason)
{
    bool failed = false;
    if (wire_same(reason, protocol->self.status.held))
        return;
    free(protocol->self.status.held);
    protocol->self.status.held = wire_copy(reason, &failed);
    status_changed(protocol);
}

static void forget_conflicts(struct protocol *protocol)
{
    struct member_status *status = &protocol->self.status;
    if (status->conflicts.count)
        status_changed(protocol);
    conflicts_clear(&status->conflicts);
    free(status->cause);
    status->cause = NULL;
    status->conflict_total = 0;
    rulings_clear(&protocol->catch_up.rulings);
    protocol->catch_up.tried = 0;
}

/* Who merges. */

/* Whether a member is the one of its side that acts: the lowest that is not held. */
static bool leads_side(const struct protocol *protocol, const struct peer *leader)
{
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct peer *peer = &protocol->peers[i];
        if (status_is_known(peer) && !peer->silent && !peer->status.held &&
            peer->token == leader->token &&
            peer->status.local.digest == leader->status.local.digest &&
            peer->member.id < leader->member.id)
            return false;
    }
    return true;
}

/* A member can merge if its log reaches back to what both have. */
static bool merges_with(const struct protocol *protocol, const struct peer *peer)
{
    const struct version_log *log = protocol->log;
    const bool we_can = vector_covers(&peer->status.vector, &log->checkpoint);
    const bool they_can = vector_covers(&log->vector, &peer->status.checkpoint);
    const bool ours_older = vector_covers(&peer->status.checkpoint, &log->checkpoint);
    const bool theirs_older = vector_covers(&log->checkpoint, &peer->status.checkpoint);
    if (!leads_side(protocol, &protocol->self) ||
        (!peer->status.held && !leads_side(protocol, peer)))
        return false;
    if (we_can != they_can)
        return we_can;
    if (peer->status.held || protocol->self.status.held)
        return true;
    return ours_older != theirs_older ? ours_older : protocol->self.member.id < peer->member.id;
}

/* Tells one attempt to merge from the next. Never 0. */
static uint64_t state_of_sides(const struct protocol *protocol, const struct peer *peer)
{
    return (protocol->self.token + 3 * peer->token + 5 * protocol->self.status.local.digest +
            7 * peer->status.local.digest) |
           1;
}

/* The peer to pull from: one that is ahead, or else one to merge with. */
static const struct peer *choose_source(const struct protocol *protocol, bool *lacks)
{
    const struct vector *own = &protocol->log->vector;
    const struct peer *ahead = NULL, *forked = NULL;
    for (size_t i = 0; i < protocol->peer_count; i++) {
        const struct peer *peer = &protocol->peers[i];
        const bool drifted = peer->token == protocol->self.token &&
                             peer->status.local.digest != protocol->self.status.local.digest;
        if (!status_is_known(peer) || (!drifted && vector_covers(own, &peer->status.vector)))
            continue;
        *lacks = true;
        if (peer->silent)
            continue;
        if (!drifted && vector_covers(&peer->status.vector, own))
            ahead =
                ahead && !vector_covers(&peer->status.vector, &ahead->status.vector) ? ahead : peer;
        else if (merges_with(protocol, peer) && (!forked || peer->member.id < forked->member.id))
            forked = peer;
    }
    return ahead ? ahead : forked;
}

static void pull(struct protocol *protocol, const struct peer *source)
{
    struct catch_up *catch_up = &protocol->catch_up;
    struct text out = protocol_message(MESSAGE_PULL);
    catch_up->source = source->member.id;
    catch_up->pull = protocol_next_id(protocol);
    catch_up->token = protocol->self.token;
    catch_up->unrelated = source->token == protocol->self.token;
    catch_up->since = protocol_now(protocol);
    wire_add_number(&out, source->member.id);
    commit_id_write(&out, catch_up->pull);
    wire_add_number(&out, catch_up->unrelated);
    vector_write(&out, &protocol->log->vector);
    vector_write(&out, &protocol->log->checkpoint);
    if (protocol_send(protocol, &out))
        catch_up->state = CATCH_UP_PULLING;
    else
        catch_up->not_before = catch_up->since + BUSY_MS;
}

void catch_up_advance(struct protocol *protocol)
{
    struct catch_up *catch_up = &protocol->catch_up;
    const struct protocol_local *local = &protocol->self.status.local;
    const uint64_t now = protocol_now(protocol);
    struct peer *asked = protocol_peer(protocol, catch_up->source);
    bool lacks = false;
    if (catch_up->state == CATCH_UP_PULLING &&
        (!asked || !status_is_known(asked) || asked->silent || now - catch_up->since > PULL_MS))
        catch_up->state = CATCH_UP_IDLE;
    if (now >= catch_up->not_before)
        catch_up->not_before = 0;
    if (catch_up->state != CATCH_UP_IDLE || protocol->round.active || protocol->broken ||
        !protocol->log->vector.count)
        return;
    const struct peer *source = choose_source(protocol, &lacks);
    if (!source) {
        forget_conflicts(protocol);
        if (!lacks)
            set_held(protocol, NULL);
    } else if (!local->locked && !local->on_trial && !catch_up->not_before &&
               catch_up->tried != state_of_sides(protocol, source)) {
        pull(protocol, source);
    }
}

void catch_up_receive_pull(struct protocol *protocol, uint32_t sender, struct wire_reader *reader)
{
    struct vector vector = {0}, checkpoint = {0};
    if (wire_number(reader) != protocol->self.member.id || protocol->broken)
        return;
    const struct commit_id id = commit_id_read(reader);
    bool whole = wire_number(reader);
    vector_read(reader, &vector);
    vector_read(reader, &checkpoint);
    whole = whole || !vector_same(&checkpoint, &protocol->log->checkpoint);
    if (!reader->bad) {
        struct text out = protocol_message(MESSAGE_PACKAGE);
        commit_id_write(&out, id);
        package_write(&out, protocol->log, &protocol->host.store_of_entries,
                      whole ? NULL : &vector);
        protocol_send(protocol, &out);
    }
    vector_clear(&vector);
    vector_clear(&checkpoint);
}

static void hold(struct protocol *protocol, const char *reason)
{
    set_held(protocol, reason);
    protocol->catch_up.not_before = protocol_now(protocol) + HELD_MS;
}

static int compare_conflicts(const void *one, const void *other)
{
    return strcmp(((const struct conflict *)one)->name, ((const struct conflict *)other)->name);
}

static void publish_conflicts(struct protocol *protocol, const struct peer *source)
{
    struct member_status *status = &protocol->self.status;
    struct catch_up *catch_up = &protocol->catch_up;
    conflicts_clear(&status->conflicts);
    status->conflicts = catch_up->work.conflicts;
    catch_up->work.conflicts = (struct conflicts){0};
    qsort(status->conflicts.list, status->conflicts.count, sizeof(struct conflict),
          compare_conflicts);
    status->conflict_total = status->conflicts.count;
    const struct commit_id edition = protocol_next_id(protocol);
    status->edition = edition.author + edition.counter;
    status->opponent = source->member.id;
    catch_up->tried = state_of_sides(protocol, source);
    set_held(protocol, NULL);
    status_changed(protocol);
}

static void reconcile_package(struct protocol *protocol, const struct peer *source,
                              const struct package *package)
{
    struct catch_up *catch_up = &protocol->catch_up;
    char note[sizeof(protocol->self.member.name) + 16];
    snprintf(note, sizeof(note), "a merge on %s", protocol->self.member.name);
    catch_up->job = (struct protocol_job){
        .kind = ROUND_CATCH_UP,
        .member = catch_up->member,
        .merges =
            catch_up->unrelated || !vector_covers(&package->log.vector, &protocol->log->vector)};
    /* A person's decision is about the versions that the conflicts have shown. */
    const uint64_t sides = state_of_sides(protocol, source);
    if (!catch_up->job.merges || sides != catch_up->ruled) {
        rulings_clear(&catch_up->rulings);
        free(protocol->self.status.cause);
        protocol->self.status.cause = NULL;
    }
    catch_up->ruled = sides;
    catch_up->work = (struct reconciliation){.log = protocol->log,
                                             .store = &protocol->host.store_of_entries,
                                             .package = package,
                                             .rulings = &catch_up->rulings,
                                             .id = protocol_next_id(protocol),
                                             .note = note,
                                             .unrelated = catch_up->unrelated};
    reconcile(&catch_up->work);
    if (catch_up->work.failed) {
        hold(protocol, "The entries of the other members cannot be read: they may run a newer "
                       "version, to which this member is to be upgraded.");
    } else if (catch_up->work.conflicts.count) {
        publish_conflicts(protocol, source);
    } else if (catch_up->unrelated && !catch_up->work.touched.length) {
        catch_up->tried = sides;
    } else {
        snprintf(catch_up->member, sizeof(catch_up->member), "%s", source->member.name);
        catch_up->job.changes = catch_up->work.changes.length ? catch_up->work.changes.data : "";
        catch_up->state = CATCH_UP_RUNNING;
        protocol->host.begin(protocol->host.arg, &catch_up->job);
        return;
    }
    reconciliation_clear(&catch_up->work);
}

void catch_up_receive_package(struct protocol *protocol, struct wire_reader *reader)
{
    struct catch_up *catch_up = &protocol->catch_up;
    const struct peer *source = protocol_peer(protocol, catch_up->source);
    const struct protocol_local *local = &protocol->self.status.local;
    struct package package;
    if (catch_up->state != CATCH_UP_PULLING ||
        !commit_id_same(commit_id_read(reader), catch_up->pull))
        return;
    catch_up->state = CATCH_UP_IDLE;
    if (!source || reader->bad || protocol->round.active || local->locked || local->on_trial ||
        catch_up->token != protocol->self.token)
        return;
    if (!package_open(&package, reader->at, (size_t)(reader->end - reader->at)))
        hold(protocol, "What the other members send cannot be read.");
    else if (vector_same(&package.log.vector, &source->status.vector))
        reconcile_package(protocol, source, &package);
    else
        catch_up->not_before = protocol_now(protocol) + BUSY_MS; /* its status is on its way */
    package_close(&package);
}

/* Whether an error names an entry: by its path, or by the value of its first key in quotes. */
static bool is_named(const struct error *error, const char *name)
{
    const char *key = strchr(name, '='), *end = key && key[1] ? strchr(key + 2, key[1]) : NULL;
    const char *message = error_message(error);
    const size_t length = end ? (size_t)(end - key - 2) : 0;
    if ((error->path && !strncmp(error->path, name, strlen(name))) ||
        (error->non_unique && strstr(error->non_unique, name)))
        return true;
    for (const char *at = message; length && (at = strpbrk(at, "'\"")); at++)
        if (!strncmp(at + 1, key + 2, length) && at[1 + length] == *at)
            return true;
    return false;
}

/* @param error NULL: all that differ. @return Whether one is new among them. */
static bool make_conflicts(struct catch_up *catch_up, const struct error *error)
{
    struct wire_reader names =
        wire_open(catch_up->work.touched.data, catch_up->work.touched.length);
    bool any = false;
    for (const char *name; (name = wire_string(&names));) {
        struct ruling *ruling =
            !error || is_named(error, name) ? ruling_for(&catch_up->rulings, name) : NULL;
        if (!ruling || ruling->whole)
            continue;
        ruling->whole = any = true;
        ruling->winner = SIDE_UNDECIDED;
    }
    wire_close(&names);
    return any;
}

/*
 * The entries that the error names are conflicts. If a person has decided those and the merge is
 * still invalid, all that differ are. The next attempt finds them.
 */
static void note_invalid(struct protocol *protocol, const struct error *error)
{
    struct catch_up *catch_up = &protocol->catch_up;
    bool failed = false;
    free(protocol->self.status.cause);
    protocol->self.status.cause = wire_copy(error_message(error), &failed);
    if (make_conflicts(catch_up, error) || make_conflicts(catch_up, NULL))
        return;
    rulings_clear(&catch_up->rulings);
    hold(protocol, error_message(error));
}

void catch_up_ended(struct protocol *protocol, enum job_end end, const struct error *error)
{
    struct catch_up *catch_up = &protocol->catch_up;
    catch_up->state = CATCH_UP_IDLE;
    if (end == JOB_STORED) {
        protocol_take_deltas(protocol, catch_up->work.deltas.data);
        set_held(protocol, NULL);
        forget_conflicts(protocol);
        status_changed(protocol);
    } else if (end == JOB_INVALID && catch_up->job.merges) {
        note_invalid(protocol, error);
    } else if (end == JOB_STALE || error->tag == TAG_IN_USE) {
        catch_up->not_before = protocol_now(protocol) + BUSY_MS;
    } else {
        hold(protocol, error_message(error));
    }
    reconciliation_clear(&catch_up->work);
}

/* Decisions. */

static bool is_in_conflict(const struct conflicts *conflicts, const char *name)
{
    for (size_t i = 0; i < conflicts->count; i++)
        if (!strcmp(conflicts->list[i].name, name))
            return true;
    return false;
}

static const struct peer *any_member(const struct protocol *protocol, uint32_t id)
{
    return id == protocol->self.member.id ? &protocol->self : protocol_peer(protocol, id);
}

static bool on_one_side(const struct peer *one, const struct peer *other)
{
    return one && other && one->member.present && one->token == other->token &&
           one->status.local.digest == other->status.local.digest;
}

enum outcome protocol_resolve(struct protocol *protocol, uint32_t winner, const char *const *names,
                              size_t count, struct error *err)
{
    const struct peer *finder = status_with_conflicts(protocol);
    if (!finder)
        return refuse(err, TAG_DATA_MISSING, NULL,
                      "The members that are present have no conflict.");
    const struct peer *opponent = any_member(protocol, finder->status.opponent);
    const bool ours = on_one_side(any_member(protocol, winner), finder);
    if (!ours && !on_one_side(any_member(protocol, winner), opponent))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "%s is on neither side of the conflict: take %s or %s.",
                      protocol_name(protocol, winner), finder->member.name,
                      protocol_name(protocol, finder->status.opponent));
    for (size_t i = 0; i < count; i++)
        if (!is_in_conflict(&finder->status.conflicts, names[i]))
            return refuse(err, TAG_DATA_MISSING, NULL, "There is no conflict in %s.", names[i]);
    struct text out = protocol_message(MESSAGE_RESOLVE);
    wire_add_number(&out, finder->member.id);
    wire_add_number(&out, finder->status.edition);
    wire_add_number(&out, ours ? SIDE_OURS : SIDE_THEIRS);
    wire_add_number(&out, count);
    for (size_t i = 0; i < count; i++)
        wire_add_string(&out, names[i]);
    if (protocol_send(protocol, &out))
        return DONE;
    return fail(err, TAG_RESOURCE_DENIED, NULL, "The group's ring is down: try again.");
}

void catch_up_receive_resolve(struct protocol *protocol, struct wire_reader *reader)
{
    const struct conflicts *conflicts = &protocol->self.status.conflicts;
    if (wire_number(reader) != protocol->self.member.id ||
        wire_number(reader) != protocol->self.status.edition)
        return; /* the person has not seen the conflicts that there are now */
    const enum side winner = wire_number(reader) == SIDE_OURS ? SIDE_OURS : SIDE_THEIRS;
    const size_t named = wire_count(reader);
    for (size_t i = 0; i < (named ? named : conflicts->count) && !reader->bad; i++) {
        const char *name = named ? wire_word(reader) : conflicts->list[i].name;
        struct ruling *ruling = !named || is_in_conflict(conflicts, name)
                                    ? ruling_for(&protocol->catch_up.rulings, name)
                                    : NULL;
        if (ruling)
            ruling->winner = winner;
    }
    protocol->catch_up.tried = 0;
}

void catch_up_clear(struct protocol *protocol)
{
    reconciliation_clear(&protocol->catch_up.work);
    rulings_clear(&protocol->catch_up.rulings);
}
