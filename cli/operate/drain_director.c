#include "cli/operate/drain_director.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/quantity.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "cli/operate/node.h"
#include "view/data.h"
#include "view/format.h"

#define WAIT_SECONDS 300
#define WORD 1 /* what getopt_long() returns for a word that is no option */

static const char filter_drains[] =
    "<directors xmlns=\"urn:noria:yang:noria-director\"><director><name/>"
    "<effective-parameters><run-estimation/></effective-parameters>"
    "<announce xmlns=\"" ANNOUNCE_NAMESPACE "\"/></director></directors>";

/* The parameters for draining a director. The struct owns none of its strings. */
struct director_drain {
    const char *name;
    const char *reason;   /* May be NULL. */
    const char *duration; /* In seconds. NULL means until the drain is cancelled. */
    bool force;           /* Skip the check that the members of the group are ready. */
};

static enum outcome director_read_offers(struct session *session, struct lyd_node **servers,
                                         struct error *err)
{
    return session_get(session,
                       FILTER_SERVERS_BEGIN "<virtual-server><name/><director/>"
                                            "<announce xmlns=\"" ANNOUNCE_NAMESPACE "\"/>"
                                            "</virtual-server>" FILTER_SERVERS_END,
                       servers, err);
}

const char *director_of(const struct lyd_node *server)
{
    return data_find(server, "director") ? data_text(server, "director") : "main";
}

static enum status call(struct session *session, const char *rpc,
                        const struct director_drain *drain)
{
    struct error err = {0};
    struct capture request;
    FILE *out = capture_begin(&request);
    fprintf(out, "<%s xmlns=\"" ANNOUNCE_NAMESPACE "\">", rpc);
    format_element(out, "director", drain->name);
    format_element(out, "reason", drain->reason);
    format_element(out, "duration", drain->duration);
    format_element(out, "force", drain->force ? "true" : NULL);
    fprintf(out, "</%s>", rpc);
    AUTO_FREE char *xml = capture_end(&request);
    return session_call(session, xml, NULL, &err) == DONE ? STATUS_WELL : command_failed(&err);
}

/*
 * Read a director's drain order, which records who drained it, why, and until when.
 * @param[out] directors The tree that was read, which the caller frees with lyd_free_all().
 * @return The order's node in that tree, or NULL if the director is not drained or the read fails.
 */
static const struct lyd_node *read_order(struct session *session, const char *name,
                                         struct lyd_node **directors)
{
    *directors = NULL;
    session_get(session, filter_drains, directors, NULL);
    DATA_FOR(*directors, "director", director)
        if (data_is(director, "name", name))
            return data_find(director, "announce/order");
    return NULL;
}

/*
 * Print a line that says who ordered a drain and why, such as "BEFORE root (new disk) AFTER". Print
 * nothing if `order` is NULL.
 */
static void print_order(const char *before, const struct lyd_node *order, const char *after)
{
    const char *reason = data_text(order, "reason");
    if (order)
        terminal_print(WARNING, "%s %s%s%s%s%s.\n", before, data_text(order, "owner"),
                       *reason ? " (" : "", reason, *reason ? ")" : "", after);
}

/*
 * Send the request to drain a director, and tell the user if the director was already drained.
 * @param[out] until When the drain ends, or empty if it has no end.
 */
static enum status give_order(struct session *session, const struct director_drain *drain,
                              struct format *until)
{
    AUTO_TREE struct lyd_node *before = NULL, *after = NULL;
    const struct lyd_node *old = read_order(session, drain->name, &before);
    const enum status status = call(session, "drain-director", drain);
    if (status == STATUS_WELL) {
        const struct lyd_node *now = read_order(session, drain->name, &after);
        print_order("It was drained already, by", old,
                    data_is(now, "since", data_text(old, "since"))
                        ? "; that order stays"
                        : "; this order takes the place of that one");
        *until = format_moment(data_text(now, "until"));
    }
    return status;
}

/*
 * Warn if a drain has withdrawn no routes, or not all of them. The director stays drained in either
 * case.
 */
static enum status check_routes(struct session *session, const char *name)
{
    AUTO_TREE struct lyd_node *servers = NULL;
    struct error err = {0};
    size_t announcing = 0, routes = 0;
    if (director_read_offers(session, &servers, &err) != DONE)
        return command_failed(&err);
    DATA_FOR(servers, "virtual-server", server) {
        if (strcmp(director_of(server), name) != 0)
            continue;
        announcing += data_find(server, "announce") != NULL;
        routes += data_number(server, "announce/routes");
    }
    if (!announcing)
        terminal_error("no virtual server of the director %s has 'announce', so clients go on to "
                       "come as before",
                       name);
    else if (routes)
        terminal_error("the kernel keeps routes of the director %s: see 'noria alarms'", name);
    return announcing && !routes ? STATUS_WELL : STATUS_WARNING;
}

static enum status director_drain(struct session *session, const struct director_drain *drain)
{
    const char *member = session_member(session);
    struct format until = {""};
    const enum status status = give_order(session, drain, &until);
    if (status != STATUS_WELL)
        return status;
    terminal_print(PLAIN, "The director %s%s%s offers no address%s%s, and goes on forwarding. ",
                   drain->name, member ? " of " : "", member ? member : "",
                   *until.text ? " until " : "", until.text);
    terminal_print(PLAIN, "'noria %s%s%sresume --director %s' takes it back.\n",
                   member ? "--member " : "", member ? member : "", member ? " " : "", drain->name);
    fflush(stdout);
    return check_routes(session, drain->name);
}

/* The progress of a director's drain. */
struct progress {
    bool drains, silent;
    uint64_t packets;
    bool blind; /* The kernel counts no packets, because run-estimation is off. */
};

static enum outcome read_progress(struct session *session, const char *name,
                                  struct progress *progress, struct error *err)
{
    AUTO_TREE struct lyd_node *directors = NULL;
    const enum outcome outcome = session_get(session, filter_drains, &directors, err);
    *progress = (struct progress){0};
    DATA_FOR(directors, "director", director)
        if (data_is(director, "name", name) && data_find(director, "announce/order"))
            *progress = (struct progress){
                true, data_is(director, "announce/order/silent", "true"),
                data_number(director, "announce/order/packets"),
                data_is(director, "effective-parameters/run-estimation", "false")};
    return outcome;
}

/* A timeout of 0 means no limit. */
static enum status director_wait_for_silence(struct session *session, const char *name,
                                             double seconds)
{
    struct progress last = {0}, now;
    struct error err = {0};
    for (unsigned waited = 0;; waited++, last = now) {
        if (read_progress(session, name, &now, &err) != DONE)
            return command_failed(&err);
        if (!now.drains || now.blind || now.silent || (seconds > 0 && waited >= seconds))
            break;
        if (now.packets > last.packets)
            terminal_print(PLAIN, "Packets of clients in the last second: %" PRIu64 "\n",
                           now.packets - last.packets);
        fflush(stdout);
        sleep(1);
    }
    if (now.blind) {
        terminal_error(
            "the director %s stays drained, but without run-estimation its kernel counts "
            "no packets. To wait for silence, run 'noria set director %s parameters "
            "run-estimation true; noria commit'",
            name, name);
        return STATUS_WARNING;
    }
    if (now.silent) {
        terminal_print(GOOD, "Drained: no packet of a client has come for 5 seconds.\n");
    } else if (now.drains) {
        terminal_error("the director %s is not silent yet, and stays drained. Look at the router's "
                       "routes, and at virtual servers without 'announce'",
                       name);
    } else {
        char words[96];
        snprintf(words, sizeof words, "order on director %.64s", name);
        terminal_error("the drain of the director %s has ended", name);
        look_log(session, 6, (char *[]){"log", "-n", "1", "--since", "1m", words, NULL});
    }
    return now.silent ? STATUS_WELL : STATUS_WARNING;
}

static enum status resume(struct session *session, const char *name, bool force)
{
    const char *member = session_member(session);
    AUTO_TREE struct lyd_node *directors = NULL;
    const struct lyd_node *order = read_order(session, name, &directors);
    const enum status status =
        call(session, "resume-director", &(struct director_drain){.name = name, .force = force});
    if (status == STATUS_WELL)
        print_order("This ends the drain by", order, "");
    if (status == STATUS_WELL)
        terminal_print(PLAIN, "The director %s%s%s offers the addresses that it can serve again.\n",
                       name, member ? " of " : "", member ? member : "");
    return status;
}

enum status director_resume_all(struct session *session, bool force, bool *found)
{
    AUTO_TREE struct lyd_node *directors = NULL;
    struct error err = {0};
    enum status status = STATUS_WELL;
    if (session_get(session, filter_drains, &directors, &err) != DONE) {
        *found = true;
        return command_failed(&err);
    }
    DATA_FOR(directors, "director", director) {
        if (!data_find(director, "announce/order"))
            continue;
        status = look_worse(status, resume(session, data_text(director, "name"), force));
        *found = true;
    }
    return status;
}

void director_mention_drains(struct session *session)
{
    AUTO_TREE struct lyd_node *directors = NULL;
    session_get(session, filter_drains, &directors, NULL);
    DATA_FOR(directors, "director", director) {
        const char *name = data_text(director, "name");
        char before[128], after[128];
        snprintf(before, sizeof before, "The director %.64s stays drained by", name);
        snprintf(after, sizeof after, ": 'noria resume --director %.64s' ends that", name);
        print_order(before, data_find(director, "announce/order"), after);
    }
}

void director_suggest_option(struct session *session, const char *command, const char *word)
{
    AUTO_TREE struct lyd_node *directors = NULL;
    bool named = !strcmp(word, "main");
    session_get(session, filter_drains, &directors, NULL);
    DATA_FOR(directors, "director", director)
        named |= data_is(director, "name", word);
    if (named || !strcmp(word, "director"))
        terminal_error("for a director, use 'noria %s --director%s%s'", command, named ? " " : "",
                       named ? word : "");
}

bool director_is_named(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (!strcmp(argv[i], "--director") || starts_with(argv[i], "--director="))
            return true;
    return false;
}

enum status director_drain_command(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {
        {"reason", required_argument, NULL, 'r'},
        {"for", required_argument, NULL, 'f'},
        {"timeout", required_argument, NULL, 't'},
        {"wait", no_argument, NULL, 'w'},
        /* Resume accepts only --director and --force. */
        {"director", optional_argument, NULL, 'd'},
        {"force", no_argument, NULL, 'F'},
        {NULL, 0, NULL, 0},
    };
    const char *values[128] = {NULL};
    const bool drains = !strcmp(argv[0], "drain");
    struct format duration = {""};
    double timeout = WAIT_SECONDS;
    optind = 0; /* reset getopt's state */
    for (int option, last = 0;
         (option = getopt_long(argc, argv, "-:", names + (drains ? 0 : 4), NULL)) != -1;
         last = option) {
        if (option == '?' || option == ':')
            return command_option(option, argv);
        if (option == WORD && (last == 'f' || last == 't' || last == 'r'))
            return command_usage(argv[0], "unexpected argument '%s': %s", optarg,
                                 last == 'r' ? "put the reason in quotes"
                                             : "a time is one word, such as 5m");
        if (option == WORD && values['d'])
            return command_usage(argv[0], "unexpected argument '%s'", optarg);
        if (option != 'd' || optarg)
            values[option == WORD ? 'd' : option] = optarg ? optarg : "";
    }
    const char *name = values['d'] ? values['d'] : "main";
    if (optind < argc)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind]);
    if (!drains)
        return resume(session, name, values['F']);
    if (values['t'] && !values['w'])
        return command_usage(argv[0], "--timeout limits --wait; --for ends the drain by itself");
    if (values['t'] && !quantity_seconds(values['t'], 0, &timeout))
        return command_usage(argv[0], "'%s' is not a number of seconds, or a time such as 5m",
                             values['t']);
    if (!command_value(session, "/noria-announce:drain-director/duration", values['f'], &duration))
        return STATUS_UNKNOWN;
    const enum status status = director_drain(
        session, &(struct director_drain){.name = name,
                                          .reason = values['r'],
                                          .force = values['F'],
                                          .duration = values['f'] ? duration.text : NULL});
    return status == STATUS_WELL && values['w'] ? director_wait_for_silence(session, name, timeout)
                                                : status;
}

static const struct lyd_node *find_member(const struct lyd_node *group, const char *address)
{
    DATA_FOR(data_find(group, "status"), "member", member)
        DATA_FOR(member, "link", link)
            if (data_is(link, "address", address))
                return member;
    return NULL;
}

/*
 * By design, draining a host affects only its real servers. If it also withdrew the host's routes,
 * then maintenance of a web server that runs on the only director would take the whole service
 * down.
 */
void director_mention(struct session *session, const char *host)
{
    AUTO_TREE struct lyd_node *group = NULL, *servers = NULL;
    char interface[NODE_INTERFACE_SIZE];
    bool offers = false;
    session_get(session, GROUP_FILTER, &group, NULL);
    const struct lyd_node *member = find_member(group, host);
    if (member || (session_is_local(session) && !session_member(session) &&
                   node_has_address(host, interface)))
        director_read_offers(session, &servers, NULL);
    DATA_FOR(servers, "virtual-server", server)
        offers |= !strcmp(director_of(server), "main") &&
                  data_is(server, "announce/oper-status", "offered");
    if (offers)
        terminal_print(WARNING, "%s is a director, too: 'noria %s%s' withdraws its routes.\n", host,
                       member ? "group hand-over " : "drain --director", data_text(member, "name"));
}
