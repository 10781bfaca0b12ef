/*
 * noria fail-over: hand the addresses of VRRP instances to another node, until 'noria resume'.
 * The agent watches the move, and undoes it if no other node takes over.
 */
#include "cli/operate/fail_over.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/look/display.h"
#include "cli/operate/move_wait.h"
#include "cli/operate/operate.h"
#include "view/data.h"
#include "view/format.h"

#define DRY_RUN "<dry-run>true</dry-run>"

/* The services of a volume may take minutes to stop and to start. */
#define WAIT "<wait>600</wait>"

/*
 * Read all VRRP instances, and return their container, which the caller frees.
 * @param leaves What to read beside the names, as a subtree filter.
 * @param[out] read False if reading has failed. An error has then been printed.
 */
static struct lyd_node *read_instances(struct session *session, const char *leaves, bool *read)
{
    struct error err = {0};
    struct lyd_node *data = NULL;
    AUTO_FREE char *filter = xformat(
        "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/>%s</instance></vrrp>", leaves);
    *read = session_get(session, filter, &data, &err) == DONE;
    if (!*read)
        command_failed(&err);
    return data;
}

/* Instances that one request moves together. The names are borrowed. */
struct batch {
    const char **names;
    size_t count, room;
};

static struct batch pick_one(struct batch batch, size_t index)
{
    return (struct batch){batch.names + index, .count = 1};
}

/*
 * Build the XML of an action on VRRP instances. The caller frees it.
 * @param input Further input parameters of the action, as XML.
 */
static char *write_action(const char *action, const char *input, struct batch batch,
                          const struct fail_over *request)
{
    struct capture xml;
    FILE *out = capture_begin(&xml);
    fputs("<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance>", out);
    format_element(out, "name", batch.names[0]);
    fprintf(out, "<%s>%s", action, input);
    format_element(out, "reason", request->reason);
    format_element(out, "force", request->force ? "true" : NULL);
    for (size_t i = 1; i < batch.count; i++)
        format_element(out, "further-instance", batch.names[i]);
    fprintf(out, "</%s></instance></vrrp>", action);
    return capture_end(&xml);
}

void fail_over_print(struct session *session, const char *name)
{
    const char *member = session_member(session);
    bool read;
    AUTO_TREE struct lyd_node *data =
        read_instances(session, "<order><kind/><successor/></order>", &read);
    DATA_FOR(data, "instance", instance) {
        const char *successor = data_text(instance, "order/successor");
        const char *addresses = *successor ? "them" : "its addresses";
        if (!data_is(instance, "order/kind", "fail-over") ||
            (name && !data_is(instance, "name", name)))
            continue;
        terminal_print(PLAIN, "%s: %s%s", data_text(instance, "name"), successor,
                       *successor ? " has the addresses now. " : "");
        if (member)
            terminal_print(PLAIN, "%s holds none of %s until 'noria group take-back %s'.\n", member,
                           addresses, member);
        else
            terminal_print(PLAIN, "This node holds none of %s until 'noria resume'.\n", addresses);
    }
}

/* Print what the agent could not see of a move that is done. */
static void print_unconfirmed(struct session *session)
{
    AUTO_TREE struct lyd_node *data = NULL;
    const struct lyd_node *move = move_read(session, &data);
    DATA_FOR(move, "remaining", what)
        terminal_print(WARNING, "Not confirmed: %s.\n", data_text(what, ""));
}

static enum status hand_over(struct session *session, struct batch batch,
                             const struct fail_over *request)
{
    struct error err = {0};
    AUTO_FREE char *xml = write_action(
        "fail-over", request->force ? "<until-resume/>" : "<until-resume/>" WAIT, batch, request);
    if (move_call_patiently(session, xml, NULL, &err) != DONE)
        return command_failed(&err);
    fail_over_print(session, batch.count == 1 ? batch.names[0] : NULL);
    if (!request->force)
        print_unconfirmed(session);
    return STATUS_WELL;
}

static enum status read_request(int argc, char **argv, struct fail_over *request)
{
    static const struct option names[] = {{"reason", required_argument, NULL, 'r'},
                                          {"force", no_argument, NULL, 'f'},
                                          {NULL, 0, NULL, 0}};
    int option;
    optind = 0; /* reset getopt's state */
    while ((option = getopt_long(argc, argv, ":", names, NULL)) != -1) {
        if (option == 'r')
            request->reason = optarg;
        else if (option == 'f')
            request->force = true;
        else
            return command_option(option, argv);
    }
    request->name = argv[optind];
    return argc > optind + 1 ? command_usage(argv[0], "unexpected argument '%s'", argv[optind + 1])
                             : STATUS_WELL;
}

static enum status report_missing(const char *name)
{
    if (name)
        terminal_error("there is no VRRP instance '%s'; 'noria vrrp' lists them", name);
    else
        terminal_error("no VRRP instance is configured");
    return STATUS_UNKNOWN;
}

/*
 * Check with a dry run that another node is ready, and print the warnings. Errors other than "not
 * ready" are left to the real request.
 */
static enum status check_takers(struct session *session, struct batch batch,
                                const struct fail_over *request)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *reply = NULL;
    /* Outside a group, only a request with "wait" is a planned move. */
    AUTO_FREE char *xml = write_action("fail-over", DRY_RUN "<wait>1</wait>", batch,
                                       &(struct fail_over){.force = request->force});
    move_call_patiently(session, xml, &reply, &err);
    move_print_warnings(reply);
    if (same_string(err.app_tag, "not-ready") || same_string(err.app_tag, "not-ready-yet"))
        return command_failed(&err);
    error_clear(&err);
    return STATUS_WELL;
}

static enum status fail_over_begin(struct session *session, const struct fail_over *request)
{
    bool read;
    AUTO_TREE struct lyd_node *data = read_instances(session, "", &read);
    struct batch batch = {0};
    DATA_FOR(data, "instance", instance)
        if (!request->name || data_is(instance, "name", request->name))
            ARRAY_APPEND(batch.names, batch.count, batch.room, data_text(instance, "name"));
    if (!batch.count)
        return read ? report_missing(request->name) : STATUS_UNKNOWN;
    enum status status = check_takers(session, batch, request);
    if (status == STATUS_WELL)
        status = hand_over(session, batch, request);
    free((void *)batch.names);
    return status;
}

enum status operate_fail_over(struct session *session, int argc, char **argv)
{
    struct fail_over request = {0};
    const enum status status = read_request(argc, argv, &request);
    if (status != STATUS_WELL)
        return status;
    struct format name;
    if (request.name && !(request.name = look_entry_name(session, NC_DATASTORE_RUNNING, "instance",
                                                         request.name, &name)))
        return STATUS_UNKNOWN;
    return fail_over_begin(session, &request);
}

void fail_over_mention(struct session *session, const char *command, const char *word)
{
    bool read;
    AUTO_TREE struct lyd_node *data = read_instances(session, "", &read);
    DATA_FOR(data, "instance", instance)
        if (data_is(instance, "name", word))
            terminal_error("for a VRRP instance, use 'noria %s %s'",
                           strcmp(command, "drain") != 0 ? "resume --vrrp" : "fail-over", word);
}

/* Whether a request has failed before any move began. */
static bool is_refused(const struct move_wait *wait)
{
    return wait->error.outcome != DONE && session_is_open(wait->session) &&
           (!wait->error.app_tag || same_string(wait->error.app_tag, "not-ready"));
}

/* Print the outcome of a request to resume. `named` is the instance that the user has named. */
static enum status report_resumed(struct move_wait *wait, struct batch batch,
                                  const struct lyd_node *named)
{
    const char *member = session_member(wait->session);
    const enum status status = move_wait_report_return(wait);
    for (size_t i = 0; status == STATUS_WELL && i < batch.count; i++)
        if (named && !data_find(named, "order"))
            terminal_print(PLAIN, "%s: there was no order on this instance; its state is %s.\n",
                           batch.names[i], data_text(named, "state"));
        else
            terminal_print(PLAIN, "%s: %s takes part in VRRP again.\n", batch.names[i],
                           member ? member : "this node");
    return status;
}

static void send_resume(struct move_wait *wait, struct batch batch, const struct fail_over *request,
                        bool waits)
{
    AUTO_FREE char *input = xformat("<wait>%d</wait>", MOVE_RETURN_SECONDS);
    AUTO_FREE char *xml = write_action("resume", waits ? input : "", batch, request);
    move_wait_call(wait, xml);
}

/*
 * If the agent refuses a batch, each instance gets a request of its own, so that those return which
 * can. They still return in one move, so only the last request waits.
 */
static enum status resume(struct session *session, struct batch batch,
                          const struct fail_over *request, const struct lyd_node *named)
{
    CLEANUP(move_wait_clear) struct move_wait wait = {.session = session, .returns = true};
    enum status status = STATUS_WELL;
    send_resume(&wait, batch, request, request->waits);
    if (batch.count == 1 || !is_refused(&wait))
        return report_resumed(&wait, batch, named);
    for (size_t i = 0; i < batch.count; i++) {
        send_resume(&wait, pick_one(batch, i), request, request->waits && i + 1 == batch.count);
        status = look_worse(status, report_resumed(&wait, pick_one(batch, i), NULL));
    }
    return status;
}

static bool is_resumed(const struct lyd_node *instance, const char *name)
{
    return name ? data_is(instance, "name", name) : data_is(instance, "order/kind", "fail-over");
}

enum status fail_over_end(struct session *session, const struct fail_over *request, bool *found)
{
    struct format room;
    const char *name = request->name;
    *found = true;
    if (name && !(name = look_entry_name(session, NC_DATASTORE_RUNNING, "instance", name, &room)))
        return STATUS_UNKNOWN;
    bool read;
    AUTO_TREE struct lyd_node *data = read_instances(session, "<state/><order/>", &read);
    const struct lyd_node *named = NULL;
    struct batch batch = {0};
    DATA_FOR(data, "instance", instance) {
        if (!is_resumed(instance, name))
            continue;
        ARRAY_APPEND(batch.names, batch.count, batch.room, data_text(instance, "name"));
        named = name ? instance : NULL;
    }
    if (!read)
        return STATUS_UNKNOWN;
    *found = batch.count;
    if (!batch.count)
        return name ? report_missing(name) : STATUS_WELL;
    const enum status status = resume(session, batch, request, named);
    free((void *)batch.names);
    return status;
}
