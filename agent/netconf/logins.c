/*
 * Chooses the connection to close when too many logins are pending.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/netconf/internal.h"

/* A connection that has not logged in yet, and its rank by age: 0 is the newest. */
struct waiting {
    struct connection *connection;
    size_t place;
};

/* Sort by address, and within one address from the newest connection to the oldest. */
static int compare(const void *a, const void *b)
{
    const struct waiting *one = a, *other = b;
    int order = strcmp(one->connection->host, other->connection->host);
    return order ? order : (one->place > other->place) - (one->place < other->place);
}

/*
 * Find the client address with the most pending logins, and return its oldest connection. If
 * several addresses tie, return the oldest connection among them.
 */
static struct connection *choose(struct waiting *all, size_t count)
{
    const struct waiting *chosen = NULL;
    size_t most = 0, run = 0;
    qsort(all, count, sizeof(*all), compare);
    for (size_t i = 0; i < count; i++) {
        run++;
        if (i + 1 < count && !strcmp(all[i].connection->host, all[i + 1].connection->host))
            continue;
        if (run > most || (run == most && all[i].place > chosen->place)) {
            most = run;
            chosen = &all[i];
        }
        run = 0;
    }
    return chosen ? chosen->connection : NULL;
}

void logins_make_room(struct netconf_server *server)
{
    struct waiting *all = xcalloc(server->login_count, sizeof(*all));
    size_t count = 0;
    for (struct connection *c = server->connections; c; c = c->next)
        if (!c->logged_in && count < server->login_count) {
            all[count] = (struct waiting){c, count};
            count++;
        }
    struct connection *dropped = choose(all, count);
    free(all);
    if (!dropped)
        return;
    log_notice(AREA_NETCONF, "closed the connection from %s: max-logins is reached", dropped->host);
    server_limit_met(server, LIMIT_LOGINS);
    dropped->logged_in = true; /* so that it is not counted as a pending login again */
    server->login_count--;
    shutdown(dropped->socket, SHUT_RDWR);
}
