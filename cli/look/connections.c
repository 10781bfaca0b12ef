/*
 * The command 'noria connections', which shows the kernel's IPVS connection table.
 */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/grammar/capture.h"
#include "cli/look/display.h"
#include "view/data.h"
#include "view/format.h"

static void add_endpoint(struct table *table, const struct lyd_node *connection, const char *side)
{
    char address[32], port[32];
    snprintf(address, sizeof(address), "%s-address", side);
    snprintf(port, sizeof(port), "%s-port", side);
    const char *text = data_text(connection, address);
    table_cell(table, PLAIN, strchr(text, ':') ? "[%s]:%s" : "%s:%s", text,
               data_text(connection, port));
}

static void show_table(const struct lyd_node *reply)
{
    static const struct column columns[] = {
        {"PROTOCOL", false, SHRINK_NOT}, {"CLIENT", false, SHRINK_NOT},
        {"VIRTUAL", false, SHRINK_NOT},  {"REAL", false, SHRINK_NOT},
        {"STATE", false, SHRINK_NOT},    {"EXPIRES", true, SHRINK_NOT},
        {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    DATA_FOR(reply, "connection", connection) {
        table_cell(table, PLAIN, "%s", data_text(connection, "protocol"));
        add_endpoint(table, connection, "client");
        add_endpoint(table, connection, "virtual");
        add_endpoint(table, connection, "real");
        table_cell(table, PLAIN, "%s", data_text(connection, "state"));
        table_cell(table, PLAIN, "%s s", data_text(connection, "expires"));
    }
    size_t shown = table_rows(table);
    uint64_t matched = data_number(reply, "matched");
    table_show(table, 0);
    if (data_find(reply, "incomplete"))
        terminal_print(PLAIN,
                       "The list is incomplete: the kernel's table is too large to read in time.\n"
                       "At least %llu connections match. 'noria servers' counts all.\n",
                       (unsigned long long)matched);
    else if (!matched)
        terminal_print(PLAIN, "No connections.\n");
    else if (matched > shown)
        terminal_print(FAINT, "and %llu more: -n shows as many as you like\n",
                       (unsigned long long)(matched - shown));
}

#define OPERATION "/noria-ipvs:show-connections/"

/*
 * Build the XML of the request from the command line. The caller frees it. If the command line is
 * wrong, print an error and return NULL.
 */
static char *make_request(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {{"client", required_argument, NULL, 'c'},
                                          {"real", required_argument, NULL, 'r'},
                                          {NULL, 0, NULL, 0}};
    const char *client = NULL, *real = NULL, *limit = "100";
    struct format prefix, address, most;
    int option;
    optind = 0; /* Reset getopt_long(). */
    while ((option = getopt_long(argc, argv, ":n:", names, NULL)) != -1) {
        if (option == 'c')
            client = optarg;
        else if (option == 'r')
            real = optarg;
        else if (option == 'n')
            limit = optarg;
        else
            return command_option(option, argv), NULL;
    }
    if (argc > optind + 1)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind + 1]), NULL;
    if (!command_value(session, OPERATION "client-prefix", client, &prefix) ||
        !command_value(session, OPERATION "real-address", real, &address) ||
        !command_value(session, OPERATION "limit", limit, &most))
        return NULL;
    struct format room;
    const char *server = argv[optind];
    if (server && !(server = look_server_name(session, argv[0], server, &room)))
        return NULL;
    struct capture request;
    FILE *stream = capture_begin(&request);
    fputs("<show-connections xmlns=\"urn:noria:yang:noria-ipvs\">", stream);
    format_element(stream, "virtual-server", server);
    format_element(stream, "real-address", real ? address.text : NULL);
    format_element(stream, "client-prefix", client ? prefix.text : NULL);
    format_element(stream, "limit", most.text);
    fputs("</show-connections>", stream);
    return capture_end(&request);
}

enum status look_connections(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *reply = NULL;
    AUTO_FREE char *request = make_request(session, argc, argv);
    if (!request)
        return STATUS_UNKNOWN;
    if (session_call(session, request, &reply, &err) != DONE)
        return command_failed(&err), STATUS_UNKNOWN;
    if (!look_json(reply))
        show_table(reply);
    return data_find(reply, "incomplete") ? STATUS_WARNING : STATUS_WELL;
}
