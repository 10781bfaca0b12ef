#include "backends/ipvs/director/reconcile.h"

#include <errno.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/director/preset.h"
#include "backends/ipvs/director/report.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/director/ways.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/listing.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/group.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"
#define LOGGED_ERRORS 10 /* of a whole table; more say nothing new */
#define MANY 500         /* services from which on the kernel's list is looked at first */
#define TOO_MANY 20000   /* for each page of it the kernel goes through all that is before */

void ipvs_engine_desire(const struct ipvs_engine *engine, const struct snapshot *running, bool log,
                        struct ipvs_table *desired)
{
    EACH_ENTRY(engine->backend->schema, running, UNIT, entry) {
        struct error err = {0};
        if (!ipvs_engine_serves(engine, entry->node))
            continue;
        if (ipvs_desired_services(entry, desired, &err) != DONE && log)
            log_error(AREA_IPVS, "%s is not served: %s", err.path ? err.path : "a virtual server",
                      error_message(&err));
        error_clear(&err);
    }
}

static size_t count_failed(const struct ipvs_operations *operations)
{
    size_t failed = 0;
    for (size_t i = 0; i < operations->count; i++)
        failed += operations->list[i].result != 0;
    return failed;
}

static void log_errors(const struct ipvs_operations *operations)
{
    size_t errors = 0;
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        struct error err = {0};
        if (operation->result == 0 || ++errors > LOGGED_ERRORS)
            continue;
        ipvs_explain(operation, operation->result > 0 ? operation->result : ETIMEDOUT, "", &err);
        log_error(AREA_IPVS, "%s", error_message(&err));
        error_clear(&err);
    }
    if (errors > LOGGED_ERRORS)
        log_error(AREA_IPVS, "%zu operations more failed", errors - LOGGED_ERRORS);
}

static void log_summary(const struct ipvs_engine *engine, const struct ipvs_operations *operations,
                        size_t services)
{
    const char *in = engine->path ? " on director " : "";
    size_t done[2][3] = {{0}};
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        if (operation->result == 0)
            done[ipvs_on_destination(operation)][operation->verb]++;
    }
    if (operations->count == 0)
        log_notice(AREA_IPVS, "the kernel's table is as configured: %zu services%s%s", services, in,
                   engine->path ? engine->name : "");
    else
        log_notice(AREA_IPVS,
                   "reconciled: %zu services added, %zu edited; "
                   "%zu real servers added, %zu edited, %zu deleted%s%s",
                   done[0][IPVS_ADD], done[0][IPVS_EDIT], done[1][IPVS_ADD], done[1][IPVS_EDIT],
                   done[1][IPVS_DELETE], in, engine->path ? engine->name : "");
}

/* @return How many things went wrong: 0 or 1. */
static size_t place(struct ipvs_engine *engine, bool silent)
{
    struct error err = {0};
    enum outcome outcome = ipvs_placement_reconcile(engine->placement, &err);
    if (outcome != DONE && !silent)
        log_error(AREA_IPVS, "%s", error_message(&err));
    error_clear(&err);
    return outcome != DONE;
}

/* Say of a service that the kernel has it as it is desired. */
static void add_as_desired(const struct ipvs_service *desired, struct ipvs_table *held)
{
    struct ipvs_service *service = ipvs_table_add(held);
    *service = *desired;
    service->sorry = NULL;
    service->sorry_count = 0;
    service->node = NULL;
    service->destinations = xcalloc(desired->count + 1, sizeof *service->destinations);
    for (size_t i = 0; i < service->count; i++) {
        service->destinations[i] = desired->destinations[i];
        service->destinations[i].node = NULL;
    }
}

/* What the list shows as desired is held so; note the others. */
static void take_listed(const struct ipvs_table *desired, const struct ipvs_table *listed,
                        struct ipvs_table *held, struct ipvs_service_id *others, size_t *count)
{
    struct ipvs_index index;
    ipvs_index_make(listed, &index);
    for (size_t i = 0; i < desired->count; i++) {
        const struct ipvs_service *service = &desired->services[i];
        struct ipvs_service *found = ipvs_index_find(&index, &service->id);
        if (found && ipvs_listing_shows(found, service))
            add_as_desired(service, held);
        else
            others[(*count)++] = service->id;
    }
    ipvs_index_clear(&index);
}

/* Move the services of one table to another. */
static void move(struct ipvs_table *from, struct ipvs_table *to)
{
    for (size_t i = 0; i < from->count; i++) {
        *ipvs_table_add(to) = from->services[i];
        from->services[i].destinations = NULL;
        from->services[i].count = 0;
    }
}

/*
 * Read what the kernel has of a large table: at once what its list shows, one by one what that
 * shows to be another, or cannot show.
 */
static int read_large(struct ipvs_engine *engine, const struct ipvs_table *desired,
                      struct ipvs_table *held, bool *believed)
{
    CLEANUP(ipvs_table_clear) struct ipvs_table listed = {0}, rest = {0};
    AUTO_FREE struct ipvs_service_id *others = xcalloc(desired->count, sizeof *others);
    size_t count = 0;
    int error = ipvs_listing_read(engine->path, &listed);
    if (error) {
        log_info(AREA_IPVS, "the kernel's list of services cannot be used: %s",
                 strerrordesc_np(error));
        error = ipvs_engine_read_desired(engine, desired, held);
    } else {
        take_listed(desired, &listed, held, others, &count);
        error = ipvs_engine_read(engine, others, count, &rest);
        if (!error)
            move(&rest, held);
        *believed = true;
    }
    return error;
}

static int read_held(struct ipvs_engine *engine, const struct ipvs_table *desired,
                     struct ipvs_table *held, bool *listed)
{
    return desired->count < MANY || desired->count > TOO_MANY
               ? ipvs_engine_read_desired(engine, desired, held)
               : read_large(engine, desired, held, listed);
}

/*
 * Write down that the table is left as it is desired. Before the first operations of an agent that
 * finds a table: what differs there, others have changed since the last agent ended.
 */
static void begin_ledger(struct ipvs_engine *engine, const struct ipvs_table *desired,
                         const struct ipvs_table *held)
{
    if (!held->count)
        ipvs_ledger_clear(engine->ledger);
    else if (ipvs_ledger_is_empty(engine->ledger))
        ipvs_ledger_know(engine->ledger, desired);
}

bool ipvs_engine_withdraw(struct ipvs_engine *engine, const struct entry *entry)
{
    const struct ipvs_table nothing = {0};
    CLEANUP(ipvs_table_clear) struct ipvs_table held = {0};
    CLEANUP(ipvs_operations_clear) struct ipvs_operations operations = {0};
    CLEANUP(ipvs_ids_clear) struct ipvs_ids ids = {0};
    int error = ipvs_ids_of(entry->node, &ids, NULL) == DONE
                    ? ipvs_engine_read(engine, ids.list, ids.count, &held)
                    : 0;
    if (!error)
        ipvs_plan(&nothing, &held, &operations);
    if (error) {
        ipvs_engine_lost(engine, error);
    } else if (operations.count) {
        engine->generation++;
        error = ipvs_engine_run(engine, &operations, true) || count_failed(&operations);
        log_errors(&operations);
    }
    return !error;
}

/*
 * An order stand-by may have been stored while the director was down, or just before the agent's
 * end. The service of a virtual server that is not enabled may be another program's, and stays.
 */
static void withdraw_standing_by(struct ipvs_engine *engine)
{
    const struct snapshot *running = engine->directors->running;
    const struct entry_list list = lookup_list(engine->backend->schema, running, UNIT);
    for (size_t i = 0; i < list.count && engine->sock; i++) {
        const struct lyd_node *node = list.entries[i]->node;
        if (!steering_serves(engine->backend->agent, node) && ipvs_desired_enabled(node) &&
            !strcmp(ipvs_desired_director(node), engine->name))
            engine->missing += !ipvs_engine_withdraw(engine, list.entries[i]);
    }
}

int ipvs_engine_reconcile(struct ipvs_engine *engine, bool *listed)
{
    CLEANUP(ipvs_table_clear) struct ipvs_table desired = {0}, held = {0};
    CLEANUP(ipvs_operations_clear) struct ipvs_operations operations = {0};

    ipvs_tuning_look(engine);
    ipvs_engine_desire(engine, engine->directors->running, true, &desired);
    const int error = read_held(engine, &desired, &held, listed);
    engine->generation++;
    if (!error) {
        ipvs_steer(engine, &desired, &held, false);
        ipvs_plan(&desired, &held, &operations);
        begin_ledger(engine, &desired, &held);
        if (engine->missing) /* the first time all of it was made so */
            ipvs_leave_to_others(engine, &operations);
        ipvs_engine_run(engine, &operations, true);
    }
    if (!error && engine->sock) {
        size_t failed = count_failed(&operations);
        bool again = engine->missing != 0;
        if (!again)
            ipvs_report_undone(engine, &operations, true);
        if (failed && !again)
            log_errors(&operations);
        if (!failed || !again)
            log_summary(engine, &operations, desired.count);
        ipvs_steered_settle(engine, &desired, &operations);
        engine->missing = failed + ipvs_tuning_reconcile(engine, again);
        engine->missing += place(engine, again);
        if (desired.count)
            ipvs_preset(engine);
        ipvs_ways_doubt(engine);
        withdraw_standing_by(engine);
    }
    return error;
}
