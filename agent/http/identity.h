/*
 * The certificate of an HTTP server and its key, as they are in their files. Any thread.
 */
#ifndef NORIA_HTTP_IDENTITY_H
#define NORIA_HTTP_IDENTITY_H

#include <openssl/types.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/outcome.h"

/** The files, in PEM format. Borrowed. */
struct identity_files {
    const char *node;        /**< The path of the container that names them, for errors. */
    const char *certificate; /**< NULL: there is no TLS. */
    const char *key;
    const char *client_ca; /**< The issuers of clients' certificates, or NULL. */
};

/** How many files there can be. */
#define IDENTITY_FILES 3

/** What tells a version of the files from the next one. Zero-initialise it. */
struct identity_stamp {
    uint64_t inode[IDENTITY_FILES];
    int64_t size[IDENTITY_FILES],
        changed[IDENTITY_FILES]; /**< Octets; nanoseconds since 1970 UTC. */
};

/** Look at the files. @return false: one cannot be seen. */
bool identity_stamp(const struct identity_files *files, struct identity_stamp *stamp);

/** Whether two stamps are of the same version. */
bool identity_stamp_same(const struct identity_stamp *a, const struct identity_stamp *b);

/**
 * Read the files, and see that they are a certificate and its key.
 * @param[out] identity A file in memory with the texts of certificate, key and client_ca, each
 *        ended by a zero, to be closed; -1 if TLS is not configured, and after a failure.
 */
enum outcome identity_read(const struct identity_files *files, int *identity, struct error *err);

/** The first certificate in a text. @return To be freed with X509_free(); NULL: there is none. */
X509 *identity_parse(const char *text);

#endif
