/*
 * "noria group hand-over" and "take-back": a member's addresses go to the others, and return. Those
 * of VRRP move by a fail-over, those that it announces by a drain of its directors.
 */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/group/group.h"
#include "cli/look/look.h"
#include "cli/operate/drain_director.h"
#include "cli/operate/operate.h"
#include "cli/terminal.h"
#include "view/data.h"

#define SILENCE_SECONDS 60 /* that a hand-over waits at most */

static const char filter[] = "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><state/>"
                             "<order/><virtual-address/></instance></vrrp>";

/* Whether an instance takes part in elections, so that it would become master. */
static bool is_candidate(const struct lyd_node *vrrp, const char *name)
{
    DATA_FOR(vrrp, "instance", instance)
        if (data_is(instance, "name", name))
            return (data_is(instance, "state", "backup") || data_is(instance, "state", "master")) &&
                   !data_is(instance, "order/kind", "fail-over");
    return false;
}

/* The VRRP instances and the virtual servers of all members that are present. */
struct survey {
    const char *names[GROUP_MEMBERS_MAX];
    struct session *sessions[GROUP_MEMBERS_MAX];
    struct lyd_node *vrrp[GROUP_MEMBERS_MAX];
    struct lyd_node *servers[GROUP_MEMBERS_MAX];
    size_t count;
};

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

static bool offers(const struct lyd_node *servers, const char *name)
{
    DATA_FOR(servers, "virtual-server", server)
        if (data_is(server, "name", name))
            return data_is(server, "announce/oper-status", "offered");
    return false;
}

/* The route of an address that VRRP moves follows it, so check_successors() has judged that. */
static bool moves_by_vrrp(const struct lyd_node *vrrp, const struct lyd_node *server)
{
    const char *address =
        data_text(server, data_find(server, "member") ? "member/address" : "address");
    DATA_FOR(vrrp, "instance", instance)
        DATA_FOR(instance, "virtual-address", own)
            if (data_is(own, "address", address))
                return true;
    return false;
}

/* @param survey The member that withdraws its routes is the first. */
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

/* The first virtual server that announces on a director; of any director without a name. */
static const struct lyd_node *find_announcing(const struct lyd_node *servers, const char *director)
{
    DATA_FOR(servers, "virtual-server", server)
        if (data_find(server, "announce") && (!director || !strcmp(director_of(server), director)))
            return server;
    return NULL;
}

/* All directors withdraw before the wait for the first one begins. */
static enum status drain_directors(struct session *session, const struct lyd_node *servers,
                                   const char *reason)
{
    enum status status = STATUS_WELL;
    char ending[320];
    snprintf(ending, sizeof ending, "noria group take-back %s", session_member(session));
    for (int waits = 0; waits <= 1 && status == STATUS_WELL; waits++)
        DATA_FOR(servers, "virtual-server", server) {
            const struct director_drain drain = {director_of(server), reason, NULL, ending};
            if (!data_find(server, "announce") || find_announcing(servers, drain.name) != server)
                continue;
            status = look_worse(
                status, waits ? director_wait_for_silence(session, drain.name, SILENCE_SECONDS)
                              : director_drain(session, &drain));
        }
    return status;
}

/* A fail-over may find no successor and be taken back, so it comes first. */
static enum status give_away(const struct survey *survey, char *reason)
{
    char *words[] = {"fail-over", "--reason", reason, NULL};
    const bool announces = find_announcing(survey->servers[0], NULL);
    const enum status status = announces && !data_find(survey->vrrp[0], "instance")
                                   ? STATUS_WELL
                                   : operate_fail_over(survey->sessions[0], 3, words);
    return status == STATUS_WELL ? drain_directors(survey->sessions[0], survey->servers[0], reason)
                                 : status;
}

/* @param survey The member that gives its addresses away is the first. */
static enum outcome check_successors(const struct survey *survey, const char *member,
                                     struct error *err)
{
    DATA_FOR(survey->vrrp[0], "instance", instance) {
        const char *name = data_text(instance, "name");
        bool covered = !is_candidate(survey->vrrp[0], name);
        for (size_t i = 1; i < survey->count; i++)
            covered = covered || is_candidate(survey->vrrp[i], name);
        if (!covered)
            return refuse(err, TAG_OPERATION_FAILED, NULL,
                          "No other member could be master of %s, so %s keeps all of its "
                          "addresses. 'noria group' shows who is present.",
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

/* VRRP elects by priority alone, so each member that can win has to serve as well as the giver. */
static enum outcome check_fitness(const struct survey *survey, const struct lyd_node *status,
                                  struct error *err)
{
    const struct lyd_node *giver = find_member(status, survey->names[0]);
    for (size_t i = 1; i < survey->count; i++) {
        const struct lyd_node *other = find_member(status, survey->names[i]);
        const bool lags = data_is(other, "state", "held") || data_is(other, "state", "conflict");
        const bool worse =
            data_is(other, "verdict", "critical") && !data_is(giver, "verdict", "critical");
        if ((lags || worse) && takes_part_in_vrrp(survey->vrrp[i], survey->vrrp[0]))
            return refuse(err, TAG_OPERATION_FAILED, NULL,
                          "%s could get the addresses, but %s: 'noria group' says why. Nothing was "
                          "moved; 'noria group hand-over %s --force' moves them anyway.",
                          survey->names[i],
                          lags ? "has another configuration" : "its verdict is critical",
                          survey->names[0]);
    }
    return DONE;
}

static enum status hand_over(struct session *session, const struct lyd_node *status,
                             const char *member, char *reason, bool force)
{
    struct survey survey = {0};
    struct error err = {0};
    enum outcome outcome = add_member(&survey, session, member, &err);
    DATA_FOR(status, "member", other)
        if (outcome == DONE && survey.count < GROUP_MEMBERS_MAX &&
            !data_is(other, "name", member) && !data_is(other, "state", "away"))
            outcome = add_member(&survey, session, data_text(other, "name"), &err);
    if (outcome == DONE)
        outcome = check_successors(&survey, member, &err);
    if (outcome == DONE)
        outcome = check_offers(&survey, member, &err);
    if (outcome == DONE && !force)
        outcome = check_fitness(&survey, status, &err);
    const enum status result = outcome == DONE ? give_away(&survey, reason) : command_failed(&err);
    for (size_t i = 0; i < survey.count; i++) {
        lyd_free_all(survey.vrrp[i]);
        lyd_free_all(survey.servers[i]);
        session_close(survey.sessions[i]);
    }
    return result;
}

static enum status take_back(struct session *session, const char *member)
{
    struct session *there;
    struct error err = {0};
    bool found;
    if (session_open_member(session, member, &there, &err) != DONE)
        return command_failed(&err);
    enum status result = operate_resume_vrrp(there, NULL, &found);
    result = look_worse(result, director_resume_all(there, &found));
    if (!found)
        terminal_print(PLAIN, "%s has handed nothing over.\n", member);
    session_close(there);
    return result;
}

static enum status run(struct session *session, int argc, char **argv, bool back)
{
    static const struct option names[] = {
        {"reason", required_argument, NULL, 'r'}, {"force", no_argument, NULL, 'f'}, {0}};
    struct lyd_node *data = NULL;
    char *reason = "hand-over";
    bool force = false;
    optind = 0;
    for (int option;
         (option = getopt_long(argc, argv, ":", back ? names + 2 : names, NULL)) != -1;) {
        if (option == 'f')
            force = true;
        else if (option == 'r')
            reason = optarg;
        else
            return command_option(option, argv);
    }
    if (argc > optind + 1)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind + 1]);
    const char *member = argv[optind];
    const struct lyd_node *status = group_read(session, &data);
    DATA_FOR(status, "member", each)
        if (!member && data_is(each, "local", "true"))
            member = data_text(each, "name");
    enum status result = STATUS_UNKNOWN;
    if (status && member)
        result =
            back ? take_back(session, member) : hand_over(session, status, member, reason, force);
    else if (status)
        terminal_error("This node is in no group: use 'noria %s' for VRRP, and 'noria %s "
                       "--director' for announced addresses.",
                       back ? "resume" : "fail-over", back ? "resume" : "drain");
    lyd_free_all(data);
    return result;
}

enum status group_hand_over_command(struct session *session, int argc, char **argv)
{
    return run(session, argc, argv, false);
}

enum status group_take_back_command(struct session *session, int argc, char **argv)
{
    return run(session, argc, argv, true);
}
