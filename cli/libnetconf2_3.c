/*
 * The variant for libnetconf2 version 3, which has an option not to load the server's modules.
 */
#include "cli/libnetconf2.h"

struct nc_session *libnetconf2_connect(int in, int out, struct ly_ctx *ctx)
{
    nc_client_set_new_session_context_autofill(0);
    return nc_connect_inout(in, out, ctx);
}
