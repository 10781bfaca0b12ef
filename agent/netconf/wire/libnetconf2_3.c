/*
 * The implementation of libnetconf2.h for libnetconf2 3.
 */
#include "agent/netconf/wire/libnetconf2.h"

/*
 * `ctx` is unused here, because libnetconf2 3 takes the YANG context separately for each session.
 */
bool libnetconf2_start(struct ly_ctx *ctx)
{
    return !nc_server_init();
}

/*
 * This call has no timeout. libnetconf2 3 reads timeouts only from its own YANG modules, and waits
 * forever without them.
 */
NC_MSG_TYPE libnetconf2_greet(int socket, const char *user, struct ly_ctx *ctx,
                              struct nc_session **session)
{
    return nc_accept_inout(socket, socket, user, ctx, session);
}

char **libnetconf2_capabilities(struct ly_ctx *ctx)
{
    return nc_server_get_cpblts(ctx);
}
