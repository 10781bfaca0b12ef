/*
 * Turns: a first-come, first-served lock on resources.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/volume/volume.h"
#include "base/array.h"

void volume_turn_add(struct volume_turn *turn, const char *name)
{
    array_grow(&turn->names, turn->count, &turn->room, sizeof(*turn->names));
    snprintf(turn->names[turn->count++], sizeof(*turn->names), "%s", name);
}

static bool has(const struct volume_turn *turn, const char *name)
{
    for (size_t i = 0; i < turn->count; i++)
        if (!strcmp(turn->names[i], name))
            return true;
    return false;
}

bool volume_is_busy(const struct volume *volume, const char *name)
{
    for (const struct volume_turn *turn = volume->turns; turn; turn = turn->next)
        if (has(turn, name))
            return true;
    return false;
}

static bool must_wait(const struct volume *volume, const struct volume_turn *turn)
{
    for (const struct volume_turn *other = volume->turns; other != turn; other = other->next)
        for (size_t i = 0; i < turn->count; i++)
            if (has(other, turn->names[i]))
                return true;
    return false;
}

static void on_fresh(struct volume_waiter *waiter)
{
    struct volume_turn *turn = (struct volume_turn *)waiter;
    for (size_t i = 0; i < turn->count; i++) {
        struct volume_runtime *runtime = volume_runtime_find(turn->volume, turn->names[i]);
        if (runtime)
            runtime->turns++;
    }
    turn->begin(turn->arg);
}

/*
 * Grant every queued lock request that does not conflict with an earlier one. A granted lock may be
 * released at once, which changes the list, so the search restarts from the head each time.
 */
static void grant(struct volume *volume)
{
    for (struct volume_turn *turn = volume->turns; turn;) {
        if (turn->held || must_wait(volume, turn)) {
            turn = turn->next;
            continue;
        }
        turn->held = true;
        volume_refresh(volume, &turn->waiter);
        turn = volume->turns;
    }
}

void volume_turn_take(struct volume *volume, struct volume_turn *turn, void (*begin)(void *arg),
                      void *arg)
{
    struct volume_turn **link = &volume->turns;
    while (*link)
        link = &(*link)->next;
    *link = turn;
    turn->volume = volume;
    turn->waiter.fresh = on_fresh;
    turn->begin = begin;
    turn->arg = arg;
    grant(volume);
}

void volume_turn_end(struct volume_turn *turn)
{
    const struct volume_turn ended = *turn;
    struct volume_turn **link = ended.volume ? &ended.volume->turns : NULL;
    while (link && *link != turn)
        link = &(*link)->next;
    *turn = (struct volume_turn){0};
    if (link) {
        *link = ended.next;
        for (size_t i = 0; i < ended.count; i++)
            volume_evaluate(ended.volume, ended.names[i]);
        grant(ended.volume);
    }
    free(ended.names);
}

void volume_turn_free(void *turn, const char *name, const char *fault)
{
    volume_turn_end(turn);
    free(turn);
}
