#include "agent/watch/scope.h"

#include <string.h>
#include <sys/param.h>

#include "agent/core/backend.h"
#include "agent/datastore/difference.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/readiness/readiness.h"
#include "agent/transaction/history_state.h"
#include "agent/transaction/renames.h"
#include "agent/watch/part.h"
#include "base/cleanup_tree.h"
#include "base/path_name.h"
#include "base/string_match.h"
#include "base/text.h"

#define NAMED_MAX 3 /* settings in a message */

/* The state of one search for a scope. */
struct search {
    struct watch_scope *scope;
    uint64_t ordered;
    struct watch_setting setting;
    const struct watch_part *part; /* That of setting.entry. */
    json_t *dependencies;          /* The keys are paths. */
    json_t *places; /* The keys are the addresses that the changed entries have served. */
    const struct lyd_node *asked; /* The last entry that watch_need.gives_up has judged. */
    bool forbids_trial;
};

static char *path_of(const struct lyd_node *node)
{
    return allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
}

static const struct watch_part *find_part(const struct unit *unit)
{
    const struct backend_ops *ops;
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const struct watch_part *part = ops->watch; part && part->path; part++)
            if (starts_with(unit->path, part->path))
                return part;
    return NULL;
}

/* Return a setting's path in the words of the command, such as "instance web interface". */
static char *put_in_words(const char *path)
{
    const char *last = strrchr(path, ']');
    AUTO_FREE char *object = last ? xstrndup(path, (size_t)(last + 1 - path)) : NULL;
    AUTO_FREE char *name = object ? path_name(object, true) : NULL;
    AUTO_FREE char *steps = xstrdup(last ? last + 1 : path);
    struct text text = {0};
    text_add_string(&text, name ? name : "");
    for (char *rest, *step = strtok_r(steps, "/", &rest); step; step = strtok_r(NULL, "/", &rest)) {
        const char *colon = strchr(step, ':');
        text_printf(&text, "%s%s", text.length ? " " : "", colon ? colon + 1 : step);
    }
    return text_take(&text);
}

/* @param path A path without secrets, since the history shows it to all users. */
static void add_blind(struct watch_scope *scope, const char *remark, const char *path)
{
    if (json_object_size(scope->blind) > NAMED_MAX)
        return;
    AUTO_FREE char *words = put_in_words(path);
    AUTO_FREE char *text = xformat("%s%s", remark ? remark : "", words);
    json_object_set_new(scope->blind, text, json_true());
}

static void add_setting(struct search *search, const struct lyd_node *node, bool is_added)
{
    struct watch_scope *scope = search->scope;
    search->setting.node = node;
    search->setting.is_added = is_added;
    if (!strcmp(LYD_NAME(node), "description"))
        return;
    const struct watch_need need = search->part->judge(&search->setting);
    if (need.kind == NEED_NOTHING)
        return;
    AUTO_FREE char *object = path_of(search->setting.entry);
    AUTO_FREE char *path = path_of(node);
    AUTO_FREE char *dependency = need.dependency;
    AUTO_FREE char *newcomer = need.newcomer;
    if (newcomer)
        json_object_set_new(scope->exempt, newcomer, json_true());
    if (dependency)
        json_object_set_new(search->dependencies, dependency, json_true());
    if (need.kind != NEED_WATCH)
        add_blind(scope, need.remark, path);
    if (need.gives_up && search->asked != search->setting.entry) {
        search->asked = search->setting.entry;
        if (need.gives_up(search->asked))
            json_object_set_new(scope->given_up, object, json_true());
    }
    search->forbids_trial |= need.kind == NEED_NO_TRIAL;
    scope->effect_ms = MAX(scope->effect_ms, need.effect_ms);
    const bool is_first = !json_object_size(scope->changed);
    if (is_first || scope->separate != search->part->path)
        scope->separate = is_first && search->part->is_separate ? search->part->path : NULL;
    if (!json_object_get(scope->changed, object))
        json_object_set_new(scope->changed, object, json_array());
    json_t *settings = json_object_get(scope->changed, object);
    if (json_array_size(settings) <= NAMED_MAX)
        json_array_append_new(settings, json_string(path));
}

static void add_difference(void *arg, const struct lyd_node *before, const struct lyd_node *after)
{
    if (after)
        add_setting(arg, after, !before);
    else
        add_setting(arg, before, false);
}

static void compare_entries(struct search *search, const struct change *change)
{
    const struct lyd_node *before = change->before->node, *after = change->after->node;
    struct lyd_node *copy = NULL;
    if (change_is_rename(change)) {
        AUTO_FREE char *old = path_of(before);
        AUTO_FREE char *new = path_of(after);
        json_object_set_new(search->scope->renamed, old, json_string(new));
        if (!lyd_dup_single(before, NULL,
                            LYD_DUP_RECURSIVE | LYD_DUP_WITH_PARENTS | LYD_DUP_WITH_FLAGS, &copy))
            lyd_change_term(lyd_child(copy), leaf_value(after, "name"));
    }
    difference_each(copy ? copy : before, after, add_difference, search);
    lyd_free_all(copy);
}

static enum outcome refuse_enabling(const struct entry *row, void *arg)
{
    return leaf_is(row->node, "value", "true") &&
                   ends_with(leaf_value(row->node, "path"), "]/enabled")
               ? REFUSED
               : DONE;
}

/* Whether some member may serve an entry of a configuration. The entry may be NULL. */
static bool may_serve(const struct search *search, const struct snapshot *snapshot,
                      const struct entry *entry)
{
    return entry && (readiness_may_serve(search->ordered, entry->node) ||
                     member_rows_each(search->setting.schema, snapshot, entry, refuse_enabling,
                                      NULL) != DONE);
}

static void note_places(struct search *search, const struct entry *before)
{
    const struct watch_part *part = before ? find_part(before->unit) : NULL;
    if (part && part->list_places && may_serve(search, search->setting.before, before))
        part->list_places(before->node, search->places);
}

/* Whether a new service gets the clients of an old one. */
static bool is_successor(const struct search *search, const struct entry *after)
{
    json_auto_t *places = json_object();
    if (after && search->part->list_places && json_object_size(search->places))
        search->part->list_places(after->node, places);
    for (void *at = json_object_iter(places); at; at = json_object_iter_next(places, at))
        if (json_object_get(search->places, json_object_iter_key(at)))
            return true;
    return false;
}

/* A member value or a placement changes the entry that its path names. */
static void add_row(struct search *search, const struct lyd_node *row, const struct entry *entry)
{
    struct lyd_node *node = NULL;
    AUTO_TREE struct lyd_node *tree = NULL;
    if (lyd_new_path2(NULL, LYD_CTX(row), leaf_value(row, "path"), leaf_value(row, "value"), 0, 0,
                      0, &tree, &node))
        node = NULL;
    add_setting(search, node ? node : entry->node, false);
}

static void add_change(struct search *search, const struct change *change)
{
    struct watch_setting *setting = &search->setting;
    const struct entry *before = change->before, *after = change->after;
    const struct lyd_node *row = (after ? after : before)->node;
    const bool is_row = member_row_unit(change->unit);
    if (is_row) {
        before = entry_at_path(setting->schema, setting->before, leaf_value(row, "path"));
        after = entry_at_path(setting->schema, setting->after, leaf_value(row, "path"));
        if (!before || !after)
            return;
    }
    const struct entry *entry = after ? after : before;
    const struct watch_part *part = find_part(entry->unit);
    if (part != search->part)
        *setting->kept = 0;
    search->part = part;
    setting->entry = entry->node;
    if (!search->part) {
        if (strcmp(entry->unit->path, COMMIT_POLICY) != 0)
            add_blind(search->scope, NULL, entry->unit->path);
        return;
    }
    const bool begins = search->part->is_service && !may_serve(search, setting->before, before) &&
                        !is_successor(search, after);
    if (begins || (search->part->is_service && !may_serve(search, setting->after, after))) {
        AUTO_FREE char *object = path_of(entry->node);
        json_object_set_new(search->scope->exempt, object, json_true());
        if (begins || !after)
            return;
    }
    if (is_row) {
        add_row(search, row, entry);
    } else if (before && after) {
        compare_entries(search, change);
    } else {
        add_setting(search, entry->node, false);
    }
}

bool watch_scope_find(const struct schema *schema, const struct snapshot *before,
                      const struct snapshot *after, uint64_t ordered, struct watch_scope *scope)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    CLEANUP(change_set_free) struct change_set joined = {0};
    json_auto_t *dependencies = json_object();
    json_auto_t *places = json_object();
    struct search search = {
        scope,
        ordered,
        {.schema = schema, .before = before, .after = after, .kept = &(int64_t){0}},
        .dependencies = dependencies,
        .places = places};
    *scope = (struct watch_scope){.changed = json_object(),
                                  .exempt = json_object(),
                                  .given_up = json_object(),
                                  .renamed = json_object(),
                                  .blind = json_object()};
    change_set_make(before, after, &changes);
    renames_join(&changes, &joined);
    for (size_t i = 0; i < joined.count; i++)
        note_places(&search, joined.changes[i].before);
    for (size_t i = 0; i < joined.count; i++)
        add_change(&search, &joined.changes[i]);
    for (void *at = json_object_iter(dependencies); at;
         at = json_object_iter_next(dependencies, at))
        json_object_del(scope->exempt, json_object_iter_key(at));
    if (search.forbids_trial) {
        json_object_clear(scope->blind);
        json_object_set_new(scope->blind, "the whole commit, since it starts or fills a cluster",
                            json_true());
    }
    return json_object_size(scope->changed) && !search.forbids_trial;
}

bool watch_scope_covers(const struct watch_scope *scope, const char *object)
{
    if (json_object_get(scope->exempt, object))
        return false;
    return !scope->separate || !starts_with(object, scope->separate) ||
           json_object_get(scope->changed, object);
}

char *watch_join_keys(json_t *names)
{
    struct text text = {0};
    void *at = json_object_iter(names);
    for (size_t i = 0; at && i < NAMED_MAX; i++, at = json_object_iter_next(names, at))
        text_printf(&text, "%s%s", i ? "; " : "", json_object_iter_key(at));
    if (at)
        text_add_string(&text, "; and more");
    return text.data;
}

char *watch_scope_name_settings(const struct watch_scope *scope, const char *object,
                                const char **path)
{
    json_auto_t *names = json_object();
    json_t *settings, *own = json_object_get(scope->changed, object);
    const char *key;
    *path = NULL;
    json_object_foreach(scope->changed, key, settings)
    {
        for (size_t i = 0; (!own || settings == own) && i < json_array_size(settings); i++) {
            const char *setting = json_string_value(json_array_get(settings, i));
            AUTO_FREE char *words = put_in_words(setting);
            json_object_set_new(names, words, json_true());
            *path = *path ? *path : setting;
        }
    }
    return watch_join_keys(names);
}

void watch_scope_clear(struct watch_scope *scope)
{
    json_decref(scope->changed);
    json_decref(scope->exempt);
    json_decref(scope->given_up);
    json_decref(scope->renamed);
    json_decref(scope->blind);
}
