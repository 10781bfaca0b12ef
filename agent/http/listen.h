/*
 * Opens the listening socket of an HTTP server. The agent does this instead of the server's
 * process, because binding may need privileges. Core thread.
 */
#ifndef NORIA_HTTP_LISTEN_H
#define NORIA_HTTP_LISTEN_H

#include <stdint.h>

/**
 * Listen on an address. It may be a virtual address that this node does not have yet.
 * @return A non-blocking socket that the caller closes, or -1 with errno set.
 */
int http_listen(const char *text, uint16_t port);

#endif
