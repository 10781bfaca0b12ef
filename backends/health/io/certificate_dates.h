/*
 * Finds the certificate whose expiry threatens a check. Any thread.
 */
#ifndef NORIA_HEALTH_CERTIFICATE_DATES_H
#define NORIA_HEALTH_CERTIFICATE_DATES_H

#include <openssl/x509.h>

#include "backends/health/io/check.h"

/**
 * Return whether a certificate is in its last 14 days, or past them. If it lives for less than
 * that, the last sixth of its life counts. All times are in seconds since 1970 UTC.
 */
bool health_certificate_ends_soon(int64_t begin, int64_t end, int64_t now);

/**
 * Keep in `urgent` the most urgent of itself and a chain, which may be NULL. That is the first to
 * end of those that end soon, or else of all.
 * @param own The chain is the check's, not the server's.
 */
void certificate_note_chain(struct check_certificate *urgent, STACK_OF(X509) * chain, bool own);

/** Note a server's chain after X509_verify_cert(). An authority's valid replacement counts for it.
 */
void certificate_note_server(struct check_certificate *urgent, X509_STORE_CTX *verified);

/**
 * Return the chain of a certificate that lasts longest, for sk_X509_pop_free(). It may lack a root.
 * @param authorities More issuers, or NULL.
 */
STACK_OF(X509) *
    certificate_lasting_chain(X509 *own, STACK_OF(X509) * issuers, X509_STORE *authorities);

#endif
