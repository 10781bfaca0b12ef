#include "agent/readiness/judge.h"

#include <stdio.h>
#include <string.h>

#include "agent/readiness/outage.h"

enum { NO_STANDBY, STANDBY_LATE, FAILING, OUTAGE, STRANDED, MAINTENANCE };
enum { UNSERVED = MAINTENANCE + 1, NO_MASTER, NO_PRIMARY, VOLUME_STOPPED, RESOURCE_STOPPED };

#define BY_CLOCK .severity = ALARM_WARNING, .topic = TOPIC_OUTAGES

static const struct condition_kind kinds[] = {
    /* The delays avoid false alarms while the members notice a common fault at different times. */
    [NO_STANDBY] = {"noria-device-group:group-no-standby", "no standby", .severity = ALARM_WARNING,
                    .alarm = true, .delay = 10, .wait = WAIT_HIDDEN},
    [STANDBY_LATE] = {"standby-late", "no standby", .severity = ALARM_WARNING, .delay = 120,
                      .wait = WAIT_HIDDEN},
    [FAILING] = {"server-not-ready", "failing", .severity = ALARM_WARNING, .delay = 10,
                 .wait = WAIT_HIDDEN},
    [OUTAGE] = {"service-outage", "failing", .severity = ALARM_CRITICAL},
    [STRANDED] = {"address-stranded", "stranded", .severity = ALARM_MAJOR, .delay = 3,
                  .wait = WAIT_PENDING,
                  .advice = "'noria group' says why the master does not take the address."},
    [MAINTENANCE] = {"member-in-maintenance", "maintenance", CONDITION_ORDERED},
    [UNSERVED] = {"service-unserved", "unserved", BY_CLOCK},
    [NO_MASTER] = {"noria-device-group:group-no-master", "no master", BY_CLOCK, .alarm = true,
                   .advice = "'noria vrrp' on each member says why."},
    [NO_PRIMARY] = {"volume-no-primary", "no primary", BY_CLOCK},
    [VOLUME_STOPPED] = {"volume-interrupted", "interrupted", BY_CLOCK},
    [RESOURCE_STOPPED] = {"cluster-interrupted", "interrupted", BY_CLOCK},
};

const struct condition_table readiness_conditions = CONDITION_TABLE(kinds);
const struct condition_kind *const readiness_no_master = &kinds[NO_MASTER];

#define SERVICE_PATH READINESS_TOP "/status/service[kind='%s'][name='%.128s']"

/* The state of one pass over all services. */
struct survey {
    const struct reports *reports;
    struct judgement *judgement;
    size_t named[STRANDED + 1];
};

static const char *find_outage(const struct reporter *member, enum service_kind kind,
                               const char *name)
{
    return report_service(member->report, kind, name)->outage;
}

static void add_for_service(struct survey *survey, int fault, enum service_kind kind,
                            const char *name, const struct reporter *member)
{
    static const char *const phrases[] = {[NO_STANDBY] = "No standby is ready for",
                                          [STANDBY_LATE] = "No standby is ready for",
                                          [FAILING] = "A member that is not ready serves",
                                          [OUTAGE] = "A member with a critical fault serves"};
    char path[256];
    if (survey->named[fault]++ >= READINESS_NAMED_MAX)
        return;
    snprintf(path, sizeof(path), SERVICE_PATH, service_keys[kind], name);
    if (fault == STRANDED) {
        judgement_add(survey->judgement, fault, path,
                      "%s holds the address of %s, but is not master of the VRRP instance %s, "
                      "through which the real servers seem to reply.",
                      member->name, name, report_gateway(member->report, name));
        return;
    }
    const struct service_state state = report_state(member->report, kind, name);
    const char *reason = state.readiness == READINESS_UNKNOWN ? "It is disabled." : state.reason;
    judgement_add(survey->judgement, fault, path, "%s %s %s. On %s: %s", phrases[fault],
                  service_nouns[kind], name, member->name,
                  fault == OUTAGE ? find_outage(member, kind, name) : reason);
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
 * ready. A member that an operator has taken out of service does not count as faulty.
 */
static void survey_service(void *arg, enum service_kind kind, const char *name)
{
    struct survey *survey = arg;
    struct service_state best = {.readiness = READINESS_UNKNOWN};
    const struct reporter *member = NULL, *failing = NULL, *disabled = NULL;
    bool served = false, is_ordered = false;
    if (kind == SERVICE_ADDRESS || kind == SERVICE_ROUTE)
        survey_gateway(survey, kind, name);
    if (survey_outage(survey, kind, name))
        return;
    for (size_t i = 0; i < survey->reports->count; i++) {
        const struct reporter *reporter = &survey->reports->members[i];
        const struct service_state state = report_state(reporter->report, kind, name);
        if (!reporter->report)
            return;
        if (state.serves && state.readiness == READINESS_NOT && !state.ordered)
            failing = reporter;
        if (kind == SERVICE_INSTANCE && state.readiness == READINESS_UNKNOWN)
            disabled = reporter;
        is_ordered |= state.ordered;
        if (!served && state.serves && state.readiness < READINESS_NOT) {
            served = true;
        } else if (!state.ordered && state.readiness < best.readiness) {
            best = state;
            member = reporter;
        }
    }
    /* A cluster has conditions of its own for a node that joins, or whose manager is down. */
    if (kind == SERVICE_RESOURCE &&
        !(served && member && best.readiness == READINESS_NOT &&
          report_service(member->report, kind, name)->sight & SIGHT_SERVED))
        return;
    if (served && member && best.readiness != READINESS_READY)
        add_for_service(survey, best.readiness == READINESS_NOT ? NO_STANDBY : STANDBY_LATE, kind,
                        name, member);
    else if (served && !member && disabled && !is_ordered && !survey->reports->away)
        add_for_service(survey, NO_STANDBY, kind, name, disabled);
    else if (failing && best.readiness == READINESS_READY)
        add_for_service(survey, FAILING, kind, name, failing);
}

/*
 * Report a member that is in maintenance. A member that has only handed its services over is not
 * reported here, because its VRRP instances and directors show that state.
 */
static void judge_duty(const struct reporter *member, struct judgement *judgement)
{
    char path[sizeof(READINESS_TOP) + GROUP_NAME_SIZE + 32] = READINESS_TOP;
    if (report_duty(member->report) != DUTY_MAINTENANCE)
        return;
    const char *owner = member->report->owner, *reason = member->report->reason;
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

/* Name the first member that a fault keeps from serving. */
static void add_unserved(const struct reports *reports, enum service_kind kind, const char *name,
                         struct judgement *judgement)
{
    const bool alone = !*reports->members->name;
    AUTO_FREE char *why = NULL;
    AUTO_FREE char *path = alone ? xformat("/noria-vrrp:vrrp/instance[name='%s']", name)
                                 : xformat(SERVICE_PATH, service_keys[kind], name);
    for (size_t i = 0; i < reports->count && !alone && !why; i++) {
        const struct service_state state = report_state(reports->members[i].report, kind, name);
        if (state.readiness == READINESS_NOT && !state.ordered)
            why = xformat(" On %s: %s", reports->members[i].name, state.reason);
    }
    judgement_add(judgement, UNSERVED, path, "No %s serves %s %s.%s", alone ? "node" : "member",
                  service_nouns[kind], name, why ? why : "");
}

void readiness_judge_outage(const struct reports *reports, enum service_kind kind, const char *name,
                            bool critical, const char *foreign, struct judgement *judgement)
{
    AUTO_FREE char *volume = xformat("/noria-volume:volumes/resource[name='%s']", name);
    const bool held = report_fitness(reports->members->report, kind, name).serves ||
                      reports_count_peers(reports, kind, name).serving;
    if (kind == SERVICE_RESOURCE)
        judgement_add(judgement, RESOURCE_STOPPED, "/noria-cluster:cluster",
                      "Resource %s is not known to serve at present.", name);
    else if (kind == SERVICE_VOLUME && critical && !held)
        judgement_add(judgement, NO_PRIMARY, volume, "No node is primary, so %s does not serve.",
                      name);
    else if (kind == SERVICE_VOLUME)
        judgement_add(judgement, VOLUME_STOPPED, volume, "%s does not serve at present.", name);
    else if (critical && foreign)
        judgement_add(judgement, NO_MASTER, READINESS_TOP,
                      "The master of the VRRP instance %s is outside the group, so no commit or "
                      "order reaches its clients. Its address is %.46s. Stop keepalived there, or "
                      "let that node join.",
                      name, foreign);
    else if (critical && kind == SERVICE_INSTANCE && *reports->members->name)
        judgement_add(judgement, NO_MASTER, READINESS_TOP,
                      "No member that is present is master of the VRRP instance %s.", name);
    else if (kind == SERVICE_INSTANCE || !find_outage(reports->members, kind, name))
        add_unserved(reports, kind, name, judgement);
    else
        return; /* This node's own critical fault says it already. */
    judgement_qualify(judgement, name);
    judgement->conditions[judgement->count - 1].severity =
        critical ? ALARM_CRITICAL : ALARM_WARNING;
}
