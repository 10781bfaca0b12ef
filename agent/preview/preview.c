#include "agent/preview/preview.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/group/interfaces.h"
#include "agent/readiness/outage.h"
#include "agent/readiness/readiness.h"
#include "agent/transaction/effective.h"
#include "agent/transaction/gate.h"
#include "base/path_name.h"
#include "base/string_match.h"

/* A member's version of an entry. */
struct version {
    struct hash_link link;
    struct version_key {
        const struct snapshot *snapshot;
        const struct entry *shared;
        size_t member;
    } key;
    struct entry *own; /* One reference, or NULL if the member lacks the entry. */
};

static bool is_version(const void *version, const void *key)
{
    return !memcmp(&((const struct version *)version)->key, key, sizeof(struct version_key));
}

/* A version is a copy of the whole entry, so each is made once. */
static const struct entry *find_version(struct preview *preview, struct version_key key)
{
    const uint64_t hash = hash_bytes(0, &key, sizeof(key));
    struct version *version = hash_table_find(&preview->versions, hash, is_version, &key);
    if (version)
        return version->own;
    version = xcalloc(1, sizeof(*version));
    version->key = key;
    member_rows_apply(preview->agent->schema, key.snapshot, key.shared,
                      preview->members[key.member].name, &version->own, NULL);
    hash_table_add(&preview->versions, &version->link, hash);
    return version->own;
}

const struct lyd_node *preview_node(struct preview *preview, const struct snapshot *snapshot,
                                    const struct entry *entry, size_t member)
{
    if (entry && *preview->members[member].name)
        entry = find_version(preview, (struct version_key){snapshot, entry, member});
    return entry && readiness_may_serve(preview->ordered, entry->node) ? entry->node : NULL;
}

const struct lyd_node *preview_setting(const struct lyd_node *node, const char *name)
{
    const struct lyd_node *child = child_node(node, name);
    return child && lyd_parent(child) == node ? child : node;
}

/* Whether the service of a setting is known to serve no client now. */
static bool serves_nobody(struct agent *agent, const struct lyd_node *setting)
{
    const struct lyd_node *entry = setting;
    while (lyd_parent(lyd_parent(entry)))
        entry = lyd_parent(entry);
    const char *name = leaf_value(entry, "name");
    if (!name)
        return false;
    if (!strcmp(LYD_NAME(entry), "virtual-server"))
        return outage_has_server(agent, name);
    if (!strcmp(LYD_NAME(entry), "instance"))
        return outage_has_service(agent, SERVICE_INSTANCE, name);
    return !strcmp(LYD_NAME(entry), "resource") && outage_has_service(agent, SERVICE_VOLUME, name);
}

void preview_add(struct preview *preview, enum effect_kind kind, bool loss,
                 const struct lyd_node *setting, const char *format, ...)
{
    CLEANUP(text_free) struct text text = {0};
    const unsigned member = 1U << preview->member | preview->alike;
    va_list values;
    va_start(values, format);
    text_vprintf(&text, format, values);
    va_end(values);
    const json_t *known = json_object_get(preview->known, text_string(&text));
    if (json_is_integer(known))
        preview->effects[json_integer_value(known)].members |= member;
    if (known)
        return;
    json_object_set_new(preview->known, text_string(&text),
                        preview->recalls ? json_null() : json_integer((json_int_t)preview->count));
    /* An address in use is a loss for its present host. */
    loss = loss && (kind == EFFECT_IN_USE || !serves_nobody(preview->agent, setting));
    if (!preview->recalls)
        ARRAY_APPEND(preview->effects, preview->count, preview->room,
                     (struct effect){kind, loss, setting, text_take(&text), member});
}

/* The changed entries. */

/* Add an entry of the new configuration, unless it is listed as changed itself. It may be NULL. */
static void add_affected(struct preview *preview, const struct entry *entry)
{
    /* The member values of one entry are neighbours. */
    if (preview->change_count && preview->changes[preview->change_count - 1].after == entry)
        return;
    if (entry && snapshot_find(preview->before, entry->unit, entry->key) == entry)
        ARRAY_APPEND(preview->changes, preview->change_count, preview->change_room,
                     (struct change){entry->unit, entry, entry});
}

static void find_changes(struct preview *preview)
{
    CLEANUP(change_set_free) struct change_set set = {0};
    change_set_make(preview->before, preview->after, &set);
    for (size_t i = 0; i < set.count; i++) {
        const struct change change = set.changes[i];
        const struct entry *any = change.after ? change.after : change.before;
        if (member_row_unit(change.unit))
            add_affected(preview, entry_at_path(preview->agent->schema, preview->after,
                                                leaf_value(any->node, "path")));
        else
            ARRAY_APPEND(preview->changes, preview->change_count, preview->change_room, change);
    }
}

static void add_grouped(struct preview *preview, const struct preview_part *part)
{
    for (size_t i = 0; i < preview->change_count; i++) {
        const struct entry *group = preview->changes[i].after;
        if (!group || !same_string(group->unit->path, part->groups))
            continue;
        CHILDREN(group->node, "member", member)
            add_affected(preview, lookup_entry(preview->agent->schema, preview->after, part->path,
                                               lyd_get_value(member)));
    }
}

/* Member values. */

/* Return the value of the leaf at a path, or NULL. */
static const char *read_value(const struct entry *entry, const char *path)
{
    return entry ? lyd_get_value(entry_tree_find(entry->tree, path)) : NULL;
}

/* Name a changed shared value that an older member value hides. */
static enum outcome check_row(const struct entry *row, void *arg)
{
    struct preview *preview = arg;
    const struct schema *schema = preview->agent->schema;
    const char *path = leaf_value(row->node, "path"), *member = leaf_value(row->node, "member");
    const struct entry *old_row = snapshot_find(preview->before, row->unit, row->key);
    if (strcmp(row->unit->path, MEMBER_VALUES) != 0 || !old_row || !entry_same(row, old_row))
        return DONE;
    const struct entry *entry = entry_at_path(schema, preview->after, path);
    const char *before = read_value(entry_at_path(schema, preview->before, path), path);
    const char *after = read_value(entry, path);
    AUTO_FREE char *name = path_name(path, false);
    if (after && !same_string(before, after))
        preview_add(preview, EFFECT_NONE, false, entry->node,
                    "The change of %s has no effect on %s, which has a member value. 'noria set "
                    "--member %s' changes that value.",
                    name, member, member);
    return DONE;
}

/* Loose references. */

/* Name each reference that a change breaks on another member. The commit checks this node's. */
static void check_references(struct preview *preview, const struct change *change, size_t index)
{
    const struct group_member *member = &preview->members[index];
    const struct unit_rules *rules = &preview->agent->schema->rules[change->unit->rank];
    const json_t *lists = group_member_report(preview->agent->group, member->id, GROUP_REFERENCES);
    const json_t *named = json_object_get(lists, change->unit->path);
    if (transactions_view(preview->agent->transactions)
            ->sharing->rules[change->unit->rank]
            ->local ||
        (!named && !rules->loose_count))
        return;
    const struct lyd_node *before = preview_node(preview, preview->before, change->before, index);
    const struct lyd_node *after = preview_node(preview, preview->after, change->after, index);
    const char *lost = before && !after ? lyd_get_value(lyd_child(before)) : NULL;
    if (lost && json_object_get(named, lost))
        preview_add(
            preview, EFFECT_NONE, false, before,
            "A %s of %s names the %s %s, which that member loses. Change that setting there.",
            json_string_value(json_object_get(named, lost)), member->name, LYD_NAME(before), lost);
    for (size_t i = 0; i < rules->loose_count; i++) {
        const struct reference_rule *rule = &rules->loose[i];
        const json_t *names = json_object_get(lists, rule->target->path);
        const char *name = leaf_value(after, rule->leaf->name);
        if (name && names && !json_object_get(names, name) &&
            !leaf_is(before, rule->leaf->name, name))
            preview_add(preview, EFFECT_NONE, false, after,
                        "The %s %s names the %s %s, which %s lacks. Create it on that member.",
                        LYD_NAME(after), lyd_get_value(lyd_child(after)), rule->target->list->name,
                        name, member->name);
    }
}

/* The engines. */

static void ask_part(struct preview *preview, const struct preview_part *part)
{
    AUTO_FREE struct preview_change *changes = xcalloc(preview->change_count, sizeof(*changes));
    size_t count = 0;
    for (size_t i = 0; i < preview->change_count; i++) {
        const struct change *change = &preview->changes[i];
        if (!strcmp(change->unit->path, part->path))
            changes[count++] = (struct preview_change){
                preview_node(preview, preview->before, change->before, preview->member),
                preview_node(preview, preview->after, change->after, preview->member)};
    }
    if (part->compare && count)
        part->compare(preview, changes, count);
    for (size_t i = 0; part->review && i < count; i++) {
        preview->recalls = true;
        if (changes[i].before)
            part->review(preview, preview->before, changes[i].before);
        preview->recalls = false;
        if (changes[i].after)
            part->review(preview, preview->after, changes[i].after);
    }
}

/* Whether a member has the same versions of a part's changed entries as preview->member. */
static bool is_alike(struct preview *preview, const struct preview_part *part, size_t member)
{
    for (size_t i = 0; i < preview->change_count; i++) {
        const struct change *change = &preview->changes[i];
        if (!strcmp(change->unit->path, part->path) &&
            (preview_node(preview, preview->before, change->before, member) !=
                 preview_node(preview, preview->before, change->before, preview->member) ||
             preview_node(preview, preview->after, change->after, member) !=
                 preview_node(preview, preview->after, change->after, preview->member)))
            return false;
    }
    return true;
}

static void ask_for_members(struct preview *preview, const struct preview_part *part)
{
    unsigned done = 0;
    for (preview->member = 0; preview->member < preview->member_count; preview->member++) {
        if (done & 1U << preview->member)
            continue;
        for (size_t i = preview->member + 1; part->is_uniform && i < preview->member_count; i++)
            if (is_alike(preview, part, i))
                preview->alike |= 1U << i;
        ask_part(preview, part);
        done |= preview->alike;
        preview->alike = 0;
    }
}

static void set_up(struct preview *preview, struct agent *agent, const struct snapshot *after)
{
    *preview = (struct preview){.agent = agent, .after = after, .known = allocated(json_object())};
    const struct group *group = agent->group;
    const size_t count = group ? group_members(group, preview->members) : 0;
    for (size_t i = 0; i < count; i++)
        if (preview->members[i].id == group_self(group))
            preview->self = preview->member = i;
    preview->member_count = count ? count : 1;
}

void preview_begin(struct preview *preview, struct agent *agent, const struct snapshot *before,
                   const struct snapshot *after)
{
    const struct backend_ops *ops;
    set_up(preview, agent, after);
    preview->before = before;
    preview->ordered = readiness_ordered_entries(agent);
    snprintf(preview->members[preview->self].name, GROUP_NAME_SIZE, "%s",
             transactions_view(agent->transactions)->member);
    find_changes(preview);
    for (size_t i = 0; i < preview->change_count; i++)
        if (preview->changes[i].after)
            member_rows_each(agent->schema, after, preview->changes[i].after, check_row, preview);
    for (size_t member = 0; member < preview->member_count; member++)
        for (size_t i = 0; member != preview->self && i < preview->change_count; i++)
            check_references(preview, &preview->changes[i], member);
    for (size_t i = 0; (ops = backend_known(i)); i++) {
        for (const struct preview_part *part = ops->preview; part; part = part->next) {
            add_grouped(preview, part);
            ask_for_members(preview, part);
        }
    }
    preview->member = preview->self;
}

static void review_list(struct preview *preview, const struct preview_part *part)
{
    EACH_ENTRY(preview->agent->schema, preview->after, part->path, entry) {
        const struct lyd_node *node = preview_node(preview, preview->after, entry, preview->self);
        if (node)
            part->review(preview, preview->after, node);
    }
}

void preview_begin_review(struct preview *preview, struct agent *agent,
                          const struct snapshot *snapshot)
{
    const struct backend_ops *ops;
    set_up(preview, agent, snapshot);
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const struct preview_part *part = ops->preview; part; part = part->next)
            if (part->review)
                review_list(preview, part);
}

void preview_end(struct preview *preview)
{
    for (size_t i = 0; i < preview->count; i++)
        free(preview->effects[i].text);
    for (struct version *next, *at = hash_table_next(&preview->versions, NULL); at; at = next) {
        next = hash_table_next(&preview->versions, at);
        entry_unref(at->own);
        free(at);
    }
    hash_table_clear(&preview->versions);
    node_addresses_clear(&preview->links);
    free(preview->effects);
    free(preview->changes);
    free(preview->addresses);
    json_decref(preview->known);
}
