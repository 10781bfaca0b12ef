/*
 * A virtual server that is named by its address.
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/look/display.h"
#include "view/data.h"

/* Virtual servers with a name, with an address, or with a real server of that address. */
#define FILTER                                                                                     \
    FILTER_SERVERS_BEGIN                                                                           \
    "<virtual-server><name>%s</name><port/></virtual-server>"                                      \
    "<virtual-server><address>%s</address><name/><port/></virtual-server>"                         \
    "<virtual-server><name/><real-server><address>%s</address><port/></real-server>"               \
    "</virtual-server>" FILTER_SERVERS_END

struct endpoint {
    char address[INET6_ADDRSTRLEN]; /* canonical */
    char port[6];                   /* or "" */
};

/* Read "ADDRESS", "ADDRESS:PORT" or "[ADDRESS]:PORT". */
static bool read_endpoint(const char *word, struct endpoint *endpoint)
{
    char text[INET6_ADDRSTRLEN];
    struct in6_addr octets;
    int end = 0;
    if (sscanf(word, "[%45[0-9a-fA-F:.]]:%5[0-9]%n", text, endpoint->port, &end) != 2 &&
        sscanf(word, "%45[0-9.]:%5[0-9]%n", text, endpoint->port, &end) != 2)
        end = 0;
    if (!end || word[end])
        *endpoint->port = '\0';
    const char *address = *endpoint->port ? text : word;
    const int family = strchr(address, ':') ? AF_INET6 : AF_INET;
    return inet_pton(family, address, &octets) == 1 &&
           inet_ntop(family, &octets, endpoint->address, sizeof(endpoint->address));
}

static bool is_at(const struct lyd_node *entry, const struct endpoint *endpoint)
{
    return data_is(entry, "address", endpoint->address) &&
           (!*endpoint->port || data_is(entry, "port", endpoint->port));
}

/* @return The name in the tree; NULL: the reason is told. */
static const char *choose(const struct lyd_node *servers, const char *command, const char *word,
                          const struct endpoint *endpoint)
{
    const char *found = NULL, *second = NULL, *owner = NULL;
    DATA_FOR(servers, "virtual-server", server) {
        const char *name = data_text(server, "name");
        if (!strcmp(name, word))
            return name;
        if (is_at(server, endpoint))
            *(found ? &second : &found) = name;
        DATA_FOR(server, "real-server", real)
            owner = !owner && is_at(real, endpoint) ? name : owner;
    }
    const bool orders = !strcmp(command, "drain") || !strcmp(command, "resume");
    if (owner && orders) /* an order for all real servers must not be a guess */
        terminal_error("%s is a real server: use 'noria %s %s %s', or 'noria %s --host %s' for "
                       "all virtual servers",
                       word, command, owner, word, command, endpoint->address);
    else if (second)
        terminal_error("several virtual servers have %s: name one, such as %s or %s", word, found,
                       second);
    else if (found)
        return found;
    else if (owner)
        terminal_error("%s is a real server of %s: use 'noria %s %s'", word, owner, command, owner);
    else
        terminal_error("there is no virtual server '%s'; 'noria servers' lists them", word);
    return NULL;
}

const char *look_server_name(struct session *session, const char *command, const char *word,
                             struct format *room)
{
    struct endpoint endpoint;
    struct error err = {0};
    struct lyd_node *data = NULL;
    char filter[sizeof(FILTER) + 4 * sizeof(endpoint)];
    if (!read_endpoint(word, &endpoint))
        return word;
    snprintf(filter, sizeof(filter), FILTER, word, endpoint.address, endpoint.address);
    if (session_get_config(session, NC_DATASTORE_RUNNING, filter, &data, &err) != DONE)
        return command_failed(&err), NULL;
    const char *name = choose(data_sibling(data, "virtual-servers"), command, word, &endpoint);
    snprintf(room->text, sizeof(room->text), "%s", name ? name : "");
    lyd_free_all(data);
    return name ? room->text : NULL;
}
