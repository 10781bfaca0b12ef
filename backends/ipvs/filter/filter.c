/*
 * Start-up, commits, rollbacks and operators' orders (such as disabling a virtual server) all take
 * the same path: the rulesets in memory are updated from a configuration, and then the nftables
 * tables are written.
 */
#include "backends/ipvs/filter/filter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/director.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/filter/tables.h"
#include "backends/ipvs/model/named.h"

#define DIRECTORS "/noria-director:directors/director"
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

static bool is_of(const struct change *change, const char *list)
{
    return change->unit->list && !strcmp(change->unit->list->name, list);
}

static const struct lyd_node *node_of(const struct entry *entry)
{
    return entry ? entry->node : NULL;
}

/*
 * Return whether a change gives a virtual server new filter settings, or moves a virtual server
 * with filter settings to another director.
 */
static bool asks_for_rules(const struct change *change)
{
    const struct filter_settings after = filter_settings_of(node_of(change->after));
    if (!after.features)
        return false;
    const struct filter_settings before = filter_settings_of(node_of(change->before));
    return !filter_settings_same(&before, &after) ||
           strcmp(ipvs_desired_director(before.node), ipvs_desired_director(after.node)) != 0;
}

/* Validation. */

static enum outcome check_server(const struct backend *backend, const struct snapshot *after,
                                 const struct change *change, struct error *err)
{
    char lack[FILTER_REASON_SIZE], reason[FILTER_REASON_SIZE + 32];
    const struct filter_settings settings = filter_settings_of(change->after->node);
    if (!settings.features)
        return DONE;
    const enum outcome outcome = filter_settings_check(
        &settings,
        lookup_node(backend->schema, after, DIRECTORS, ipvs_desired_director(settings.node)), err);
    if (outcome != DONE || !asks_for_rules(change) || filter_is_supported(lack))
        return outcome;
    snprintf(reason, sizeof reason, "cannot work here, because %s", lack);
    return filter_refuse(&settings, settings.features, reason, err);
}

/* If a director turns conntrack off, check all its virtual servers, even the unchanged ones. */
static enum outcome check_director(const struct backend *backend, const struct snapshot *after,
                                   const struct lyd_node *director, struct error *err)
{
    if (!leaf_is(director, "parameters/conntrack", "false"))
        return DONE;
    EACH_ENTRY(backend->schema, after, SERVERS, entry) {
        const struct filter_settings settings = filter_settings_of(entry->node);
        if (!settings.features || !leaf_is(director, "name", ipvs_desired_director(entry->node)))
            continue;
        const enum outcome outcome = filter_settings_check(&settings, director, err);
        if (outcome != DONE)
            return outcome;
    }
    return DONE;
}

enum outcome ipvs_filter_prepare(struct ipvs_directors *directors, struct backend_step *step)
{
    const struct change_set *changes = step->changes;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < changes->count && outcome == DONE && !step->rollback; i++) {
        const struct change *change = &changes->changes[i];
        if (change->after && is_of(change, "virtual-server") &&
            filter_settings_may_be_in(change->after))
            outcome = check_server(directors->backend, changes->after, change, &step->error);
        else if (change->after && is_of(change, "director"))
            outcome = check_director(directors->backend, changes->after, change->after->node,
                                     &step->error);
    }
    return outcome;
}

/* -- Changes ---------------------------------------------------------------------------------- */

static bool has_directors(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (is_of(&changes->changes[i], "director"))
            return true;
    return false;
}

static void configure_tables(struct ipvs_filter *filter, const struct snapshot *running)
{
    uv_mutex_lock(&filter->lock);
    for (struct filter_table *table = filter->tables; table; table = table->next)
        filter_table_configure(table, running);
    uv_mutex_unlock(&filter->lock);
}

/* Update the rulesets for a change, or with `back` for its rollback. */
static void want_changes(struct ipvs_filter *filter, const struct change_set *changes, bool back)
{
    const struct snapshot *running = back ? changes->before : changes->after;
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        const struct entry *wanted = back ? change->before : change->after;
        const struct entry *other = back ? change->after : change->before;
        if (is_of(change, "virtual-server") &&
            (filter->tables || (wanted && filter_settings_may_be_in(wanted))))
            filter_tables_want(filter, running, node_of(wanted ? wanted : other), !wanted);
    }
    const bool moves = filter->tables && has_directors(changes);
    if (moves)
        configure_tables(filter, running);
    filter_tables_complete(filter, running, moves);
}

/* What to do if the kernel rejects a table. */
enum failure {
    FAILURE_ENDS,         /* stop writing, and fail */
    FAILURE_ENDS_IF_NEW,  /* stop and fail, unless the table was already missing */
    FAILURE_RAISES_ALARM, /* raise an alarm, keep the table wanted, and write the others */
};

/*
 * Write all tables to the kernel. Unneeded tables are deleted first, since a new table may replace
 * one of them in the same namespace.
 */
static enum outcome write_tables(struct ipvs_filter *filter, enum failure failure,
                                 enum error_tag tag, struct error *err)
{
    char reason[FILTER_REASON_SIZE];
    enum outcome outcome = DONE;
    filter_tables_note(filter);
    for (int needed = 0; needed <= 1; needed++) {
        for (struct filter_table *table = filter->tables; table; table = table->next) {
            const bool was_missing = table->status == TABLE_MISSING;
            if ((filter_table_needs(table) != SCOPE_NONE) != needed ||
                filter_table_write(table, reason))
                continue;
            if (failure == FAILURE_ENDS || !was_missing)
                outcome = fail(err, tag, NULL,
                               "The rules of the director %s in nftables cannot be changed, "
                               "because %s.",
                               table->director, reason);
            if (outcome != DONE && failure != FAILURE_RAISES_ALARM)
                return outcome;
            filter_table_give_up(table, reason);
        }
    }
    return outcome;
}

static enum failure failure_of(const struct backend_step *step)
{
    const struct change_set *changes = step->changes;
    if (step->rollback)
        return FAILURE_RAISES_ALARM;
    for (size_t i = 0; i < changes->count; i++)
        if (is_of(&changes->changes[i], "virtual-server") && asks_for_rules(&changes->changes[i]))
            return FAILURE_ENDS;
    return FAILURE_ENDS_IF_NEW;
}

enum outcome ipvs_filter_apply(struct ipvs_directors *directors, struct backend_step *step)
{
    struct ipvs_filter *filter = directors->filter;
    for (struct filter_table *table = filter->tables; table; table = table->next)
        table->turned_on = table->nat.first_use = false;
    want_changes(filter, step->changes, false);
    if (!filter->tables)
        return DONE;
    const enum outcome outcome =
        write_tables(filter, failure_of(step),
                     step->rollback ? TAG_ROLLBACK_FAILED : TAG_OPERATION_FAILED, &step->error);
    return step->rollback ? DONE : outcome;
}

/*
 * Rewrite the tables if a director has changed. Removing a director's conntrack setting turns
 * conntrack off, although the rules may still need it.
 */
void ipvs_filter_settle(struct ipvs_directors *directors, const struct change_set *changes)
{
    struct ipvs_filter *filter = directors->filter;
    if (!filter->tables)
        return;
    if (has_directors(changes)) {
        configure_tables(filter, changes->after);
        write_tables(filter, FAILURE_RAISES_ALARM, TAG_OPERATION_FAILED, NULL);
    }
    filter_tables_tidy(directors);
}

enum outcome ipvs_filter_take_back(struct ipvs_directors *directors,
                                   const struct change_set *changes, struct error *err)
{
    struct ipvs_filter *filter = directors->filter;
    char reason[FILTER_REASON_SIZE];
    want_changes(filter, changes, true);
    enum outcome outcome = write_tables(filter, FAILURE_RAISES_ALARM, TAG_ROLLBACK_FAILED, err);
    for (struct filter_table *table = filter->tables; table; table = table->next) {
        table->nat.unwanted |= table->nat.first_use;
        if (!filter_table_untune(table, reason) && outcome == DONE)
            outcome =
                fail(err, TAG_ROLLBACK_FAILED, NULL,
                     "The director %s keeps conntrack on, because %s.", table->director, reason);
    }
    filter_tables_tidy(directors);
    return outcome;
}

/* Operators' orders, which enable or disable virtual servers at run time. */

/*
 * Accept every operator's order to enable or disable virtual servers. A commit validates the filter
 * settings even of disabled virtual servers, so nothing is left to check.
 */
static enum outcome check_order(void *arg, const struct entry *const *entries, size_t count,
                                struct error *err)
{
    return DONE;
}

static enum outcome follow_order(void *arg, const struct entry *const *entries, size_t count,
                                 struct error *err)
{
    struct ipvs_filter *filter = arg;
    const struct snapshot *running = filter->directors->running;
    for (size_t i = 0; i < count; i++)
        filter_tables_want(filter, running, entries[i]->node, false);
    filter_tables_complete(filter, running, false);
    const enum outcome outcome =
        write_tables(filter, FAILURE_RAISES_ALARM, TAG_OPERATION_FAILED, err);
    filter_tables_tidy(filter->directors);
    return outcome;
}

/* Changes in the kernel, start-up and shutdown. */

static void reconcile_tables(struct ipvs_filter *filter)
{
    for (int needed = 0; needed <= 1; needed++)
        for (struct filter_table *table = filter->tables; table; table = table->next)
            if ((filter_table_needs(table) != SCOPE_NONE) == needed)
                filter_table_reconcile(table);
    filter_tables_tidy(filter->directors);
}

void ipvs_filter_follow_namespaces(struct ipvs_directors *directors)
{
    for (struct filter_table *table = directors->filter->tables; table; table = table->next)
        filter_table_follow(table);
    filter_tables_tidy(directors);
}

void ipvs_filter_follow_module(struct ipvs_directors *directors)
{
    reconcile_tables(directors->filter);
}

/* Clear the alarms that an earlier run of the agent left for directors that have no table. */
static void report_tableless(const struct ipvs_filter *filter)
{
    const struct ipvs_directors *directors = filter->directors;
    for (size_t i = 0; i < directors->count; i++) {
        const struct filter_table *table = filter->tables;
        while (table && strcmp(table->director, directors->engines[i]->name) != 0)
            table = table->next;
        if (!table)
            filter_report_well(directors, directors->engines[i]->name);
    }
}

void ipvs_filter_begin(struct ipvs_directors *directors)
{
    struct agent *agent = directors->backend->agent;
    struct ipvs_filter *filter = xcalloc(1, sizeof *filter);
    uv_mutex_init(&filter->lock);
    uv_mutex_init(&filter->reading.lock);
    filter->directors = directors;
    directors->filter = filter;
    filter->serving =
        (struct serving_follower){.check = check_order, .changed = follow_order, .arg = filter};
    serving_follow(agent, &filter->serving);
    filter_tables_recall(filter, directors->running);
    filter_tables_complete(filter, directors->running, true);
    /* Opening a director loads the module ip_vs, which provides the conntrack sysctl. */
    if (filter->tables)
        ipvs_director_open(directors->engines[0]);
    filter_tables_note(filter);
    reconcile_tables(filter);
    report_tableless(filter);
}

void ipvs_filter_end(struct ipvs_directors *directors)
{
    struct ipvs_filter *filter = directors->filter;
    serving_unfollow(directors->backend->agent, &filter->serving);
    filter_tables_close(filter);
    free(filter->reading.counters.list);
    uv_mutex_destroy(&filter->reading.lock);
    uv_mutex_destroy(&filter->lock);
    free(filter);
    directors->filter = NULL;
}
