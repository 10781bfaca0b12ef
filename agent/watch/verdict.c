#include "agent/watch/verdict.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "agent/readiness/evidence.h"
#include "agent/readiness/report.h"
#include "base/path_name.h"

/* How long a result may be pending. It then no longer counts. */
#define PENDING_MS 14000

/* How long an address may be without a server. A volume or a resource has WATCH_LIMIT_MS. */
#define UNSERVED_MS 20000

/* Two members report the role of master for a moment while the role moves. */
#define DOUBLED_MS 1000

/* One entry of a member's findings. The strings are borrowed. */
struct finding {
    int weight; /* An enum evidence_weight, or -1 if there is no such finding. */
    const char *object, *text;
};

static struct finding read_finding(json_t *entry)
{
    struct finding finding;
    if (json_unpack(entry, "[iss]", &finding.weight, &finding.object, &finding.text))
        return (struct finding){-1, "", ""};
    return finding;
}

static json_t *services_in(const json_t *evidence, enum service_kind kind)
{
    return json_object_get(json_object_get(evidence, "services"), service_keys[kind]);
}

/* @param harm Is taken over. */
static enum watch_verdict blame(struct watch_trial *trial, const char *object, char *harm)
{
    trial->object = xstrdup(object);
    trial->harm = harm;
    return WATCH_HARM;
}

/* Return a new object whose keys are the paths of what a member could not serve. */
static json_t *list_faulty(json_t *findings)
{
    json_t *entry, *faulty = json_object();
    const char *key;
    json_object_foreach(findings, key, entry)
    {
        const struct finding finding = read_finding(entry);
        if (finding.weight == EVIDENCE_FAULT || finding.weight == EVIDENCE_ADVISORY)
            json_object_set_new(faulty, finding.object, json_true());
    }
    return faulty;
}

/* The conditions of a cluster's resources are below its status, where the scope has no paths. */
static bool is_idle_resource(const struct watch_trial *trial, const char *object)
{
    char name[256];
    return sscanf(object, "/noria-cluster:cluster/status/resource[name='%255[^']", name) == 1 &&
           !json_integer_value(json_object_get(services_in(trial->before, SERVICE_RESOURCE), name));
}

static bool is_on_all_members(json_t *members, const char *key)
{
    json_t *findings;
    const char *member;
    json_object_foreach(members, member, findings)
    {
        if (!json_object_get(findings, key))
            return false;
    }
    return true;
}

static enum watch_verdict judge_member(struct watch_trial *trial, const char *member,
                                       json_t *before, json_t *members)
{
    json_auto_t *faulty = list_faulty(before);
    json_t *entry, *now = json_object_get(members, member);
    enum watch_verdict verdict = WATCH_GOOD;
    const char *key;
    if (!now)
        return blame(trial, "",
                     xformat("%s has left the ring or entered maintenance. If that had another "
                             "cause, commit again.",
                             member));
    json_object_foreach(now, key, entry)
    {
        const struct finding finding = read_finding(entry);
        const bool is_awaited = finding.weight <= EVIDENCE_AWAITED &&
                                json_object_get(trial->scope->changed, finding.object);
        if (finding.weight < 0 || (json_object_get(before, key) && !is_awaited) ||
            json_object_get(faulty, finding.object) ||
            !watch_scope_covers(trial->scope, finding.object) ||
            is_idle_resource(trial, finding.object) ||
            (finding.weight == EVIDENCE_ADVISORY && !is_on_all_members(members, key)))
            continue;
        if (finding.weight <= EVIDENCE_AWAITED) {
            if (finding.weight == EVIDENCE_AWAITED || trial->age_ms < PENDING_MS)
                verdict = WATCH_OPEN;
            continue;
        }
        AUTO_FREE char *name = path_name(finding.object, true);
        return blame(trial, finding.object,
                     xformat("%s on %s: %s", name, *member ? member : "this node", finding.text));
    }
    return verdict;
}

/* A service that the commit has deleted or stopped is absent from the evidence. */
static enum watch_verdict judge_services(struct watch_trial *trial, enum service_kind kind,
                                         const json_t *now)
{
    const int64_t limit = kind >= SERVICE_VOLUME ? WATCH_LIMIT_MS : UNSERVED_MS;
    enum watch_verdict verdict = WATCH_GOOD;
    const char *name, *doubled = NULL;
    json_t *count;
    json_object_foreach(services_in(now, kind), name, count)
    {
        const json_int_t former =
            json_integer_value(json_object_get(services_in(trial->before, kind), name));
        if (former == 1 && json_integer_value(count) > 1)
            doubled = name;
        if (!former || json_integer_value(count))
            continue;
        if (trial->age_ms >= limit)
            return blame(trial, "", xformat("No node serves %s %s.", service_nouns[kind], name));
        verdict = WATCH_OPEN;
    }
    if (kind != SERVICE_INSTANCE)
        return verdict;
    if (!doubled || !trial->doubled_at)
        trial->doubled_at = doubled ? trial->age_ms : 0;
    if (doubled && trial->age_ms - trial->doubled_at >= DOUBLED_MS)
        return blame(trial, "", xformat("The VRRP instance %s has two masters.", doubled));
    return doubled ? WATCH_OPEN : verdict;
}

enum watch_verdict watch_judge(struct watch_trial *trial, const json_t *now)
{
    enum watch_verdict verdict = trial->age_ms < trial->scope->least_ms ? WATCH_OPEN : WATCH_GOOD;
    json_t *before;
    const char *member;
    json_object_foreach(json_object_get(trial->before, "members"), member, before)
    {
        const enum watch_verdict own =
            judge_member(trial, member, before, json_object_get(now, "members"));
        if (own == WATCH_HARM)
            return own;
        verdict = MAX(verdict, own);
    }
    for (enum service_kind kind = 0; kind < SERVICE_KINDS && verdict != WATCH_HARM; kind++) {
        const enum watch_verdict own = judge_services(trial, kind, now);
        verdict = MAX(verdict, own);
    }
    return verdict == WATCH_OPEN && trial->age_ms >= WATCH_LIMIT_MS ? WATCH_GOOD : verdict;
}
