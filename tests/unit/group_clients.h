/*
 * The clients of the group's simulation: they edit and commit, decide conflicts, and follow advice.
 */
#ifndef NORIA_TEST_GROUP_CLIENTS_H
#define NORIA_TEST_GROUP_CLIENTS_H

#include "tests/unit/group_members.h"

static void edit(struct configuration *configuration)
{
    const size_t entry = draw(draw(2) ? FIRST_ROW : ENTRIES),
                 fields = entry < FIRST_ROW ? FIELDS : 1;
    unsigned *values = configuration->values[entry];
    const bool exists = values[0], deletes = exists && !draw(6);
    const size_t field = draw((unsigned)fields);
    for (size_t i = 0; i < fields; i++)
        if (deletes || !exists || i == field) /* few values, so that changes repeat and go back */
            values[i] = deletes ? 0 : draw(3) ? 1 + draw(2) : ++world.last_value;
    drop_orphans(configuration);
}

/* Most edits are valid, as a refused one gives the members little to do. */
static void edit_with_care(struct configuration *configuration)
{
    const struct configuration before = *configuration;
    do {
        *configuration = before;
        edit(configuration);
    } while (
        !(is_valid(configuration, world.count) && engine_takes(&before, configuration, false)) &&
        draw(8));
}

static void ask(struct member *member)
{
    const unsigned kind = draw(14);
    if (member->asks || world.request_count + 1 >= REQUESTS)
        return;
    member->base = member->wanted = member->running;
    member->request = (struct protocol_request){
        .kind = kind == 0                      ? ROUND_CONFIRMED_COMMIT
                : kind == 1 && !member->locked ? ROUND_LOCK
                                               : ROUND_COMMIT,
        .alone = !draw(3),
        .without = {draw(20) ? 0 : world.members[draw((unsigned)world.count)].id}};
    for (unsigned left = member->request.kind == ROUND_LOCK ? 0 : 1 + draw(2); left; left--)
        edit_with_care(&member->wanted);
    member->asks = true;
    member->own_serial = ++world.request_count;
    protocol_request(member->protocol, &member->request);
}

/* @param winner SIDE_BOTH: the settings are in no conflict. */
static void note_shown(struct decision *decision, const struct shown_settings *settings,
                       enum side winner)
{
    for (size_t i = 0; i < settings->count; i++) {
        const struct shown_setting *setting = &settings->list[i];
        const size_t entry = entry_of(setting->path), field = (size_t)(setting->path[4] - '0');
        for (size_t side = 0; side < 2; side++)
            decision->shown[side].values[entry][field] =
                (unsigned)strtoul(setting->values[side], NULL, 10);
        decision->promised.values[entry][field] =
            decision->shown[winner == SIDE_BOTH ? setting->taken : winner].values[entry][field];
        world.resolved[entry][field] = world.resolved[entry][field] || winner != SIDE_BOTH;
    }
}

/* Decide one conflict or all. Without faults, the person does as the conflicts advise. */
static struct decision resolve(struct member *member)
{
    const struct open_conflicts open = protocol_conflicts(member->protocol);
    struct decision decision = {0};
    if (!open.conflicts || strlen(open.members[SIDE_THEIRS]) != 1) /* a former member */
        return decision;
    const struct conflict *list = open.conflicts->list;
    const size_t chosen = draw((unsigned)open.conflicts->count);
    const enum side advised = world.faults ? SIDE_BOTH : list[chosen].advised;
    const enum side winner = advised == SIDE_BOTH ? (enum side)draw(2) : advised;
    bool all = draw(2);
    for (size_t i = 0; i < open.conflicts->count; i++)
        all = all && list[i].advised == list[chosen].advised;
    for (size_t side = 0; side < 2; side++)
        decision.sides[side] = &world.members[open.members[side][0] - 'a'];
    decision.promised = decision.shown[0] = decision.shown[1] = *committed(decision.sides[0]);
    note_shown(&decision, &open.conflicts->merged, SIDE_BOTH);
    for (size_t i = 0; i < open.conflicts->count; i++)
        if (all || i == chosen)
            note_shown(&decision, &list[i].settings, winner);
    seen.resolved += protocol_resolve(member->protocol, decision.sides[winner]->id, &chosen, !all,
                                      "root", NULL) == DONE;
    return decision;
}

static void sync_from(struct member *member, const struct member *source)
{
    if (protocol_sync(member->protocol, source->id, NULL) == DONE)
        world.lossy = true;
}

/* A held member advises to mend its engine, or else that another member syncs from it. */
static void give_way_to(const struct member *member)
{
    const char *reason, *ahead = protocol_sync_source(member->protocol, member->id);
    if (ahead && protocol_sync_state(member->protocol, member->id, &reason) == MEMBER_HELD)
        sync_from(&world.members[ahead[0] - 'a'], member);
}

/* If all have lost their journals, each advises a sync from another one. */
static void start_anew(struct member *member)
{
    const char *source = protocol_fresh_source(member->protocol);
    if (source)
        sync_from(member, &world.members[source[0] - 'a']);
}

#endif
