#include "agent/readiness/service_evidence.h"

bool service_evidence_is_open(const struct service_evidence *service)
{
    return service->now.state != ANSWER_WORKS &&
           faults_exceed(service->now.faults, service->before.faults);
}

static enum decision_step judge_failure(const struct service_evidence *service)
{
    const struct faults old = service->before.faults;
    const struct faults here = service->now.faults, there = service->fallback.faults;
    if (there.extent != FAULTS_SOME && faults_exceed(there, old))
        return DECISION_WAIT;
    /* A virtual server that is down in both places is no fault of the change. */
    if (!faults_exceed_both(here, old, there))
        return DECISION_DONE;
    return faults_exceed_both(there, old, here) ? DECISION_WAIT : DECISION_GO_BACK;
}

bool service_evidence_would_help(const struct service_evidence *service)
{
    return judge_failure(service) == DECISION_GO_BACK;
}

static enum decision_step judge_service(const struct service_evidence *service, int64_t now)
{
    if (!service_evidence_is_open(service))
        return DECISION_DONE;
    if (service->now.state != ANSWER_FAILED && now < service->now.deadline)
        return DECISION_WAIT;
    return service->now.state == ANSWER_UNKNOWN ? DECISION_DONE : judge_failure(service);
}

struct decision service_evidence_decide(const struct service_evidence *services, size_t count,
                                        int64_t now)
{
    const struct answer *failure = NULL, *start = NULL, *open = NULL;
    for (const struct service_evidence *service = services; service < services + count; service++) {
        const struct answer *answer = &service->now;
        const enum decision_step step = judge_service(service, now);
        if (step == DECISION_GO_BACK && answer->faults.extent == FAULTS_VACANT)
            return (struct decision){step, answer};
        if (step == DECISION_GO_BACK && !failure)
            failure = answer;
        if (step == DECISION_WAIT && !open)
            open = answer;
        if (step == DECISION_WAIT && answer->state == ANSWER_STARTING && now < answer->deadline)
            start = answer;
    }
    /* A check may fail only because another service still starts, and an undo would stop that. */
    if (failure)
        return start ? (struct decision){DECISION_WAIT, start}
                     : (struct decision){DECISION_GO_BACK, failure};
    return (struct decision){open ? DECISION_WAIT : DECISION_DONE, open};
}
