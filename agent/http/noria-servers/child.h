/*
 * What the child programs noria-http and noria-restconf have in common. Each has one thread, and a
 * message socket to the agent as its standard input.
 */
#ifndef NORIA_HTTP_CHILD_H
#define NORIA_HTTP_CHILD_H

#include <microhttpd.h>

#include "base/ipc.h"

/** GnuTLS's priorities for both servers. RFC 8996 forbids the versions below TLS 1.2. */
#define HTTP_TLS_PRIORITIES "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1"

/** Prepare the process for many clients, and give up its rights. Exit if that fails. */
void http_child_begin(void);

/**
 * Pass the agent's pending messages to take(), and close the descriptors that it leaves in them.
 * @param most The most messages that are handled before clients are served again.
 * @return false if the agent has exited.
 */
bool http_child_hear(int agent, size_t most, void (*take)(int agent, struct ipc_message *message));

/**
 * Return a new number for a request. It includes the process id, because the agent's replies to an
 * earlier process may still arrive, and must not match a request of this one.
 */
int64_t http_child_next_number(void);

/** Add a message's strings from `first` on to a response, as pairs of a header's name and value. */
void http_child_add_headers(struct MHD_Response *response, const struct ipc_message *message,
                            size_t first);

/**
 * Return the descriptor to poll for a server's clients.
 * @param[in,out] wait_ms Is lowered to the time after which the server must run anyway.
 */
int http_child_descriptor(struct MHD_Daemon *daemon, int *wait_ms);

#endif
