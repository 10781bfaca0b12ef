#include "base/node_name.h"

#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/offload.h"
#include "base/string_match.h"

/*
 * Whether a host name has a real domain. "localhost.localdomain" does not count, since it is only a
 * placeholder in the /etc/hosts of an unnamed host.
 */
static bool has_domain(const char *name)
{
    const char *dot = strchr(name, '.');
    return dot && dot[1] && !starts_with(name, "localhost.") && strlen(name) < NODE_NAME_SIZE;
}

/* Replace a host name with its canonical name if that has a domain. Runs on a helper thread. */
static void add_domain(const char *subject, void *name)
{
    const struct addrinfo hints = {.ai_flags = AI_CANONNAME, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    if (getaddrinfo(name, NULL, &hints, &found))
        return;
    if (found && found->ai_canonname && has_domain(found->ai_canonname))
        snprintf(name, NODE_NAME_SIZE, "%s", found->ai_canonname);
    freeaddrinfo(found);
}

bool node_name_find(char name[NODE_NAME_SIZE], unsigned limit_ms, const atomic_bool *hurry)
{
    const struct offload_call call = {"the resolver", add_domain, name, NODE_NAME_SIZE};
    snprintf(name, NODE_NAME_SIZE, "localhost");
    gethostname(name, NODE_NAME_SIZE - 1);
    if (!has_domain(name))
        offload_wait(&call, limit_ms, hurry);
    return has_domain(name);
}
