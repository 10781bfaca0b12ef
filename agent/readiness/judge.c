#include "agent/readiness/judge.h"

#include <stdio.h>
#include <string.h>

enum { NO_STANDBY, STANDBY_LATE, FAILING, OUTAGE, UNSERVED, STRANDED, MAINTENANCE };

static const struct condition_kind kinds[] = {
    /* The delays avoid false alarms while the members notice a common fault at different times. */
    [NO_STANDBY] = {"noria-device-group:group-no-standby", "no standby", .severity = ALARM_WARNING,
                    .alarm = true, .delay = 10, .wait = WAIT_HIDDEN},
    [STANDBY_LATE] = {"standby-late", "no standby", .severity = ALARM_WARNING, .delay = 120,
                      .wait = WAIT_HIDDEN},
    [FAILING] = {"server-not-ready", "failing", .severity = ALARM_WARNING, .delay = 10,
                 .wait = WAIT_HIDDEN},
    [OUTAGE] = {"service-outage", "failing", .severity = ALARM_CRITICAL},
    [UNSERVED] = {"service-unserved", "unserved", .severity = ALARM_CRITICAL, .delay = 10,
                  .wait = WAIT_PENDING},
    [STRANDED] = {"address-stranded", "stranded", .severity = ALARM_MAJOR, .delay = 3,
                  .wait = WAIT_PENDING,
                  .advice = "'noria group' says why the master does not take the address."},
    [MAINTENANCE] = {"member-in-maintenance", "maintenance", CONDITION_ORDERED},
};

const struct condition_table readiness_conditions = CONDITION_TABLE(kinds);

/*
 * The most services for which each kind of fault is reported. One cause may affect thousands of
 * services.
 */
#define NAMED_MAX 12

/* The state of one pass over all services. */
struct survey {
    const struct reports *reports;
    struct judgement *judgement;
    size_t named[STRANDED + 1];
};

static const char *find_outage(const struct reporter *member, enum service_kind kind,
                               const char *name)
{
    return json_string_value(
        json_object_get(report_part(member->report, REPORT_OUTAGES, kind), name));
}

static void add_for_service(struct survey *survey, int fault, enum service_kind kind,
                            const char *name, const struct reporter *member)
{
    static const char *const phrases[] = {[NO_STANDBY] = "No standby is ready for",
                                          [STANDBY_LATE] = "No standby is ready for",
                                          [FAILING] = "A member that is not ready serves",
                                          [OUTAGE] = "A member with a critical fault serves",
                                          [UNSERVED] = "No member serves"};
    char path[256];
    if (survey->named[fault]++ >= NAMED_MAX)
        return;
    snprintf(path, sizeof(path), READINESS_TOP "/status/service[kind='%s'][name='%.128s']",
             service_keys[kind], name);
    if (fault == STRANDED) {
        judgement_add(survey->judgement, fault, path,
                      "%s holds the address of %s, but is not master of the VRRP instance %s, "
                      "through which the real servers seem to reply.",
                      member->name, name, report_gateway(member->report, name));
        return;
    }
    judgement_add(survey->judgement, fault, path, "%s %s %s. On %s: %s", phrases[fault],
                  service_nouns[kind], name, member->name,
                  fault == OUTAGE ? find_outage(member, kind, name)
                                  : report_state(member->report, kind, name).reason);
}

/*
 * Report a service that fails its clients on all members that serve it. A fault that this node has
 * too is in its status already. Return whether something was reported.
 */
static bool survey_outage(struct survey *survey, enum service_kind kind, const char *name)
{
    const struct reporter *server = NULL;
    for (size_t i = 0; i < survey->reports->count; i++) {
        const struct reporter *member = &survey->reports->members[i];
        if (!report_fitness(member->report, kind, name).serves)
            continue;
        if (!find_outage(member, kind, name))
            return false;
        server = member;
    }
    if (!server || find_outage(survey->reports->members, kind, name))
        return false;
    add_for_service(survey, OUTAGE, kind, name, server);
    return true;
}

static void survey_gateway(struct survey *survey, enum service_kind kind, const char *name)
{
    for (size_t i = 0; i < survey->reports->count; i++) {
        const struct reporter *member = &survey->reports->members[i];
        if (report_gateway(member->report, name) && !report_has_gateway(member->report, name) &&
            report_fitness(member->report, kind, name).serves)
            add_for_service(survey, STRANDED, kind, name, member);
    }
}

/*
 * Report a service that has no ready standby, or that an unready member serves while another is
 * ready. A member that an operator has taken out of service does not count as faulty. An unserved
 * VRRP instance is left to agent/group, and an unserved volume to its engine.
 */
static void survey_service(void *arg, enum service_kind kind, const char *name)
{
    struct survey *survey = arg;
    struct service_state best = {.readiness = READINESS_UNKNOWN};
    const struct reporter *member = NULL, *failing = NULL;
    const bool of_server = kind == SERVICE_ADDRESS || kind == SERVICE_ROUTE;
    bool served = false, held = false;
    if (of_server)
        survey_gateway(survey, kind, name);
    if (survey_outage(survey, kind, name))
        return;
    for (size_t i = 0; i < survey->reports->count; i++) {
        const struct reporter *reporter = &survey->reports->members[i];
        const struct service_state state = report_state(reporter->report, kind, name);
        if (!reporter->report)
            return;
        held |= state.serves;
        if (state.serves && state.readiness == READINESS_NOT && !state.ordered)
            failing = reporter;
        if (!served && state.serves && state.readiness < READINESS_NOT) {
            served = true;
        } else if (!state.ordered && state.readiness < best.readiness) {
            best = state;
            member = reporter;
        }
    }
    if (served && member && best.readiness != READINESS_READY)
        add_for_service(survey, best.readiness == READINESS_NOT ? NO_STANDBY : STANDBY_LATE, kind,
                        name, member);
    else if (failing && best.readiness == READINESS_READY)
        add_for_service(survey, FAILING, kind, name, failing);
    else if (of_server && !held && best.readiness == READINESS_NOT &&
             !find_outage(survey->reports->members, kind, name))
        add_for_service(survey, UNSERVED, kind, name, member);
}

/*
 * Report a member that is in maintenance. A member that has only handed its services over is not
 * reported here, because its VRRP instances and directors show that state.
 */
static void judge_duty(const struct reporter *member, struct judgement *judgement)
{
    const char *owner = "", *reason = "";
    char path[sizeof(READINESS_TOP) + GROUP_NAME_SIZE + 32] = READINESS_TOP;
    if (report_duty(member->report) != DUTY_MAINTENANCE)
        return;
    json_unpack(member->report, "{s?s s?s}", "owner", &owner, "reason", &reason);
    if (*member->name)
        snprintf(path, sizeof(path), READINESS_TOP "/status/member[name='%s']", member->name);
    judgement_add(judgement, MAINTENANCE, path,
                  "In maintenance by %s%s%s. 'noria group take-back%s%s' ends that.", owner,
                  *reason ? ": " : "", reason, *member->name ? " " : "", member->name);
}

void readiness_judge(const struct reports *reports, struct judgement *judgement)
{
    struct survey survey = {.reports = reports, .judgement = judgement};
    for (enum service_kind kind = 0; *reports->members->name && kind < SERVICE_KINDS; kind++)
        reports_each_service(reports, kind, survey_service, &survey);
    for (size_t i = 0; i < reports->count; i++)
        judge_duty(&reports->members[i], judgement);
}
