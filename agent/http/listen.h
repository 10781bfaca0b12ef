/*
 * The socket of an HTTP server. The agent opens it, as that may need rights. Core thread.
 */
#ifndef NORIA_HTTP_LISTEN_H
#define NORIA_HTTP_LISTEN_H

#include <stdint.h>

/**
 * Listen at an address, also at a virtual one that comes to this node later.
 * @return A socket that does not block, to be closed; -1 with errno.
 */
int http_listen(const char *text, uint16_t port);

#endif
