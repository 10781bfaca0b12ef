/*
 * The interface to the code that differs between versions of libnetconf2. Either libnetconf2_2.c or
 * libnetconf2_3.c is built, depending on the installed version.
 */
#ifndef NORIA_CLIENT_LIBNETCONF2_H
#define NORIA_CLIENT_LIBNETCONF2_H

#include <nc_client.h>

/**
 * Exchange the hello messages without loading the server's modules into the context.
 * @param in Must be a different descriptor from `out`.
 * @param ctx A compiled context with ietf-netconf. It must outlive the session.
 * @return A session for nc_session_free(), or NULL if there is no NETCONF server or it has
 *     disconnected.
 */
struct nc_session *libnetconf2_connect(int in, int out, struct ly_ctx *ctx);

#endif
