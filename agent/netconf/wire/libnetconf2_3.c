/*
 * The implementation of libnetconf2.h for libnetconf2 3.
 */
#include "agent/netconf/wire/libnetconf2.h"

/* ctx is unused: version 3 takes the modules with each session. */
bool libnetconf2_start(struct ly_ctx *ctx)
{
    return !nc_server_init();
}

/* Version 3 takes timeouts only from its own YANG modules. Without them it waits forever. */
NC_MSG_TYPE libnetconf2_greet(int socket, const char *user, struct ly_ctx *ctx,
                              struct nc_session **session)
{
    return nc_accept_inout(socket, socket, user, ctx, session);
}

char **libnetconf2_capabilities(struct ly_ctx *ctx)
{
    return nc_server_get_cpblts(ctx);
}
