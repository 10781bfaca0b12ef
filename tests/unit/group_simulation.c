/*
 * The protocol of a device group on bad days. Each seed runs two to five members, whose clients
 * commit, lock and confirm; between any two messages or writes a member may crash, hang or be cut
 * off. When the faults have ended, all members have to become level without a commit lost.
 *
 *     NORIA_SEEDS=10000 unit_group_simulation       more seeds than the usual 300
 *     NORIA_SEED=17 unit_group_simulation           one alone
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "tests/unit/group_world.h"

#include <cmocka.h>

#define STEPS 2500

/* The ring. */

static unsigned present_for(const struct member *member)
{
    unsigned present = 0;
    for (size_t i = 0; i < world.count; i++)
        present |= (unsigned)(world.members[i].up && world.members[i].side == member->side) << i;
    return present;
}

static void announce(const unsigned before[MEMBERS])
{
    for (size_t i = 0; i < world.count; i++) {
        struct member *member = &world.members[i];
        if (member->up && present_for(member) != before[i])
            push(&member->in, (struct event){.present = present_for(member)});
    }
}

static void note_present(unsigned before[MEMBERS])
{
    for (size_t i = 0; i < world.count; i++)
        before[i] = world.members[i].up ? present_for(&world.members[i]) : 0;
}

static void order_message(struct member *sender)
{
    const struct event event = pop(&sender->out);
    for (size_t i = 0; i < world.count; i++)
        if (present_for(sender) >> i & 1)
            push(&world.members[i].in,
                 (struct event){event.sender, strndup(event.data, event.size), event.size});
    free(event.data);
}

static void set_members(struct member *member, unsigned present)
{
    struct protocol_member members[MEMBERS] = {0};
    for (size_t i = 0; i < world.count; i++)
        members[i] =
            (struct protocol_member){world.members[i].id, present >> i & 1, {(char)('a' + i)}};
    protocol_set_members(member->protocol, member->id, members, world.count);
}

static void deliver(struct member *member)
{
    const struct event event = pop(&member->in);
    if (event.data)
        protocol_receive(member->protocol, event.sender, event.data, event.size);
    else
        set_members(member, event.present);
    free(event.data);
}

/* Members. */

static void start(struct member *member)
{
    const struct protocol_host host = {
        host_send,      host_now,
        host_begin,     host_apply,
        host_describe,  host_store,
        host_abandon,   host_answer,
        host_take_back, {store_text, store_each, store_merge, store_same, member},
        member};
    unsigned before[MEMBERS] = {0};
    note_present(before);
    if (member->disk.on_trial)
        member->disk.running = member->disk.original;
    member->disk.on_trial = false;
    member->running = member->engine = member->disk.running;
    expect(version_log_apply(&member->log, member->disk.attachments.data),
           "a log cannot be read back");
    member->protocol =
        protocol_new(&host, &member->log, 1 + ((uint64_t)draw(1 << 30) << 30) + draw(1 << 30));
    member->up = true;
    const struct protocol_local local = local_of(member);
    protocol_set_local(member->protocol, &local);
    set_members(member, 0);
    announce(before);
}

static void crash(struct member *member)
{
    unsigned before[MEMBERS] = {0};
    /* What it has sent may still come through. */
    while (member->out.count && draw(2))
        order_message(member);
    note_present(before);
    protocol_free(member->protocol);
    version_log_clear(&member->log);
    empty(&member->in);
    empty(&member->out);
    member->up = member->active = member->asks = member->locked = member->take_back = false;
    member->next = NOTHING;
    member->trial_ends = member->hangs_until = 0;
    announce(before);
}

static void copy_disk(struct disk *to, const struct disk *from)
{
    text_free(&to->attachments);
    *to = *from;
    to->attachments = (struct text){0};
    text_add_string(&to->attachments, from->attachments.data);
}

static void edit(struct configuration *configuration)
{
    unsigned *values = configuration->values[draw(ENTRIES)];
    const bool exists = values[0], deletes = exists && !draw(6);
    const size_t field = draw(FIELDS);
    for (size_t i = 0; i < FIELDS; i++)
        if (deletes || !exists || i == field) /* few values, so that changes repeat and go back */
            values[i] = deletes ? 0 : draw(3) ? 1 + draw(2) : ++world.last_value;
}

static void ask(struct member *member)
{
    const unsigned kind = draw(14);
    if (member->asks || world.request_count + 1 >= REQUESTS)
        return;
    member->base = member->wanted = member->running;
    member->request = (struct protocol_request){
        .kind = kind == 0                      ? ROUND_TRIAL
                : kind == 1 && !member->locked ? ROUND_LOCK
                                               : ROUND_COMMIT,
        .alone = !draw(3),
        .without = {draw(20) ? 0 : world.members[draw((unsigned)world.count)].id}};
    for (unsigned left = member->request.kind == ROUND_LOCK ? 0 : 1 + draw(2); left; left--)
        edit(&member->wanted);
    member->asks = true;
    member->own_serial = ++world.request_count;
    protocol_request(member->protocol, &member->request);
}

static void resolve(struct member *member)
{
    const struct open_conflicts open = protocol_conflicts(member->protocol);
    if (!open.conflicts)
        return;
    const char *name = open.conflicts->list[0].name;
    const size_t count = draw(2);
    for (size_t i = 0; i < (count ? 1 : open.conflicts->count); i++)
        world.resolved[entry_of(open.conflicts->list[i].name)] = true;
    const size_t winner = (size_t)(open.members[draw(2)][0] - 'a');
    seen.resolved +=
        protocol_resolve(member->protocol, world.members[winner].id, &name, count, NULL) == DONE;
}

/* What the agent does by itself. @return Whether there was something to do. */
static bool attend(struct member *member)
{
    const bool ends = member->trial_ends && (member->take_back || world.now >= member->trial_ends);
    const bool unlocks = member->locked && (!world.faults || !draw(20));
    if (member->active || (!ends && !unlocks))
        return false;
    if (ends) {
        member->running = member->engine = member->disk.running = member->disk.original;
        member->disk.on_trial = member->take_back = false;
        member->trial_ends = 0;
        seen.taken_back++;
    }
    member->locked = member->locked && !unlocks;
    const struct protocol_local local = local_of(member);
    protocol_set_local(member->protocol, &local);
    return true;
}

static bool is_awake(const struct member *member)
{
    return member->up && world.now >= member->hangs_until;
}

/* One step of a member. @return Whether it had one to make. */
static bool work(struct member *member)
{
    const unsigned first = draw(3);
    for (unsigned i = 0; i < 3 && member->up; i++) {
        const unsigned what = (first + i) % 3;
        if (what == 0 && member->out.count && world.now >= world.stalls_until)
            order_message(member);
        else if (what == 1 && is_awake(member) && member->in.count)
            deliver(member);
        else if (what == 2 && is_awake(member) && member->next != NOTHING)
            step_transaction(member);
        else
            continue;
        return true;
    }
    return is_awake(member) && attend(member);
}

static void pass_time(uint64_t milliseconds)
{
    world.now += milliseconds;
    for (size_t i = 0; i < world.count; i++)
        if (is_awake(&world.members[i]) && protocol_is_busy(world.members[i].protocol))
            protocol_tick(world.members[i].protocol);
}

static void set_sides(unsigned sides)
{
    unsigned before[MEMBERS] = {0};
    note_present(before);
    for (size_t i = 0; i < world.count; i++)
        world.members[i].side = draw(sides);
    announce(before);
}

static void strike(struct member *member)
{
    const unsigned fault = draw(16);
    if (!member->up) {
        if (world.seed % 5 == 0 && !draw(3)) {
            copy_disk(&member->disk, &member->backup);
            world.restored = true;
        }
        start(member);
    } else if (fault < 3) {
        crash(member);
    } else if (fault < 5) {
        member->hangs_until = world.now + draw(6000);
    } else if (fault < 12) {
        set_sides(fault < 8 ? 2 + draw(2) : 1);
    } else if (fault == 12) {
        world.stalls_until = world.now + (draw(5) ? draw(2000) : 20000);
    } else if (fault == 13) {
        copy_disk(&member->backup, &member->disk);
    } else {
        member->refuses = !member->refuses && draw(2);
    }
}

/* The invariants. */

static void check_members(void)
{
    for (size_t i = 0; i < world.count; i++) {
        const struct member *one = &world.members[i];
        expect(!one->up || one->active || equal(&one->engine, &one->running),
               "an engine does not hold its member's configuration");
        expect(is_valid(&one->running), "a configuration is not valid");
        for (size_t k = 0; k < i && one->up; k++) {
            const struct member *other = &world.members[k];
            if (other->up && vector_same(&one->log.vector, &other->log.vector))
                expect(equal(committed(one), committed(other)),
                       "equal vectors have different entries");
        }
    }
}

static bool is_superseded(const struct write *write)
{
    for (const struct write *later = write + 1; later < world.writes + world.write_count; later++)
        if (later->entry == write->entry && later->field == write->field &&
            world.requests[later->serial].stored && vector_has(&later->known, write->id))
            return true;
    return false;
}

/* Each field has the value of a commit that no later one has knowingly replaced. */
static void check_nothing_is_lost(void)
{
    bool written[ENTRIES][FIELDS] = {0}, found[ENTRIES][FIELDS] = {0};
    const struct member *member = &world.members[0];
    for (const struct write *write = world.writes; write < world.writes + world.write_count;
         write++) {
        if (!world.requests[write->serial].stored)
            continue;
        expect(vector_has(&member->log.vector, write->id), "a commit is in no vector");
        written[write->entry][write->field] = true;
        if (member->running.values[write->entry][write->field] == write->value &&
            !is_superseded(write))
            found[write->entry][write->field] = true;
    }
    for (size_t i = 0; i < (size_t)ENTRIES * FIELDS; i++)
        expect(found[i / FIELDS][i % FIELDS] || !written[i / FIELDS][i % FIELDS] ||
                   world.resolved[i / FIELDS],
               "a commit is lost");
}

/* @param but A member that does not count, or NULL. */
static bool is_level(const struct member *but)
{
    for (size_t i = 0; i < world.count * world.count; i++) {
        const struct member *member = &world.members[i / world.count];
        const struct member *other = &world.members[i % world.count];
        const char *reason;
        if (member == but || other == but)
            continue;
        /* All may lack commits that only the member that does not count has. */
        const bool even = but ? vector_same(&member->log.vector, &other->log.vector)
                              : protocol_level(member->protocol, other->id, &reason) == LEVEL_EVEN;
        if (!even || member->asks || member->active || member->trial_ends || member->locked ||
            protocol_conflicts(member->protocol).conflicts)
            return false;
    }
    return true;
}

/* Let all happen that can without time. */
static void run_dry(void)
{
    bool any = true;
    for (unsigned steps = 0; any; steps++) {
        expect(steps < 100000, "the members never come to rest");
        any = false;
        for (size_t i = 0; i < world.count; i++)
            any = work(&world.members[i]) || any;
        check_members();
    }
}

static void become_level(const struct member *but)
{
    for (unsigned turn = 0; run_dry(), !is_level(but); turn++) {
        struct member *member = &world.members[draw((unsigned)world.count)];
        expect(turn < 1000, "the members do not become level, and show no conflict to resolve");
        if (member != but)
            resolve(member);
        run_dry();
        pass_time(200);
    }
}

static void end_faults(void)
{
    world.faults = false;
    world.stalls_until = 0;
    set_sides(1);
    for (size_t i = 0; i < world.count; i++) {
        world.members[i].refuses = false;
        world.members[i].hangs_until = 0;
        if (!world.members[i].up)
            start(&world.members[i]);
    }
    /* In some seeds one member hangs first, without a lock or a trial: the others do not need it.
     */
    struct member *hung = &world.members[draw((unsigned)world.count)];
    if (world.seed % 3 == 0 && world.count > 2) {
        crash(hung);
        start(hung);
        while (hung->out.count)
            order_message(hung);
        hung->hangs_until = UINT64_MAX;
        become_level(hung);
        hung->hangs_until = 0;
    }
    become_level(NULL);
}

/* Start so many members that are level. */
static void found(uint64_t seed, size_t count)
{
    struct commit_id first = {1, 1};
    const struct vector founded = {.ids = &first, .count = 1};
    world.seed = world.random = seed;
    world.now = 1;
    world.last_value = 10;
    world.count = count;
    for (size_t i = 0; i < world.count; i++) {
        struct member *member = &world.members[i];
        member->id = (uint32_t)(1 + i + (size_t)MEMBERS * draw(100));
        delta_of_log(&member->disk.attachments, &(struct version_log){founded, founded}, NULL);
        copy_disk(&member->backup, &member->disk);
    }
    for (size_t i = 0; i < world.count; i++)
        start(&world.members[i]);
}

static void play(uint64_t seed)
{
    found(seed, 2 + seed % (MEMBERS - 1));
    world.faults = true;
    const unsigned calm = 20 + draw(200), resolves = draw(2);
    for (unsigned step = 0; step < STEPS; step++) {
        struct member *member = &world.members[draw((unsigned)world.count)];
        if (!draw(member->up ? calm : 20))
            strike(member);
        else if (!draw(40) && is_awake(member))
            ask(member);
        else if (resolves && !draw(100) && is_awake(member))
            resolve(member);
        else if (!work(member) && !draw(4))
            pass_time(draw(8) ? 10 : 500);
        check_members();
    }
    end_faults();
    if (!world.restored)
        check_nothing_is_lost();
}

static void clean_up(void)
{
    for (size_t i = 0; i < world.count; i++)
        crash(&world.members[i]);
    for (size_t i = 0; i < world.count; i++) {
        struct member *member = &world.members[i];
        text_free(&member->disk.attachments);
        text_free(&member->backup.attachments);
    }
    for (size_t i = 0; i < world.write_count; i++)
        vector_clear(&world.writes[i].known);
    memset(&world, 0, sizeof(world));
}

static void members_become_level_and_lose_nothing(void **state)
{
    const char *many = getenv("NORIA_SEEDS"), *one = getenv("NORIA_SEED");
    const uint64_t first = one ? strtoull(one, NULL, 10) : 1;
    const uint64_t count = one ? 1 : many ? strtoull(many, NULL, 10) : 300;
    for (uint64_t seed = first; seed < first + count; seed++) {
        play(seed);
        clean_up();
    }
    print_message(
        "%lu commits, %lu errors, %lu catch-ups, %lu merges, %lu invalid ones, %lu decisions, "
        "%lu confirmations, %lu rollbacks\n",
        seen.commits, seen.errors, seen.catch_ups, seen.merges, seen.invalid, seen.resolved,
        seen.confirmed, seen.taken_back);
    assert_true(one || (seen.commits && seen.errors && seen.merges && seen.invalid &&
                        seen.resolved && seen.confirmed && seen.taken_back));
}

/* While corosync forms a new ring, messages wait. Then each member's come in a burst. */
static void a_ring_that_has_stalled_makes_no_member_silent(void **state)
{
    struct member *origin = &world.members[0];
    found(1, MEMBERS);
    become_level(NULL);
    const unsigned long before = seen.commits;
    world.stalls_until = world.now + 8000;
    origin->base = origin->wanted = origin->running;
    origin->wanted.values[1][0] = 1;
    origin->asks = true;
    origin->own_serial = ++world.request_count;
    protocol_request(origin->protocol, &(struct protocol_request){.kind = ROUND_COMMIT});
    while (world.now < world.stalls_until) {
        run_dry();
        pass_time(100);
    }
    while (work(origin))
        continue;
    run_dry();
    assert_int_equal(seen.commits, before + 1);
    assert_true(is_level(NULL));
    clean_up();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(members_become_level_and_lose_nothing),
        cmocka_unit_test(a_ring_that_has_stalled_makes_no_member_silent)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
