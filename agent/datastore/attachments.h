/*
 * An attachment is a string that the journal stores with a commit but does not interpret. It is
 * stored or lost together with its commit. A device group stores its replication log in
 * attachments.
 *
 * A struct attachments is a plain value that one thread uses; {0} is empty.
 */
#ifndef NORIA_DATASTORE_ATTACHMENTS_H
#define NORIA_DATASTORE_ATTACHMENTS_H

#include <stdint.h>

#include "base/text.h"

/** The attachments of the commits that were read. */
struct attachments {
    struct text all;
    size_t last;       /**< The offset in 'all' of the last commit's attachment. */
    uint64_t revision; /**< The revision of the last commit. */
};

/**
 * Append the attachments of the commits in a journal record (commit_record.h). @return false if out
 * of memory.
 */
bool attachments_take(struct attachments *attachments, const char *payload, size_t length);

/**
 * Return all attachments concatenated in order, or "" if there are none. The string is borrowed.
 */
const char *attachments_all(const struct attachments *attachments);

/** Return the last commit's attachment, or "" if it has none. The string is borrowed. */
const char *attachments_last(const struct attachments *attachments);

/** Free the attachments, and empty the struct. */
void attachments_clear(struct attachments *attachments);

#endif
