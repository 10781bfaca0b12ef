/*
 * The commands "noria group invite", "leave" and "remove".
 */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/ip_address.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/wording.h"
#include "cli/group/group.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

#define INVITE "/noria-device-group:invite/"

void group_print_lines(const struct lyd_node *reply)
{
    DATA_FOR(reply, "line", line) {
        /*
         * A line about a configuration node consists of the node's path, a tab, and the rest of the
         * sentence.
         */
        const char *text = lyd_get_value(line), *rest = strchr(text, '\t');
        AUTO_FREE char *path = rest ? xstrndup(text, (size_t)(rest - text)) : NULL;
        AUTO_FREE char *words = path ? wording_of_path(path) : NULL;
        terminal_print(PLAIN, "%s%s%s\n", words ? words : "", words ? " " : "",
                       words ? rest + 1 : text);
    }
}

bool group_add_address(const char **addresses, size_t *count, const char *address)
{
    if (*count == GROUP_LINKS_MAX)
        return command_usage("group", "a group has %d links at most", GROUP_LINKS_MAX), false;
    if (ip_family(address) == AF_UNSPEC)
        return command_usage("group", "'%s' is no IPv4 or IPv6 address", address), false;
    addresses[(*count)++] = address;
    return true;
}

/*
 * Build the XML of the request from the command line. The caller frees it. If the command line is
 * wrong, print an error and return NULL.
 */
static char *invite_request(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {{"address", required_argument, NULL, 'a'},
                                          {"port", required_argument, NULL, 'p'},
                                          {"lifetime", required_argument, NULL, 'l'},
                                          {0}};
    const char *addresses[GROUP_LINKS_MAX], *port = NULL, *lifetime = NULL;
    struct format number, seconds;
    size_t count = 0;
    optind = 0;
    for (int option; (option = getopt_long(argc, argv, ":", names, NULL)) != -1;) {
        if (option == 'p')
            port = optarg;
        else if (option == 'l')
            lifetime = optarg;
        else if (option != 'a')
            return command_option(option, argv), NULL;
        else if (!group_add_address(addresses, &count, optarg))
            return NULL;
    }
    if (optind < argc)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind]), NULL;
    if (!command_value(session, INVITE "port", port, &number) ||
        !command_value(session, INVITE "lifetime", lifetime, &seconds))
        return NULL;
    struct capture request;
    FILE *out = capture_begin(&request);
    fputs("<invite xmlns=\"" GROUP_NAMESPACE "\">", out);
    for (size_t i = 0; i < count; i++)
        format_element(out, "address", addresses[i]);
    format_element(out, "port", port ? number.text : NULL);
    format_element(out, "lifetime", lifetime ? seconds.text : NULL);
    fputs("</invite>", out);
    return capture_end(&request);
}

static void print_invitation(const struct lyd_node *status, const struct lyd_node *reply)
{
    const size_t members = data_count(status, "member");
    group_print_lines(reply);
    DATA_FOR(status, "member", member)
        if (data_is(member, "local", "true"))
            terminal_print(PLAIN, "%s is in the group at %s, UDP port %lu.\n",
                           data_text(member, "name"), data_text(member, "link/address"),
                           group_link_port(status, data_text(member, "link/number")));
    if (members == 2)
        terminal_print(PLAIN, "Of three members, two have to be present for a commit.\n");
    terminal_print(PLAIN, "Run this on the new node, once, before %s:\n",
                   format_moment(data_text(reply, "expires")).text);
    terminal_print(STRONG, "noria group join %s\n", data_text(reply, "token"));
}

enum status group_invite_command(struct session *session, int argc, char **argv)
{
    AUTO_TREE struct lyd_node *reply = NULL, *data = NULL;
    struct error err = {0};
    AUTO_FREE char *xml = invite_request(session, argc, argv);
    if (!xml)
        return STATUS_UNKNOWN;
    if (session_call(session, xml, &reply, &err) != DONE)
        return command_failed(&err);
    if (terminal.json)
        lyd_print_file(stdout, reply, LYD_JSON, 0);
    else
        print_invitation(group_read(session, &data), reply);
    return STATUS_WELL;
}

/*
 * Send a request that removes a member. Then print the configuration entries that were placed only
 * on that member.
 * @param gone The member's name, or NULL for this node.
 */
static enum outcome end_membership(struct session *session, const char *xml, const char *gone,
                                   struct error *err)
{
    AUTO_TREE struct lyd_node *reply = NULL;
    AUTO_FREE char *orphans = group_describe_orphans(session, gone);
    const enum outcome outcome = session_call(session, xml, &reply, err);
    if (outcome == DONE && gone)
        terminal_print(PLAIN, "%s is no member any more. %s\n", gone,
                       group_wait_until_whole(session, true)
                           ? "The group has a new key."
                           : "The group gets a new key when all of its members are present, and "
                             "can store it.");
    else if (outcome == DONE)
        terminal_print(PLAIN, "This node has left the group.\n");
    group_print_lines(reply);
    if (outcome == DONE)
        terminal_print(PLAIN, "%s", orphans);
    return outcome;
}

enum status group_leave_command(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    if (argc > 1)
        return command_usage(argv[0], "unexpected argument '%s'", argv[1]);
    if (end_membership(session, "<leave xmlns=\"" GROUP_NAMESPACE "\"/>", NULL, &err) != DONE)
        return command_failed(&err);
    return STATUS_WELL;
}

enum status group_remove_command(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    static const struct option names[] = {{"alone", no_argument, NULL, 'a'}, {0}};
    const char *alone = "";
    optind = 0;
    for (int option; (option = getopt_long(argc, argv, ":", names, NULL)) != -1;) {
        if (option != 'a')
            return command_option(option, argv);
        alone = "<alone>true</alone>";
    }
    if (optind != argc - 1)
        return command_usage(argv[0], "'group remove' needs the name of one member");
    const char *member = argv[optind];
    AUTO_FREE char *name = format_xml(member);
    AUTO_FREE char *xml =
        xformat("<remove-member xmlns=\"" GROUP_NAMESPACE "\"><name>%s</name>%s</remove-member>",
                name, alone);
    return end_membership(session, xml, member, &err) == DONE ? STATUS_WELL : command_failed(&err);
}
