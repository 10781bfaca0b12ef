#include "agent/restconf/noria-restconf/clients.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "base/alloc.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"

static bool is_stranger(const struct client *client)
{
    return !client->logged_in && !client->waiting && !client->cut;
}

/* Shut a connection down. libmicrohttpd then sees the end of the socket, and closes it. */
static void cut(struct clients *clients, struct client *client)
{
    shutdown(client->socket, SHUT_RDWR);
    client->cut = true;
    clients->count--;
}

bool clients_make_room(struct clients *clients)
{
    unsigned strangers[UCHAR_MAX + 1] = {0};
    struct client *chosen = NULL;
    if (clients->count < clients->most)
        return true;
    for (const struct client *client = clients->first; client; client = client->next)
        strangers[client->bucket] += is_stranger(client);
    for (struct client *client = clients->first; client; client = client->next)
        if (is_stranger(client) &&
            (!chosen || strangers[client->bucket] >= strangers[chosen->bucket]))
            chosen = client;
    if (chosen)
        cut(clients, chosen);
    return chosen;
}

struct client *client_add(struct clients *clients, int socket, const struct sockaddr *address)
{
    struct client *client = xmalloc(sizeof(*client));
    *client = (struct client){.next = clients->first,
                              .socket = socket,
                              .login_deadline = milliseconds_now() + clients->login_ms};
    for (const char *at = ip_text(ip_of_socket(address), client->host); *at; at++)
        client->bucket = (unsigned char)(client->bucket * 31 + *at);
    clients->first = client;
    clients->count++;
    return client;
}

void client_remove(struct clients *clients, struct client *client)
{
    if (!client)
        return;
    struct client **place = &clients->first;
    while (*place != client)
        place = &(*place)->next;
    *place = client->next;
    clients->count -= !client->cut;
    identity_unref(client->identity);
    free(client);
}

void clients_cut_late(struct clients *clients)
{
    const int64_t now = milliseconds_now();
    for (struct client *client = clients->first; client; client = client->next)
        if (!client->cut && now > (is_stranger(client) ? client->login_deadline : client->deadline))
            cut(clients, client);
}
