/*
 * noria drain, resume and override-weight: give an order to a target (target.h), or end its orders.
 * The agent decides when a wait ends, and with which outcome. The commands only ask and print.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "cli/operate/drain_director.h"
#include "cli/operate/fail_over.h"
#include "cli/operate/move_wait.h"
#include "cli/operate/replaced_order.h"
#include "cli/operate/target.h"
#include "cli/progress.h"
#include "cli/terminal.h"
#include "view/data.h"

/* A drain is awaited in steps, since only an expired wait tells how far the drain has come. */
static constexpr uint32_t STEP_SECONDS = 1;
static constexpr uint32_t CHECKS_SECONDS = 300;

/* An agent of 0.8.0 lacks the inputs wait and only-wait, and the output ended. */
static bool is_old_agent(const struct ly_ctx *ctx)
{
    return !lys_find_path(ctx, nullptr, "/noria-operations:drain-host/only-wait", 0);
}

/* Return whether the agent has the input wait. If not, print an error. */
[[nodiscard]] static bool can_wait(struct session *session)
{
    struct error err = {};
    const struct ly_ctx *ctx = session_schema(session, &err);
    if (!ctx) {
        command_failed(&err);
        return false;
    }
    if (!is_old_agent(ctx))
        return true;
    terminal_error("--wait needs an agent of Noria 0.9.0 or later, so nothing was done. Upgrade "
                   "and restart the agent, or leave out --wait");
    return false;
}

/* Print what any reply to an order may warn of. */
static void print_warnings(const struct lyd_node *reply)
{
    group_print_lacking(reply);
    if (!data_is(reply, "still-holds", data_text(reply, "warning")))
        move_print_warnings(reply);
}

/* The maintenance in the output maintenance-of has a sentence of its own. */
static void print_still_holds(const struct lyd_node *reply)
{
    AUTO_FREE char *told =
        xformat("(" MAINTENANCE_REASON "%s)", data_text(reply, "maintenance-of"));
    DATA_FOR(reply, "still-holds", sentence)
        if (!strstr(data_text(sentence, ""), told))
            terminal_print(WARNING, "%s\n", data_text(sentence, ""));
}

/*
 * @param name The order, such as "drain".
 * @param[out] reply The caller frees it.
 */
static enum status give_order(struct session *session, const struct target *target,
                              const char *name, struct lyd_node **reply)
{
    CLEANUP(replaced_clear) struct replaced replaced = {};
    struct error err = {};
    AUTO_FREE char *xml = target_make_request(target, name, (struct target_wait){});
    replaced_read(session, target, &replaced);
    if (session_call(session, xml, reply, &err) != DONE)
        return command_failed(&err);
    print_warnings(*reply);
    replaced_print(session, target, &replaced);
    return STATUS_WELL;
}

static void print_way_back(const char *effect, const struct target *target)
{
    terminal_print(PLAIN, "%s 'noria resume %s%s%s%s' takes it back.\n", effect,
                   target->host  ? "--host "
                   : target->tag ? "--tag "
                                 : "",
                   target->host  ? target->host
                   : target->tag ? target->tag
                                 : target->server,
                   target->address ? " " : "", target->real_text.text);
    fflush(stdout);
}

/* The drain. */

/* Wait for one step, and give no order. @param[out] reply May be null. The caller frees it. */
static enum outcome wait_a_step(struct session *session, const struct target *target,
                                struct lyd_node **reply, struct error *err)
{
    AUTO_FREE char *xml = target_make_request(
        target, "drain", (struct target_wait){.seconds = STEP_SECONDS, .gives_no_order = true});
    return session_call(session, xml, reply, err);
}

/* The agent takes the drain of a tag that no server has, but refuses to wait for it. */
static enum status check_tag(struct session *session, const struct target *target)
{
    CLEANUP(error_clear) struct error err = {};
    const enum outcome outcome = wait_a_step(session, target, nullptr, &err);
    return outcome == FAILED || (outcome == REFUSED && err.tag == TAG_DATA_MISSING)
               ? command_failed(&err)
               : STATUS_WELL;
}

/* @param is_lacking A member has not received the order. */
static enum status report_drained(const struct lyd_node *reply, bool is_lacking)
{
    const uint64_t cut = data_number(reply, "connections-cut");
    const uint64_t moved = data_number(reply, "flows-moved");
    const bool has_timed_out = data_is(reply, "timed-out", "true");
    const char *end = has_timed_out ? "The drain's time is over: it" : "The drain";
    if (cut)
        terminal_print(WARNING, "%s has cut %" PRIu64 " connection%s.\n", end, cut,
                       cut == 1 ? "" : "s");
    if (moved)
        terminal_print(has_timed_out ? WARNING : PLAIN, "%s has moved %" PRIu64 " UDP flow%s.\n",
                       end, moved, moved == 1 ? "" : "s");
    if (is_lacking || data_find(reply, "lacking-member")) {
        terminal_print(
            WARNING,
            "Drained on the members that have the order; others may still send clients.\n");
        return STATUS_WARNING;
    }
    if (!data_is(reply, "drained", "true")) {
        terminal_print(WARNING,
                       "A member is away, and may still have clients: see 'noria group'.\n");
        return STATUS_WARNING;
    }
    if (!cut && !has_timed_out)
        terminal_print(GOOD, "Drained: no client is left.\n");
    return STATUS_WELL;
}

static enum status report_resumed(struct session *session, struct error *err)
{
    command_failed(err);
    look_log(session, 6, (char *[]){"log", "-n", "1", "--since", "1m", "taken back by", nullptr});
    return STATUS_WARNING;
}

/* Wait for the end of a drain, and print its progress whenever that changes. */
static enum status await_drain(struct session *session, const struct target *target,
                               bool is_lacking)
{
    CLEANUP(error_clear) struct error last = {};
    progress_name(nullptr);
    for (;;) {
        AUTO_TREE struct lyd_node *reply = nullptr;
        CLEANUP(error_clear) struct error err = {};
        if (wait_a_step(session, target, &reply, &err) == DONE)
            return report_drained(reply, is_lacking);
        if (same_string(err.app_tag, "resumed"))
            return report_resumed(session, &err);
        if (!same_string(err.app_tag, "still-draining"))
            return command_failed(&err);
        if (!same_string(err.message, last.message))
            terminal_print(PLAIN, "%s\n", error_message(&err));
        fflush(stdout);
        error_clear(&last);
        error_move(&last, &err);
    }
}

enum status operate_drain(struct session *session, int argc, char **argv)
{
    CLEANUP(target_release) struct target target = {};
    AUTO_TREE struct lyd_node *reply = nullptr;
    if (director_is_named(argc, argv))
        return director_drain_command(session, argc, argv);
    enum status status = target_read(session, argc, argv, &target);
    if (status == STATUS_WELL && target.wait && !can_wait(session))
        return STATUS_UNKNOWN;
    if (status == STATUS_WELL && target.wait && target.tag)
        status = check_tag(session, &target);
    if (status == STATUS_WELL)
        status = give_order(session, &target, argv[0], &reply);
    if (target.host && *target.host_text.text)
        director_mention(session, target.host);
    if (status != STATUS_WELL)
        return status;
    print_way_back("No new clients from now on.", &target);
    return target.wait ? await_drain(session, &target, data_find(reply, "lacking-member"))
                       : STATUS_WELL;
}

/* The weight. */

enum status operate_override_weight(struct session *session, int argc, char **argv)
{
    CLEANUP(target_release) struct target target = {};
    AUTO_TREE struct lyd_node *reply = nullptr;
    enum status status = target_read(session, argc, argv, &target);
    if (status == STATUS_WELL)
        status = give_order(session, &target, argv[0], &reply);
    if (status != STATUS_WELL)
        return status;
    const uint64_t count = target.address ? 1 : data_number(reply, "real-servers");
    const char *weight = target.weight.text;
    AUTO_FREE char *effect = data_find(reply, "still-holds")
                                 ? xformat("The weight %s is ordered for %" PRIu64 " server%s.",
                                           weight, count, count == 1 ? "" : "s")
                                 : xformat("%" PRIu64 " server%s the weight %s.", count,
                                           count == 1 ? " has" : "s have", weight);
    print_way_back(effect, &target);
    print_still_holds(reply);
    return STATUS_WELL;
}

/* The resume. */

static void print_nothing_ended(const struct target *target)
{
    if (target->tag)
        terminal_print(PLAIN, "The tag %s had no order.\n", target->tag);
    else if (target->host)
        terminal_print(PLAIN, "The host %s had no order.\n", target->host);
    else if (target->address)
        terminal_print(PLAIN, "%s of %s had no order of its own.\n", target->real_text.text,
                       target->server);
    else
        terminal_print(PLAIN, "No real server of %s had an order of its own.\n", target->server);
}

static bool has_ended(const struct lyd_node *reply)
{
    if (data_is(reply, "real-servers", "0") && is_old_agent(LYD_CTX(reply)))
        return false;
    return !data_is(reply, "ended", "false");
}

/* What still holds comes last, so that the last line never suggests that a server is back. */
static void print_resumed(struct session *session, const struct target *target,
                          const struct lyd_node *reply)
{
    const char *member = data_text(reply, "maintenance-of");
    print_warnings(reply);
    if (*member)
        terminal_print(
            PLAIN, "The maintenance of %s still drains %s. 'noria group take-back %s' ends that.\n",
            member, target->host, member);
    else if (!has_ended(reply))
        print_nothing_ended(target);
    else if (data_find(reply, "still-holds"))
        terminal_print(PLAIN, "Taken back, but this still holds:\n");
    else
        terminal_print(PLAIN, "Taken back.\n");
    print_still_holds(reply);
    if (target->server && !target->address) /* A VRRP instance often has the same name. */
        fail_over_print(session, target->server);
}

static uint32_t seconds_for_checks(const struct target *target)
{
    if (!*target->timeout.text)
        return CHECKS_SECONDS;
    const uint32_t seconds = (uint32_t)strtoul(target->timeout.text, nullptr, 10);
    return seconds ? seconds : UINT32_MAX;
}

static enum status resume(struct session *session, const struct target *target)
{
    AUTO_TREE struct lyd_node *reply = nullptr;
    struct error err = {};
    if (target->wait) {
        if (!can_wait(session))
            return STATUS_UNKNOWN;
        terminal_print(PLAIN, "Waiting for the checks.\n");
        fflush(stdout);
    }
    const struct target_wait wait = {.seconds = target->wait ? seconds_for_checks(target) : 0};
    AUTO_FREE char *xml = target_make_request(target, "resume", wait);
    if (session_call(session, xml, &reply, &err) != DONE)
        return command_failed(&err);
    print_resumed(session, target, reply);
    return STATUS_WELL;
}

/* The end of a director's drain also ends a hand-over, but its request cannot wait. */
static enum status resume_director(struct session *session, int argc, char **argv)
{
    AUTO_TREE struct lyd_node *data = nullptr;
    const enum status status = director_drain_command(session, argc, argv);
    const struct lyd_node *move = status == STATUS_WELL ? move_read(session, &data) : nullptr;
    if (!data_is(move, "kind", "take-back") || !data_is(move, "state", "moving"))
        return status;
    CLEANUP(move_wait_clear) struct move_wait wait = {.session = session, .returns = true};
    AUTO_FREE char *xml = xformat("<end-maintenance xmlns=\"" GROUP_NAMESPACE "\"><wait>%d</wait>"
                                  "</end-maintenance>",
                                  MOVE_RETURN_SECONDS);
    move_wait_call(&wait, xml);
    return move_wait_report_return(&wait);
}

enum status operate_resume(struct session *session, int argc, char **argv)
{
    CLEANUP(target_release) struct target target = {};
    bool found;
    if (director_is_named(argc, argv))
        return resume_director(session, argc, argv);
    const bool force = command_take_option(&argc, argv, "--force");
    if (argc == 1 || (argc == 3 && !strcmp(argv[1], "--vrrp"))) {
        const struct fail_over request = {
            .name = argc == 3 ? argv[2] : nullptr, .force = force, .waits = true};
        const enum status ended = fail_over_end(session, &request, &found);
        if (argc == 1)
            director_mention_drains(session);
        if (found || argc == 3)
            return ended;
        terminal_error("no fail-over is in force");
    }
    const enum status status = target_read(session, argc, argv, &target);
    return status == STATUS_WELL ? resume(session, &target) : status;
}
