/*
 * A script's status may be missing, or may always say the same. So only a standard status, or one
 * that has passed before, proves a failure. Only a standard status proves a second instance.
 *
 * One pass proves no failure, because Heartbeat reports that a node holds its groups a moment
 * before it starts them.
 */
#include "backends/cluster/heartbeat/findings.h"

#include <stdlib.h>
#include <string.h>

#include "backends/cluster/heartbeat/groups.h"
#include "base/array.h"

struct heartbeat_resource *heartbeat_findings_get(const struct heartbeat_findings *findings,
                                                  const char *name)
{
    for (size_t i = 0; i < findings->count; i++)
        if (!strcmp(findings->resources[i].name, name))
            return &findings->resources[i];
    return NULL;
}

void heartbeat_findings_drop_repeated(struct heartbeat_findings *findings)
{
    struct heartbeat_resource *all = findings->resources;
    AUTO_FREE bool *repeated = xcalloc(findings->count, sizeof(*repeated));
    size_t kept = 0;
    for (size_t i = 0; i < findings->count; i++) {
        const size_t first = (size_t)(heartbeat_findings_get(findings, all[i].name) - all);
        if (first != i)
            repeated[first] = repeated[i] = true;
    }
    for (size_t i = 0; i < findings->count; i++) {
        if (repeated[i]) {
            free(all[i].name);
            free(all[i].group);
        } else {
            all[kept++] = all[i];
        }
    }
    findings->count = kept;
}

void heartbeat_findings_set(struct heartbeat_findings *findings, const char *group,
                            enum heartbeat_finding finding)
{
    for (size_t i = 0; i < findings->count; i++) {
        if (strcmp(findings->resources[i].group, group) != 0)
            continue;
        findings->resources[i].own = finding;
        findings->resources[i].stopped_since = 0;
    }
}

static enum heartbeat_finding decide(const struct heartbeat_findings *findings,
                                     const struct heartbeat_resource *resource,
                                     struct heartbeat_pass pass)
{
    const enum heartbeat_finding guess = resource->written ? FOUND_DOUBTED : FOUND_UNCHECKED;
    bool any_runs = false, all_run = true;
    for (size_t i = 0; i < findings->count; i++) {
        const struct heartbeat_resource *member = &findings->resources[i];
        if (strcmp(member->group, resource->group) != 0)
            continue;
        any_runs |= member->status == STATUS_RUNNING && (member->standard || member->has_stopped);
        all_run &= member->status == STATUS_RUNNING || !member->standard;
    }
    if (resource->status == STATUS_RUNNING && resource->held)
        return FOUND_STARTED;
    if (pass.busy)
        return resource->own;
    if (resource->status == STATUS_RUNNING)
        return resource->standard && all_run ? FOUND_STRAY : FOUND_PERHAPS_STRAY;
    if (!resource->held)
        return FOUND_IDLE;
    if (resource->status == STATUS_NONE)
        return resource->own == FOUND_FAILED ? FOUND_FAILED : guess;
    if (!resource->stopped_since)
        return resource->own;
    /* After a failed start, ResourceManager stops the whole group. */
    if (!any_runs &&
        (resource->own == FOUND_FAILED || (resource->own == FOUND_STARTING && pass.start_failed)))
        return FOUND_FAILED;
    if (!resource->standard && !resource->has_run)
        return guess;
    return resource->own == FOUND_STARTING &&
                   pass.now < resource->stopped_since + HEARTBEAT_LATE_STATUS_MS
               ? FOUND_STARTING
               : FOUND_FAILED;
}

bool heartbeat_findings_conclude(struct heartbeat_findings *findings, struct heartbeat_pass pass)
{
    bool changed = false;
    for (size_t i = 0; i < findings->count; i++) {
        struct heartbeat_resource *resource = &findings->resources[i];
        const enum heartbeat_finding found = decide(findings, resource, pass);
        changed |= found != resource->own;
        resource->own = found;
        resource->has_stopped |= resource->status == STATUS_STOPPED;
        if (!resource->held || resource->status != STATUS_STOPPED || pass.busy)
            resource->stopped_since = 0;
        else if (!resource->stopped_since)
            resource->stopped_since = pass.now;
    }
    return changed;
}

/* Only the holder names the command, since it would start a second instance on the other node. */
static void add_failure(struct cluster_state *state, struct cluster_resource *resource,
                        const char *group, struct cluster_node *holder)
{
    AUTO_FREE char *operation = xformat("%s_status", resource->name);
    AUTO_FREE char *advice = xformat("start it by '" HEARTBEAT_MANAGER " takegroup %s'", group);
    const struct cluster_failure failure = {.code = 7,
                                            .operation = cluster_text(state, operation),
                                            .node = holder->name,
                                            .result = "not running",
                                            .reason =
                                                holder->local ? cluster_text(state, advice) : NULL};
    ARRAY_APPEND(state->failures, state->failure_count, state->failure_room, failure);
    resource->state = CLUSTER_RESOURCE_STOPPED;
    resource->failed = holder->keeps_failed = true;
    resource->place_count = 0;
    holder->resources--;
}

static void apply_start(struct cluster_state *state, struct cluster_resource *resource,
                        struct heartbeat_resource *found, struct cluster_node *holder)
{
    const enum heartbeat_finding finding = holder->local ? found->own : found->peer;
    const unsigned side = holder->local ? RAN_HERE : RAN_THERE;
    found->has_run |= finding == FOUND_STARTED;
    if (finding == FOUND_FAILED) {
        found->ran = found->ran == side ? RAN_NOWHERE : found->ran;
        resource->stranded = found->ran ? holder->name : NULL;
        add_failure(state, resource, found->group, holder);
    } else if (finding == FOUND_STARTING || finding == FOUND_IDLE) {
        resource->state = resource->places->state = CLUSTER_RESOURCE_STARTING;
    } else if (finding == FOUND_NOTHING && holder->local) {
        resource->state = resource->places->state = CLUSTER_RESOURCE_UNKNOWN;
    } else if (finding >= FOUND_STARTED) {
        found->ran = side;
    }
    if (finding == FOUND_DOUBTED)
        resource->doubt = "Its status does not say that it runs. Check its script.";
}

static void apply_second(struct cluster_state *state, struct cluster_resource *resource,
                         const struct heartbeat_resource *found, const struct cluster_node *holder)
{
    const enum heartbeat_finding other = holder->local ? found->peer : found->own;
    resource->twice = other == FOUND_STRAY || other == FOUND_STARTED;
    if (other != FOUND_STRAY && other != FOUND_PERHAPS_STRAY)
        return;
    AUTO_FREE char *text = xformat("Only %s holds it, but the other node says that it runs. Stop "
                                   "it there by '" HEARTBEAT_MANAGER " givegroup %s'.",
                                   holder->name, found->group);
    resource->doubt = cluster_text(state, text);
}

void heartbeat_findings_apply(struct heartbeat_findings *findings, struct cluster_state *state)
{
    for (size_t i = 0; i < state->resource_count; i++) {
        struct cluster_resource *resource = &state->resources[i];
        struct heartbeat_resource *found = heartbeat_findings_get(findings, resource->name);
        if (!found || !resource->place_count)
            continue;
        struct cluster_node *holder = cluster_node(state, resource->places->node);
        const enum heartbeat_finding finding = holder->local ? found->own : found->peer;
        if (resource->state != CLUSTER_RESOURCE_CHANGING) {
            apply_second(state, resource, found, holder);
            apply_start(state, resource, found, holder);
        } else if (finding == FOUND_STARTING || finding == FOUND_FAILED) {
            apply_start(state, resource, found, holder);
            resource->state = CLUSTER_RESOURCE_CHANGING;
        }
    }
}

void heartbeat_findings_clear(struct heartbeat_findings *findings)
{
    for (size_t i = 0; i < findings->count; i++) {
        free(findings->resources[i].name);
        free(findings->resources[i].group);
    }
    free(findings->resources);
    *findings = (struct heartbeat_findings){0};
}
