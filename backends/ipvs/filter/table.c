#include "backends/ipvs/filter/table.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/filter/listing.h"
#include "backends/ipvs/kernel/area.h"
#include "base/clock.h"
#include "base/timer.h"
#include "privilege/privilege.h"

#define DIRECTORS "/noria-director:directors/director"
#define QUIET_MS 20      /* the wait after another program's change, as more may follow */
#define PATIENCE_MS 1000 /* the first retry delay, which doubles up to the maximum */
#define MOST_PATIENCE_MS 32000

/* The descriptor from privilege_open_filter(), polled by the event loop. */
struct filter_watch {
    uv_poll_t poll;
    int handle;
};

static void on_timer(uv_timer_t *timer);

/* -- Reports ---------------------------------------------------------------------------------- */

void filter_report_well(const struct ipvs_directors *directors, const char *director)
{
    static const enum ipvs_topic topics[] = {IPVS_TOPIC_RULES_DRIFT, IPVS_TOPIC_RULES,
                                             IPVS_TOPIC_RULES_READ};
    for (size_t i = 0; i < COUNT(topics); i++)
        ipvs_directors_report(directors,
                              &(struct ipvs_observation){.topic = topics[i], .director = director});
}

static void report(const struct filter_table *table, struct ipvs_observation observation)
{
    observation.director = table->director;
    ipvs_directors_report(table->directors, &observation);
}

static void report_rules(const struct filter_table *table, enum ipvs_rules state, const char *why)
{
    report(table, (struct ipvs_observation){.topic = IPVS_TOPIC_RULES, .rules = {state, why}});
}

/* Report the errno of reading the rules, or 0 if that worked. */
static void report_reading(struct filter_table *table, int error)
{
    table->unreadable = error;
    report(table, (struct ipvs_observation){.topic = IPVS_TOPIC_RULES_READ, .rules_error = error});
}

/*
 * Log and report drift. The alarm for repaired drift is cleared when the table becomes active.
 * @param place "nftables", or "IPVS" if only conntrack differs.
 */
static void report_drift(const struct filter_table *table, const char *place,
                         const struct filter_differences *found, bool repaired)
{
    struct ipvs_engine *engine = ipvs_directors_find(table->directors, table->director);
    if (repaired || table->status != TABLE_DIFFERS)
        log_warning(AREA_IPVS, "drift on director %s, in %s: %s%s", table->director, place,
                    found->text, repaired ? " (repaired)" : "");
    report(table, (struct ipvs_observation){.topic = IPVS_TOPIC_RULES_DRIFT,
                                            .drift = {.text = found->text,
                                                      .place = place,
                                                      .count = found->count,
                                                      .repaired = repaired}});
    if (!engine || table->status == TABLE_NEW)
        return;
    uv_mutex_lock(&engine->lock);
    engine->drift_counts.drifts += table->status == TABLE_DIFFERS ? 0 : found->count;
    engine->drift_counts.repairs += repaired ? found->count : 0;
    uv_mutex_unlock(&engine->lock);
}

/* -- Status ----------------------------------------------------------------------------------- */

/*
 * Schedule the next check. The kernel notifies us of rule changes, but the conntrack sysctl must be
 * polled.
 */
static void schedule(struct filter_table *table)
{
    uint64_t delay =
        table->tracked || table->status == TABLE_DIFFERS ? table->policy.reconcile_interval : 0;
    if (table->status == TABLE_MISSING || table->unreadable)
        delay = table->patience_ms;
    else if (table->doubted)
        delay = QUIET_MS;
    if (delay)
        uv_timer_start(table->timer, on_timer, delay, 0);
    else
        uv_timer_stop(table->timer);
}

static void set_status(struct filter_table *table, enum filter_status status)
{
    if (table->status == TABLE_MISSING && status == TABLE_ACTIVE)
        log_notice(AREA_IPVS, "director %s: nftables is as configured again", table->director);
    table->status = status;
    table->written = status != TABLE_ABSENT;
    table->patience_ms = PATIENCE_MS;
    filter_ruleset_settle(&table->ruleset);
    table->unreadable = false;
    if (status == TABLE_DIFFERS)
        report_reading(table, 0);
    else
        filter_report_well(table->directors, table->director);
    schedule(table);
}

void filter_table_give_up(struct filter_table *table, const char *reason)
{
    if (table->status == TABLE_MISSING && table->patience_ms < MOST_PATIENCE_MS)
        table->patience_ms *= 2;
    table->status = TABLE_MISSING;
    filter_ruleset_settle(&table->ruleset);
    report_rules(table, filter_table_needs(table) ? IPVS_RULES_MISSING : IPVS_RULES_LEFT, reason);
    report_reading(table, 0);
    schedule(table);
}

/* Retry a failed read later. The rules may well be in place, so they are left alone until then. */
static void read_later(struct filter_table *table, int error)
{
    if (table->unreadable && table->patience_ms < MOST_PATIENCE_MS)
        table->patience_ms *= 2;
    report_reading(table, error);
    schedule(table);
}

/* The handle to the kernel's nftables. */

static void on_watch_closed(uv_handle_t *handle)
{
    free(handle);
}

/* Close the table's nftables descriptor. This also drops the reference to the network namespace. */
static void disconnect(struct filter_table *table)
{
    struct filter_watch *watch = table->watch;
    table->watch = NULL;
    table->tuned = false;
    if (!watch)
        return;
    uv_close((uv_handle_t *)&watch->poll, on_watch_closed);
    close(watch->handle);
}

static void on_bell(uv_poll_t *poll, int status, int events)
{
    struct filter_table *table = poll->data;
    char bytes[256];
    if (status < 0 || !read(table->watch->handle, bytes, sizeof bytes))
        uv_poll_stop(poll); /* The helper noria-root has exited, so the agent will exit too. */
    if (table->doubted)
        return;
    table->doubted = true;
    uv_timer_start(table->timer, on_timer, QUIET_MS, 0);
}

static int open_watch(struct filter_table *table)
{
    const int handle = privilege_open_filter(table->path);
    if (handle < 0)
        return errno;
    struct filter_watch *watch = xmalloc(sizeof *watch);
    const int error = -uv_poll_init(table->directors->backend->loop, &watch->poll, handle);
    if (error) {
        free(watch);
        close(handle);
        return error;
    }
    watch->handle = handle;
    watch->poll.data = table;
    table->watch = watch;
    uv_poll_start(&watch->poll, UV_READABLE, on_bell);
    return 0;
}

/*
 * Return whether another director uses the table's namespace. Two directors in one namespace would
 * overwrite each other's table for ever.
 */
static bool is_taken(const struct filter_table *table)
{
    struct namespace_id own;
    if (!table->path)
        return false;
    if (!namespace_find(NULL, &own) && namespace_same(&own, &table->id))
        return true;
    for (const struct filter_table *other = table->next; other; other = other->next)
        if (other->watch && filter_table_needs(other) && namespace_same(&other->id, &table->id))
            return true;
    return false;
}

enum way { OPEN, NOTHING_THERE, CLOSED };

/*
 * Open the table's nftables descriptor. Return NOTHING_THERE if the namespace does not exist, or if
 * the table is not needed and no rules can exist there. Return CLOSED on failure, with `reason`
 * set.
 */
static enum way connect_table(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    const bool needed = filter_table_needs(table);
    if (table->watch)
        return OPEN;
    int error = namespace_find(table->path, &table->id);
    if (error == ENOENT) {
        set_status(table, TABLE_ABSENT);
        return NOTHING_THERE;
    }
    if (!error && is_taken(table))
        snprintf(reason, FILTER_REASON_SIZE, "its network namespace is that of another director");
    else if (!error && filter_is_supported(reason) && !(error = open_watch(table)))
        return OPEN;
    if (error)
        snprintf(reason, FILTER_REASON_SIZE, "nftables cannot be reached (%s)",
                 strerrordesc_np(error));
    if (error || needed)
        return CLOSED;
    set_status(table, TABLE_ABSENT);
    return NOTHING_THERE;
}

/* -- Writing ---------------------------------------------------------------------------------- */

/*
 * Turn conntrack on if the rules need it. It is not turned off afterwards, since a stateful
 * firewall may have come to depend on it.
 */
static bool tune(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    bool on = true;
    if (table->tracked && !table->tuned && !filter_read_conntrack(table->path, &on, reason))
        return false;
    if (!on) {
        if (!filter_set_conntrack(table->path, true, reason))
            return false;
        log_notice(AREA_IPVS, "director %s: conntrack is turned on, as rules in nftables need it",
                   table->director);
        table->turned_on = true;
    }
    table->tuned = table->tracked;
    return true;
}

bool filter_table_untune(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    return !table->turned_on || table->tracked || table->configures_conntrack ||
           filter_set_conntrack(table->path, false, reason);
}

bool filter_table_keep_nat(struct filter_table *table)
{
    if (table->watch)
        filter_nat_hooks_update(&table->nat, table->watch->handle, table->director);
    return table->watch && table->nat.used;
}

/* Delete and recreate the whole table, which resets its counters and meters. */
static bool replace(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    struct filter_batch batch = {0};
    filter_batch_remove(&batch);
    if (filter_table_needs(table))
        filter_batch_make(&batch, &table->ruleset);
    if (!filter_send(table->watch->handle, &batch, reason))
        return false;
    table->since = clock_now();
    table->removed = !filter_table_needs(table);
    return true;
}

/*
 * Write only the changes. If the kernel rejects them, rewrite the whole table. If that succeeds,
 * another program must have just changed the table, which is reported as drift.
 */
static bool change(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    struct filter_batch batch = {0};
    struct filter_differences found = {0};
    filter_batch_change(&batch, &table->ruleset);
    if (filter_send(table->watch->handle, &batch, reason)) {
        filter_ruleset_settle(&table->ruleset);
        return true;
    }
    log_info(AREA_IPVS, "director %s: all rules are written anew, as %s", table->director, reason);
    if (!replace(table, reason))
        return false;
    filter_differences_add(&found, "the table inet " PRIVILEGE_FILTER_TABLE, "was changed");
    report_drift(table, "nftables", &found, true);
    set_status(table, TABLE_ACTIVE);
    return true;
}

static bool write_rules(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    const enum way way = connect_table(table, reason);
    if (way != OPEN)
        return way == NOTHING_THERE;
    if (table->status == TABLE_ACTIVE && !table->removed && filter_table_needs(table))
        return change(table, reason);
    if (!replace(table, reason))
        return false;
    set_status(table, TABLE_ACTIVE);
    return true;
}

bool filter_table_write(struct filter_table *table, char reason[FILTER_REASON_SIZE])
{
    if (!filter_ruleset_changes(&table->ruleset))
        filter_ruleset_settle(&table->ruleset);
    else if (!write_rules(table, reason))
        return false;
    if (table->status != TABLE_ACTIVE)
        return true;
    if (!uv_is_active((uv_handle_t *)table->timer))
        schedule(table);
    return tune(table, reason);
}

/* -- Reconciling ------------------------------------------------------------------------------ */

/*
 * Check and repair the conntrack sysctl, and with `rules` also the nftables rules. Return false,
 * with `reason` set, on a failure for which the caller must raise the alarm.
 */
static bool repair(struct filter_table *table, bool rules, char reason[FILTER_REASON_SIZE])
{
    struct filter_differences found = {0};
    const bool watched = table->status == TABLE_ACTIVE || table->status == TABLE_DIFFERS;
    const bool inherited = table->status == TABLE_NEW && table->written;
    const int error = rules ? filter_compare(table->path, &table->ruleset, &found) : 0;
    const bool rewrites = found.count;
    const char *place = rewrites ? "nftables" : "IPVS";
    bool on = true;
    if (error == EAGAIN || (error && watched)) {
        read_later(table, error);
        return true;
    }
    if (error) {
        snprintf(reason, FILTER_REASON_SIZE, "nftables cannot be read (%s)",
                 strerrordesc_np(error));
        return false;
    }
    if ((table->tuned || (inherited && table->tracked)) &&
        filter_read_conntrack(table->path, &on, reason) && !on)
        filter_differences_add(&found, "the sysctl net.ipv4.vs.conntrack", "was turned off");
    if (found.count && watched && !table->policy.repair) {
        report_drift(table, place, &found, false);
        report_rules(table, IPVS_RULES_DIFFER, found.text);
        set_status(table, TABLE_DIFFERS);
        return true;
    }
    table->tuned = table->tuned && on;
    if ((rewrites && !replace(table, reason)) || !tune(table, reason))
        return false;
    if (found.count && (watched || inherited || (table->status == TABLE_NEW && !found.absent)))
        report_drift(table, place, &found, true);
    set_status(table, TABLE_ACTIVE);
    return true;
}

static void look(struct filter_table *table, bool rules)
{
    char reason[FILTER_REASON_SIZE];
    table->doubted = false;
    const enum way way = connect_table(table, reason);
    if (way == NOTHING_THERE)
        return;
    const bool needed = filter_table_needs(table);
    if (way == OPEN && !needed && replace(table, reason))
        set_status(table, TABLE_ACTIVE);
    else if (way == CLOSED || !needed || !repair(table, rules, reason))
        filter_table_give_up(table, reason);
}

static void on_timer(uv_timer_t *timer)
{
    struct filter_table *table = timer->data;
    look(table, table->doubted || table->unreadable || table->status != TABLE_ACTIVE);
    table->acted(table->directors);
}

void filter_table_reconcile(struct filter_table *table)
{
    table->tuned = false;
    look(table, true);
}

void filter_table_follow(struct filter_table *table)
{
    struct namespace_id now;
    if (!table->path)
        return;
    const bool there = !namespace_find(table->path, &now);
    if (table->watch ? there && namespace_same(&table->id, &now)
                     : there != (table->status == TABLE_ABSENT))
        return;
    table->written = table->turned_on = false;
    table->nat = (struct filter_nat_hooks){.users = table->nat.users};
    disconnect(table);
    table->status = TABLE_NEW;
    look(table, true);
}

/* Creating and closing a table. */

struct filter_table *filter_table_new(struct ipvs_directors *directors, const char *director,
                                      const char *path, void (*acted)(struct ipvs_directors *))
{
    struct filter_table *table = xcalloc(1, sizeof *table);
    table->directors = directors;
    table->director = xstrdup(director);
    table->path = xstrdup(path);
    table->acted = acted;
    table->since = clock_now();
    table->patience_ms = PATIENCE_MS;
    table->timer = timer_new(directors->backend->loop, table);
    return table;
}

void filter_table_close(struct filter_table *table)
{
    disconnect(table);
    timer_free(table->timer);
    filter_ruleset_clear(&table->ruleset);
    free(table->director);
    free(table->path);
    free(table);
}

enum filter_scope filter_table_needs(const struct filter_table *table)
{
    return table->users[SCOPE_PORTS]   ? SCOPE_PORTS
           : table->users[SCOPE_MARKS] ? SCOPE_MARKS
                                       : SCOPE_NONE;
}

void filter_table_configure(struct filter_table *table, const struct snapshot *running)
{
    const struct schema *schema = table->directors->backend->schema;
    table->policy = ipvs_policy_of(schema, running, table->director);
    table->configures_conntrack =
        leaf_flag(lookup_node(schema, running, DIRECTORS, table->director), "parameters/conntrack");
    if (table->status == TABLE_DIFFERS)
        table->doubted = true;
    else
        table->tuned = false;
    schedule(table);
}
