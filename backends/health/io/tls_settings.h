/*
 * Whom a check trusts, and which certificate it shows: the grouping "certificates" of
 * noria-health.yang. The settings serve our own sessions (blocking_stream.h), and those of
 * libraries. They verify a server's chain of certificates, but not its name.
 *
 * The event loop's thread. After tls_settings_prepare(), one other thread may use the settings
 * until its dialogue is over.
 */
#ifndef NORIA_HEALTH_TLS_SETTINGS_H
#define NORIA_HEALTH_TLS_SETTINGS_H

#include "backends/health/io/check.h"

/** A path at which nothing can be. It keeps a library from reading its default files. */
#define TLS_NO_FILE "/dev/null/none"

struct tls_settings;

/**
 * Read the settings of a check.
 * @param partial_chain An authority need not be a root, as with curl(1).
 */
struct tls_settings *tls_settings_new(const struct lyd_node *config, bool partial_chain);

/** Free the settings, which may be NULL. All their sessions must have been freed. */
void tls_settings_free(struct tls_settings *settings);

/**
 * Prepare a run. The files are parsed only if they have changed.
 * @param certificate Receives the dates from the run's handshakes. Borrowed until those are over.
 * @return false, with a message in `error`, if a file is unusable.
 */
bool tls_settings_prepare(struct tls_settings *settings, struct check_certificate *certificate,
                          char error[CHECK_ERROR_SIZE]);

/**
 * After a failed run: return whether the server has asked for the check's own certificate, and that
 * has expired. If so, `error` gets a message, and the file is unusable until it changes: MariaDB
 * bans a client for failed handshakes. The date alone is no fault, since a server may ignore it.
 * @param settings May be NULL.
 */
bool tls_settings_excuse(struct tls_settings *settings, char error[CHECK_ERROR_SIZE]);

/**
 * Apply prepared settings to each handshake on this thread from now on. The session's context must
 * have been made under such settings, and no other check may share it.
 * @param settings Borrowed until the next call. NULL leaves the sessions alone.
 */
void tls_settings_impose(struct tls_settings *settings);

#endif
