/*
 * Queues those requests of this member's clients that need the whole group, such as commits of
 * shared configuration. The replication protocol handles one at a time. Each gets its reply when
 * all members have finished with it.
 */
#include <stdio.h>
#include <stdlib.h>

#include "agent/replica/internal.h"
#include "agent/schema/secret_keys.h"

static enum outcome name_members(const struct replica *replica, const struct commit_terms *terms,
                                 struct protocol_request *wish, struct error *err)
{
    for (size_t i = 0; terms && i < COMMIT_WITHOUT_MAX && terms->without[i]; i++) {
        wish->without[i] = replica_member(replica, terms->without[i]);
        if (!wish->without[i] || wish->without[i] == replica->self)
            return refuse(err, TAG_INVALID_VALUE, NULL,
                          "'%s' is no other member of the group: 'noria group' lists them.",
                          terms->without[i]);
    }
    wish->alone = terms && terms->alone;
    return DONE;
}

/*
 * Check a client's transaction request, and fill in `wish`, the matching request for the
 * replication protocol.
 * @param[out] concerns Whether the other members must take part.
 */
static enum outcome judge(const struct replica *replica, const struct transaction_request *request,
                          struct protocol_request *wish, bool *concerns, struct error *err)
{
    const struct confirmed_part *part = request->hook;
    const bool pending = confirmed_is_pending(replica->agent->confirmed);
    struct shared_changes changes;
    const bool found = shared_changes_find(replica->view, request->base, request->target, &changes);
    const bool shared = changes.count > 0;
    wish->needs_all = changes.destroy || replica_needs_all(replica);
    shared_changes_clear(&changes);
    wish->kind = part->terms && part->terms->confirmed ? ROUND_CONFIRMED_COMMIT : ROUND_COMMIT;
    wish->kind = part->locks ? ROUND_LOCK : wish->kind;
    /*
     * A lock need not involve the other members while a confirmed commit is pending, since they
     * already refuse other commits.
     */
    *concerns = shared || (part->locks && !pending) || (part->terms && replica->shared_unconfirmed);
    if (!found)
        return fail_memory(err);
    if (group_is_unreadable(replica->agent->group)) {
        *concerns = false;
        if (shared)
            return fail(err, TAG_RESOURCE_DENIED, NULL,
                        "This member cannot read its list of members, so it cannot change the "
                        "shared configuration: 'noria group' shows the ways out.");
    }
    if (shared && pending && !replica->shared_unconfirmed)
        return refuse(
            err, TAG_IN_USE, NULL,
            "A confirmed commit of this member's local settings is pending. Confirm it, or run "
            "'noria commit --cancel', before you change the shared configuration.");
    return name_members(replica, part->terms, wish, err);
}

static void show_holders(struct replica *replica, const char *holders, const char *lacking)
{
    struct shown_state *shown = &replica->shown;
    uv_mutex_lock(&shown->lock);
    snprintf(shown->holders, sizeof(shown->holders), "%s", holders);
    snprintf(shown->lacking, sizeof(shown->lacking), "%s", lacking);
    uv_mutex_unlock(&shown->lock);
}

static void count_commit(struct replica *replica, const struct waiting_request *waiting, bool done)
{
    struct shown_state *shown = &replica->shown;
    uv_mutex_lock(&shown->lock);
    shown->commits += done;
    shown->commit_ns += done ? uv_hrtime() - waiting->since : 0;
    shown->refusals += !done;
    uv_mutex_unlock(&shown->lock);
}

/* Log a commit that the group has refused. The error's message names the member that refused. */
static void log_refusal(const struct replica *replica, const struct transaction_request *request,
                        const struct error *error)
{
    log_notice(AREA_COMMIT, "the group did not take a commit by %s on %s: %s%s%s", request->user,
               replica->view->member, error->path ? error->path : "", error->path ? ": " : "",
               error_message(error));
}

/*
 * Check a validate-only request against the configuration of every member, without querying their
 * engines. If the check fails, finish the request with the error and return true.
 */
static bool refuse_check(struct replica *replica, struct transaction_request *request)
{
    CLEANUP(error_clear) struct error error = {0};
    const enum outcome outcome = replica_check_members(replica, request, &error);
    secret_keys_remove(error.path);
    if (outcome != DONE)
        request->finished(request, outcome, false, &error);
    return outcome != DONE;
}

bool replica_requests_take(void *arg, struct transaction_request *request)
{
    struct replica *replica = arg;
    struct protocol_request wish = {0};
    CLEANUP(error_clear) struct error error = {0};
    bool concerns = false;
    /*
     * Each member rolls an unconfirmed commit back by itself, since that commit may be what has
     * disconnected the members.
     */
    if (!replica_has_group(replica) || request->rollback == ROLLBACK_TRIAL)
        return false;
    if (request->only_check)
        return refuse_check(replica, request);
    enum outcome outcome = judge(replica, request, &wish, &concerns, &error);
    if (outcome == DONE && !concerns) {
        show_holders(replica, "", "");
        return false;
    }
    if (outcome != DONE) {
        if (wish.kind != ROUND_LOCK)
            log_refusal(replica, request, &error);
        request->finished(request, outcome, false, &error);
        return true;
    }
    struct waiting_request *waiting = xmalloc(sizeof(*waiting));
    *waiting = (struct waiting_request){
        .request = request, .finished = request->finished, .wish = wish, .since = uv_hrtime()};
    struct waiting_request **last = &replica->waiting;
    while (*last)
        last = &(*last)->next;
    *last = waiting;
    replica_wake(replica);
    return true;
}

void replica_requests_answer(void *arg, const struct protocol_answer *answer)
{
    struct replica *replica = arg;
    struct waiting_request *waiting = replica->waiting;
    struct transaction_request *request = waiting->request;
    replica->waiting = waiting->next;
    replica->asked = false;
    if (!answer->again && answer->error->outcome == DONE)
        show_holders(replica, answer->holders, answer->lacking);
    if (!answer->again && waiting->wish.kind != ROUND_LOCK)
        count_commit(replica, waiting, answer->error->outcome == DONE);
    secret_keys_remove(answer->error->path);
    if (!answer->again && waiting->wish.kind != ROUND_LOCK && answer->error->outcome != DONE)
        log_refusal(replica, request, answer->error);
    request->gate = NULL;
    request->finished = waiting->finished;
    free(waiting);
    request->finished(request, answer->again ? FAILED : answer->error->outcome, answer->again,
                      answer->error);
    replica_wake(replica);
}

void replica_requests_advance(struct replica *replica)
{
    while (replica->waiting && !replica->asked && !replica->membership.active) {
        CLEANUP(error_clear) struct error error = {0};
        replica->asked = true;
        if (replica->agent->ending)
            fail(&error, TAG_RESOURCE_DENIED, NULL, "The agent is stopping: try again later.");
        if (replica->agent->ending || !replica_has_group(replica))
            replica_requests_answer(
                replica,
                &(struct protocol_answer){.again = !replica->agent->ending, .error = &error});
        else
            protocol_request(replica->protocol, &replica->waiting->wish);
    }
}
