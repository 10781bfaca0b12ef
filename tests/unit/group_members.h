/*
 * The members of the group's simulation come and go: the ring, starts, crashes, removals and joins.
 */
#ifndef NORIA_TEST_GROUP_MEMBERS_H
#define NORIA_TEST_GROUP_MEMBERS_H

#include "tests/unit/group_world.h"

/* The ring. */

static unsigned present_for(const struct member *member)
{
    unsigned present = 0;
    for (size_t i = 0; i < world.count; i++)
        present |= (unsigned)(world.members[i].up && world.members[i].side == member->side) << i;
    return present;
}

static void announce(void)
{
    for (size_t i = 0; i < world.count; i++) {
        struct member *member = &world.members[i];
        if (!member->up ||
            (present_for(member) == member->announced.present &&
             !memcmp(&member->roster, &member->announced.roster, sizeof(struct roster))))
            continue;
        member->announced =
            (struct event){.present = present_for(member), .roster = member->roster};
        push(&member->in, member->announced);
    }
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

static uint32_t id_of(size_t place, unsigned generation)
{
    return world.members[place].first_id + 1000 * generation;
}

static void set_members(struct member *member, const struct event *event)
{
    struct protocol_member members[MEMBERS] = {0};
    size_t count = 0;
    for (size_t i = 0; i < world.count; i++)
        if (event->roster.generations[i] % 2 == 0)
            members[count++] = (struct protocol_member){
                id_of(i, event->roster.generations[i]), event->present >> i & 1, {(char)('a' + i)}};
    protocol_set_members(member->protocol, member->id, members, count);
}

static void deliver(struct member *member)
{
    const struct event event = pop(&member->in);
    if (event.data)
        protocol_receive(member->protocol, event.sender, event.data, event.size);
    else
        set_members(member, &event);
    free(event.data);
}

/* Members. */

static void stop(struct member *member)
{
    protocol_free(member->protocol);
    member->protocol = NULL;
    version_log_clear(&member->log);
    empty(&member->in);
    empty(&member->out);
    member->up = member->active = member->asks = member->locked = member->take_back = false;
    member->next = NOTHING;
    member->unconfirmed_ends = member->hangs_until = 0;
}

static bool has_left(const struct member *member)
{
    return member->roster.generations[member - world.members] != member->generation;
}

/* Members that meet learn of each other's removals and joins. A removed member leaves. */
static void exchange_rosters(void)
{
    for (size_t i = 0; i < world.count * world.count; i++) {
        struct member *one = &world.members[i / world.count];
        const struct member *other = &world.members[i % world.count];
        for (size_t k = 0; one->up && other->up && one->side == other->side && k < MEMBERS; k++)
            if (one->roster.generations[k] < other->roster.generations[k])
                one->roster.generations[k] = other->roster.generations[k];
    }
    for (size_t i = 0; i < world.count; i++)
        if (has_left(&world.members[i]))
            stop(&world.members[i]);
    announce();
}

static void start(struct member *member)
{
    const struct protocol_host host = {
        host_send,
        host_now,
        host_begin,
        host_apply,
        host_describe,
        host_store,
        host_abandon,
        host_answer,
        host_take_back,
        {store_text, store_each, store_compare, store_combine, store_row_target, member},
        member};
    if (member->disk.unconfirmed)
        member->disk.running = member->disk.original;
    member->disk.unconfirmed = false;
    member->running = member->engine = member->disk.running;
    expect(!member->disk.attachments.length ||
               version_log_apply(&member->log, member->disk.attachments.data),
           "a log cannot be read back");
    member->protocol =
        protocol_new(&host, &member->log, 1 + ((uint64_t)draw(1 << 30) << 30) + draw(1 << 30));
    member->up = true;
    const struct protocol_local local = local_of(member);
    protocol_set_local(member->protocol, &local);
    member->announced = (struct event){.roster = member->roster};
    set_members(member, &member->announced);
    exchange_rosters();
}

static void crash(struct member *member)
{
    /* What it has sent may still come through. */
    while (member->out.count && draw(2))
        order_message(member);
    stop(member);
    announce();
}

static void copy_disk(struct disk *to, const struct disk *from)
{
    text_free(&to->attachments);
    *to = *from;
    to->attachments = (struct text){0};
    if (from->attachments.length)
        text_add_string(&to->attachments, from->attachments.data);
}

/* The first member is never removed, and invites. */
static void remove_member(struct member *member)
{
    member->roster.generations[1 + draw((unsigned)world.count - 1)] |= 1;
    world.lossy = true;
    seen.removals++;
    exchange_rosters();
}

static void join(struct member *member)
{
    const size_t place = (size_t)(member - world.members);
    member->generation += 2;
    member->id = id_of(place, member->generation);
    world.members[0].roster.generations[place] = member->generation;
    member->roster = world.members[0].roster;
    member->side = world.members[0].side;
    copy_disk(&member->disk, &world.members[0].disk);
    copy_disk(&member->backup, &member->disk);
    start(member);
}

#endif
