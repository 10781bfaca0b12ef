#include "backends/health/judge.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "backends/health/io/check.h"
#include "base/clock.h"

#define SERVER "/noria-virtual-server:virtual-servers/virtual-server[name='%s']"

/*
 * If real servers start as down until their first check (the option alpha), the quorum alarm is
 * delayed by this many seconds. By default, the first checks are spread over 10 seconds.
 */
#define FIRST_CHECKS 15

/* How long the checks of a resumed real server may take to call it up, if none of them fails. */
#define RESUME_SECONDS 300

static const struct condition_kind kinds[] = {
    [HEALTH_KIND_DOWN] = {"real-server-down", "down", .severity = ALARM_MAJOR, .local = true,
                          .alarm = true, .wait = WAIT_PENDING,
                          .over =
                              "It is not down any more, not checked, or taken out by an order."},
    [HEALTH_KIND_FLAPPING] = {"flapping", "flapping", .severity = ALARM_MINOR, .local = true,
                              .alarm = true,
                              .over = "Its checks are steady, or flaps are not damped any more."},
    [HEALTH_KIND_QUORUM_LOST] = {"quorum-lost", "quorum lost", .severity = ALARM_CRITICAL,
                                 .alarm = true, .wait = WAIT_PENDING, .over = "The quorum is met.",
                                 .topic = HEALTH_TOPIC_QUORUM, .readiness = READINESS_NOT},
    [HEALTH_KIND_DEGRADED] = {"check-degraded", "degraded", .nature = CONDITION_UNKNOWN,
                              .severity = ALARM_MAJOR, .alarm = true,
                              .over = "Checks can be run again.", .topic = HEALTH_TOPIC_ENGINE},
    [HEALTH_KIND_WAITING] = {"first-check", "checking", .nature = CONDITION_PENDING,
                             .topic = HEALTH_TOPIC_RESULTS, .readiness = READINESS_NOT_YET},
    [HEALTH_KIND_UNKNOWN] = {"unknown", "unknown", .nature = CONDITION_UNKNOWN,
                             .severity = ALARM_WARNING, .topic = HEALTH_TOPIC_RESULTS,
                             .readiness = READINESS_NOT},
    [HEALTH_KIND_EXPIRING] = {"noria-health:server-certificate-expires", "certificate expires",
                              .severity = ALARM_WARNING, .alarm = true,
                              .advice = "Renew it on the real server.",
                              .over = "The certificate was renewed, or is not checked any more."},
    /*
     * The volume backend reports a planned stop within a second, which the delay covers. The kind
     * has no readiness, because a move would interrupt a recovery.
     */
    [HEALTH_KIND_NO_ANSWER] = {"noria-health:service-check-failed", "no answer",
                               .severity = ALARM_CRITICAL, .alarm = true,
                               .delay = HEALTH_NO_ANSWER_DELAY, .wait = WAIT_PENDING,
                               .services = SERVICE_BIT(SERVICE_VOLUME),
                               .over = "The service answers, or is not checked any more."},
    [HEALTH_KIND_SORRY_DOWN] =
        {"noria-health:sorry-server-down", "down", .severity = ALARM_WARNING, .local = true,
         .alarm = true, .wait = WAIT_PENDING, .watch = WATCHED_NEVER,
         .over = "It is not down any more, not checked, or taken out by an order."},
    [HEALTH_KIND_KEPT] = {"noria-health:failed-servers-serve", "fails open",
                          .severity = ALARM_MAJOR, .alarm = true, .topic = HEALTH_TOPIC_QUORUM,
                          .over = "No failed server gets clients any more."},
};

const struct condition_table health_conditions = CONDITION_TABLE(kinds);

const char *health_resource(const struct health_observation *observation,
                            char resource[HEALTH_RESOURCE_SIZE])
{
    if (observation->address)
        snprintf(resource, HEALTH_RESOURCE_SIZE,
                 SERVER "/%s-server[address='%s'][port='%" PRIu16 "']", observation->virtual_server,
                 observation->sorry ? "sorry" : "real", observation->address, observation->port);
    else if (observation->virtual_server)
        snprintf(resource, HEALTH_RESOURCE_SIZE, SERVER, observation->virtual_server);
    else
        snprintf(resource, HEALTH_RESOURCE_SIZE, "/noria-health:health-engine");
    return resource;
}

static struct condition *add(const struct health_observation *observation,
                             struct judgement *judgement, enum health_kind kind, const char *text)
{
    char resource[HEALTH_RESOURCE_SIZE];
    return judgement_add(judgement, (int)kind, health_resource(observation, resource), "%s", text);
}

static const char *explain_down(const struct health_real_observation *real)
{
    if (real->resumed)
        return "Its checks have not passed since its order ended.";
    if (real->error)
        return real->error;
    if (real->flapping)
        return "It is kept down until its checks are steady.";
    return real->inherited ? "It was down when the agent started."
                           : "Its checks have not passed yet.";
}

/*
 * Derive the conditions of a real server. While its checks are suspended, as on a standby director,
 * it is not reported as down: the result may be stale, and no client depends on it. A server that
 * an operator has taken out may be stopped.
 */
static void judge_state(const struct health_observation *observation, struct judgement *judgement)
{
    const struct health_real_observation *real = &observation->real;
    if (real->out)
        return;
    if (real->health == STEERING_DOWN && !observation->suspended && !real->has_other_role &&
        (!real->untried || real->alarmed))
        add(observation, judgement, health_down_kind(observation), explain_down(real))->delay =
            real->resumed ? RESUME_SECONDS : 0;
    if (real->flapping)
        add(observation, judgement, HEALTH_KIND_FLAPPING,
            "It goes up and down, and is kept down until its checks are steady.");
}

static void judge_certificate(const struct health_observation *observation,
                              struct judgement *judgement)
{
    const struct health_real_observation *real = &observation->real;
    char resource[HEALTH_RESOURCE_SIZE], end[CLOCK_TEXT_SIZE];
    if (observation->suspended)
        return;
    if (real->expiring)
        judgement_add(
            judgement, HEALTH_KIND_EXPIRING, health_resource(observation, resource),
            "%s certificate that the check %s %s is valid only until %.19sZ.",
            real->expiring_role & CERTIFICATE_ISSUER ? "A CA of the" : "The", real->expiring,
            real->expiring_role & CERTIFICATE_OWN ? "has in its certificate-file" : "sees",
            clock_text(real->expiry, end));
    else if (real->warned)
        add(observation, judgement, HEALTH_KIND_EXPIRING,
            "Its certificate was near its end, and no check has seen a new one.");
}

static void judge_results(const struct health_observation *observation, struct judgement *judgement)
{
    const struct health_real_observation *real = &observation->real;
    if (!real->checked || observation->suspended)
        judgement->unchecked++;
    else if (real->overdue)
        add(observation, judgement, HEALTH_KIND_UNKNOWN,
            "The result of a check is overdue, so it may have failed unnoticed.");
    else if (real->held && !real->untried)
        return;
    else if (real->untried || real->health == STEERING_UNCHECKED)
        add(observation, judgement, HEALTH_KIND_WAITING, "It waits for the result of its checks.");
    else if (real->unproven && real->health == STEERING_UP)
        add(observation, judgement, HEALTH_KIND_WAITING,
            "Its check has not passed since this node got the address.")
            ->advisory = true;
    else if (real->health != STEERING_UP && real->health != STEERING_DOWN)
        add(observation, judgement, HEALTH_KIND_UNKNOWN, "Its checks have an unknown result.");
}

static void judge_quorum(const struct health_observation *observation, struct judgement *judgement)
{
    const struct health_quorum_observation *quorum = &observation->quorum;
    char cause[96] = "No real server is up", hysteresis[48] = "", text[224];
    if (observation->suspended)
        judgement->over = "The checks are suspended.";
    if (observation->suspended || !quorum->lost)
        return;
    if (quorum->untried)
        snprintf(cause, sizeof(cause), "Too few real servers have had their first check (alpha)");
    else if (quorum->weight_up)
        snprintf(cause, sizeof(cause), "The real servers that serve have weight %" PRIu64,
                 quorum->weight_up);
    else if (quorum->up)
        snprintf(cause, sizeof(cause), "No real server takes new connections");
    if (quorum->hysteresis)
        snprintf(hysteresis, sizeof(hysteresis), ", plus a hysteresis of %" PRIu32,
                 quorum->hysteresis);
    snprintf(text, sizeof(text), "%s; the quorum is %" PRIu32 "%s.%s", cause, quorum->quorum,
             hysteresis,
             quorum->answer == SERVES_FROM_BACKUP  ? " The backup pool serves."
             : quorum->answer == SERVES_SORRY_PAGE ? " Clients get a sorry page."
                                                   : "");
    struct condition *lost = add(observation, judgement, HEALTH_KIND_QUORUM_LOST, text);
    lost->outage = quorum->answer == SERVES_NOBODY;
    lost->has_sorry_page = quorum->answer == SERVES_SORRY_PAGE;
    if (quorum->answer >= SERVES_BY_FLOOR)
        lost->severity = ALARM_MAJOR;
    if (quorum->answer == SERVES_FROM_BACKUP)
        lost->readiness = READINESS_READY;
    lost->delay = quorum->untried ? FIRST_CHECKS : 0;
    lost->advisory = quorum->ha_suspend; /* no standby can show that it lacks this fault */
}

/* A director that reaches no real server at all should leave the clients to one that does. */
static void judge_floor(const struct health_observation *observation, struct judgement *judgement)
{
    const struct health_quorum_observation *quorum = &observation->quorum;
    char resource[HEALTH_RESOURCE_SIZE];
    if (observation->suspended || !quorum->kept)
        return;
    struct condition *kept = judgement_add(
        judgement, HEALTH_KIND_KEPT, health_resource(observation, resource),
        "min-servers keeps %u failed server%s in service. %s", quorum->kept,
        quorum->kept == 1 ? "" : "s",
        quorum->answer == SERVES_BY_FLOOR ? "No other one serves." : "Others pass their checks.");
    if (quorum->answer == SERVES_BY_FLOOR) {
        kept->severity = ALARM_CRITICAL;
        kept->readiness = READINESS_NOT;
    }
}

static void judge_engine(const struct health_observation *observation, struct judgement *judgement)
{
    char resource[HEALTH_RESOURCE_SIZE];
    const char *lack = observation->lack;
    if (!lack)
        return;
    /* "open files" is the C library's text for EMFILE and ENFILE, which libpq also passes on. */
    const bool descriptors = !strcmp(lack, HEALTH_LACK_CROWDED) || strstr(lack, "open files");
    judgement_add(judgement, HEALTH_KIND_DEGRADED, health_resource(observation, resource),
                  "Checks cannot be run, so failed servers stay in use: %s.%s", lack,
                  descriptors ? " Raise LimitNOFILE of noriad.service." : "");
}

void health_judge_volume(const struct health_volume_observation *seen, const char *path,
                         struct judgement *judgement)
{
    if (seen->has_passed && seen->failures <= seen->retry)
        return;
    struct condition *condition =
        judgement_add(judgement, HEALTH_KIND_NO_ANSWER, path,
                      "The service %s is started, but has not passed its check: %s.", seen->service,
                      seen->failures && seen->error ? seen->error : "there is no result yet");
    condition->starting = !seen->has_passed;
    if (condition->starting)
        condition->delay = seen->start_period;
}

void health_judge(const struct health_observation *observation, struct judgement *judgement)
{
    switch (observation->topic) {
    case HEALTH_TOPIC_STATE:
        judge_state(observation, judgement);
        judge_certificate(observation, judgement);
        break;
    case HEALTH_TOPIC_QUORUM:
        judge_quorum(observation, judgement);
        judge_floor(observation, judgement);
        break;
    case HEALTH_TOPIC_ENGINE:
        judge_engine(observation, judgement);
        break;
    case HEALTH_TOPIC_RESULTS:
        judge_results(observation, judgement);
        break;
    }
}
