/*
 * Remove imported health checks that have no port to connect to.
 */
#include <string.h>

#include "importer/service.h"

static bool is_port(const struct lyd_node *port)
{
    return port && strcmp(lyd_get_value(port), "0") != 0;
}

static bool needs_port(const struct lyd_node *check)
{
    static const char *const portless[] = {"ping", "command", "file", "bfd"};
    for (size_t i = 0; i < COUNT(portless); i++)
        if (import_find(check, portless[i]))
            return false;
    return !import_find(check, "connect-port");
}

static void take_out(struct import *import, struct lyd_node *health)
{
    struct lyd_node *check, *next;
    LY_LIST_FOR_SAFE(lyd_child(health), next, check)
    {
        if (strcmp(check->schema->name, "check") != 0 || !needs_port(check))
            continue;
        import_left(import, import_place(check),
                    "check %s: left out; neither it nor the real server has a port to connect to",
                    lyd_get_value(lyd_child(check)));
        lyd_free_tree(check);
    }
}

void service_take_out_portless(struct import *import, struct lyd_node *server)
{
    const struct lyd_node *member = import_find(server, "member");
    struct lyd_node *real;
    if (is_port(import_find(member ? member : server, "port")))
        return;
    LY_LIST_FOR(lyd_child(server), real)
    {
        struct lyd_node *health = import_find(real, "health");
        if (strcmp(real->schema->name, "real-server") != 0 || is_port(import_find(real, "port")) ||
            import_find(health, "connect-port"))
            continue;
        take_out(import, health);
        take_out(import, import_find(server, "health"));
    }
}
