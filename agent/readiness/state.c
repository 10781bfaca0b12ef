/*
 * Adds the members' readiness reports to the operational state of the device group, and this
 * member's duty to the metrics.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/outage.h"
#include "base/clock.h"

/*
 * The most services listed per kind. Every status query reads the group's state, so it must stay
 * small.
 */
#define LISTED_MAX 100

/* The context of one read of the state. */
struct listing {
    const struct reports *reports;
    struct lyd_node *status;
    /*
     * True in the first pass, which lists the services that lack redundancy. The second pass lists
     * the others.
     */
    bool troubled;
    size_t listed, omitted;
};

static void add_texts(struct lyd_node *parent, const char *name, struct texts texts)
{
    for (size_t i = 0; i < texts.count; i++)
        state_add(parent, name, texts.list[i]);
}

static void add_nonempty(struct lyd_node *parent, const char *name, const char *text)
{
    state_add(parent, name, *text ? text : NULL);
}

static void add_remaining(struct lyd_node *maintenance, const struct report *report)
{
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        const struct reported_services *all = &report->services[kind];
        const char *first = NULL;
        size_t served = 0;
        char text[256], more[48] = "";
        for (size_t i = 0; duty_withholds(report->duty, kind) && i < all->count; i++)
            if (all->list[i]->state.serves && !served++)
                first = all->list[i]->name;
        if (!first)
            continue;
        if (served > 1)
            snprintf(more, sizeof(more), " and %zu more", served - 1);
        snprintf(text, sizeof(text), "%s %.128s%s", service_nouns[kind], first, more);
        state_add(maintenance, "remaining", text);
    }
    for (size_t i = 0; report->duty == DUTY_MAINTENANCE && i < report->remaining.count; i++)
        state_add(maintenance, "remaining", report->remaining.list[i].text);
}

static void add_move(struct lyd_node *node, const struct reported_move *record)
{
    struct lyd_node *move = state_add_container(node, "move");
    add_nonempty(move, "kind", record->kind);
    add_nonempty(move, "state", record->state);
    add_nonempty(move, "instance", record->instance);
    add_nonempty(move, "owner", record->owner);
    add_nonempty(move, "reason", record->reason);
    add_nonempty(move, "unserved", record->unserved);
    add_texts(move, "warning", record->warnings);
    state_add_time(move, "since", record->since);
    state_add_flag(move, "draining", record->draining);
    add_texts(move, "remaining", record->remaining);
}

static void add_duty(struct lyd_node *node, const struct report *report)
{
    static const char *const names[] = {"in-service", "handed-over", "maintenance"};
    if (!node || !report)
        return;
    state_add(node, "duty", names[report->duty]);
    if (report->move.exists)
        add_move(node, &report->move);
    if (report->duty == DUTY_IN_SERVICE)
        return;
    struct lyd_node *maintenance = state_add_container(node, "maintenance");
    state_add(maintenance, "owner", report->owner);
    add_nonempty(maintenance, "reason", report->reason);
    state_add_time(maintenance, "since", report->since);
    add_remaining(maintenance, report);
}

static const char *find_state(const struct reports *reports, enum service_kind kind,
                              const char *name)
{
    unsigned serving = 0, failing = 0, ready = 0, standbys = 0, unknown = 0, fragile = 0;
    for (size_t i = 0; i < reports->count; i++) {
        const struct service_state state = report_state(reports->members[i].report, kind, name);
        const struct reported_service *told =
            report_service(reports->members[i].report, kind, name);
        const bool is_ready = state.readiness == READINESS_READY && !told->is_fragile;
        serving += state.serves;
        failing +=
            state.serves && ((state.readiness == READINESS_NOT && !state.ordered) || told->outage);
        fragile += state.serves && told->is_fragile;
        ready += is_ready;
        standbys += is_ready && !state.serves;
        unknown += !report_tells(reports->members[i].report, kind, name);
    }
    if (kind == SERVICE_INSTANCE && serving > 1)
        return "two-masters";
    if (failing)
        return "failing";
    if (serving && !fragile && (standbys || ready > 1))
        return "redundant";
    /* The cluster may run a resource on a node outside the group. */
    if (kind == SERVICE_RESOURCE && !serving &&
        report_service(reports->members->report, kind, name)->sight & SIGHT_SERVED)
        return "unknown";
    return unknown ? "unknown" : serving ? "no-standby" : "unserved";
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct reporter *)a)->name, ((const struct reporter *)b)->name);
}

static void add_service(void *arg, enum service_kind kind, const char *name)
{
    static const char *const names[] = {"ready", "not-yet", "not-ready", "unknown"};
    struct listing *listing = arg;
    const char *overall = find_state(listing->reports, kind, name);
    if ((strcmp(overall, "redundant") != 0) != listing->troubled)
        return;
    if (listing->listed++ >= LISTED_MAX) {
        listing->omitted++;
        return;
    }
    struct lyd_node *service = state_add_row(listing->status, "service", service_keys[kind], name);
    state_add(service, "state", overall);
    /* sorted by name, so that all members show the same order */
    struct reports sorted = *listing->reports;
    qsort(sorted.members, sorted.count, sizeof(*sorted.members), compare_names);
    for (size_t i = 0; i < listing->reports->count; i++) {
        const struct reporter *member = &sorted.members[i];
        const struct service_state state = report_state(member->report, kind, name);
        const bool tells = report_tells(member->report, kind, name);
        if (tells && state.readiness == READINESS_UNKNOWN)
            continue;
        struct lyd_node *row = state_add_row(service, "member", member->name, NULL);
        if (tells)
            state_add_flag(row, "serves", state.serves);
        state_add(row, "readiness", names[state.readiness]);
        state_add(row, "reason", *state.reason ? state.reason : NULL);
    }
}

static bool is_wanted(const struct entry_choice *choice, const struct lyd_node *status,
                      const char *child)
{
    return entry_choice_wants(choice, lys_find_path(NULL, status->schema, child, 0));
}

static void add_status(struct listing *listing, const struct entry_choice *choice)
{
    const struct reports *reports = listing->reports;
    add_duty(listing->status, reports->members->report);
    if (!*reports->members->name)
        return;
    for (size_t i = 0; i < reports->count; i++)
        add_duty(
            (struct lyd_node *)lookup_child(listing->status, "member", reports->members[i].name),
            reports->members[i].report);
    if (!is_wanted(choice, listing->status, "service") &&
        !is_wanted(choice, listing->status, "services-omitted"))
        return;
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        listing->listed = 0;
        listing->troubled = true;
        reports_each_service(reports, kind, add_service, listing);
        listing->troubled = false;
        reports_each_service(reports, kind, add_service, listing);
    }
    if (listing->omitted)
        state_add_number(listing->status, "services-omitted", listing->omitted);
}

/*
 * For a member that sends no readiness report, show whether it was last known to be in maintenance.
 * A member that reboots during maintenance is still in maintenance.
 */
static void add_last_duties(struct listing *listing, struct group *group)
{
    CHILDREN(listing->status, "member", member)
        if (!child_node(member, "duty") &&
            group_duty_of(group, leaf_value(member, "name")) == GROUP_IN_MAINTENANCE)
            state_add((struct lyd_node *)member, "duty", "maintenance");
}

enum outcome services_operational(struct backend *backend, const struct state_request *request,
                                  struct error *err)
{
    struct services *services = backend->agent->services;
    struct listing listing = {0};
    for (size_t i = 0; services && i < request->count; i++) {
        listing.reports = &services->reports;
        listing.status = (struct lyd_node *)child_node(request->nodes[i], "status");
        if (!listing.status)
            continue;
        uv_mutex_lock(&services->lock);
        add_status(&listing, &request->choices[request->entries[i]->unit->rank]);
        uv_mutex_unlock(&services->lock);
        add_last_duties(&listing, backend->agent->group);
    }
    return DONE;
}

static enum outcome read_duty(struct backend *backend, const struct snapshot *running,
                              struct metric_table *table, struct error *err)
{
    struct services *services = backend->agent->services;
    double *row = services ? metric_table_add(table, NULL) : NULL;
    if (!row)
        return DONE;
    uv_mutex_lock(&services->lock);
    const enum duty duty = report_duty(services->own);
    const int64_t since = services->own->since;
    uv_mutex_unlock(&services->lock);
    row[0] = metric_whole(duty);
    row[1] = duty == DUTY_IN_SERVICE ? 0 : metric_age(clock_now(), since);
    return DONE;
}

static const struct metric duty_metrics[] = {
    {"duty", NULL, METRIC_GAUGE, "0 in service, 1 handed over, 2 in maintenance.", false},
    {"off-duty-seconds", "seconds", METRIC_GAUGE,
     "Time since the hand-over or the maintenance began; 0 in service.", false},
    {0},
};

const struct metric_source services_duty_source = {
    .resource = "member",
    .labels = (const char *const[]){NULL},
    .metrics = duty_metrics,
    .read = read_duty,
};
