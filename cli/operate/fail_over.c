/*
 * noria fail-over: hand the addresses of VRRP instances to another node, until 'noria resume'.
 *
 * A VRRP backup sends no packets, so the only way to find out whether one exists is to try a
 * fail-over. The first fail-over request therefore expires by itself. Once another node has
 * advertised as master, a second request makes the fail-over permanent.
 */
#include "cli/operate/fail_over.h"

#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup_tree.h"
#include "base/milliseconds.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/look/display.h"
#include "cli/operate/giver.h"
#include "cli/operate/losses.h"
#include "cli/operate/operate.h"
#include "cli/progress.h"
#include "view/data.h"
#include "view/format.h"

#define LOOK_MS 100

/*
 * How long to wait, in addition to one advertise-interval, for a peer to take over and for its
 * advertisement to reach the agent.
 */
#define PATIENCE_MS 3000

/* How long a move waits for the node that is to take over, if that node is still getting ready. */
#define READY_MS 15000

/*
 * Read all VRRP instances, and return their container, which the caller frees.
 * @param[out] read False if reading has failed. An error has then been printed.
 */
static struct lyd_node *read_instances(struct session *session, bool *read)
{
    struct error err = {0};
    struct lyd_node *data = NULL;
    *read = session_get(session,
                        "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><state/>"
                        "<advertise-interval/><order/></instance></vrrp>",
                        &data, &err) == DONE;
    if (!*read)
        command_failed(&err);
    return data;
}

enum outcome fail_over_call_patiently(struct session *session, const char *xml, struct error *err)
{
    for (const int64_t deadline = milliseconds_now() + READY_MS;;
         progress_pause(5 * LOOK_MS * 1000)) {
        const enum outcome outcome = session_call(session, xml, NULL, err);
        if (outcome == DONE || !same_string(err->app_tag, "not-ready-yet") ||
            milliseconds_now() > deadline)
            return outcome;
        error_clear(err);
    }
}

/* Build the XML of an action on a VRRP instance. The caller frees it. */
static char *write_action(const char *action, const char *input, const struct fail_over *request)
{
    struct capture xml;
    FILE *out = capture_begin(&xml);
    fputs("<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance>", out);
    format_element(out, "name", request->name);
    fprintf(out, "<%s>%s", action, input);
    format_element(out, "reason", request->reason);
    format_element(out, "force", request->force ? "true" : NULL);
    fprintf(out, "</%s></instance></vrrp>", action);
    return capture_end(&xml);
}

/*
 * Call an action on a VRRP instance. An older agent does not know the leaf "force", so that leaf is
 * sent only in a second attempt, after the agent has refused the first as not ready.
 * @param input Further input parameters of the action, as XML.
 */
static enum status call(struct session *session, const char *action, const char *input,
                        struct fail_over request)
{
    struct error err = {0};
    const bool force = request.force;
    AUTO_FREE char *forced = write_action(action, input, &request);
    request.force = false;
    AUTO_FREE char *plain = write_action(action, input, &request);
    enum outcome outcome = force ? session_call(session, plain, NULL, &err)
                                 : fail_over_call_patiently(session, plain, &err);
    if (force &&
        (same_string(err.app_tag, "not-ready") || same_string(err.app_tag, "not-ready-yet"))) {
        error_clear(&err);
        outcome = session_call(session, forced, NULL, &err);
    }
    return outcome == DONE ? STATUS_WELL : command_failed(&err);
}

/*
 * Wait until another node is heard as the master of a VRRP instance.
 * @return That node's address, or an empty text on timeout or error.
 */
static struct format wait_for_successor(struct session *session, const char *name, unsigned wait_ms)
{
    struct format successor = {""};
    bool read = true;
    for (unsigned waited = 0; read && !*successor.text && waited < wait_ms; waited += LOOK_MS) {
        progress_pause(LOOK_MS * 1000);
        AUTO_TREE struct lyd_node *data = read_instances(session, &read);
        DATA_FOR(data, "instance", instance)
            if (data_is(instance, "name", name))
                snprintf(successor.text, sizeof(successor.text), "%s",
                         data_text(instance, "order/successor"));
    }
    return successor;
}

/*
 * Return whether this node may have to hold a VRRP instance's addresses. This is true of a master,
 * of a backup (which may be about to take over from a dead master), and of an instance whose
 * fail-over is temporary and will expire.
 */
static bool may_be_needed(const struct lyd_node *instance)
{
    return data_is(instance, "state", "master") || data_is(instance, "state", "backup") ||
           (data_is(instance, "order/kind", "fail-over") && data_find(instance, "order/until"));
}

/*
 * Wait until this node has released the volumes that move with a VRRP instance. If it cannot
 * release them, cancel the fail-over, since the addresses are useless to the new master without the
 * volumes.
 */
static enum status await_volumes(struct session *session, const char *name)
{
    enum giver_state state;
    while ((state = giver_read(session, "this node")) == GIVER_RELEASING)
        progress_pause(3 * LOOK_MS * 1000);
    if (state != GIVER_STUCK)
        return STATUS_WELL;
    terminal_error("the fail-over of %s is taken back. Unless this node preempts, run 'noria call "
                   "vrrp instance %s fail-over' on the new master",
                   name, name);
    return look_worse(STATUS_WARNING,
                      call(session, "resume", "", (struct fail_over){.name = name, .force = true}));
}

static enum status hand_over(struct session *session, const struct lyd_node *instance,
                             const struct fail_over *request)
{
    const char *name = data_text(instance, "name");
    const unsigned interval = (unsigned)data_number(instance, "advertise-interval"),
                   wait_ms = PATIENCE_MS + (interval ? interval : 100) * 10;
    struct format successor = {""};
    char hold[64];
    const struct fail_over one = {.name = name, .reason = request->reason, .force = request->force};
    const bool tries = !request->unchecked && may_be_needed(instance);
    snprintf(hold, sizeof(hold), "<hold-time>%u</hold-time>", wait_ms / 1000 + 10);
    enum status status = tries ? call(session, "fail-over", hold, one) : STATUS_WELL;
    if (status != STATUS_WELL)
        return status;
    if (tries && !*(successor = wait_for_successor(session, name, wait_ms)).text) {
        terminal_error(
            "no other node has taken the addresses of %s, so this node takes them "
            "again. Look at 'noria vrrp' on the other node; --force gives them up anyway",
            name);
        status = call(session, "resume", "", (struct fail_over){.name = name, .force = true});
        return look_worse(status, STATUS_WARNING);
    }
    /*
     * Make the fail-over permanent. If the temporary fail-over was tried first, it has already
     * passed the agent's safety checks, so override the check "peer-is-behind" this time.
     */
    status =
        call(session, "fail-over",
             tries ? "<until-resume/><confirm>peer-is-behind</confirm>" : "<until-resume/>", one);
    if (status == STATUS_WELL && tries && request->awaits_volumes)
        status = await_volumes(session, name);
    if (status == STATUS_WELL && tries)
        terminal_print(PLAIN, "%s: %s has the addresses now. ", name, successor.text);
    else if (status == STATUS_WELL)
        terminal_print(PLAIN, "%s: ", name);
    const char *addresses = tries ? "them" : "its addresses";
    if (status == STATUS_WELL && session_member(session))
        terminal_print(PLAIN, "%s holds none of %s until 'noria group take-back %s'.\n",
                       session_member(session), addresses, session_member(session));
    else if (status == STATUS_WELL)
        terminal_print(PLAIN, "This node holds none of %s until 'noria resume'.\n", addresses);
    return status;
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
            request->force = request->unchecked = true;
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
 * Check with a dry run that another node is ready for every instance, so that either all instances
 * move or none. Errors other than "not ready", such as those of an older agent, are ignored here
 * and left to the real fail-over requests.
 */
static enum status check_takers(struct session *session, const struct lyd_node *instances)
{
    DATA_FOR(instances, "instance", instance) {
        struct error err = {0};
        AUTO_FREE char *xml =
            write_action("fail-over", "<dry-run>true</dry-run>",
                         &(struct fail_over){.name = data_text(instance, "name")});
        fail_over_call_patiently(session, xml, &err);
        if (same_string(err.app_tag, "not-ready") || same_string(err.app_tag, "not-ready-yet"))
            return command_failed(&err);
        error_clear(&err);
    }
    return STATUS_WELL;
}

enum status fail_over_begin(struct session *session, const struct fail_over *request)
{
    enum status status = STATUS_WELL;
    bool read, found = false;
    AUTO_TREE struct lyd_node *data = read_instances(session, &read);
    if (!request->name && !request->force && data_count(data, "instance") > 1) {
        found = true;
        status = check_takers(session, data);
    }
    if (status == STATUS_WELL)
        losses_tell(session, request->name);
    DATA_FOR(data, "instance", instance) {
        if (status != STATUS_WELL || (request->name && !data_is(instance, "name", request->name)))
            continue;
        found = true;
        status = hand_over(session, instance, request);
    }
    return found ? status : read ? report_missing(request->name) : STATUS_UNKNOWN;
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
    /* A volume that could not be released even before this move is no reason to cancel the move. */
    request.awaits_volumes = !request.force && giver_read(session, NULL) != GIVER_STUCK;
    return fail_over_begin(session, &request);
}

void fail_over_mention(struct session *session, const char *command, const char *word)
{
    bool read;
    AUTO_TREE struct lyd_node *data = read_instances(session, &read);
    DATA_FOR(data, "instance", instance)
        if (data_is(instance, "name", word))
            terminal_error("for a VRRP instance, use 'noria %s %s'",
                           strcmp(command, "drain") != 0 ? "resume --vrrp" : "fail-over", word);
}

enum status fail_over_end(struct session *session, const struct fail_over *request, bool *found)
{
    struct format room;
    const char *name = request->name;
    *found = true;
    if (name && !(name = look_entry_name(session, NC_DATASTORE_RUNNING, "instance", name, &room)))
        return STATUS_UNKNOWN;
    bool read;
    AUTO_TREE struct lyd_node *data = read_instances(session, &read);
    enum status status = read ? STATUS_WELL : STATUS_UNKNOWN;
    *found = !read;
    DATA_FOR(data, "instance", instance) {
        const char *own = data_text(instance, "name");
        if (name ? strcmp(own, name) != 0 : !data_is(instance, "order/kind", "fail-over"))
            continue;
        const enum status ended =
            call(session, "resume", "", (struct fail_over){.name = own, .force = request->force});
        if (ended == STATUS_WELL && !data_find(instance, "order"))
            terminal_print(PLAIN, "%s: there was no order on this instance; its state is %s.\n",
                           own, data_text(instance, "state"));
        else if (ended == STATUS_WELL)
            terminal_print(PLAIN, "%s: %s takes part in VRRP again.\n", own,
                           session_member(session) ? session_member(session) : "this node");
        status = look_worse(status, ended);
        *found = true;
    }
    return *found || !name ? status : report_missing(name);
}
