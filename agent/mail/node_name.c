#include "agent/mail/node_name.h"

#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/offload.h"

/* Long enough to reach the third name server if the first two do not answer. */
#define RESOLVER_MS 15000

/*
 * Whether a host name has a real domain. "localhost.localdomain" does not count, since it is only a
 * placeholder in the /etc/hosts of an unnamed host.
 */
static bool has_domain(const char *name)
{
    const char *dot = strchr(name, '.');
    return dot && dot[1] && strncmp(name, "localhost.", strlen("localhost.")) != 0 &&
           strlen(name) < MAIL_NODE_NAME_SIZE;
}

/* Replace a host name with its canonical name if that has a domain. Runs on a helper thread. */
static void add_domain(const char *subject, void *name)
{
    const struct addrinfo hints = {.ai_flags = AI_CANONNAME, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    if (getaddrinfo(name, NULL, &hints, &found))
        return;
    if (found && found->ai_canonname && has_domain(found->ai_canonname))
        snprintf(name, MAIL_NODE_NAME_SIZE, "%s", found->ai_canonname);
    freeaddrinfo(found);
}

bool mail_node_name(char name[MAIL_NODE_NAME_SIZE], const atomic_bool *hurry)
{
    const struct offload_call call = {"the resolver", add_domain, name, MAIL_NODE_NAME_SIZE};
    snprintf(name, MAIL_NODE_NAME_SIZE, "localhost");
    gethostname(name, MAIL_NODE_NAME_SIZE - 1);
    if (!has_domain(name))
        offload_wait(&call, RESOLVER_MS, hurry);
    return has_domain(name);
}
