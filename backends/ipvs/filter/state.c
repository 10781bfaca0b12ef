#include "backends/ipvs/filter/state.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/metric.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/filter/tables.h"
#include "backends/ipvs/kernel/area.h"
#include "base/array.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define STATE "packet-filter/"

/* The leaves of the counters, in the order of enum filter_feature. */
static const char *const leaves[FILTER_COUNTED] = {
    STATE "translated-connections", STATE "denied-packets",  STATE "over-rate-packets",
    STATE "over-limit-packets",     STATE "marked-requests", STATE "marked-replies",
};

static const struct metric metrics[] = {
    {"translated-connections", NULL, METRIC_COUNTER, "Connections with source NAT.", false},
    {"denied-packets", NULL, METRIC_COUNTER, "Packets of clients that are not allowed.", false},
    {"over-rate-packets", NULL, METRIC_COUNTER, "Attempts above a client's rate.", false},
    {"over-limit-packets", NULL, METRIC_COUNTER, "Attempts above a client's open connections.",
     false},
    {"marked-requests", NULL, METRIC_COUNTER, "Packets from clients that got a DSCP mark.", false},
    {"marked-replies", NULL, METRIC_COUNTER, "Packets to clients that got a DSCP mark.", false},
    {"up", NULL, METRIC_GAUGE, "1 while nftables has the rules as configured, else 0.", false},
    {0},
};

/* The status and the counters of one virtual server's rules. */
struct view {
    enum filter_status status;
    int64_t since;
    uint32_t mark;
    unsigned counted; /* a bit for each feature that has a counter */
    uint64_t counters[FILTER_COUNTED];
};

/* The context of one request for state or metrics. */
struct reader {
    struct ipvs_filter *filter;
    /*
     * Cached counters that were read before this time are too old. If it is 0, the directors'
     * configured cache age applies.
     */
    uint64_t since;
    uint64_t asked; /* That age counts until this time. */
    bool locked;    /* This request has locked the cached counters, and they are fresh enough. */
};

/* The cached counters that all readers share. */

static int order_counters(const void *a, const void *b)
{
    return memcmp(a, b, offsetof(struct filter_counter, packets));
}

/*
 * Copy the namespace paths of all nftables tables that exist in the kernel. NULL stands for the
 * agent's own namespace.
 * @return How long the counters may be cached: the shortest time that any director allows.
 */
static uint64_t copy_paths(struct ipvs_filter *filter, char ***paths, size_t *count)
{
    uint64_t age = UINT64_MAX;
    size_t room = 0;
    uv_mutex_lock(&filter->lock);
    for (const struct filter_table *table = filter->tables; table; table = table->next) {
        const enum filter_status status = table->status;
        if (table->policy.statistics_age < age)
            age = table->policy.statistics_age;
        if (status == TABLE_ACTIVE || status == TABLE_DIFFERS)
            ARRAY_APPEND(*paths, *count, room, xstrdup(table->path));
    }
    uv_mutex_unlock(&filter->lock);
    return *count ? age : 0;
}

/* Reread the counters of all tables. Those that cannot be read are left out. */
static void read_anew(struct ipvs_filter *filter)
{
    struct filter_reading *reading = &filter->reading;
    struct filter_counters *counters = &reading->counters;
    char **paths = NULL;
    size_t count = 0;
    reading->generation = filter->generation;
    reading->begun = uv_hrtime();
    reading->expires = reading->begun + copy_paths(filter, &paths, &count);
    counters->count = 0;
    for (size_t i = 0; i < count; i++) {
        const int error = filter_read_counters(paths[i], counters);
        if (error)
            log_warning(AREA_IPVS, "the counters of nftables cannot be read: %s",
                        strerrordesc_np(error));
        free(paths[i]);
    }
    free((void *)paths);
    if (counters->count)
        qsort(counters->list, counters->count, sizeof *counters->list, order_counters);
}

static const struct filter_counters *counters_of(struct reader *reader)
{
    struct filter_reading *reading = &reader->filter->reading;
    if (reader->locked)
        return &reading->counters;
    uv_mutex_lock(&reading->lock);
    reader->locked = true;
    if (reading->generation != reader->filter->generation ||
        (reader->since ? reading->begun < reader->since : reading->expires <= reader->asked))
        read_anew(reader->filter);
    return &reading->counters;
}

/* Initialise a reader. Return whether any table exists. */
static bool begin_reader(struct reader *reader, struct backend *backend, uint64_t since)
{
    struct ipvs_filter *filter = ((struct ipvs_directors *)backend->data)->filter;
    *reader = (struct reader){.filter = filter, .since = since, .asked = uv_hrtime()};
    uv_mutex_lock(&filter->lock);
    const bool any = filter->tables;
    uv_mutex_unlock(&filter->lock);
    return any;
}

static void end_reader(const struct reader *reader)
{
    if (reader->locked)
        uv_mutex_unlock(&reader->filter->reading.lock);
}

/* Fill `view` for a virtual server. Return false if the server has no rules. */
static bool look(struct reader *reader, const struct lyd_node *node, struct view *view)
{
    struct ipvs_filter *filter = reader->filter;
    struct filter_counter key = {0};
    uv_mutex_lock(&filter->lock);
    const struct filter_server *server =
        hash_table_find_text(&filter->servers, leaf_value(node, "name"));
    const unsigned features = server ? server->features : 0;
    if (features) {
        const int64_t made = server->table->since;
        *view = (struct view){.status = server->table->status,
                              .mark = server->mark,
                              .since = made > server->since ? made : server->since};
        key.number = server->number.value;
    }
    uv_mutex_unlock(&filter->lock);
    const struct filter_counters *counters = features ? counters_of(reader) : NULL;
    for (; counters && counters->count && key.feature < FILTER_COUNTED; key.feature++) {
        const struct filter_counter *found =
            features & FILTER_BIT(key.feature)
                ? bsearch(&key, counters->list, counters->count, sizeof key, order_counters)
                : NULL;
        view->counted |= found ? FILTER_BIT(key.feature) : 0;
        view->counters[key.feature] = found ? found->packets : 0;
    }
    return features;
}

bool ipvs_filter_lacks(struct backend *backend, const char *name)
{
    struct ipvs_filter *filter = ((struct ipvs_directors *)backend->data)->filter;
    uv_mutex_lock(&filter->lock);
    const struct filter_server *server =
        filter->servers.count ? hash_table_find_text(&filter->servers, name) : NULL;
    const enum filter_status status =
        server && server->features ? server->table->status : TABLE_ACTIVE;
    uv_mutex_unlock(&filter->lock);
    return status == TABLE_MISSING || status == TABLE_DIFFERS;
}

/* -- State and metrics ------------------------------------------------------------------------ */

static void add_state(struct lyd_node *node, const struct view *view)
{
    const char *status = view->status == TABLE_ACTIVE    ? "active"
                         : view->status == TABLE_DIFFERS ? "differs"
                                                         : "missing";
    state_add(node, STATE "oper-status", status);
    if (view->mark)
        state_add_number(node, STATE "firewall-mark", view->mark);
    if (view->counted)
        state_add_time(node, STATE "discontinuity-time", view->since);
    for (size_t i = 0; i < FILTER_COUNTED; i++)
        if (view->counted & FILTER_BIT(i))
            state_add_number(node, leaves[i], view->counters[i]);
}

void ipvs_filter_state(struct backend *backend, const struct state_request *request)
{
    struct reader reader;
    struct view view;
    if (!begin_reader(&reader, backend, 0))
        return;
    reader.asked = request->begun;
    for (size_t i = 0; i < request->count; i++) {
        const struct entry *entry = request->entries[i];
        if (entry->unit->list && !strcmp(entry->unit->list->name, "virtual-server") &&
            look(&reader, entry->node, &view))
            add_state(request->nodes[i], &view);
    }
    end_reader(&reader);
}

static enum outcome read_metrics(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    struct reader reader;
    struct view view;
    if (!begin_reader(&reader, backend, table->since))
        return DONE;
    EACH_ENTRY(backend->schema, running, SERVERS, entry) {
        if (!look(&reader, entry->node, &view))
            continue;
        double *row = metric_table_add(table, (const char *[]){leaf_value(entry->node, "name")});
        for (size_t i = 0; i < FILTER_COUNTED; i++)
            row[i] = view.counted & FILTER_BIT(i) ? metric_whole(view.counters[i]) : METRIC_ABSENT;
        row[FILTER_COUNTED] = view.status == TABLE_ACTIVE;
    }
    end_reader(&reader);
    return DONE;
}

const struct metric_source ipvs_filter_metrics = {
    .resource = "packet-filter",
    .labels = (const char *const[]){"virtual-server", NULL},
    .metrics = metrics,
    .costly = true,
    .read = read_metrics,
};
