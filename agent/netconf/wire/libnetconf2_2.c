/*
 * The implementation of libnetconf2.h for libnetconf2 2.0.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "agent/netconf/wire/libnetconf2.h"
#include "base/alloc.h"

bool libnetconf2_start(struct ly_ctx *ctx)
{
    if (nc_server_init(ctx))
        return false;
    nc_server_set_hello_timeout(UINT16_MAX); /* the agent enforces a shorter timeout itself */
    return true;
}

NC_MSG_TYPE libnetconf2_greet(int socket, const char *user, struct ly_ctx *ctx,
                              struct nc_session **session)
{
    return nc_accept_inout(socket, socket, user, session);
}

char **libnetconf2_capabilities(struct ly_ctx *ctx)
{
    const char **all = nc_server_get_cpblts(ctx);
    size_t count = 0;
    while (all && all[count])
        count++;
    char **copies = all ? xcalloc(count + 1, sizeof(*copies)) : NULL;
    for (size_t i = 0; i < count; i++) {
        copies[i] = xstrdup(all[i]);
        lydict_remove(ctx, all[i]);
    }
    free(all);
    return copies;
}
