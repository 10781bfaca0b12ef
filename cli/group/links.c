/*
 * The commands "noria group link", "link add" and "link remove".
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/ip_address.h"
#include "cli/grammar/capture.h"
#include "cli/group/group.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

unsigned long group_link_port(const struct lyd_node *status, const char *number)
{
    return strtoul(data_text(status, "port"), NULL, 10) + strtoul(number, NULL, 10);
}

static void print_link(const struct lyd_node *status, const char *number)
{
    const char *before = ": ";
    terminal_print(PLAIN, "Link %s, UDP port %lu", number, group_link_port(status, number));
    DATA_FOR(status, "member", member)
        DATA_FOR(member, "link", link) {
            if (!data_is(link, "number", number))
                continue;
            terminal_print(PLAIN, "%s%s %s%s", before, data_text(member, "name"),
                           data_text(link, "address"),
                           data_is(link, "up", "false") ? " (down)" : "");
            before = ", ";
        }
    terminal_print(PLAIN, "\n");
}

static enum status list_links(struct session *session)
{
    AUTO_TREE struct lyd_node *data = NULL;
    const struct lyd_node *status = group_read(session, &data);
    if (!status)
        return STATUS_UNKNOWN;
    if (terminal.json)
        lyd_print_file(stdout, data, LYD_JSON, 0);
    else if (!data_find(status, "member"))
        terminal_print(PLAIN, "This node is in no group. 'noria group invite' founds one.\n");
    else
        DATA_FOR(data_find(status, "member"), "link", link)
            print_link(status, data_text(link, "number"));
    return STATUS_WELL;
}

static enum status change_links(struct session *session, const char *xml)
{
    struct error err = {0};
    return session_call(session, xml, NULL, &err) == DONE ? list_links(session)
                                                          : command_failed(&err);
}

static enum status add_link(struct session *session, int count, char **ends)
{
    if (!count)
        return command_usage("group", "'group link add' needs NAME=ADDRESS for each member");
    for (int i = 0; i < count; i++) {
        const char *sign = strchr(ends[i], '=');
        if (!sign || ip_family(sign + 1) == AF_UNSPEC)
            return command_usage("group", "'%s' is not NAME=ADDRESS, such as alpha=192.0.2.11",
                                 ends[i]);
    }
    struct capture request;
    FILE *out = capture_begin(&request);
    fputs("<add-link xmlns=\"" GROUP_NAMESPACE "\">", out);
    for (int i = 0; i < count; i++) {
        AUTO_FREE char *name = xstrndup(ends[i], strcspn(ends[i], "="));
        fputs("<member>", out);
        format_element(out, "name", name);
        format_element(out, "address", ends[i] + strlen(name) + 1);
        fputs("</member>", out);
    }
    fputs("</add-link>", out);
    AUTO_FREE char *xml = capture_end(&request);
    return change_links(session, xml);
}

static enum status remove_link(struct session *session, int count, char **words)
{
    if (count != 1 || strlen(*words) != 1 || **words < '0' || **words >= '0' + GROUP_LINKS_MAX)
        return command_usage("group", "'group link remove' needs the number of one link, which "
                                      "'noria group link' shows");
    AUTO_FREE char *xml = xformat(
        "<remove-link xmlns=\"" GROUP_NAMESPACE "\"><number>%s</number></remove-link>", *words);
    return change_links(session, xml);
}

enum status group_link_command(struct session *session, int argc, char **argv)
{
    if (argc == 1)
        return list_links(session);
    if (!strcmp(argv[1], "add"))
        return add_link(session, argc - 2, argv + 2);
    if (!strcmp(argv[1], "remove"))
        return remove_link(session, argc - 2, argv + 2);
    return command_usage(argv[0], "there is no 'group link %s'; use 'add' or 'remove'", argv[1]);
}
