/*
 * libnetconf2 3: it can be told to leave the context as it is.
 */
#include "cli/libnetconf2.h"

struct nc_session *libnetconf2_connect(int in, int out, struct ly_ctx *ctx)
{
    nc_client_set_new_session_context_autofill(0);
    return nc_connect_inout(in, out, ctx);
}
