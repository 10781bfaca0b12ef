/*
 * noria diagnose: find out why a virtual server's traffic does not flow.
 *
 * Each line of the output says what was checked, what was found, and what to do. The command gets
 * from the agent whatever the agent knows. It checks the rest directly on this node, and skips
 * those checks if the session is with another node.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/operate/diagnosis.h"
#include "cli/operate/drain_director.h"
#include "cli/operate/gateway.h"
#include "cli/operate/operate.h"
#include "view/agent_phrases.h"
#include "view/data.h"
#include "view/format.h"

/*
 * This many connections without any reply indicate a fault rather than chance. The agent uses the
 * same limit.
 */
#define SILENT_CONNECTIONS 3

void diagnosis_begin_line(struct diagnosis *diagnosis, enum status status, const char *what)
{
    static const char *const words[] = {"ok", "look", "FAULT", "?"};
    diagnosis->worst = look_worse(diagnosis->worst, status);
    table_cell(diagnosis->table, look_colour(status), "%s", words[status]);
    table_cell(diagnosis->table, STRONG, "%s", what);
}

/* Checks that use the agent's data. */

static const char changed_advice[] = "another program may have changed the table: if the next "
                                     "comparison does not repair it, see 'noria alarms'";

static void check_table(struct diagnosis *diagnosis)
{
    const char *state = data_text(diagnosis->server, "oper-status");
    if (data_is(diagnosis->server, "order/kind", "stand-by")) {
        diagnosis_begin_line(diagnosis, STATUS_CRITICAL, "order");
        table_cell(diagnosis->table, PLAIN,
                   "this node stands by; a cluster may serve it elsewhere");
        table_cell(diagnosis->table, PLAIN, "noria call virtual-server %s release",
                   diagnosis->name);
    } else if (data_is(diagnosis->server, "enabled", "false") &&
               !data_is(diagnosis->server, "order/kind", "serve")) {
        diagnosis_begin_line(diagnosis, STATUS_CRITICAL, "configuration");
        table_cell(diagnosis->table, PLAIN, "the virtual server is not enabled");
        table_cell(diagnosis->table, PLAIN,
                   "noria set virtual-server %s enabled true; noria commit", diagnosis->name);
    } else if (!data_find(diagnosis->whole, "real-server")) {
        diagnosis_begin_line(diagnosis, STATUS_CRITICAL, "configuration");
        table_cell(diagnosis->table, PLAIN, "it has no real server");
        table_cell(diagnosis->table, PLAIN,
                   "noria set virtual-server %s real-server ADDRESS PORT; noria commit",
                   diagnosis->name);
    } else if (!strcmp(state, "active")) {
        SAY(diagnosis, STATUS_WELL, "kernel's table", "", "has the virtual server");
    } else if (!strcmp(state, "no-real-server")) {
        SAY(diagnosis, STATUS_CRITICAL, "kernel's table", "see its real servers below",
            "has the virtual server without a real server that takes clients");
    } else if (!strcmp(state, "absent")) {
        SAY(diagnosis, STATUS_CRITICAL, "kernel's table", changed_advice,
            "lacks the virtual server");
    } else {
        SAY(diagnosis, STATUS_CRITICAL, "kernel's table",
            "load the module (modprobe ip_vs), and see 'noria status'", "cannot be read");
    }
}

static bool is_shortage(const char *kind)
{
    return !strcmp(kind, "conntrack-full") || !strcmp(kind, "neighbour-table-full") ||
           !strcmp(kind, "local-ports-low") || !strcmp(kind, "source-nat-ports-low") ||
           !strcmp(kind, "descriptors-low");
}

/* Add an output line for each fault or notice in the node's status that no other check covers. */
static void check_findings(struct diagnosis *diagnosis, const struct view_status *node_status)
{
    static const struct {
        const char *kind, *what, *advice;
    } lines[] = {
        {"link-down", "link", "see the interface, its cable and its switch"},
        {"not-accepted", "VRRP", "give the instance accept-mode true and strict false"},
        {"no-route", "route", "add the route, or bring its interface up"},
        {"not-on-link", "route", "put this node on the real server's link, or use tun or nat"},
        {"full", "limits", "add real servers, or raise upper-threshold (with ovf, the weights)"},
        {"nearly-full", "limits", "add real servers, or raise upper-threshold"},
        {"partly-full", "limits", "raise upper-threshold, or choose the scheduler lblcr"},
    };
    const struct format path = look_server_path(diagnosis->name);
    for (size_t k = 0; k < node_status->count; k++) {
        const struct view_condition *condition = &node_status->conditions[k];
        if (!strcmp(condition->kind, "replies-missing"))
            diagnosis->silence = condition->text;
        diagnosis->unanswered |=
            !strcmp(condition->kind, "no-replies") && !strcmp(condition->path, path.text);
        if (is_shortage(condition->kind))
            SAY(diagnosis, look_status_of(condition->tone), "shortage", "", "%s", condition->text);
        for (size_t i = 0; i < COUNT(lines); i++)
            if (!strcmp(condition->kind, lines[i].kind) && !strcmp(condition->path, path.text))
                SAY(diagnosis, look_status_of(condition->tone), lines[i].what, lines[i].advice,
                    "%s", condition->text);
    }
}

/*
 * If the agent rates the virtual server worse than every output line so far, add a line with the
 * agent's reason. The diagnosis must never look better than the node's status.
 */
static void check_node_status(struct diagnosis *diagnosis, const struct view_status *node_status)
{
    const struct view_condition *cause =
        view_standing_of(node_status, look_server_path(diagnosis->name).text).cause;
    if (cause && look_status_of(cause->tone) > diagnosis->worst)
        SAY(diagnosis, look_status_of(cause->tone), "status", "see 'noria status'", "%s",
            cause->text);
}

static bool has_enabled_real(const struct lyd_node *server)
{
    DATA_FOR(server, "real-server", real)
        if (!data_is(real, "enabled", "false"))
            return true;
    return false;
}

/*
 * Add the last cell of an output line, which advises the commands that change a real server and
 * commit the change.
 */
static void advise_change(struct diagnosis *diagnosis, const struct lyd_node *real,
                          const char *words)
{
    table_cell(diagnosis->table, PLAIN,
               "noria set virtual-server %s real-server %s %s %s; noria commit", diagnosis->name,
               data_text(real, "address"), data_text(real, "port"), words);
}

/* A VRRP backup that is a real server itself gives the other real servers weight 0. */
static bool is_left_to_master(const struct diagnosis *diagnosis, const struct lyd_node *real)
{
    const struct lyd_node *instance =
        gateway_find_owner(diagnosis->vrrp, diagnosis_first_address(diagnosis));
    return data_is(diagnosis->server, "local-real-server", "true") && instance &&
           !data_is(instance, "state", "master") && !data_is(real, "weight", "0");
}

/* Whether a real server works, and sorry servers have its clients. */
static bool is_displaced(const struct diagnosis *diagnosis, const struct lyd_node *real)
{
    return data_is(diagnosis->server, "health/status/quorum-state", "lost") &&
           data_is(real, "health/status/state", "up") && !data_is(real, "weight", "0") &&
           !data_is(real, "oper-status", "absent");
}

/* Add a line that says why a real server takes no clients, as far as the agent knows. */
static void check_real(struct diagnosis *diagnosis, const struct lyd_node *real, bool any_enabled)
{
    const char *state = data_text(real, "oper-status"), *error = view_find_check_error(real);
    struct format where = format_endpoint(real);
    if (data_is(real, "enabled", "false") && !any_enabled) {
        diagnosis_begin_line(diagnosis, STATUS_CRITICAL, where.text);
        table_cell(diagnosis->table, PLAIN, "is not enabled");
        advise_change(diagnosis, real, "enabled true");
    }
    if (diagnosis_check_orders(diagnosis, real))
        return;
    if (data_is(real, "health/status/exception", "kept"))
        SAY(diagnosis, STATUS_WARNING, where.text, "mend the check, or drain the server",
            "gets clients by min-servers, but is down: %s", error);
    /*
     * Skip real servers that are active, disabled or in an unknown state. If they are all disabled
     * or unknown, the output line about the virtual server already says why.
     */
    if (data_is(real, "enabled", "false") || !strcmp(state, "active") || !*state ||
        !strcmp(state, "disabled") || !strcmp(state, "unknown"))
        return;
    if (!strcmp(state, "drained") && is_left_to_master(diagnosis, real)) {
        SAY(diagnosis, STATUS_WELL, where.text, "", "gets its clients from the master");
    } else if (data_is(real, "health/status/exception", "other-role")) {
        SAY(diagnosis, STATUS_WELL, where.text, "", "has another role, by its health checks");
    } else if (is_displaced(diagnosis, real)) {
        SAY(diagnosis, STATUS_WARNING, where.text, "mend the other real servers",
            "gets no clients while the quorum is lost");
    } else if ((!strcmp(state, "drained") && !data_is(real, "health/status/state", "down")) ||
               (!strcmp(state, "withdrawn") && data_is(real, "weight", "0"))) {
        diagnosis_begin_line(diagnosis, STATUS_WARNING, where.text);
        table_cell(diagnosis->table, PLAIN, "gets no clients: its weight is 0");
        advise_change(diagnosis, real, "weight 1");
    } else if (!strcmp(state, "withdrawn") || !strcmp(state, "drained")) {
        SAY(diagnosis, STATUS_WARNING, where.text, "mend the service, or the check",
            "is down by its health checks: %s", *error ? error : "they have not passed yet");
    } else {
        SAY(diagnosis, STATUS_CRITICAL, where.text, changed_advice, "is not in the kernel's table");
    }
}

/* Add a line for a sorry server that is down or drained. */
static void check_sorry(struct diagnosis *diagnosis, const struct lyd_node *sorry)
{
    if (diagnosis_check_orders(diagnosis, sorry) ||
        !data_is(sorry, "health/status/state", "down") ||
        data_is(sorry, "health/status/exception", "other-role"))
        return;
    AUTO_FREE char *state = view_describe_sorry(sorry);
    SAY(diagnosis, STATUS_WARNING, format_endpoint(sorry).text, "mend the service, or the check",
        "this sorry server%s", state);
}

const char *diagnosis_first_address(const struct diagnosis *diagnosis)
{
    const struct lyd_node *member = data_find(diagnosis->server, "member");
    return data_text(member ? member : diagnosis->server, "address");
}

bool diagnosis_forwards_by(const struct diagnosis *diagnosis, const struct lyd_node *real,
                           const char *method)
{
    const char *own = data_text(real, "forwarding-method");
    const char *all = data_text(diagnosis->server, "forwarding-method");
    return !strcmp(*own ? own : *all ? all : "nat", method);
}

/*
 * With dr and tun forwarding, report whether a real server answers for the virtual address. The
 * result comes from a health check with 'via virtual-address'.
 * @return Whether the real server has such a check, or needs none because it uses nat.
 */
static bool check_way_there(struct diagnosis *diagnosis, const struct lyd_node *real)
{
    struct format where = format_endpoint(real);
    if (diagnosis_forwards_by(diagnosis, real, "nat") ||
        data_is(real, "health/status/exception", "other-role"))
        return true;
    DATA_FOR(real, "health/status/check", check) {
        if (!data_is(check, "via", "virtual-address"))
            continue;
        if (data_is(check, "state", "up"))
            SAY(diagnosis, STATUS_WELL, where.text, "", "answers for the virtual address");
        else if (!data_is(check, "state", "down"))
            SAY(diagnosis, STATUS_WARNING, where.text, "",
                "is not checked by the virtual address: %s",
                *data_text(check, "last-error") ? data_text(check, "last-error") : "no result yet");
        else
            SAY(diagnosis, STATUS_CRITICAL, where.text,
                "put the virtual address on its loopback, with arp_ignore=1 and arp_announce=2",
                "does not answer for the virtual address: %s", data_text(check, "last-error"));
        return true;
    }
    return false;
}

/*
 * Find the interface that leads to all real servers. The result is "all" if there is no single such
 * interface.
 */
static void find_inner_interface(const struct lyd_node *server, char found[NODE_INTERFACE_SIZE])
{
    char interface[NODE_INTERFACE_SIZE];
    *found = '\0';
    DATA_FOR(server, "real-server", real) {
        const bool same = node_subnet_interface(data_text(real, "address"), interface) &&
                          (!*found || !strcmp(found, interface));
        snprintf(found, NODE_INTERFACE_SIZE, "%s", same ? interface : "all");
    }
}

bool diagnosis_is_tcp(const struct diagnosis *diagnosis)
{
    const struct lyd_node *server = diagnosis->server;
    return !data_find(server, "protocol") || data_is(server, "protocol", "tcp");
}

/*
 * Advise a health check via the virtual address if real servers lack such a check. The advice adds
 * a new check instead of changing an existing one, so the existing checks keep working in any case.
 * If this node has the virtual address itself, the new check needs two sysctl settings. Their names
 * are written with slashes, because an interface name may contain a dot.
 */
static void check_ways(struct diagnosis *diagnosis, bool local)
{
    const char *address = data_text(diagnosis->server, "address");
    char interface[NODE_INTERFACE_SIZE], settings[256] = "", tracking[160] = "";
    size_t unknown = 0;
    DATA_FOR(diagnosis->whole, "real-server", real)
        unknown += !check_way_there(diagnosis, real);
    if (!unknown || data_is(diagnosis->server, "local-real-server", "true"))
        return;
    diagnosis_begin_line(diagnosis, STATUS_WARNING, "health checks");
    table_cell(diagnosis->table, PLAIN,
               "nothing checks whether %zu real servers have the virtual address, too", unknown);
    if (!local || !diagnosis_is_tcp(diagnosis) || !data_number(diagnosis->server, "port")) {
        table_cell(diagnosis->table, PLAIN,
                   "add a check with 'via virtual-address': see health.md");
        return;
    }
    if (diagnosis->drops_checks)
        snprintf(tracking, sizeof(tracking), "noria set director %s parameters conntrack true; ",
                 director_of(diagnosis->server));
    find_inner_interface(diagnosis->whole, interface);
    if (!strchr(address, ':'))
        snprintf(
            settings, sizeof(settings),
            "sysctl -w net/ipv4/conf/%s/accept_local=1 net/ipv4/conf/%s/rp_filter=2" KEEP_SYSCTL
            "; ",
            interface, interface);
    table_cell(
        diagnosis->table, PLAIN,
        "%s%snoria set virtual-server %s health check virtual-address via virtual-address tcp; "
        "noria commit",
        settings, tracking, diagnosis->name);
}

/*
 * Return whether the alarm replies-missing names this real server. The counters cannot show that
 * replies have stopped, because they also include earlier replies.
 */
static bool is_named_silent(const struct diagnosis *diagnosis, const struct lyd_node *real)
{
    char name[2 * sizeof(struct format) + sizeof(PHRASE_SILENT_SERVER)];
    const size_t length =
        (size_t)snprintf(name, sizeof(name), " " PHRASE_SILENT_SERVER, format_endpoint(real).text,
                         format_service(diagnosis->server).text);
    for (const char *at = diagnosis->silence; (at = strstr(at, name)); at++)
        if (starts_with(at + length, PHRASE_SILENT_NEXT) ||
            starts_with(at + length, PHRASE_SILENT_END))
            return true;
    return false;
}

/* With nat forwarding, check that a real server's replies come back through this director. */
static void check_way_back(struct diagnosis *diagnosis, const struct lyd_node *real)
{
    struct format where = format_endpoint(real);
    uint64_t connections = data_number(real, "statistics/connections");
    if (!diagnosis_forwards_by(diagnosis, real, "nat") || connections < SILENT_CONNECTIONS)
        return;
    const bool replied = data_number(real, "statistics/out-packets");
    if (replied && !is_named_silent(diagnosis, real)) {
        /* If the gateway has changed, the counted replies are old. */
        if (!diagnosis->gateway_elsewhere && !diagnosis->unfinished)
            SAY(diagnosis, STATUS_WELL, where.text, "",
                "its replies come back through the director");
        return;
    }
    if (diagnosis_source_nat_is_untried(diagnosis)) {
        SAY(diagnosis, STATUS_WARNING, where.text, "try a client, and look again",
            "its replies did not come back, but no client has come since source-nat was set");
        return;
    }
    diagnosis_begin_line(diagnosis, STATUS_CRITICAL, where.text);
    if (replied)
        table_cell(diagnosis->table, PLAIN,
                   "its replies have stopped coming back through the director");
    else
        table_cell(diagnosis->table, PLAIN,
                   "has got %" PRIu64 " connections, and no reply came back through the director",
                   connections);
    diagnosis_advise_way_back(diagnosis);
}

/* The command. */

#define FILTER_VRRP_BEGIN "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\">"
#define FILTER_ROLE "<state/><master-address/>"

/* Add the role of the VRRP instance that owns a service's address, unless it has been read. */
static void read_role(const struct diagnosis *diagnosis, const struct lyd_node *service)
{
    struct lyd_node *instance =
        (struct lyd_node *)gateway_find_owner(diagnosis->vrrp, data_text(service, "address"));
    if (!instance || data_find(instance, "state"))
        return;
    AUTO_TREE struct lyd_node *data = NULL;
    AUTO_FREE char *filter =
        xformat(FILTER_VRRP_BEGIN "<instance><name>%s</name>" FILTER_ROLE "</instance></vrrp>",
                data_text(instance, "name"));
    session_get(diagnosis->session, filter, &data, NULL);
    for (struct lyd_node *leaf; (leaf = data_find(data, "instance/state")) ||
                                (leaf = data_find(data, "instance/master-address"));)
        if (lyd_insert_child(instance, leaf))
            out_of_memory();
}

/*
 * Read the virtual server's director and the VRRP instances into the diagnosis. Only the owners of
 * its addresses get their role. With bind-address all do, since any may be the gateway.
 * @return The tree that holds them, which the caller frees with lyd_free_all().
 */
static struct lyd_node *read_surroundings(struct diagnosis *diagnosis)
{
    AUTO_FREE char *filter = xformat(
        "<directors xmlns=\"urn:noria:yang:noria-director\"><director><name/><network-namespace/>"
        "<parameters/><effective-parameters/><sync-daemon/></director>"
        "</directors>" FILTER_VRRP_BEGIN
        "<multicast-group/><multicast-group-ipv6/><instance><name/><enabled/>"
        "<interface/><address-family/><preempt/>%s"
        "<virtual-address><address/><interface/></virtual-address>"
        "<excluded-address><address/><interface/></excluded-address>"
        "<unicast-peer/><multicast-destination/><virtual-mac/><authentication><type/>"
        "</authentication></instance></vrrp>",
        data_find(diagnosis->server, "bind-address") ? FILTER_ROLE : "");
    const char *name = director_of(diagnosis->server);
    struct lyd_node *data = NULL;
    session_get(diagnosis->session, filter, &data, NULL);
    DATA_FOR(data_sibling(data, "directors"), "director", entry)
        if (data_is(entry, "name", name))
            diagnosis->director = entry;
    if (!strcmp(name, "main")) /* VRRP runs only in the agent's own network namespace. */
        diagnosis->vrrp = data_sibling(data, "vrrp");
    read_role(diagnosis, diagnosis->server);
    DATA_FOR(diagnosis->server, "member", member)
        read_role(diagnosis, member);
    return data;
}

/*
 * Enter the network namespace of the virtual server's director.
 * @return Whether this process can inspect the director's network directly. False if the agent is
 *     on another node, or if the namespace cannot be entered.
 */
static bool enter_director(struct diagnosis *diagnosis)
{
    const char *director = director_of(diagnosis->server);
    if (!session_is_local(diagnosis->session)) {
        diagnosis_begin_line(diagnosis, STATUS_WARNING, "the node");
        table_cell(diagnosis->table, PLAIN,
                   "its addresses, settings and ways to real servers cannot be seen from here");
        const char *member = session_member(diagnosis->session);
        table_cell(diagnosis->table, PLAIN, "run 'noria diagnose %s' on %s", diagnosis->name,
                   member ? member : "the node itself");
        return false;
    }
    if (!strcmp(director, "main"))
        return true;
    const int error = diagnosis->director
                          ? node_enter(data_text(diagnosis->director, "network-namespace"))
                          : ENOENT;
    if (error)
        SAY(diagnosis, STATUS_CRITICAL, director, "see 'noria alarms'; does the namespace exist?",
            "its network namespace cannot be entered: %s", strerror(error));
    return !error;
}

/*
 * If exactly one virtual server is configured, return its name, which the caller frees. Otherwise
 * return NULL.
 */
static char *find_only_server(struct session *session, bool *has_none)
{
    AUTO_TREE struct lyd_node *data = NULL;
    *has_none = session_get_config(session, NC_DATASTORE_RUNNING,
                                   FILTER_SERVERS_BEGIN
                                   "<virtual-server><name/></virtual-server>" FILTER_SERVERS_END,
                                   &data, NULL) == DONE &&
                !data_count(data, "virtual-server");
    return data_count(data, "virtual-server") == 1 ? xstrdup(data_text(data, "virtual-server/name"))
                                                   : NULL;
}

/* The caller frees the copy. */
static struct lyd_node *copy_without_reals(const struct lyd_node *server)
{
    struct lyd_node *copy;
    if (lyd_dup_single(server, NULL, 0, &copy))
        out_of_memory();
    for (const struct lyd_node *child = lyd_child_no_keys(server); child; child = child->next)
        if (strcmp(LYD_NAME(child), "real-server") != 0 &&
            lyd_dup_single(child, (struct lyd_node_inner *)copy, LYD_DUP_RECURSIVE, NULL))
            out_of_memory();
    return copy;
}

static const struct column columns[] = {{"", false, SHRINK_NOT},
                                        {"LOOKED AT", false, SHRINK_NOT},
                                        {"FOUND", false, SHRINK_WRAP},
                                        {"WHAT TO DO", false, SHRINK_BELOW},
                                        {NULL, false, SHRINK_NOT}};

/* A node with only VRRP has no virtual server to name, but the notes on its system apply. */
static void show_system_notes(struct session *session)
{
    if (!session_is_local(session) || terminal.json)
        return;
    struct diagnosis diagnosis = {.session = session, .table = table_new(columns)};
    AUTO_TREE struct lyd_node *surroundings = read_surroundings(&diagnosis);
    diagnosis_check_system(&diagnosis);
    table_show(diagnosis.table, 0);
}

enum status operate_diagnose(struct session *session, int argc, char **argv)
{
    struct operate_server found;
    bool has_none = false;
    AUTO_FREE char *only = argc > 1 ? NULL : find_only_server(session, &has_none);
    if (argc < 2 && !only) {
        show_system_notes(session);
        return command_usage(
            argv[0], has_none ? "this node has no virtual server; for VRRP, see 'noria vrrp'"
                              : "SERVER is missing");
    }
    struct format room;
    const char *name = only ? only : look_server_name(session, argv[0], argv[1], &room);
    if (!name || !operate_read(session, name, &found))
        return STATUS_UNKNOWN;
    struct look_node_status node_status;
    if (!look_node_status_read(session, &view_servers, &node_status)) {
        lyd_free_all(found.data);
        return STATUS_UNKNOWN;
    }
    AUTO_TREE struct lyd_node *server = copy_without_reals(found.server);
    struct diagnosis diagnosis = {.session = session,
                                  .silence = "",
                                  .server = server,
                                  .whole = found.server,
                                  .name = data_text(found.server, "name"),
                                  .table = table_new(columns)};
    diagnosis_count_handshakes(&diagnosis);
    check_table(&diagnosis);
    diagnosis_check_rules(&diagnosis);
    check_findings(&diagnosis, &node_status.view);
    AUTO_TREE struct lyd_node *surroundings = read_surroundings(&diagnosis);
    const bool local = enter_director(&diagnosis);
    if (local) {
        node_keep_addresses();
        diagnosis_check_addresses(&diagnosis);
        diagnosis_check_pair(&diagnosis);
        diagnosis_check_source(&diagnosis);
        diagnosis_check_kernel_settings(&diagnosis);
        diagnosis_check_system(&diagnosis);
        diagnosis_check_firewall(&diagnosis);
        diagnosis_check_answers(&diagnosis);
    }
    const bool any_enabled = has_enabled_real(found.server);
    DATA_FOR(found.server, "real-server", real) {
        check_real(&diagnosis, real, any_enabled);
        check_way_back(&diagnosis, real);
    }
    DATA_FOR(found.server, "sorry-server", sorry)
        check_sorry(&diagnosis, sorry);
    diagnosis_check_handshakes(&diagnosis);
    check_ways(&diagnosis, local);
    diagnosis_check_ecmp(&diagnosis, local);
    node_forget_addresses();
    check_node_status(&diagnosis, &node_status.view);
    if (terminal.json)
        table_json(diagnosis.table);
    else
        table_show(diagnosis.table, 0);
    if (diagnosis.worst == STATUS_WELL && !terminal.json)
        terminal_print(GOOD, "Nothing is wrong from here to the real servers: look at the way from "
                             "the clients to this node.\n");
    if (!terminal.json)
        diagnosis_print_direct_routing(&diagnosis);
    look_node_status_free(&node_status);
    lyd_free_all(found.data);
    return diagnosis.worst;
}
