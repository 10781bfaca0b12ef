#include "cli/group/duty.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup_tree.h"
#include "base/milliseconds.h"
#include "cli/grammar/capture.h"
#include "cli/group/group.h"
#include "cli/operate/fail_over.h"
#include "cli/operate/giver.h"
#include "cli/progress.h"
#include "cli/terminal.h"
#include "view/data.h"

#define PAUSE_US 200000

/* The time that the other members get to take a service over. */
#define TAKE_OVER_MS 30000

static const char volumes_filter[] = "<volumes xmlns=\"urn:noria:yang:noria-volume\"><resource>"
                                     "<name/><vrrp-instance/></resource></volumes>";

enum status duty_change(struct session *session, const struct duty_request *request, bool dry_run)
{
    const bool ends = request->verb == DUTY_TAKE_BACK;
    const char *rpc = ends ? "end-maintenance" : "begin-maintenance";
    struct error err = {0};
    struct capture request_xml;
    FILE *out = capture_begin(&request_xml);
    fprintf(out, "<%s xmlns=\"" GROUP_NAMESPACE "\">", rpc);
    format_element(out, "reason", ends ? NULL : request->reason);
    format_element(out, "hand-over", request->verb == DUTY_HAND_OVER ? "true" : NULL);
    format_element(out, "force", request->force ? "true" : NULL);
    format_element(out, "dry-run", dry_run ? "true" : NULL);
    fprintf(out, "</%s>", rpc);
    AUTO_FREE char *xml = capture_end(&request_xml);
    return fail_over_call_patiently(session, xml, &err) == DONE ? STATUS_WELL
                                                                : command_failed(&err);
}

/*
 * Make all members reassess their readiness. The reassessment is a side effect of a dry run of
 * end-maintenance.
 */
static void refresh_readiness(struct session *session)
{
    duty_change(session, &(struct duty_request){.verb = DUTY_TAKE_BACK, .force = true}, true);
}

static const struct lyd_node *find_service(const struct lyd_node *status, const char *kind,
                                           const char *name)
{
    DATA_FOR(status, "service", service)
        if (data_is(service, "kind", kind) && data_is(service, "name", name))
            return service;
    return NULL;
}

/* Return the first entry in a service's list of members whose `leaf` has `value`, or NULL. */
static const struct lyd_node *find_row(const struct lyd_node *service, const char *leaf,
                                       const char *value)
{
    DATA_FOR(service, "member", row)
        if (data_is(row, leaf, value))
            return row;
    return NULL;
}

/* The state of a wait for other members to take over the services of `giver`. */
struct watch {
    const char *giver;
    const struct lyd_node *before; /* The group's status before the move. */
    struct lyd_node *volumes;      /* The configuration of the volumes, or NULL. */
    /*
     * The deadline has passed. From now on, a member that serves is accepted even if the member's
     * readiness is still "not-yet".
     */
    bool late;
};

static bool follows_instance(const struct watch *watch, const struct lyd_node *service)
{
    DATA_FOR(watch->volumes, "resource", resource)
        if (data_is(service, "kind", "volume") &&
            data_is(resource, "name", data_text(service, "name")))
            return data_find(resource, "vrrp-instance");
    return false;
}

/*
 * Return whether some member still serves a service. The giver, which is the member that hands
 * over, counts too. The exception is a volume that follows a VRRP instance: the instance's address
 * has left the giver, so clients cannot reach the volume on the giver.
 * @param by_fit If true, a member other than the giver counts only if that member is ready.
 */
static bool is_served(const struct watch *watch, const struct lyd_node *service, bool by_fit)
{
    DATA_FOR(service, "member", row) {
        const bool fit = !by_fit || data_is(row, "readiness", "ready") ||
                         (watch->late && data_is(row, "readiness", "not-yet"));
        if (data_is(row, "serves", "true") &&
            (data_is(row, "name", watch->giver) ? !follows_instance(watch, service) : fit))
            return true;
    }
    return find_row(service, "readiness", "unknown");
}

static const struct lyd_node *find_lost(const struct watch *watch, const struct lyd_node *now)
{
    DATA_FOR(now, "service", service) {
        const struct lyd_node *before =
            find_service(watch->before, data_text(service, "kind"), data_text(service, "name"));
        const struct lyd_node *row = find_row(before, "name", watch->giver);
        if (data_is(row, "serves", "true") &&
            !is_served(watch, service, !data_is(row, "readiness", "not-ready")))
            return service;
    }
    return NULL;
}

/*
 * Return whether the member that has taken a service over reports "not-ready". Waiting helps if a
 * member is "not-yet" ready, but does not help if the member is "not-ready".
 */
static bool has_failed(const struct lyd_node *service, const char *giver)
{
    const struct lyd_node *row = find_row(service, "serves", "true");
    return data_is(row, "readiness", "not-ready") && !data_is(row, "name", giver);
}

static void report_lost(const struct lyd_node *service, const char *giver)
{
    terminal_error("no fit member has taken %s %s over", data_text(service, "kind"),
                   data_text(service, "name"));
    DATA_FOR(service, "member", row)
        if (!data_is(row, "name", giver) && data_find(row, "reason"))
            terminal_error("on %s: %s", data_text(row, "name"), data_text(row, "reason"));
}

enum status duty_check_takers(struct session *session, const struct duty_request *request,
                              const struct lyd_node *before)
{
    int64_t deadline = milliseconds_now() + TAKE_OVER_MS;
    struct watch watch = {.giver = request->member, .before = before};
    enum status result = STATUS_WELL;
    session_get(session, volumes_filter, &watch.volumes, NULL);
    bool fresh = !data_find(before, "duty"); /* An older agent does not assess readiness. */
    for (bool ends = false; !ends; watch.late = milliseconds_now() > deadline) {
        const enum giver_state giver =
            watch.volumes ? giver_read(session, watch.giver) : GIVER_IDLE;
        if (giver == GIVER_STUCK) {
            result = STATUS_WARNING;
            break;
        }
        if (giver == GIVER_RELEASING)
            deadline = milliseconds_now() + TAKE_OVER_MS;
        AUTO_TREE struct lyd_node *data = NULL;
        const struct lyd_node *status = group_read(session, &data);
        const struct lyd_node *lost = find_lost(&watch, status);
        ends = lost ? watch.late || has_failed(lost, watch.giver) : fresh || !status;
        result = !status ? STATUS_UNKNOWN : lost ? STATUS_WARNING : STATUS_WELL;
        if (lost && ends) {
            report_lost(lost, watch.giver);
        } else if (lost) {
            progress_pause(PAUSE_US);
        } else if (!ends) {
            /*
             * The member that has taken over still reports the readiness that it had as a standby.
             * Force a reassessment, and then read the status again.
             */
            refresh_readiness(session);
            fresh = true;
        }
    }
    lyd_free_all(watch.volumes);
    return result;
}

static void list_remaining(const struct lyd_node *status, char *text, size_t room)
{
    size_t length = 0;
    DATA_FOR(status, "maintenance/remaining", what)
        if (length < room)
            length += (size_t)snprintf(text + length, room - length, "%s%s", length ? "; " : "",
                                       data_text(what, ""));
}

enum status duty_wait_until_idle(struct session *session, const struct duty_request *request,
                                 const struct lyd_node *before, int64_t deadline)
{
    const char *member = request->member;
    const struct watch watch = {.giver = member, .before = before};
    for (char told[1024] = "";; progress_pause(2 * PAUSE_US)) {
        char remaining[sizeof(told)] = "";
        struct lyd_node *data = NULL;
        const struct lyd_node *status = group_read(session, &data);
        const bool read = status, ended = data_is(status, "duty", "in-service");
        const struct lyd_node *lost = request->force ? NULL : find_lost(&watch, status);
        const bool unserved = data_is(lost, "kind", "vrrp-instance") && has_failed(lost, member);
        list_remaining(status, remaining, sizeof(remaining));
        lyd_free_all(data);
        if (ended)
            terminal_error("somebody has put %s back into service", member);
        if (!*remaining)
            return !read ? STATUS_UNKNOWN : ended ? STATUS_WARNING : STATUS_WELL;
        if (!request->force && giver_read(session, NULL) == GIVER_STUCK)
            return STATUS_WARNING; /* duty_check_takers() reports the reason. */
        if (unserved) {
            terminal_error("the new master has failed, while %s still has: %s", member, remaining);
            return STATUS_WARNING;
        }
        if (milliseconds_now() > deadline) {
            terminal_error("%s stays in maintenance, and still has: %s", member, remaining);
            return STATUS_WARNING;
        }
        if (strcmp(told, remaining) != 0)
            terminal_print(PLAIN, "Waiting for: %s.\n", remaining);
        fflush(stdout);
        memcpy(told, remaining, sizeof(told));
    }
}

/* Wait until the member is master of an instance, and return false if the wait fails. */
static bool wait_for_return(struct session *session, const char *member, const char *instance,
                            int64_t deadline)
{
    for (;; progress_pause(PAUSE_US)) {
        AUTO_TREE struct lyd_node *data = NULL;
        const struct lyd_node *row = find_row(
            find_service(group_read(session, &data), "vrrp-instance", instance), "name", member);
        const bool serves = data_is(row, "serves", "true");
        const bool ends = serves || !row || milliseconds_now() > deadline;
        if (row && ends && !serves)
            terminal_print(PLAIN, "%s: %s is not master yet.%s%s\n", instance, member,
                           data_find(row, "reason") ? " " : "", data_text(row, "reason"));
        if (ends)
            return serves;
    }
}

/*
 * Wait until the member serves a volume, including the volume's mounts and services. If the wait
 * fails, print the reason.
 */
static void wait_for_volume(struct session *session, const char *member, const char *name,
                            int64_t deadline)
{
    for (bool fresh = false, ends = false; !ends;) {
        struct lyd_node *data = NULL;
        const struct lyd_node *row =
            find_row(find_service(group_read(session, &data), "volume", name), "name", member);
        const bool works = data_is(row, "serves", "true") && data_is(row, "readiness", "ready");
        ends = (works && fresh) || !row || data_is(row, "readiness", "not-ready") ||
               milliseconds_now() > deadline;
        if (row && ends && !works)
            terminal_print(PLAIN, "%s: %s does not serve the volume yet.%s%s\n", name, member,
                           data_find(row, "reason") ? " " : "", data_text(row, "reason"));
        lyd_free_all(data);
        /*
         * A member that has just begun to serve still reports the readiness that it had as a
         * standby. Force a reassessment, and then read the status again.
         */
        if (!ends && works) {
            refresh_readiness(session);
            fresh = true;
        } else if (!ends) {
            progress_pause(PAUSE_US);
        }
    }
}

static void wait_for_volumes(struct session *session, const char *member, const char *instance,
                             int64_t deadline)
{
    AUTO_TREE struct lyd_node *volumes = NULL;
    session_get(session, volumes_filter, &volumes, NULL);
    DATA_FOR(volumes, "resource", resource)
        if (data_is(resource, "vrrp-instance", instance))
            wait_for_volume(session, member, data_text(resource, "name"), deadline);
}

bool duty_check_return(struct session *session, const char *member, const char *instance,
                       int64_t deadline)
{
    AUTO_TREE struct lyd_node *data = NULL;
    if (!wait_for_return(session, member, instance, deadline))
        return true;
    wait_for_volumes(session, member, instance, deadline);
    refresh_readiness(session);
    const struct lyd_node *service =
        find_service(group_read(session, &data), "vrrp-instance", instance);
    const struct lyd_node *row = find_row(service, "name", member);
    const bool fails =
        data_is(row, "readiness", "not-ready") && find_row(service, "readiness", "ready");
    if (fails)
        terminal_error("%s cannot serve %s, and hands over again: %s", member, instance,
                       data_text(row, "reason"));
    else
        terminal_print(PLAIN, "%s: %s is master.\n", instance, member);
    return !fails;
}
