#include "cli/operate/target.h"

#include <ctype.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/grammar/capture.h"
#include "cli/grammar/endpoint.h"
#include "cli/grammar/quantity.h"
#include "cli/look/display.h"
#include "cli/operate/drain_director.h"
#include "cli/operate/fail_over.h"
#include "cli/terminal.h"
#include "view/data.h"

#define HOST "/noria-operations:drain-host/"
#define WEIGH "/noria-operations:override-weight-tag/"
#define REALS_OF                                                                                   \
    "<virtual-server><name>%s</name><real-server><address>%s</address><port/></real-server>"       \
    "</virtual-server>"

void target_release(struct target *target)
{
    free(target->address);
    free(target->port);
}

/*
 * Read the configured real servers of a virtual server, which include those of other members. If
 * the user has named an address, read only those at that address. server->server is NULL if there
 * is no such virtual server.
 * @param of_state Read this node's state instead, which also has deleted servers with clients.
 */
static void read_reals(struct session *session, const struct target *target, bool of_state,
                       struct operate_server *server)
{
    struct endpoint_address real;
    const bool is_named = endpoint_read_address(target->real_text.text, &real);
    AUTO_FREE char *text = format_xml(target->server);
    AUTO_FREE char *filter = xformat(FILTER_SERVERS_BEGIN REALS_OF FILTER_SERVERS_END, text,
                                     is_named ? real.address : "");
    if (of_state)
        session_get(session, filter, &server->data, NULL);
    else
        session_get_config(session, NC_DATASTORE_RUNNING, filter, &server->data, NULL);
    /* An empty name in the filter matches every virtual server. */
    server->server =
        *target->server ? data_find(data_sibling(server->data, "virtual-servers"), "virtual-server")
                        : NULL;
}

static void server_clear(struct operate_server *server)
{
    lyd_free_all(server->data);
}

/* Count the real servers at "ADDRESS", "ADDRESS:PORT" or "[ADDRESS]:PORT", and find the last. */
static size_t count_reals(const struct lyd_node *server, const char *word,
                          const struct lyd_node **found)
{
    size_t count = 0;
    struct endpoint_address address;
    DATA_FOR(endpoint_read_address(word, &address) ? server : NULL, "real-server", real) {
        if (look_is_at(real, &address)) {
            *found = real;
            count++;
        }
    }
    return count;
}

static enum status find_real(const struct lyd_node *server, const char *word, struct target *target)
{
    const struct lyd_node *found = NULL;
    const size_t count = count_reals(server, word, &found);
    if (count != 1) {
        if (count)
            terminal_error("%s is %zu real servers of %s: name the port, too", word, count,
                           target->server);
        else
            terminal_error("%s is no real server of %s; see 'noria servers %s'", word,
                           target->server, target->server);
        return STATUS_UNKNOWN;
    }
    target->address = xstrdup(data_text(found, "address"));
    target->port = xstrdup(data_text(found, "port"));
    return STATUS_WELL;
}

/* Find the target among the real servers of all members. @param one The user has named one. */
static enum status find_reals(struct session *session, const char *command, bool one,
                              struct target *target)
{
    CLEANUP(server_clear) struct operate_server own = {0};
    CLEANUP(server_clear) struct operate_server group = {0};
    read_reals(session, target, false, &group);
    if (!group.server && !operate_read(session, target->server, &own)) {
        director_suggest_option(session, command, target->server);
        fail_over_mention(session, command, target->server);
        return STATUS_UNKNOWN;
    }
    const struct lyd_node *unused;
    if (one && group.server && !count_reals(group.server, target->real_text.text, &unused))
        read_reals(session, target, true, &own);
    return one ? find_real(own.server ? own.server : group.server, target->real_text.text, target)
               : STATUS_WELL;
}

/* Set `values`, whose index is an option's letter. */
static enum status read_options(int argc, char **argv, const char *values[128])
{
    static const struct option all[] = {
        {"reason", required_argument, NULL, 'r'}, {"timeout", required_argument, NULL, 't'},
        {"wait", no_argument, NULL, 'w'},         {"force", no_argument, NULL, 'F'},
        {"for", required_argument, NULL, 'f'},    {"host", required_argument, NULL, 'h'},
        {"tag", required_argument, NULL, 'g'},
    };
    const bool drains = !strcmp(argv[0], "drain"), resumes = !strcmp(argv[0], "resume");
    struct option names[COUNT(all) + 1] = {0};
    for (size_t i = 0, count = 0; i < COUNT(all); i++)
        if (drains || strchr(resumes ? "twhg" : "rfg", all[i].val))
            names[count++] = all[i];
    int option;
    optind = 0; /* reset getopt's state */
    while ((option = getopt_long(argc, argv, ":", names, NULL)) != -1) {
        if (option == '?' || option == ':')
            return command_option(option, argv);
        if (option == 'g' && values[option])
            return command_usage(argv[0], "name one tag");
        values[option] = optarg ? optarg : "";
    }
    if (drains && values['f'])
        return command_usage(argv[0], "--for needs --director: real servers stay drained until "
                                      "'noria resume'");
    if (resumes && values['t'] && !values['w'])
        return command_usage(argv[0], "--timeout needs --wait");
    if (values['t'] && !quantity_seconds(values['t'], 0, &(double){0}))
        return command_usage(argv[0], "'%s' is not a number of seconds, or a time such as 5m",
                             values['t']);
    return STATUS_WELL;
}

enum status target_read(struct session *session, int argc, char **argv, struct target *target)
{
    const char *values[128] = {NULL};
    const bool weighs = !strcmp(argv[0], "override-weight");
    if (read_options(argc, argv, values) != STATUS_WELL)
        return STATUS_UNKNOWN;
    const char *weight = weighs && argc > optind ? argv[--argc] : NULL;
    target->host = values['h'];
    target->tag = values['g'];
    target->reason = values['r'];
    target->wait = values['w'];
    target->force = values['F'];
    int words = argc - optind;
    const char *real = words > 1 ? argv[optind + 1] : "", *port = words > 2 ? argv[optind + 2] : "";
    const bool has_port = isdigit((unsigned char)*port) && !strpbrk(port, ".:");
    snprintf(target->real_text.text, sizeof(target->real_text.text),
             !has_port           ? "%s%s"
             : strchr(real, ':') ? "[%s]:%s"
                                 : "%s:%s",
             real, port);
    words -= has_port;
    if (!!target->host + !!target->tag + (words > 0) != 1 || words > 2 || (weighs && !weight))
        return command_usage(argv[0], weighs ? "name a virtual server or a --tag, and then a weight"
                                             : "name a virtual server, a --host or a --tag");
    if (!command_value(session, HOST "timeout", values['t'], &target->timeout) ||
        !command_value(session, HOST "address", target->host, &target->host_text) ||
        !command_value(session, WEIGH "tag", target->tag, &(struct format){0}) ||
        !command_value(session, WEIGH "weight", weight, &target->weight) ||
        !command_value(session, WEIGH "duration", values['f'], &target->duration))
        return STATUS_UNKNOWN;
    target->host = target->host ? target->host_text.text : NULL;
    if (!words)
        return STATUS_WELL;
    target->server = look_server_name(session, argv[0], argv[optind], &target->server_text);
    return target->server ? find_reals(session, argv[0], words == 2, target) : STATUS_UNKNOWN;
}

static void add_input(FILE *out, const char *name, const struct format *value)
{
    format_element(out, name, *value->text ? value->text : NULL);
}

/* Add the inputs that make up the order itself. */
static void add_terms(FILE *out, const struct target *target, const char *name)
{
    add_input(out, "weight", &target->weight);
    format_element(out, "reason", target->reason);
    add_input(out, "duration", &target->duration);
    if (!strcmp(name, "drain"))
        add_input(out, "timeout", &target->timeout);
    format_element(out, "force", target->force ? "true" : NULL);
}

char *target_make_request(const struct target *target, const char *name, struct target_wait wait)
{
    const char *suffix = target->host ? "-host" : target->tag ? "-tag" : "";
    struct capture request;
    FILE *out = capture_begin(&request);
    if (target->server) {
        fputs(FILTER_SERVERS_BEGIN "<virtual-server>", out);
        format_element(out, "name", target->server);
    }
    if (target->address) {
        fputs("<real-server>", out);
        format_element(out, "address", target->address);
        format_element(out, "port", target->port);
    }
    fprintf(out, "<%s%s xmlns=\"" OPERATIONS "\">", name, suffix);
    format_element(out, "address", target->host);
    format_element(out, "tag", target->tag);
    if (wait.gives_no_order)
        format_element(out, "only-wait", "true");
    else
        add_terms(out, target, name);
    if (wait.seconds)
        fprintf(out, "<wait>%" PRIu32 "</wait>", wait.seconds);
    fprintf(out, "</%s%s>", name, suffix);
    if (target->address)
        fputs("</real-server>", out);
    if (target->server)
        fputs("</virtual-server>" FILTER_SERVERS_END, out);
    return capture_end(&request);
}
