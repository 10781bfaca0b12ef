/*
 * The commands "noria group hand-over", "maintenance" and "take-back", which move a member's
 * services to the other members and back.
 *
 * VRRP addresses move by a forced fail-over. Addresses that are announced as routes move by
 * draining the directors. Members of every version support these two methods. All other services
 * move when the member is taken out of service (duty.h).
 */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/milliseconds.h"
#include "cli/grammar/quantity.h"
#include "cli/group/duty.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "cli/operate/drain_director.h"
#include "cli/operate/fail_over.h"
#include "cli/operate/gateway.h"
#include "cli/operate/losses.h"
#include "cli/terminal.h"
#include "view/data.h"

/* The default timeouts of the commands. */
#define HAND_OVER_SECONDS 60
#define MAINTENANCE_SECONDS 300
#define RETURN_SECONDS 20

static const char filter[] = "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><state/>"
                             "<priority/><effective-priority/><preempt/><enabled/><interface/>"
                             "<order/><virtual-address/><excluded-address/></instance></vrrp>";

/* Return whether an instance takes part in elections, so that it could become master. */
static bool is_candidate(const struct lyd_node *vrrp, const char *name)
{
    DATA_FOR(vrrp, "instance", instance)
        if (data_is(instance, "name", name))
            return (data_is(instance, "state", "backup") || data_is(instance, "state", "master")) &&
                   !data_is(instance, "order/kind", "fail-over");
    return false;
}

static bool is_master(const struct lyd_node *vrrp, const char *name)
{
    DATA_FOR(vrrp, "instance", instance)
        if (data_is(instance, "name", name))
            return data_is(instance, "state", "master");
    return false;
}

/*
 * The state of the VRRP instances and virtual servers of all members that are present. Index 0 is
 * the member that the command acts on.
 */
struct survey {
    const char *names[GROUP_MEMBERS_MAX];
    struct session *sessions[GROUP_MEMBERS_MAX];
    struct lyd_node *vrrp[GROUP_MEMBERS_MAX];
    struct lyd_node *servers[GROUP_MEMBERS_MAX];
    size_t count;
    struct lyd_node *group;        /* The group's state, as read from the member at index 0. */
    const struct lyd_node *status; /* The container "status" within `group`. */
};

/*
 * Return whether the member that the command acts on reports the leaf "duty" (in service, handed
 * over or in maintenance). An older agent does not, and its operations lack the parameter `force`.
 */
static bool has_duty(const struct survey *survey)
{
    return data_find(survey->status, "duty");
}

static enum outcome add_member(struct survey *survey, const struct session *session,
                               const char *name, struct error *err)
{
    const size_t place = survey->count++;
    survey->names[place] = name;
    enum outcome outcome = session_open_member(session, name, &survey->sessions[place], err);
    if (outcome == DONE)
        outcome = session_get(survey->sessions[place], filter, &survey->vrrp[place], err);
    return outcome == DONE
               ? director_read_offers(survey->sessions[place], &survey->servers[place], err)
               : outcome;
}

static enum outcome add_others(struct survey *survey, const struct session *session,
                               struct error *err)
{
    enum outcome outcome = DONE;
    DATA_FOR(survey->status, "member", other)
        if (outcome == DONE && survey->count < GROUP_MEMBERS_MAX &&
            !data_is(other, "local", "true") && !data_is(other, "state", "away"))
            outcome = add_member(survey, session, data_text(other, "name"), err);
    return outcome;
}

static bool offers(const struct lyd_node *servers, const char *name)
{
    DATA_FOR(servers, "virtual-server", server)
        if (data_is(server, "name", name))
            return data_is(server, "announce/oper-status", "offered");
    return false;
}

/*
 * Return whether a virtual server's address belongs to a VRRP instance. The announced route then
 * moves with the address, and check_successors() has already checked that move.
 */
static bool moves_by_vrrp(const struct lyd_node *vrrp, const struct lyd_node *server)
{
    const char *address =
        data_text(server, data_find(server, "member") ? "member/address" : "address");
    return gateway_find_owner(vrrp, address);
}

/*
 * Refuse the move unless each address that `member` announces as a route is also announced by
 * another member.
 * @param survey Index 0 must be the member that withdraws its routes.
 */
static enum outcome check_offers(const struct survey *survey, const char *member, struct error *err)
{
    DATA_FOR(survey->servers[0], "virtual-server", server) {
        const char *name = data_text(server, "name");
        bool covered = !data_is(server, "announce/oper-status", "offered") ||
                       moves_by_vrrp(survey->vrrp[0], server);
        for (size_t i = 1; i < survey->count && !covered; i++)
            covered = offers(survey->servers[i], name);
        if (!covered)
            return refuse(err, TAG_OPERATION_FAILED, NULL,
                          "No other member offers the addresses of %s, so %s keeps all of its "
                          "addresses. 'noria --member %s drain --director' withdraws them anyway.",
                          name, member, member);
    }
    return DONE;
}

/*
 * Return the first virtual server that announces its address on a director, or on any director if
 * `director` is NULL.
 */
static const struct lyd_node *find_announcing(const struct lyd_node *servers, const char *director)
{
    DATA_FOR(servers, "virtual-server", server)
        if (data_find(server, "announce") && (!director || !strcmp(director_of(server), director)))
            return server;
    return NULL;
}

/*
 * If `deadline` is 0, drain each director that announces addresses on the member that hands over.
 * Otherwise wait, at most until `deadline`, for those directors to receive no more packets from
 * clients.
 */
static enum status drain_directors(const struct survey *survey, const char *reason,
                                   int64_t deadline)
{
    struct session *session = survey->sessions[0];
    enum status status = STATUS_WELL;
    char ending[320];
    snprintf(ending, sizeof ending, "noria group take-back %s", survey->names[0]);
    DATA_FOR(survey->servers[0], "virtual-server", server) {
        const struct director_drain drain = {.name = director_of(server),
                                             .reason = reason,
                                             .ending = ending,
                                             .force = has_duty(survey)};
        const double seconds = (double)(deadline - milliseconds_now()) / 1000;
        if (!data_find(server, "announce") ||
            find_announcing(survey->servers[0], drain.name) != server)
            continue;
        status = look_worse(status, deadline ? director_wait_for_silence(session, drain.name,
                                                                         seconds > 1 ? seconds : 1)
                                             : director_drain(session, &drain));
    }
    return status;
}

/*
 * Refuse the move unless another member could become master of each VRRP instance.
 * @param survey Index 0 must be the member that gives its addresses away.
 */
static enum outcome check_successors(const struct survey *survey, const char *member,
                                     struct error *err)
{
    DATA_FOR(survey->vrrp[0], "instance", instance) {
        const char *name = data_text(instance, "name");
        bool covered = !is_candidate(survey->vrrp[0], name);
        for (size_t i = 1; i < survey->count; i++)
            covered = covered || is_candidate(survey->vrrp[i], name);
        if (!covered)
            return refuse(
                err, TAG_OPERATION_FAILED, NULL,
                "No other member could be master of %s, so %s keeps all of its "
                "addresses. 'noria group' shows who is ready, and why the others are not.",
                name, member);
    }
    return DONE;
}

static bool takes_part_in_vrrp(const struct lyd_node *vrrp, const struct lyd_node *giver)
{
    DATA_FOR(giver, "instance", instance)
        if (is_candidate(vrrp, data_text(instance, "name")))
            return true;
    return false;
}

static const struct lyd_node *find_member(const struct lyd_node *status, const char *name)
{
    DATA_FOR(status, "member", member)
        if (data_is(member, "name", name))
            return member;
    return NULL;
}

/*
 * Refuse the move if a member that could become VRRP master is not in sync. Also refuse it if such
 * a member is too old to report readiness and has the status critical, unless the member that hands
 * over is critical too.
 */
static enum outcome check_fitness(const struct survey *survey, const char *command,
                                  struct error *err)
{
    const struct lyd_node *status = survey->status;
    const struct lyd_node *giver = find_member(status, survey->names[0]);
    for (size_t i = 1; i < survey->count; i++) {
        const struct lyd_node *other = find_member(status, survey->names[i]);
        const bool lags = data_is(other, "state", "held") || data_is(other, "state", "conflict");
        const bool worse = !data_find(other, "duty") && data_is(other, "verdict", "critical") &&
                           !data_is(giver, "verdict", "critical");
        if ((lags || worse) && takes_part_in_vrrp(survey->vrrp[i], survey->vrrp[0]))
            return refuse(err, TAG_OPERATION_FAILED, NULL,
                          "%s could get the addresses, but %s: 'noria group' says why. Nothing was "
                          "moved; 'noria group %s %s --force' moves them anyway.",
                          survey->names[i],
                          lags ? "has another configuration" : "its status is critical", command,
                          survey->names[0]);
    }
    return DONE;
}

/*
 * Refuse the move if VRRP would move the real servers' gateway while the virtual address, added by
 * bind-address, stays behind. This happens with members of an older version, to which such an
 * address cannot follow the gateway.
 */
static enum outcome check_gateways(const struct survey *survey, struct error *err)
{
    AUTO_TREE struct lyd_node *servers = NULL;
    bool binds = false;
    DATA_FOR(survey->status, "service", service)
        DATA_FOR(service, "member", row)
            binds |= data_is(service, "kind", "address") && data_is(row, "readiness", "unknown");
    if (!binds)
        return DONE;
    enum outcome outcome =
        session_get(survey->sessions[0],
                    FILTER_SERVERS_BEGIN
                    "<virtual-server><name/><bind-address/><source-nat/><forwarding-method/>"
                    "<announce xmlns=\"" ANNOUNCE_NAMESPACE "\"/>"
                    "<real-server><address/><port/><forwarding-method/></real-server>"
                    "</virtual-server>" FILTER_SERVERS_END,
                    &servers, err);
    DATA_FOR(servers, "virtual-server", server) {
        const struct lyd_node *instance = gateway_find_instance(survey->vrrp[0], server);
        if (outcome == DONE && data_is(instance, "state", "master"))
            outcome =
                refuse(err, TAG_OPERATION_FAILED, NULL,
                       "The address of %s would stay on %s, but its real servers seem to reply "
                       "through the VRRP instance %s: " GATEWAY_ADVICE
                       ". Nothing was moved; --force overrides this.",
                       data_text(server, "name"), survey->names[0], data_text(instance, "name"));
    }
    return outcome;
}

static enum status check_move(const struct survey *survey, const struct duty_request *request)
{
    const bool maintains = request->verb == DUTY_MAINTAIN;
    struct error err = {0};
    enum outcome outcome = DONE;
    if (maintains && !has_duty(survey))
        outcome = refuse(&err, TAG_OPERATION_FAILED, NULL,
                         "%s runs a version without maintenance: use 'noria group hand-over %s'.",
                         request->member, request->member);
    else if (maintains && request->force)
        return STATUS_WELL;
    if (outcome == DONE)
        outcome = check_successors(survey, request->member, &err);
    if (outcome == DONE)
        outcome = check_offers(survey, request->member, &err);
    if (outcome == DONE && !request->force && !maintains)
        outcome = check_gateways(survey, &err);
    if (outcome == DONE && !request->force)
        outcome = check_fitness(survey, maintains ? "maintenance" : "hand-over", &err);
    if (outcome != DONE)
        return command_failed(&err);
    return has_duty(survey) ? duty_change(survey->sessions[0], request, true) : STATUS_WELL;
}

static bool has_local_real_server(struct session *session)
{
    AUTO_TREE struct lyd_node *servers = NULL;
    session_get(session,
                FILTER_SERVERS_BEGIN
                "<virtual-server><name/><local-real-server/></virtual-server>" FILTER_SERVERS_END,
                &servers, NULL);
    DATA_FOR(servers, "virtual-server", server)
        if (data_is(server, "local-real-server", "true"))
            return true;
    return false;
}

/*
 * Force the VRRP fail-over, and then take the member out of service. The fail-over usually comes
 * first, because it is rolled back if no other member becomes master.
 */
static enum status give_away(const struct survey *survey, const struct duty_request *request)
{
    const struct fail_over all = {.reason = request->reason,
                                  .force = true,
                                  .unchecked = request->force && request->verb == DUTY_MAINTAIN};
    struct duty_request checked = *request;
    enum status status = STATUS_WELL;
    checked.force = true;
    /*
     * A new master at first takes unknown connections for its own. So the drain has to send it the
     * newest connections before the address moves.
     */
    if (request->verb == DUTY_MAINTAIN && data_find(survey->vrrp[0], "instance") &&
        has_local_real_server(survey->sessions[0])) {
        status = duty_change(survey->sessions[0], &checked, false);
        return status == STATUS_WELL ? fail_over_begin(survey->sessions[0], &all) : status;
    }
    if (data_find(survey->vrrp[0], "instance") ||
        (request->verb == DUTY_HAND_OVER && !find_announcing(survey->servers[0], NULL)))
        status = fail_over_begin(survey->sessions[0], &all);
    if (status == STATUS_WELL && has_duty(survey))
        status = duty_change(survey->sessions[0], &checked, false);
    return status;
}

/*
 * After a failed hand-over, make the member that has become master of an instance step down,
 * because preemption may not displace it. That member then keeps the lowest priority until it is
 * ready.
 */
static void recall(const struct survey *survey, const char *instance)
{
    char xml[512];
    snprintf(xml, sizeof xml,
             "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name>%s</name><fail-over>"
             "<reason>a hand-over has failed</reason></fail-over></instance></vrrp>",
             instance);
    for (size_t i = 1; i < survey->count; i++) {
        AUTO_TREE struct lyd_node *now = NULL;
        struct error err = {0};
        session_get(survey->sessions[i], filter, &now, NULL);
        if (is_master(now, instance) &&
            fail_over_call_patiently(survey->sessions[i], xml, &err) != DONE)
            command_failed(&err);
    }
}

/*
 * Roll back a failed hand-over. Fail-overs and drains that an operator had ordered before this
 * command stay in force.
 */
static enum status go_back(const struct survey *survey, bool drained)
{
    struct session *session = survey->sessions[0];
    enum status status = STATUS_WARNING;
    bool found, offered = false;
    if (data_is(survey->status, "duty", "in-service"))
        status = look_worse(
            status,
            duty_change(session, &(struct duty_request){.verb = DUTY_TAKE_BACK, .force = true},
                        false));
    struct lyd_node *now = NULL;
    session_get(session, filter, &now, NULL);
    DATA_FOR(now, "instance", instance) {
        const struct fail_over one = {.name = data_text(instance, "name"), .force = true};
        if (data_is(instance, "order/kind", "fail-over") && is_candidate(survey->vrrp[0], one.name))
            status = look_worse(status, fail_over_end(session, &one, &found));
    }
    lyd_free_all(now);
    DATA_FOR(survey->vrrp[0], "instance", instance)
        if (data_is(instance, "state", "master"))
            recall(survey, data_text(instance, "name"));
    DATA_FOR(survey->servers[0], "virtual-server", server)
        offered = offered || data_is(server, "announce/oper-status", "offered");
    return drained && offered
               ? look_worse(status, director_resume_all(session, has_duty(survey), &found))
               : status;
}

/* Return whether the other members have taken over, so that the move need not be rolled back. */
static bool is_taken_over(const struct survey *survey, const struct duty_request *request)
{
    return request->force ||
           duty_check_takers(survey->sessions[0], request, survey->status) == STATUS_WELL;
}

static enum status hand_over(const struct survey *survey, const struct duty_request *request)
{
    enum status status = check_move(survey, request);
    if (status != STATUS_WELL)
        return status;
    status = give_away(survey, request);
    if (status != STATUS_WELL || !is_taken_over(survey, request))
        return look_worse(status, go_back(survey, false));
    const int64_t deadline = milliseconds_now() + (int64_t)(request->seconds * 1000);
    status = drain_directors(survey, request->reason, 0);
    if (status == STATUS_WELL)
        status = drain_directors(survey, request->reason, deadline);
    if (request->verb == DUTY_HAND_OVER)
        return status;
    status = look_worse(
        status, duty_wait_until_idle(survey->sessions[0], request, survey->status, deadline));
    if (!is_taken_over(survey, request)) {
        terminal_error("the maintenance is taken back: do not switch %s off", request->member);
        return go_back(survey, true);
    }
    if (status == STATUS_WELL)
        terminal_print(
            GOOD,
            "%s is in maintenance, and serves nothing. 'noria group take-back %s' ends that.\n",
            request->member, request->member);
    return status;
}

static uint64_t configured_priority(const struct lyd_node *instance)
{
    return data_find(instance, "priority") ? data_number(instance, "priority") : 100;
}

/*
 * Return whether the member that returns to service will preempt the current master of a VRRP
 * instance that it has handed over.
 */
static bool will_return(const struct survey *survey, const struct lyd_node *instance)
{
    if (!data_is(instance, "order/kind", "fail-over") ||
        data_is(instance, "preempt/enabled", "false"))
        return false;
    /* A positive weight raises the master's priority, and will raise this member's, too. */
    const uint64_t priority = configured_priority(instance);
    for (size_t i = 1; i < survey->count; i++)
        DATA_FOR(survey->vrrp[i], "instance", other)
            if (data_is(other, "name", data_text(instance, "name")) &&
                data_is(other, "state", "master"))
                return priority > data_number(other, "effective-priority") ||
                       priority > configured_priority(other);
    /* No other member is master, so the returning member has already preempted. */
    return survey->count > 1;
}

static enum status check_returns(const struct survey *survey, const char *member)
{
    const int64_t deadline = milliseconds_now() + RETURN_SECONDS * INT64_C(1000);
    const struct duty_request again = {
        .verb = DUTY_HAND_OVER, .member = member, .reason = "not ready after a take-back"};
    DATA_FOR(survey->vrrp[0], "instance", instance) {
        const char *name = data_text(instance, "name");
        if (!will_return(survey, instance))
            continue;
        for (size_t i = 1; i < survey->count; i++)
            losses_tell(survey->sessions[i], name);
        if (!duty_check_return(survey->sessions[0], member, name, deadline))
            return look_worse(STATUS_WARNING, give_away(survey, &again));
    }
    return STATUS_WELL;
}

static enum status take_back(const struct survey *survey, const struct duty_request *request)
{
    struct session *session = survey->sessions[0];
    const bool off_duty = data_find(survey->status, "maintenance/since");
    bool found;
    enum status status = has_duty(survey) ? duty_change(session, request, false) : STATUS_WELL;
    if (status != STATUS_WELL)
        return status;
    status = fail_over_end(session, &(struct fail_over){.force = request->force}, &found);
    status = look_worse(status,
                        director_resume_all(session, request->force && has_duty(survey), &found));
    if (!found || data_is(survey->status, "duty", "maintenance"))
        terminal_print(PLAIN,
                       off_duty ? "%s is in service again.\n" : "%s has handed nothing over.\n",
                       request->member);
    return status;
}

/*
 * Carry out the request. The command "take-back" and a forced "maintenance" act without first
 * querying the other members, because those members may hang.
 */
static enum status carry_out(struct survey *survey, const struct session *session,
                             const struct duty_request *request)
{
    struct error err = {0};
    if (request->verb == DUTY_TAKE_BACK) {
        const enum status status = take_back(survey, request);
        fflush(stdout);
        const bool checks =
            status == STATUS_WELL && !request->force && add_others(survey, session, &err) == DONE;
        error_clear(&err);
        return checks ? check_returns(survey, request->member) : status;
    }
    if (!(request->force && request->verb == DUTY_MAINTAIN) &&
        add_others(survey, session, &err) != DONE)
        return command_failed(&err);
    return hand_over(survey, request);
}

static enum status move(struct session *session, const struct duty_request *request)
{
    struct survey survey = {0};
    struct error err = {0};
    enum status result = STATUS_UNKNOWN;
    if (add_member(&survey, session, request->member, &err) != DONE)
        result = command_failed(&err);
    else if ((survey.status = group_read(survey.sessions[0], &survey.group)))
        result = carry_out(&survey, session, request);
    lyd_free_all(survey.group);
    for (size_t i = 0; i < survey.count; i++) {
        lyd_free_all(survey.vrrp[i]);
        lyd_free_all(survey.servers[i]);
        session_close(survey.sessions[i]);
    }
    return result;
}

static enum status read_request(int argc, char **argv, struct duty_request *request)
{
    static const struct option names[] = {{"reason", required_argument, NULL, 'r'},
                                          {"timeout", required_argument, NULL, 't'},
                                          {"force", no_argument, NULL, 'f'},
                                          {0}};
    const struct option *known = request->verb == DUTY_TAKE_BACK ? names + 2 : names;
    optind = 0;
    for (int option; (option = getopt_long(argc, argv, ":", known, NULL)) != -1;) {
        if (option == 'f')
            request->force = true;
        else if (option == 'r')
            request->reason = optarg;
        else if (option != 't')
            return command_option(option, argv);
        else if (!quantity_seconds(optarg, 1, &request->seconds))
            return command_usage(argv[0], "--timeout takes a time, such as 90s or 10m");
    }
    request->member = argv[optind];
    return argc > optind + 1 ? command_usage(argv[0], "unexpected argument '%s'", argv[optind + 1])
                             : STATUS_WELL;
}

static enum status run(struct session *session, int argc, char **argv, struct duty_request request)
{
    const bool back = request.verb == DUTY_TAKE_BACK;
    AUTO_TREE struct lyd_node *data = NULL;
    enum status result = read_request(argc, argv, &request);
    if (result != STATUS_WELL)
        return result;
    const struct lyd_node *status = group_read(session, &data);
    DATA_FOR(status, "member", each)
        if (!request.member && data_is(each, "local", "true"))
            request.member = data_text(each, "name");
    result = STATUS_UNKNOWN;
    if (status && request.member) {
        result = move(session, &request);
    } else if (back && data_find(status, "maintenance/since")) {
        /* The node has left its group during the maintenance. */
        request.member = "This node";
        result = take_back(&(struct survey){.sessions = {session}, .status = status}, &request);
    } else if (status) {
        terminal_error("This node is in no group: use 'noria %s' for VRRP, and 'noria %s "
                       "--director' for announced addresses.",
                       back ? "resume" : "fail-over", back ? "resume" : "drain");
    }
    return result;
}

enum status group_hand_over_command(struct session *session, int argc, char **argv)
{
    return run(session, argc, argv,
               (struct duty_request){
                   .verb = DUTY_HAND_OVER, .reason = "hand-over", .seconds = HAND_OVER_SECONDS});
}

enum status group_maintenance_command(struct session *session, int argc, char **argv)
{
    return run(session, argc, argv,
               (struct duty_request){
                   .verb = DUTY_MAINTAIN, .reason = "maintenance", .seconds = MAINTENANCE_SECONDS});
}

enum status group_take_back_command(struct session *session, int argc, char **argv)
{
    return run(session, argc, argv, (struct duty_request){.verb = DUTY_TAKE_BACK});
}
