/*
 * The server's certificate, and those of clients. A connection keeps the identity that it began
 * with, so a renewal cuts nobody.
 */
#ifndef NORIA_RESTCONF_TLS_H
#define NORIA_RESTCONF_TLS_H

#include <gnutls/gnutls.h>
#include <stddef.h>

/** A certificate, its key, and the issuers of clients' certificates. Counted by reference. */
struct identity {
    unsigned refs;
    gnutls_certificate_credentials_t credentials;
    const char *key, *client_ca; /**< In the text; "" if there are no issuers. */
    char text[];                 /**< The certificate, and behind it the others. */
};

/** Read a file of identity_read(). @return With one reference; NULL: a line on stderr says why. */
struct identity *identity_load(int file);

/** Give a reference back. NULL is legal. */
void identity_unref(struct identity *identity);

/** Use an identity for a session before its handshake. @return One reference more. */
struct identity *identity_attach(struct identity *identity, gnutls_session_t session);

/** The common name of the client, if one of the issuers vouches for it now; else "". */
void identity_name_client(const struct identity *identity, gnutls_session_t session, char *name,
                          size_t size);

#endif
