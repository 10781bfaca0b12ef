#include "backends/health/backend.h"
#include "agent/datastore/lookup.h"
#include "backends/health/io/area.h"
#include "backends/health/mail_topics.h"
#include "backends/health/metrics.h"
#include "backends/health/mib/notifications.h"
#include "backends/health/mib/tables.h"

#include "agent/core/agent.h"
#include "backends/health/availability_file.h"
#include "backends/health/commit.h"
#include "backends/health/effects.h"
#include "backends/health/evidence.h"
#include "backends/health/fifo.h"
#include "backends/health/former_checks.h"
#include "backends/health/judge.h"
#include "backends/health/state.h"
#include "backends/health/volume_checks.h"
#include "backends/health/watch.h"
#include "base/log.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"
#define MARKS "/noria-health:health-engine"

/* Verdicts and orders have changed; the latter count for the quorum. */
static void orders_changed(void *arg, const char *const *names, size_t count)
{
    struct health_engine *engine = arg;
    for (size_t i = 0; i < count; i++) {
        struct health_service *service = hash_table_find_text(&engine->services, names[i]);
        if (service)
            service_note_orders(service);
    }
}

static bool check_now(void *arg, const char *name, uint64_t since)
{
    struct health_engine *engine = arg;
    struct health_service *service = hash_table_find_text(&engine->services, name);
    return !service || service_check_now(service, since);
}

static const char *find_doubt(void *arg, const struct steering_key *key, uint64_t milliseconds)
{
    const struct health_engine *engine = arg;
    const struct health_service *service =
        hash_table_find_text(&engine->services, key->virtual_server);
    const struct health_server *server = service ? service_find_server(service, *key) : NULL;
    uint64_t age;
    if (!server || !health_find_unconfirmed(server, &age) || age < milliseconds)
        return NULL;
    for (size_t i = 0; i < server->check_count; i++) {
        const char *error = probe_status(server->checks[i].subscriber.probe)->error;
        if (error && server->checks[i].verdict.state != STEERING_UP)
            return error;
    }
    return "";
}

static bool confirm_doubted(void *arg, const struct readiness_question *question)
{
    struct health_engine *engine = arg;
    bool fresh = true;
    for (struct health_service *service = NULL;
         (service = hash_table_next(&engine->services, service));)
        if (readiness_doubts_server(question, service->entry->node) &&
            !service_confirm(service, question->since))
            fresh = false;
    return fresh;
}

static enum outcome check_serving(void *arg, const struct entry *const *entries, size_t count,
                                  struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < count && outcome == DONE; i++) {
        struct health_service *service = NULL;
        outcome = service_new(arg, entries[i], &service, err);
        service_free(service);
    }
    return outcome;
}

/* An order begins or ends the checks of a virtual server, as a commit of "enabled" does. */
static enum outcome follow_serving(void *arg, const struct entry *const *entries, size_t count,
                                   struct error *err)
{
    struct health_engine *engine = arg;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < count; i++) {
        struct health_service *after = NULL;
        struct health_service *before =
            hash_table_find_text(&engine->services, leaf_value(entries[i]->node, "name"));
        if (steering_serves(engine->backend->agent, entries[i]->node) &&
            service_new(engine, entries[i], &after, err) != DONE)
            outcome = FAILED;
        if (!before && !after)
            continue;
        service_begin(engine, before, after);
        service_settle(engine, before, after);
        service_free(before);
    }
    return outcome;
}

static enum outcome health_start(struct backend *backend, const struct snapshot *running,
                                 struct error *err)
{
    struct health_engine *engine = health_engine_new(backend);
    backend->data = engine;
    if (!engine)
        return fail_memory(err);
    engine->running = snapshot_ref(running);
    engine->availability_file = availability_file_open(engine);
    notify_fifos_open(backend, &health_fifo_list, running, &engine->fifos);
    health_set_marks(backend, lookup_container(backend->schema, running, MARKS));
    EACH_ENTRY(backend->schema, running, UNIT, entry) {
        struct health_service *service = NULL;
        if (!steering_serves(backend->agent, entry->node))
            continue;
        const enum outcome outcome = service_new(engine, entry, &service, err);
        if (outcome != DONE)
            return outcome;
        if (service) {
            service_begin(engine, NULL, service);
            service_settle(engine, NULL, service);
        }
    }
    struct volume_checks *checks = NULL;
    if (volume_checks_new(engine, running, &checks, err) != DONE) {
        volume_checks_free(checks);
        return FAILED;
    }
    volume_checks_swap(engine, &checks);
    availability_file_begin(engine->availability_file);
    engine->begun = true;
    steering_forget_unchecked(backend->agent);
    watch_begin(engine);
    engine->follower = (struct steering_follower){
        .changed = orders_changed, .check_now = check_now, .find_doubt = find_doubt, .arg = engine};
    engine->serving =
        (struct serving_follower){.check = check_serving, .changed = follow_serving, .arg = engine};
    engine->readiness = (struct readiness_follower){.changed = former_checks_review,
                                                    .refresh = confirm_doubted,
                                                    .add_evidence = health_add_evidence,
                                                    .arg = engine};
    readiness_follow(backend->agent, &engine->readiness);
    if (backend->agent->steering) {
        steering_follow(backend->agent, &engine->follower);
        serving_follow(backend->agent, &engine->serving);
    }
    backend_report_up(backend);
    return DONE;
}

static void health_stop(struct backend *backend)
{
    struct health_engine *engine = backend->data;
    struct health_service *service;
    if (!engine)
        return;
    if (backend->agent->steering) {
        steering_unfollow(backend->agent, &engine->follower);
        serving_unfollow(backend->agent, &engine->serving);
    }
    readiness_unfollow(backend->agent, &engine->readiness);
    availability_file_close(engine->availability_file);
    while ((service = hash_table_next(&engine->services, NULL))) {
        service_rest(service);
        service_free(service);
    }
    volume_checks_free(engine->volume_checks);
    health_engine_free(engine);
    backend->data = NULL;
}

static const char *const claims[] = {"/noria-health:health-engine", NULL};
static const char *const follows[] = {"/noria-virtual-server:virtual-servers", HEALTH_VOLUMES,
                                      NULL};
static const char *const objects[] = {UNIT "/noria-health:health", NULL};

struct log_area health_area = {.name = "health"};

static const struct yang_module modules[] = {{.name = "noria-health"}, {.name = NULL}};

const struct backend_ops health_backend = {
    .name = "health",
    .summary = "health checks of real servers",
    .claims = claims,
    .follows = follows,
    .preview = &health_effects,
    .modules = modules,
    .log_area = AREA_HEALTH,
    .metrics = health_metrics,
    .tables = health_tables,
    .notifications = health_notifications,
    .foreign_notifications = health_foreign_notifications,
    .mail_topics = health_mail_topics,
    .conditions = &health_conditions,
    .objects = objects,
    .start = health_start,
    .prepare = health_prepare,
    .apply = health_apply,
    .revert = health_revert,
    .release = health_release,
    .operational = health_operational,
    .judge = health_judge_results,
    .stop = health_stop,
};
