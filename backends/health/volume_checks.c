#include "backends/health/volume_checks.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/readiness/evidence.h"
#include "agent/steering/standing.h"
#include "backends/health/judge.h"
#include "backends/health/probe.h"
#include "base/milliseconds.h"

/* The check of one service. */
struct volume_check {
    struct probe_subscriber subscriber; /* Must be first, for the cast from a subscriber. */
    struct agent *agent;
    char *name, *path; /* The service's name and instance path. Owned. */
    struct health_volume_observation seen;
    bool unable; /* The last run could not be made. The alarm check-degraded says why. */
    /* When the service was started, or 0 while it is stopped; and when this check began. */
    int64_t started_at, began_at;
    int64_t start_timeout_ms;
};

struct volume_checks {
    struct agent *agent;
    struct standing_follower follower;
    struct volume_check *checks;
    size_t count, room;
};

/* Running. */

/* @param seen NULL if the service is not checked. */
static void publish(struct agent *agent, const char *path,
                    const struct health_volume_observation *seen)
{
    struct judgement judgement = {.table = &health_conditions};
    if (seen)
        health_judge_volume(seen, path, &judgement);
    conditions_publish(agent, path, &judgement);
}

static void publish_result(struct volume_check *check)
{
    check->seen.error = probe_status(check->subscriber.probe)->error;
    publish(check->agent, check->path, check->unable ? NULL : &check->seen);
}

static void on_unable(struct probe_subscriber *subscriber)
{
    struct volume_check *check = (struct volume_check *)subscriber;
    check->unable = true;
    publish_result(check);
}

static bool on_result(struct probe_subscriber *subscriber, const struct probe_result *result)
{
    struct volume_check *check = (struct volume_check *)subscriber;
    struct health_volume_observation *seen = &check->seen;
    const bool passed = result->ending == CHECK_PASSED;
    check->unable = false;
    if (passed && seen->has_passed && !seen->failures)
        return false;
    seen->has_passed |= passed;
    seen->failures = passed ? 0 : seen->failures + 1;
    publish_result(check);
    /* Retries are a second apart. They go on until the alarm, so that it has a recent result. */
    const unsigned retries =
        seen->has_passed ? seen->retry + HEALTH_NO_ANSWER_DELAY : seen->start_period;
    return !passed && seen->failures <= retries;
}

/* Until the volume backend knows the service's state, an alarm of the previous agent stays. */
static void follow_service(struct volume_check *check)
{
    const int started = standing_get(check->agent, STANDING_SERVICE, check->path, -1);
    if (started > 0) {
        check->started_at = check->started_at ? check->started_at : milliseconds_now();
        check->began_at = check->began_at ? check->began_at : milliseconds_now();
        probe_subscribe(&check->subscriber);
        probe_refresh(check->subscriber.probe, uv_hrtime());
        publish_result(check);
    } else if (!started) {
        probe_unsubscribe(&check->subscriber);
        check->unable = check->seen.has_passed = false;
        check->seen.failures = 0;
        check->started_at = check->began_at = 0;
        publish(check->agent, check->path, NULL);
    }
}

static struct volume_check *find_check(const struct volume_checks *checks, const char *path)
{
    for (size_t i = 0; checks && i < checks->count; i++)
        if (!strcmp(checks->checks[i].path, path))
            return &checks->checks[i];
    return NULL;
}

static void on_standing(void *arg, const char *kind, const char *name)
{
    struct volume_check *check = strcmp(kind, STANDING_SERVICE) ? NULL : find_check(arg, name);
    if (check)
        follow_service(check);
}

static void stop_checks(struct volume_checks *checks)
{
    standing_unfollow(checks->agent, &checks->follower);
    for (size_t i = 0; i < checks->count; i++)
        probe_unsubscribe(&checks->checks[i].subscriber);
}

void volume_checks_swap(struct health_engine *engine, struct volume_checks **checks)
{
    struct volume_checks *before = engine->volume_checks, *after = *checks;
    if (!after)
        return;
    for (size_t i = 0; i < after->count; i++) {
        struct volume_check *check = &after->checks[i];
        const struct volume_check *former = find_check(before, check->path);
        check->started_at = former ? former->started_at : 0;
        if (former && former->subscriber.probe == check->subscriber.probe) {
            check->began_at = former->began_at;
            check->seen.has_passed = former->seen.has_passed;
            check->seen.failures = former->seen.failures;
            check->unable = former->unable;
        }
        follow_service(check);
    }
    if (after->count)
        standing_follow(after->agent, &after->follower);
    for (size_t i = 0; before && i < before->count; i++)
        if (!find_check(after, before->checks[i].path))
            publish(before->agent, before->checks[i].path, NULL);
    if (before)
        stop_checks(before);
    engine->volume_checks = after;
    *checks = before;
}

/* The start of a unit may end long before its database listens, so the start's timeout counts. */
void volume_checks_add_evidence(const struct volume_checks *checks, json_t *findings)
{
    for (size_t i = 0; checks && i < checks->count; i++) {
        const struct volume_check *check = &checks->checks[i];
        const int64_t deadline = MAX(check->started_at + check->start_timeout_ms,
                                     check->began_at + 1000 * (int64_t)check->seen.start_period);
        if (!check->started_at || check->seen.has_passed || milliseconds_now() >= deadline)
            continue;
        AUTO_FREE char *text = xformat("The service %s has not passed its check yet.", check->name);
        evidence_add(findings, health_conditions.kinds[HEALTH_KIND_NO_ANSWER].name,
                     (struct evidence_finding){EVIDENCE_PENDING, check->path, text, END_OF_START});
    }
}

/* Building. */

/* Print a checker's container in the namespace of noria-health, which noria-checks expects. */
static char *print_type(const struct lyd_node *config)
{
    AUTO_FREE char *xml = NULL;
    const char *own = config->schema->module->ns;
    if (lyd_print_mem(&xml, config, LYD_XML, LYD_PRINT_SHRINK | LYD_PRINT_WD_ALL))
        out_of_memory();
    const char *at = strstr(xml, own);
    return xformat("%.*surn:noria:yang:noria-health%s", (int)(at - xml), xml, at + strlen(own));
}

static enum outcome acquire_probe(struct health_engine *engine, const struct lyd_node *node,
                                  struct volume_check *check, struct error *err)
{
    const uint16_t port = (uint16_t)leaf_number_or(node, "port", 0);
    struct probe_wish wish = {
        .timing = probe_timing_of(node, &(struct probe_timing){.retry = HEALTH_SECOND}),
        .virtual_name = check->seen.service};
    wish.server = wish.virtual_address = leaf_value(node, "address");
    wish.server_port = wish.virtual_port = leaf_value_or(node, "port", "0");
    wish.checker = probe_checker_of(node, &wish.config);
    if (!wish.checker)
        return fail(err, TAG_OPERATION_FAILED, NULL, "No checker knows this type of check.");
    if (!port && !wish.checker->portless)
        return refuse(err, TAG_INVALID_VALUE, check->path,
                      "A check of the type %s needs the service's port: set 'check port'.",
                      wish.checker->name);
    socket_address_parse(wish.server, port, &wish.target.address);
    AUTO_FREE char *xml = print_type(wish.config);
    wish.xml = xml;
    return probe_acquire(engine, &wish, &check->subscriber.probe, err);
}

static enum outcome add_service(struct health_engine *engine, struct volume_checks *checks,
                                const struct lyd_node *service, struct error *err)
{
    const struct lyd_node *node = child_node(service, "check");
    AUTO_FREE char *path = allocated(lyd_path(service, LYD_PATH_STD, NULL, 0));
    if (!node) {
        if (!engine->begun) /* The previous agent may have had a check, and its alarm. */
            publish(checks->agent, path, NULL);
        return DONE;
    }
    char *name = xstrdup(leaf_value(service, "name"));
    const struct volume_check check = {
        .subscriber = {.noted = on_result, .unable = on_unable},
        .agent = checks->agent,
        .name = name,
        .path = xstrdup(path),
        .start_timeout_ms = 1000 * (int64_t)leaf_number(service, "start-timeout"),
        .seen = {.service = name,
                 .retry = leaf_number(node, "retry"),
                 .start_period = leaf_number(node, "start-period")},
    };
    ARRAY_APPEND(checks->checks, checks->count, checks->room, check);
    return acquire_probe(engine, node, &checks->checks[checks->count - 1], err);
}

enum outcome volume_checks_new(struct health_engine *engine, const struct snapshot *running,
                               struct volume_checks **result, struct error *err)
{
    struct volume_checks *checks = *result = xcalloc(1, sizeof(*checks));
    enum outcome outcome = DONE;
    checks->agent = engine->backend->agent;
    checks->follower = (struct standing_follower){.changed = on_standing, .arg = checks};
    EACH_ENTRY(engine->backend->schema, running, HEALTH_VOLUME, entry)
        CHILDREN(entry->node, "service", service)
            if (outcome == DONE)
                outcome = add_service(engine, checks, service, err);
    return outcome;
}

void volume_checks_free(struct volume_checks *checks)
{
    if (!checks)
        return;
    stop_checks(checks);
    for (size_t i = 0; i < checks->count; i++) {
        probe_release(checks->checks[i].subscriber.probe);
        free(checks->checks[i].path);
        free(checks->checks[i].name);
    }
    free(checks->checks);
    free(checks);
}
