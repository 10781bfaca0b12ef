/*
 * A digest is a short text that identifies a configuration.
 *
 * The hash of each configuration entry is computed once and cached in the entry. To compute the
 * digest of a snapshot, only the changed entries must be hashed, and the cached hashes are then
 * combined.
 */
#ifndef NORIA_DATASTORE_DIGEST_H
#define NORIA_DATASTORE_DIGEST_H

#include "agent/datastore/snapshot.h"

/** The buffer size for a digest as text, including the terminating NUL. */
#define DIGEST_TEXT_SIZE 65

/**
 * Compute the SHA-256 of a configuration, as hexadecimal digits. The digest depends only on what is
 * configured. It does not depend on the order of past edits, or on the numbers that the agent has
 * assigned to list instances. Any thread.
 * @return FAILED if out of memory, or if libcrypto has no SHA-256.
 */
enum outcome snapshot_digest(const struct snapshot *snapshot, char text[DIGEST_TEXT_SIZE],
                             struct error *err);

#endif
