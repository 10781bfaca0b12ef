#include "agent/event/conditions.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/core/agent.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/alarm_list.h"
#include "agent/event/published.h"
#include "agent/event/suspect.h"
#include "base/log.h"
#include "base/milliseconds.h"
#include "base/timer.h"

#define NEVER INT64_MAX

/* An alarm that was active when the agent started. */
struct left_alarm {
    struct alarm *alarm; /* holds one reference */
    bool judged;         /* monitoring has confirmed or cleared the alarm since the start */
};

struct conditions {
    struct agent *agent;
    uv_timer_t *timer;
    uv_async_t wake; /* asks the core thread to set the timer */
    uv_mutex_t lock; /* protects the fields below, and serialises the changes of alarms */
    struct hash_table published;
    uint64_t changes;        /* see conditions_count_changes() */
    int64_t next;            /* when the timer is to run, or NEVER */
    struct left_alarm *left; /* the alarms that were active at the start, sorted by resource */
    size_t left_count;
    cover_finder *finder; /* may be NULL */
    void *finder_arg;
};

/* Hashing and comparing the keys (struct scope) under which conditions are published. */

static uint64_t hash_scope(const struct scope *scope)
{
    return hash_text(hash_text(0, scope->path), scope->qualifier);
}

static bool has_scope(const void *thing, const void *key)
{
    const struct scope *own = &((const struct published *)thing)->scope, *scope = key;
    return own->table == scope->table && own->topic == scope->topic && own->kind == scope->kind &&
           !strcmp(own->path, scope->path) && !strcmp(own->qualifier, scope->qualifier);
}

/* Raising and clearing alarms. These functions are called with the lock held. */

static struct alarm_id id_of(const struct condition *condition)
{
    return (struct alarm_id){condition->resource, condition->kind->name, condition->qualifier};
}

static struct alarm_id stale_id(const struct published *published)
{
    return (struct alarm_id){published->scope.path, agent_kind(AGENT_STATE_STALE)->name, NULL};
}

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t raise_stale(struct agent *agent, const struct published *published, int64_t now)
{
    const struct condition_kind *kind = agent_kind(AGENT_STATE_STALE);
    const struct alarm_id id = stale_id(published);
    const int64_t due = published->judgement.fresh_until + (int64_t)kind->delay * 1000;
    if (now < due)
        return due;
    alarm_raise(agent, &id, kind->severity, NULL, AGENT_STALE_TEXT);
    return NEVER;
}

/*
 * Raise the alarm of each published condition whose delay has expired. Return the time at which the
 * next alarm is due.
 * @param since Skip the alarms that became due before this time. INT64_MIN raises them all, which
 *     also updates their texts.
 */
static int64_t raise_due(struct agent *agent, const struct published *published, int64_t since,
                         int64_t now)
{
    const struct judgement *judgement = &published->judgement;
    if (published_is_stale(published, now))
        return raise_stale(agent, published, now);
    int64_t next = judgement->fresh_until ? judgement->fresh_until : NEVER;
    for (size_t i = 0; i < judgement->count; i++) {
        const struct condition *condition = &judgement->conditions[i];
        const struct alarm_id id = id_of(condition);
        const int64_t due = condition_due(condition);
        if (!condition->kind->alarm || condition->held || due < since ||
            published_find(published, condition) != condition)
            continue;
        const enum cover cover = published->covers[i];
        const enum alarm_severity most = cover == COVER_NONE ? ALARM_CRITICAL : ALARM_MAJOR;
        if (cover == COVER_NOTE)
            alarm_clear(agent, &id, "This member is in maintenance, and another one serves.");
        else if (due <= now || alarm_is_active(agent, &id, NULL))
            alarm_raise(agent, &id, MIN(condition->severity, most), &condition->impact,
                        condition->text);
        else
            next = earlier(next, due);
    }
    return next;
}

/*
 * Clear the alarms of the conditions that are in 'before' but not in 'now'.
 * @param now NULL if no condition is left.
 * @param over The text with which the alarms clear, or NULL for each kind's default text.
 */
static void clear_over(struct agent *agent, const struct published *before,
                       const struct published *now, const char *over)
{
    for (size_t i = 0; before && i < before->sorted_count; i++) {
        const struct condition *condition = before->sorted[i];
        const struct alarm_id id = id_of(condition);
        if (condition->kind->alarm && !published_find(now, condition))
            alarm_clear(agent, &id, over ? over : condition->kind->over);
    }
}

/* Alarms left over from an earlier run of the agent. */

static int compare_left(const void *a, const void *b)
{
    return strcmp(((const struct left_alarm *)a)->alarm->resource,
                  ((const struct left_alarm *)b)->alarm->resource);
}

static void find_left(struct conditions *conditions)
{
    size_t count;
    struct alarm **alarms = alarms_take(conditions->agent->alarms, &count, &(int64_t){0});
    conditions->left = xcalloc(count, sizeof(*conditions->left));
    for (size_t i = 0; i < count; i++)
        if (!alarms[i]->cleared)
            conditions->left[conditions->left_count++].alarm = alarm_ref(alarms[i]);
    alarms_give_back(alarms, count);
    qsort(conditions->left, conditions->left_count, sizeof(*conditions->left), compare_left);
}

static int compare_path_with_left(const void *path, const void *left)
{
    return strcmp(path, ((const struct left_alarm *)left)->alarm->resource);
}

static const struct condition_kind *find_kind(const struct condition_table *table, const char *name)
{
    for (size_t i = 0; i < table->count; i++)
        if (table->kinds[i].alarm && !strcmp(table->kinds[i].name, name))
            return &table->kinds[i];
    return NULL;
}

/*
 * Clear the alarms that are left over from an earlier run of the agent, and that this run has not
 * confirmed. Only alarms of the kinds in `table`, at or below `path`, are considered.
 * @param now The newly published list of conditions, or NULL to clear all these alarms. If it is
 *     given, only alarms with the same `topic` are cleared. An alarm also stays if `now` contains
 *     its condition, or has marked its kind as not observed (judgement_hold()).
 */
static void clear_left(struct conditions *conditions, const struct condition_table *table,
                       const char *path, const struct published *now, const char *over)
{
    const size_t length = strlen(path);
    const size_t first = array_lower_bound(path, conditions->left, conditions->left_count,
                                           sizeof(*conditions->left), compare_path_with_left);
    for (size_t i = first; i < conditions->left_count; i++) {
        struct left_alarm *left = &conditions->left[i];
        const struct alarm *alarm = left->alarm;
        if (strncmp(alarm->resource, path, length) != 0)
            break;
        const struct condition like = {.kind = left->judged ? NULL : find_kind(table, alarm->type),
                                       .resource = alarm->resource,
                                       .qualifier = alarm->qualifier};
        if (!like.kind || !resource_is_within(alarm->resource, path) ||
            (now && like.kind->topic != now->scope.topic))
            continue;
        if (published_find(now, &like))
            left->judged = true;
        if (left->judged || (now && judgement_holds(&now->judgement, like.kind, like.resource)))
            continue;
        const struct alarm_id id = id_of(&like);
        alarm_clear_unconfirmed(conditions->agent, &id, over ? over : like.kind->over);
        left->judged = true;
    }
}

/* The timer. Core thread. */

static void on_timer(uv_timer_t *timer);

static void set_timer(struct conditions *conditions)
{
    uv_mutex_lock(&conditions->lock);
    const int64_t next = conditions->next, now = milliseconds_now();
    uv_mutex_unlock(&conditions->lock);
    if (next != NEVER)
        uv_timer_start(conditions->timer, on_timer, next > now ? (uint64_t)(next - now) : 0, 0);
}

static void on_timer(uv_timer_t *timer)
{
    struct conditions *conditions = timer->data;
    uv_mutex_lock(&conditions->lock);
    const int64_t since = conditions->next, now = milliseconds_now();
    conditions->next = NEVER;
    for (const struct published *published = NULL;
         (published = hash_table_next(&conditions->published, published));)
        conditions->next =
            earlier(conditions->next, raise_due(conditions->agent, published, since, now));
    uv_mutex_unlock(&conditions->lock);
    set_timer(conditions);
}

static void on_wake(uv_async_t *wake)
{
    set_timer(wake->data);
}

/* Have the timer run no later than `next`. Any thread that holds the lock. */
static void wake_at(struct conditions *conditions, int64_t next)
{
    if (next < conditions->next) {
        conditions->next = next;
        uv_async_send(&conditions->wake);
    }
}

/* Covers. */

static enum cover find_cover(const struct conditions *conditions, const struct condition *condition)
{
    return conditions->finder ? conditions->finder(conditions->finder_arg, condition) : COVER_NONE;
}

/* Return whether a cover has changed. */
static bool update_covers(const struct conditions *conditions, struct published *published)
{
    bool changed = false;
    for (size_t i = 0; i < published->judgement.count; i++) {
        const enum cover cover = find_cover(conditions, &published->judgement.conditions[i]);
        changed |= atomic_exchange(&published->covers[i], cover) != cover;
    }
    return changed;
}

void conditions_set_cover_finder(struct agent *agent, cover_finder *finder, void *arg)
{
    struct conditions *conditions = agent->conditions;
    if (!conditions)
        return;
    uv_mutex_lock(&conditions->lock);
    conditions->finder = finder;
    conditions->finder_arg = arg;
    uv_mutex_unlock(&conditions->lock);
}

enum cover conditions_find_cover(struct agent *agent, const struct condition *condition)
{
    struct conditions *conditions = agent ? agent->conditions : NULL;
    if (!conditions)
        return COVER_NONE;
    uv_mutex_lock(&conditions->lock);
    const enum cover cover = find_cover(conditions, condition);
    uv_mutex_unlock(&conditions->lock);
    return cover;
}

void conditions_review_covers(struct agent *agent)
{
    struct conditions *conditions = agent->conditions;
    if (!conditions)
        return;
    uv_mutex_lock(&conditions->lock);
    for (struct published *published = NULL;
         (published = hash_table_next(&conditions->published, published));)
        if (update_covers(conditions, published))
            wake_at(conditions, raise_due(agent, published, INT64_MIN, milliseconds_now()));
    uv_mutex_unlock(&conditions->lock);
}

/* Publishing. */

static void drop(struct conditions *conditions, struct published *published)
{
    hash_table_remove(&conditions->published, &published->link);
    published_unref(published);
}

static void update_alarms(struct conditions *conditions, const struct published *before,
                          const struct published *after, const char *over, int64_t now)
{
    struct agent *agent = conditions->agent;
    const struct scope *scope = &after->scope;
    const struct alarm_id stale = stale_id(after);
    const int64_t next = raise_due(agent, after, INT64_MIN, now);
    clear_over(agent, before, after, over ? over : after->judgement.over);
    if (!scope->kind)
        clear_left(conditions, scope->table, scope->path, after, NULL);
    else if (!before && !after->sorted_count)
        alarm_clear(agent, &(struct alarm_id){scope->path, scope->kind->name, scope->qualifier},
                    over ? over : scope->kind->over);
    const bool ages = after->judgement.fresh_until || (before && before->judgement.fresh_until);
    if (ages && !published_is_stale(after, now))
        alarm_clear(agent, &stale, agent_kind(AGENT_STATE_STALE)->over);
    else if (!ages && !before)
        alarm_clear_unconfirmed(agent, &stale, agent_kind(AGENT_STATE_STALE)->over);
    wake_at(conditions, next);
}

static bool has_same_conditions(const struct published *before, const struct published *after)
{
    if (!before)
        return !after->sorted_count && !after->object_count;
    for (size_t i = 0; i < after->sorted_count; i++)
        if (!published_find(before, after->sorted[i]))
            return false;
    return before->sorted_count == after->sorted_count;
}

static void publish(struct agent *agent, const struct scope *scope, struct judgement *judgement,
                    const char *over)
{
    struct conditions *conditions = agent ? agent->conditions : NULL;
    if (!conditions) {
        judgement_free(judgement);
        return;
    }
    const uint64_t hash = hash_scope(scope);
    uv_mutex_lock(&conditions->lock);
    const int64_t now = milliseconds_now();
    struct published *before = hash_table_find(&conditions->published, hash, has_scope, scope);
    struct published *after = published_new(scope, judgement, before, now);
    conditions->changes += !has_same_conditions(before, after);
    update_covers(conditions, after);
    update_alarms(conditions, before, after, over, now);
    if (before)
        drop(conditions, before);
    if (after->sorted_count || after->object_count || after->judgement.fresh_until)
        hash_table_add(&conditions->published, &after->link, hash);
    else
        published_unref(after);
    uv_mutex_unlock(&conditions->lock);
}

void conditions_publish(struct agent *agent, const char *scope, struct judgement *judgement)
{
    publish(agent, &(struct scope){judgement->table, judgement->topic, scope, NULL, ""}, judgement,
            NULL);
}

void conditions_publish_one(struct agent *agent, const struct condition_kind *kind,
                            const char *resource, const char *qualifier,
                            struct judgement *judgement, const char *over)
{
    if (judgement->count)
        judgement_qualify(judgement, qualifier);
    publish(agent, &(struct scope){judgement->table, 0, resource, kind, qualifier ? qualifier : ""},
            judgement, over);
}

void conditions_forget(struct agent *agent, const struct condition_table *table,
                       const char *resource)
{
    static const char deleted[] = "It was deleted.";
    struct conditions *conditions = agent ? agent->conditions : NULL;
    if (!conditions)
        return;
    uv_mutex_lock(&conditions->lock);
    for (struct published *next, *published = hash_table_next(&conditions->published, NULL);
         published; published = next) {
        next = hash_table_next(&conditions->published, published);
        if (published->scope.table != table || !resource_is_within(published->scope.path, resource))
            continue;
        const struct alarm_id stale = stale_id(published);
        clear_over(agent, published, NULL, deleted);
        if (published->judgement.fresh_until)
            alarm_clear(agent, &stale, deleted);
        drop(conditions, published);
    }
    clear_left(conditions, table, resource, NULL, deleted);
    uv_mutex_unlock(&conditions->lock);
}

void conditions_settle(struct agent *agent, const struct condition_table *table,
                       const char *resource)
{
    struct conditions *conditions = agent ? agent->conditions : NULL;
    if (!conditions)
        return;
    uv_mutex_lock(&conditions->lock);
    clear_left(conditions, table, resource, NULL, "It is not looked for any more.");
    uv_mutex_unlock(&conditions->lock);
}

/* Reading. */

uint64_t conditions_count_changes(struct agent *agent)
{
    uv_mutex_lock(&agent->conditions->lock);
    const uint64_t changes = agent->conditions->changes;
    uv_mutex_unlock(&agent->conditions->lock);
    return changes;
}

bool condition_has_alarm(struct agent *agent, const struct condition_kind *kind,
                         const char *resource, const char *qualifier, const char *impacted)
{
    return alarm_is_active(agent, &(struct alarm_id){resource, kind->name, qualifier}, impacted);
}

struct published **conditions_take(struct agent *agent, size_t *count)
{
    struct conditions *conditions = agent->conditions;
    uv_mutex_lock(&conditions->lock);
    struct published **taken = xcalloc(conditions->published.count, sizeof(struct published *));
    *count = 0;
    for (struct published *published = NULL;
         (published = hash_table_next(&conditions->published, published));) {
        atomic_fetch_add(&published->refs, 1);
        taken[(*count)++] = published;
    }
    uv_mutex_unlock(&conditions->lock);
    return taken;
}

/* Start and stop. */

enum outcome conditions_start(struct agent *agent, struct error *err)
{
    struct conditions *conditions = xcalloc(1, sizeof(*conditions));
    conditions->agent = agent;
    conditions->next = NEVER;
    if (uv_async_init(&agent->loop, &conditions->wake, on_wake)) {
        free(conditions);
        return fail_memory(err);
    }
    find_left(conditions);
    uv_mutex_init(&conditions->lock);
    conditions->timer = timer_new(&agent->loop, conditions);
    conditions->wake.data = conditions;
    agent->conditions = conditions;
    agent->suspect = suspect_new();
    return DONE;
}

static void on_wake_closed(uv_handle_t *wake)
{
    free(wake->data);
}

void conditions_stop(struct agent *agent)
{
    struct conditions *conditions = agent->conditions;
    if (!conditions)
        return;
    agent->conditions = NULL;
    suspect_free(agent->suspect);
    agent->suspect = NULL;
    for (struct published *next, *published = hash_table_next(&conditions->published, NULL);
         published; published = next) {
        next = hash_table_next(&conditions->published, published);
        drop(conditions, published);
    }
    hash_table_clear(&conditions->published);
    for (size_t i = 0; i < conditions->left_count; i++)
        alarm_unref(conditions->left[i].alarm);
    free(conditions->left);
    uv_mutex_destroy(&conditions->lock);
    timer_free(conditions->timer);
    uv_close((uv_handle_t *)&conditions->wake, on_wake_closed);
}
