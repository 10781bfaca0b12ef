/*
 * The commands "noria group hand-over", "maintenance" and "take-back", which move a member's
 * services to the other members and back.
 * The agent checks, watches and undoes a move. This file only asks, waits and prints.
 */
#include <getopt.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/quantity.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "cli/operate/drain_director.h"
#include "cli/operate/fail_over.h"
#include "cli/operate/move_wait.h"
#include "cli/terminal.h"
#include "view/data.h"

/* The default timeouts of the commands. */
#define HAND_OVER_SECONDS 60
#define MAINTENANCE_SECONDS 300

/* A short timeout limits the wait for connections and jobs, but not that for a new master. */
#define TAKE_OVER_SECONDS 5

/* The limit of the input "wait". */
#define WAIT_MAX_SECONDS 3600

/* The status without its services. node-name keeps it from being empty. */
#define DUTY_FILTER                                                                                \
    "<status><node-name/><duty/><maintenance/><member><name/><local/></member></status>"

/* A request from the command line. All pointers are borrowed. */
struct duty_request {
    enum { DUTY_HAND_OVER, DUTY_MAINTAIN, DUTY_TAKE_BACK } verb;
    const char *member, *reason;
    bool force, has_timeout;
    double seconds; /* How long to wait for the move. */
};

static void send_request(struct move_wait *wait, const struct duty_request *request, double seconds)
{
    const char *rpc = request->verb == DUTY_TAKE_BACK ? "end-maintenance" : "begin-maintenance";
    struct capture capture;
    FILE *out = capture_begin(&capture);
    fprintf(out, "<%s xmlns=\"" GROUP_NAMESPACE "\">", rpc);
    format_element(out, "reason", request->reason);
    format_element(out, "hand-over", request->verb == DUTY_HAND_OVER ? "true" : NULL);
    format_element(out, "force", request->force ? "true" : NULL);
    fprintf(out, "<wait>%.0f</wait></%s>", MIN(MAX(seconds, TAKE_OVER_SECONDS), WAIT_MAX_SECONDS),
            rpc);
    AUTO_FREE char *xml = capture_end(&capture);
    move_wait_call(wait, xml);
}

static enum status give_away(struct move_wait *wait, const struct duty_request *request)
{
    AUTO_TREE struct lyd_node *data = NULL;
    const struct lyd_node *move;
    const char *member = request->member;
    double rest = request->seconds;
    do {
        send_request(wait, request, rest);
        lyd_free_all(data);
        move = move_read(wait->session, &data);
        rest -= WAIT_MAX_SECONDS;
    } while (rest > 0 && wait->has_move && data_is(move, "state", "moving"));
    const bool is_undone =
        same_string(wait->error.app_tag, "undone") ||
        (same_string(wait->error.app_tag, "restarted") && data_is(move, "state", "undone"));
    if (wait->error.outcome != DONE && !wait->has_move) {
        const enum status status = command_failed(&wait->error);
        if (is_undone && request->verb == DUTY_MAINTAIN)
            terminal_error("do not switch %s off", member);
        return status;
    }
    AUTO_FREE char *remaining = move_list_remaining(wait->has_move ? move : NULL);
    fail_over_print(wait->session, NULL);
    if (wait->error.outcome != DONE || data_is(move, "state", "moving")) {
        terminal_error("%s stays %s, and still has: %s", member,
                       request->verb == DUTY_MAINTAIN ? "in maintenance" : "out of service",
                       *remaining ? remaining : "a last check");
        return wait->error.outcome == DONE ? STATUS_WELL : STATUS_WARNING;
    }
    if (*remaining)
        terminal_print(WARNING, "Not confirmed: %s.\n", remaining);
    terminal_print(GOOD, "%s %s. 'noria group take-back %s' ends that.\n", member,
                   request->verb == DUTY_MAINTAIN ? "is in maintenance, and serves nothing"
                                                  : "has handed its addresses over",
                   member);
    return STATUS_WELL;
}

static void print_masters(const struct lyd_node *status, const char *member)
{
    DATA_FOR(status, "service", service)
        DATA_FOR(service, "member", row)
            if (data_is(service, "kind", "vrrp-instance") && data_is(row, "name", member) &&
                data_is(row, "serves", "true"))
                terminal_print(PLAIN, "%s: %s is master.\n", data_text(service, "name"), member);
}

/* A take-back also ends the orders of 'noria fail-over' and 'noria drain --director'. */
static enum status take_back(struct move_wait *wait, const struct duty_request *request)
{
    struct session *session = wait->session;
    AUTO_TREE struct lyd_node *before = NULL, *between = NULL, *after = NULL;
    bool found = false;
    const struct lyd_node *status = group_read_part(session, DUTY_FILTER, &before);
    if (!status)
        return STATUS_UNKNOWN;
    const bool off_duty = data_find(status, "maintenance/since");
    send_request(wait, request, request->seconds);
    if (wait->error.outcome == FAILED || (wait->error.outcome == REFUSED && !wait->error.app_tag) ||
        !data_is(group_read_part(session, DUTY_FILTER, &between), "duty", "in-service"))
        return move_wait_report_return(wait);
    enum status result =
        fail_over_end(session, &(struct fail_over){.force = request->force}, &found);
    result = look_worse(result, director_resume_all(session, request->force, &found));
    if (found && result == STATUS_WELL && !same_string(wait->error.app_tag, "restarted"))
        send_request(wait, request, request->seconds);
    if (!off_duty && !found)
        terminal_print(PLAIN, "%s has handed nothing over.\n", request->member);
    else if (result == STATUS_WELL && (wait->error.outcome == DONE || wait->has_move)) {
        terminal_print(PLAIN, "%s is in service again.\n", request->member);
        print_masters(group_read(session, &after), request->member);
    }
    return look_worse(result, move_wait_report_return(wait));
}

static enum status move(struct session *session, struct session *onlooker,
                        const struct duty_request *request)
{
    CLEANUP(move_wait_clear)
    struct move_wait wait = {.session = session,
                             .onlooker = onlooker,
                             .member = request->member,
                             .returns = request->verb == DUTY_TAKE_BACK,
                             .has_timeout = request->has_timeout};
    return wait.returns ? take_back(&wait, request) : give_away(&wait, request);
}

static enum status move_member(struct session *session, const struct duty_request *request)
{
    struct session *there;
    struct error err = {0};
    if (session_open_member(session, request->member, &there, &err) != DONE)
        return command_failed(&err);
    const enum status status = move(there, session, request);
    session_close(there);
    return status;
}

static enum status read_request(int argc, char **argv, struct duty_request *request)
{
    static const struct option names[] = {{"reason", required_argument, NULL, 'r'},
                                          {"timeout", required_argument, NULL, 't'},
                                          {"force", no_argument, NULL, 'f'},
                                          {0}};
    const struct option *known = request->verb == DUTY_TAKE_BACK ? names + 1 : names;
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
        request->has_timeout |= option == 't';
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
    const struct lyd_node *status = group_read_part(session, DUTY_FILTER, &data);
    DATA_FOR(status, "member", each)
        if (!request.member && data_is(each, "local", "true"))
            request.member = data_text(each, "name");
    result = STATUS_UNKNOWN;
    if (status && request.member) {
        result = move_member(session, &request);
    } else if (back && data_find(status, "maintenance/since")) {
        /* The node has left its group during the maintenance. */
        request.member = "This node";
        result = move(session, NULL, &request);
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
    return run(session, argc, argv,
               (struct duty_request){.verb = DUTY_TAKE_BACK, .seconds = MOVE_RETURN_SECONDS});
}
