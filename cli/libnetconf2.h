/*
 * What differs between the versions of libnetconf2: libnetconf2_2.c and libnetconf2_3.c, of which
 * the one that fits the installed libnetconf2 is built.
 */
#ifndef NORIA_CLIENT_LIBNETCONF2_H
#define NORIA_CLIENT_LIBNETCONF2_H

#include <nc_client.h>

/**
 * Exchange the hello messages, and leave the context without the modules of the server.
 * @param in Another descriptor than out.
 * @param ctx With ietf-netconf, compiled. Outlives the session.
 * @return To be freed with nc_session_free(); NULL: there is no NETCONF server, or it went away.
 */
struct nc_session *libnetconf2_connect(int in, int out, struct ly_ctx *ctx);

#endif
