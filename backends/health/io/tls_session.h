/*
 * TLS with OpenSSL, for checkers that implement their protocol themselves. No session is resumed.
 * The event loop's thread.
 */
#ifndef NORIA_HEALTH_TLS_SESSION_H
#define NORIA_HEALTH_TLS_SESSION_H

#include <libyang/libyang.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "backends/health/io/check.h"

/** What the sessions of one check share. */
struct tls_client;

/** A TLS session on a connection. */
struct tls_session;

/**
 * Read the TLS settings (the grouping "tls" of noria-health.yang).
 * @param target If no server name is configured, the certificate must match this address.
 */
struct tls_client *tls_client_new(const struct lyd_node *config, const struct check_target *target);

/** Free a client, which may be NULL. All its sessions must have been freed. */
void tls_client_free(struct tls_client *client);

/**
 * Start a session on a connected, non-blocking socket. The caller keeps ownership of the socket.
 * @param certificate As for tls_settings_prepare().
 * @param[out] error The error message, if NULL is returned.
 */
struct tls_session *tls_session_new(struct tls_client *client, int fd,
                                    struct check_certificate *certificate,
                                    char error[CHECK_ERROR_SIZE]);

/** Tell the server of the end, without waiting, and free the session. It may be NULL. */
void tls_session_free(struct tls_session *session);

/**
 * Continue the handshake. Return 0 once it is complete, otherwise -1 with errno set:
 * - EAGAIN: wait for tls_session_events(), and call again.
 * - EPROTO: tls_session_error() describes the error.
 * - Any other value is an error of the socket.
 */
int tls_session_handshake(struct tls_session *session);

/** Send data as send(2) does. errno is set as by tls_session_handshake(). */
ssize_t tls_session_send(struct tls_session *session, const void *data, size_t size);

/** Receive data as recv(2) does. errno is set as by tls_session_handshake(). Read until EAGAIN. */
ssize_t tls_session_receive(struct tls_session *session, void *data, size_t size);

/** Return the event that the last call is waiting for: EPOLLIN or EPOLLOUT. */
uint32_t tls_session_events(const struct tls_session *session);

/** Return the message of the last error. It is valid as long as the session. */
const char *tls_session_error(const struct tls_session *session);

#endif
