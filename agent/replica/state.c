/*
 * How the members stand, for people: alarms, the state of noria-group-sync, and the group's view.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/event/alarms.h"
#include "agent/replica/internal.h"
#include "agent/schema/secret_keys.h"

/* Members that start together take some seconds to find each other, in milliseconds. */
#define UNWRITABLE_MS 5000

/* @return How many members are level. */
static size_t show_levels(struct replica *replica)
{
    static const char *const names[] = {[LEVEL_JOINING] = "joining",
                                        [LEVEL_BEHIND] = "behind",
                                        [LEVEL_HELD] = "held",
                                        [LEVEL_CONFLICT] = "conflict",
                                        [LEVEL_EVEN] = "level"};
    const struct alarm_id alarm = {GROUP_SYNC, "noria-group-sync:group-member-held", NULL};
    const char *held = NULL, *why = NULL;
    size_t even = 0;
    for (size_t i = 0; i < replica->member_count; i++) {
        const char *reason;
        const enum member_level level =
            protocol_level(replica->protocol, replica->members[i].id, &reason);
        even += level == LEVEL_EVEN;
        if (level != LEVEL_AWAY)
            group_set_level(replica->agent->group, replica->members[i].id, names[level], reason);
        if (reason && (!held || replica->members[i].id == replica->self)) {
            held = replica->members[i].name;
            why = reason;
        }
    }
    if (held)
        alarm_raise(replica->agent, &alarm, ALARM_MAJOR,
                    "%s does not take the commits of the group, and keeps what it has: %s", held,
                    why);
    else
        alarm_clear(replica->agent, &alarm, NULL);
    return even;
}

static bool show_writable(struct replica *replica)
{
    const struct alarm_id alarm = {GROUP_SYNC, "noria-group-sync:group-not-writable", NULL};
    const size_t side = protocol_side_size(replica->protocol);
    const uint64_t now = uv_now(&replica->agent->loop);
    const bool all = replica_needs_all(replica);
    if ((all ? side : 2 * side) >= replica->member_count) {
        replica->unwritable_since = 0;
        alarm_clear(replica->agent, &alarm, NULL);
        return true;
    }
    replica->unwritable_since = replica->unwritable_since ? replica->unwritable_since : now;
    if (now - replica->unwritable_since >= UNWRITABLE_MS)
        alarm_raise(replica->agent, &alarm, ALARM_MAJOR,
                    "%zu of the group's %zu members can commit together, and %s are needed: shared "
                    "entries cannot be changed here. Services go on.",
                    side, replica->member_count, all ? "all" : "half");
    return false;
}

static const char *or_unknown(const char *note)
{
    return note ? note : "an earlier commit";
}

static void show_conflicts(struct replica *replica, struct text *out)
{
    const struct alarm_id alarm = {GROUP_SYNC, "noria-group-sync:group-conflict", NULL};
    const struct open_conflicts open = protocol_conflicts(replica->protocol);
    if (!open.conflicts) {
        alarm_clear(replica->agent, &alarm, NULL);
        return;
    }
    wire_add_number(out, open.total);
    wire_add_string(out, open.cause);
    for (size_t i = 0; i < open.conflicts->count; i++) {
        const struct conflict *conflict = &open.conflicts->list[i];
        char *name = strdup(conflict->name);
        secret_keys_remove(name);
        wire_add_string(out, name);
        wire_add_string(out, conflict->where.path ? conflict->where.path : name);
        for (size_t side = 0; side < 2; side++) {
            wire_add_string(out, open.members[side]);
            wire_add_string(out, conflict->where.values[side]);
            wire_add_string(out, conflict->notes[side]);
        }
        if (!i && name)
            alarm_raise(replica->agent, &alarm, ALARM_CRITICAL,
                        "%s and %s have changes that cannot be merged, in %zu %s; the first is %s, "
                        "changed by %s and by %s. 'noria group conflicts' shows them.",
                        open.members[0], open.members[1], open.total,
                        open.total == 1 ? "entry" : "entries",
                        conflict->where.path ? conflict->where.path : name,
                        or_unknown(conflict->notes[0]), or_unknown(conflict->notes[1]));
        free(name);
    }
}

void replica_state_show(struct replica *replica)
{
    struct shown_state *shown = &replica->shown;
    struct text conflicts = {0};
    const size_t level = show_levels(replica);
    const bool writable = show_writable(replica);
    show_conflicts(replica, &conflicts);
    uv_mutex_lock(&shown->lock);
    text_free(&shown->conflicts);
    shown->conflicts = conflicts;
    shown->writable = writable;
    shown->level = level;
    shown->conflict_count = protocol_conflicts(replica->protocol).total;
    shown->grouped = replica->view->grouped;
    uv_mutex_unlock(&shown->lock);
}

/* Readers' threads. */

static enum outcome add_if(struct lyd_node *node, const char *name, const char *value,
                           struct error *err)
{
    return value ? state_add(node, name, value, err) : DONE;
}

static enum outcome add_conflict(struct wire_reader *reader, struct lyd_node *status, size_t number,
                                 struct error *err)
{
    struct lyd_node *conflict = NULL, *side = NULL;
    char key[24];
    snprintf(key, sizeof(key), "%zu", number);
    if (lyd_new_list(status, NULL, "conflict", 0, &conflict, key))
        return fail_memory(err);
    enum outcome outcome = add_if(conflict, "entry", wire_string(reader), err);
    if (outcome == DONE)
        outcome = add_if(conflict, "path", wire_string(reader), err);
    for (size_t i = 0; i < 2 && outcome == DONE; i++) {
        if (lyd_new_list(conflict, NULL, "side", 0, &side, wire_word(reader)))
            return fail_memory(err);
        outcome = add_if(side, "value", wire_string(reader), err);
        if (outcome == DONE)
            outcome = add_if(side, "changed-by", wire_string(reader), err);
    }
    return outcome;
}

static enum outcome add_names(struct lyd_node *status, const char *leaf, const char *names,
                              struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t length; outcome == DONE && (length = strcspn(names, " "));
         names += length + (names[length] == ' ')) {
        char name[66];
        snprintf(name, sizeof(name), "%.*s", (int)length, names);
        outcome = state_add(status, leaf, name, err);
    }
    return outcome;
}

static enum outcome add_status(const struct shown_state *shown, struct lyd_node *top,
                               struct error *err)
{
    enum outcome outcome =
        state_add(top, "status/writable", shown->writable ? "true" : "false", err);
    struct lyd_node *status = (struct lyd_node *)child_node(top, "status");
    if (outcome != DONE || !status)
        return outcome;
    outcome = add_names(status, "committed-on", shown->holders, err);
    if (outcome == DONE)
        outcome = add_names(status, "not-committed-on", shown->lacking, err);
    struct wire_reader reader = wire_open(shown->conflicts.data, shown->conflicts.length);
    if (outcome == DONE)
        outcome = state_add_number(status, "conflicts", wire_number(&reader), err);
    if (outcome == DONE)
        outcome = add_if(status, "invalid-merge", wire_string(&reader), err);
    for (size_t number = 1; outcome == DONE && !reader.bad && reader.at < reader.end; number++)
        outcome = add_conflict(&reader, status, number, err);
    wire_close(&reader);
    return outcome;
}

enum outcome replica_state_operational(struct backend *backend, const struct state_request *request,
                                       struct error *err)
{
    struct shown_state *shown = &backend->agent->replica->shown;
    enum outcome outcome = DONE;
    uv_mutex_lock(&shown->lock);
    for (size_t i = 0; i < request->count && shown->grouped; i++)
        if (!request->entries[i]->unit->list)
            outcome = add_status(shown, request->nodes[i], err);
    uv_mutex_unlock(&shown->lock);
    return outcome;
}
