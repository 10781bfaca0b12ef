/*
 * The server's TLS certificate, and the check of client certificates. A connection keeps the
 * certificate that it started with, so a renewal drops no connection.
 */
#ifndef NORIA_RESTCONF_TLS_H
#define NORIA_RESTCONF_TLS_H

#include <gnutls/gnutls.h>
#include <stddef.h>

/**
 * The server's TLS identity: its certificate, its key, and the CAs of client certificates.
 * Reference-counted.
 */
struct identity {
    unsigned refs;
    gnutls_certificate_credentials_t credentials;
    /** Both point into `text`. client_ca is "" if there are no CAs for clients. */
    const char *key, *client_ca;
    char text[]; /**< The certificate, the key and the client CAs, as three strings. */
};

/**
 * Load the TLS certificate, key and client CAs from a file that the agent's identity_read() has
 * created.
 * @return The result with one reference, or NULL after the reason is printed to stderr.
 */
struct identity *identity_load(int file);

/** Release a reference. The identity may be NULL. */
void identity_unref(struct identity *identity);

/**
 * Make a TLS session use the certificate and key in `identity`. Call it before the handshake.
 * @return `identity`, with a new reference that the caller must release.
 */
struct identity *identity_attach(struct identity *identity, gnutls_session_t session);

/**
 * Write the common name of the client's certificate to `name`, or "" if there is none.
 * @return Why the certificate does not verify now against the client CAs, as a static string. It
 *     is "" if the certificate verifies, or if the client has sent none.
 */
const char *identity_name_client(const struct identity *identity, gnutls_session_t session,
                                 char *name, size_t size);

#endif
