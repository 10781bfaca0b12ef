/*
 * A digest is a short text that identifies a configuration.
 *
 * The hash of each entry is computed once and cached in the entry. The digest of a snapshot
 * therefore costs the hashing of the changed entries, plus a little for each entry.
 */
#ifndef NORIA_DATASTORE_DIGEST_H
#define NORIA_DATASTORE_DIGEST_H

#include "agent/datastore/snapshot.h"

/** The buffer size for a digest as text, including the terminating NUL. */
#define DIGEST_TEXT_SIZE 65

/**
 * Compute the SHA-256 of a configuration, as hexadecimal digits. The digest depends only on what is
 * configured, not on the edits that led there or on row numbers. Any thread.
 * @return FAILED if out of memory, or if libcrypto has no SHA-256.
 */
enum outcome snapshot_digest(const struct snapshot *snapshot, char text[DIGEST_TEXT_SIZE],
                             struct error *err);

#endif
