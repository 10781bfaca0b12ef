#include "backends/volume/use/services.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/program/program.h"
#include "backends/volume/model/area.h"
#include "backends/volume/model/resource_file.h"
#include "base/command_line.h"
#include "base/path_probe.h"
#include "base/string_match.h"

#define STATUS_SECONDS 20

/* pacemaker gives a unit of systemd the same time before it calls the start a success. */
#define CONFIRM_MS 2000

/* Run "systemctl VERB" on a service's unit, or the given command if the service has no unit. */
static bool run(const struct ledger_service *service, const char *verb, const char *command,
                struct command *tool)
{
    if (*service->unit)
        return volume_tool_run(tool, ARGUMENTS("systemctl", verb, "--", service->unit));
    AUTO_FREE char **words = command_line_split(command, NULL);
    tool->outside = tool->configured = true;
    tool->user = service->user;
    tool->status = -1;
    snprintf(tool->text, sizeof(tool->text), "The command is empty.");
    return *words && volume_tool_run(tool, (const char *const *)words);
}

/*
 * Only the states "inactive" and "failed" count as ended. In any other state, systemd may be
 * restarting the unit by itself.
 */
static bool unit_has_ended(const struct ledger_service *service, struct command *tool,
                           char fault[VOLUME_FAULT_SIZE])
{
    tool->output_max = VOLUME_OUTPUT_MAX;
    run(service, "is-active", NULL, tool);
    const char *state = tool->output ? tool->output : "";
    const bool ended = !strcmp(state, "inactive\n") || !strcmp(state, "failed\n");
    volume_fail(fault, "The service %s has ended: its unit %s is %.*s.", service->name,
                service->unit, (int)strcspn(state, "\n"), state);
    free(tool->output);
    return ended;
}

bool service_has_ended(const struct ledger_service *service, const atomic_bool *hurry,
                       char fault[VOLUME_FAULT_SIZE])
{
    struct command tool = {.hurry = hurry, .limit_ms = STATUS_SECONDS * 1000};
    if (*service->unit)
        return unit_has_ended(service, &tool, fault);
    if (!*service->status || run(service, NULL, service->status, &tool))
        return false;
    volume_fail(fault, "The service %s has ended: %s", service->name, tool.text);
    return tool.status > 0;
}

bool service_runs(const struct ledger_service *service, const atomic_bool *hurry)
{
    struct command tool = {.hurry = hurry, .limit_ms = STATUS_SECONDS * 1000};
    return ledger_service_has_check(service) && run(service, "is-active", service->status, &tool);
}

/*
 * Return "program" if a command's program is missing, or else NULL. A program on one of the
 * resource's volumes is not checked, since the volume may not be mounted.
 */
static const char *find_missing_program(const struct lyd_node *resource, const char *command)
{
    CHILDREN(resource, "volume", place) {
        const char *point = leaf_value(place, "file-system/mount-point");
        if (point && starts_with(command, point))
            return NULL;
    }
    AUTO_FREE char **words = command_line_split(command, NULL);
    /*
     * The agent's sandbox hides /tmp, /var/tmp, /home and /root, so programs there cannot be
     * checked.
     */
    const bool missing = *words && path_answers(*words) && access(*words, F_OK) &&
                         errno == ENOENT && !starts_with(command, "/tmp/") &&
                         !starts_with(command, "/var/tmp/") && !starts_with(command, "/home/") &&
                         !starts_with(command, "/root/");
    return missing ? "program" : NULL;
}

const char *service_find_lack(const struct lyd_node *service, const char *leaf)
{
    const char *value = leaf_value(service, leaf), *lack = NULL;
    if (value && !strcmp(leaf, "user"))
        free(program_user_new(value, NULL, &lack));
    else if (value)
        lack = find_missing_program(lyd_parent(service), value);
    return lack;
}

static bool survey_unit(const char *name, const char *unit, const atomic_bool *hurry,
                        char lack[VOLUME_FAULT_SIZE])
{
    struct command tool = {
        .hurry = hurry, .limit_ms = STATUS_SECONDS * 1000, .output_max = VOLUME_OUTPUT_MAX};
    char state[32];
    volume_tool_run(&tool,
                    ARGUMENTS("systemctl", "show", "--property=LoadState,ActiveState", "--", unit));
    const char *load = tool.output ? strstr(tool.output, "LoadState=") : NULL;
    if (!load || sscanf(load, "LoadState=%31s", state) != 1)
        volume_fail(lack, "systemd does not tell the state of the unit %s: %s", unit, tool.text);
    else if (strcmp(state, "loaded") != 0)
        volume_fail(lack, "The service %s cannot start on this node: its unit %s is %s.", name,
                    unit, strcmp(state, "not-found") ? state : "missing");
    const bool runs = load && strstr(tool.output, "ActiveState=active\n");
    free(tool.output);
    return runs;
}

bool service_check_standby(const struct lyd_node *service, const atomic_bool *hurry,
                           char lack[VOLUME_FAULT_SIZE])
{
    static const char *const leaves[] = {"user", "start-command", "stop-command", "status-command"};
    const char *name = leaf_value(service, "name"), *unit = leaf_value(service, "unit");
    *lack = 0;
    for (size_t i = 0; !*lack && i < COUNT(leaves); i++) {
        const char *value = leaf_value(service, leaves[i]);
        const char *what = service_find_lack(service, leaves[i]);
        if (what)
            volume_fail(lack, "The service %s cannot start on this node: the %s %.*s is missing.",
                        name, what, (int)strcspn(value, " "), value);
    }
    return unit && survey_unit(name, unit, hurry, lack);
}

size_t services_count_right(const struct ledger *ledger, const struct lyd_node *resource)
{
    struct ledger_service wanted;
    size_t count = 0;
    EACH_OWN_SERVICE(resource, node) {
        if (count == ledger->service_count)
            break;
        const struct ledger_service *service = &ledger->services[count];
        ledger_service_read(node, &wanted);
        if (service->state != SERVICE_RUNNING || strcmp(service->name, wanted.name) != 0 ||
            strcmp(service->unit, wanted.unit) != 0 || strcmp(service->start, wanted.start) != 0 ||
            strcmp(service->user, wanted.user) != 0)
            break;
        count++;
    }
    return count;
}

void services_stop(struct ledger *ledger, size_t keep, char fault[VOLUME_FAULT_SIZE])
{
    *fault = 0;
    while (ledger->service_count > keep && !atomic_load(ledger->hurry)) {
        struct ledger_service service = ledger->services[ledger->service_count - 1];
        struct command tool = {.hurry = ledger->hurry, .limit_ms = service.stop_seconds * 1000};
        /* Stopping a service that was not running may fail, which is not a fault. */
        const bool ran = service.state == SERVICE_RUNNING;
        if (ran) {
            service.state = SERVICE_STOPPING;
            ledger_service_put(ledger, ledger->service_count - 1, &service);
        }
        const bool stopped = run(&service, "stop", service.stop, &tool);
        if (!stopped && atomic_load(ledger->hurry))
            return; /* The agent is shutting down, and stops the service after its restart. */
        if (ran && stopped)
            log_notice(AREA_VOLUME, "%s: service %s stopped", ledger->resource, service.name);
        else if (ran)
            log_error(AREA_VOLUME, "%s: service %s did not stop: %s", ledger->resource,
                      service.name, tool.text);
        if (ran && !stopped && !*fault)
            volume_fail(fault, "The service %s did not stop: %s", service.name, tool.text);
        ledger_service_drop(ledger);
    }
}

/* The service is recorded before its start, so that it is stopped even after a failed start. */
static bool start(struct ledger *ledger, struct ledger_service *service,
                  char fault[VOLUME_FAULT_SIZE])
{
    struct command tool = {.hurry = ledger->hurry, .limit_ms = service->start_seconds * 1000};
    const size_t index = ledger->service_count;
    service->state = SERVICE_STARTING;
    ledger_service_put(ledger, index, service);
    /*
     * The service may already be running, as on nodes that were set up before the agent managed
     * them. A systemd unit needs no such check, because systemd never starts it twice.
     */
    const bool runs = (!*service->unit && service_runs(service, ledger->hurry)) ||
                      run(service, "start", service->start, &tool);
    service->state = runs ? SERVICE_RUNNING : SERVICE_FAILED;
    if (runs)
        log_notice(AREA_VOLUME, "%s: service %s started", ledger->resource, service->name);
    else
        volume_fail(service->fault, "The service %s did not start: %s", service->name, tool.text);
    ledger_service_put(ledger, index, service);
    return runs || volume_fail(fault, "%s", service->fault);
}

bool services_start(struct ledger *ledger, const struct lyd_node *resource,
                    char fault[VOLUME_FAULT_SIZE])
{
    struct ledger_service service;
    size_t index = 0;
    EACH_OWN_SERVICE(resource, node) {
        ledger_service_read(node, &service);
        service.state = SERVICE_RUNNING;
        /*
         * For a service that already runs, only update its record: the timeouts or the stop command
         * may have changed.
         */
        if (index < ledger->service_count)
            ledger_service_put(ledger, index, &service);
        else if (!start(ledger, &service, fault))
            return false;
        index++;
    }
    return true;
}

bool services_confirm(struct ledger *ledger, size_t first, char fault[VOLUME_FAULT_SIZE])
{
    bool waited = false;
    for (size_t i = first; i < ledger->service_count; i++) {
        struct ledger_service service = ledger->services[i];
        if (!ledger_service_has_check(&service))
            continue;
        if (!waited)
            poll(NULL, 0, CONFIRM_MS);
        waited = true;
        if (service_has_ended(&service, ledger->hurry, service.fault)) {
            service.state = SERVICE_FAILED;
            ledger_service_put(ledger, i, &service);
            return volume_fail(fault, "%s", service.fault);
        }
    }
    return true;
}
