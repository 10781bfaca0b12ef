/*
 * Attachments: texts that mean nothing to the journal, and are stored or lost together with their
 * commit. A device group keeps its log in them. A plain value of one thread; {0} is empty.
 */
#ifndef NORIA_DATASTORE_ATTACHMENTS_H
#define NORIA_DATASTORE_ATTACHMENTS_H

#include <stdint.h>

#include "base/text.h"

/** The attachments of the commits that were read. */
struct attachments {
    struct text all;
    size_t last;       /**< Where that of the last commit begins. */
    uint64_t revision; /**< Of the last commit. */
};

/** Add those of a record's commits (commit_record.h). @return false for want of memory. */
bool attachments_take(struct attachments *attachments, const char *payload, size_t length);

/** All attachments in their order; "" without any. Borrowed. */
const char *attachments_all(const struct attachments *attachments);

/** That of the last commit; "" if it has none. Borrowed. */
const char *attachments_last(const struct attachments *attachments);

/** Free them, and empty the value. */
void attachments_clear(struct attachments *attachments);

#endif
