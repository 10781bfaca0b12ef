/*
 * Finds the list entry that a user names without its list, as in "show web". Main thread only.
 */
#ifndef NORIA_CLI_NAMED_ENTRY_H
#define NORIA_CLI_NAMED_ENTRY_H

#include "cli/grammar/line.h"
#include "cli/session.h"

/**
 * Rewrite words that the grammar has refused, if the first is the name or address of an entry
 * directly below a top-level container: "web health" becomes "virtual-server web health".
 * @param[out] meant The new words. The caller clears them, whatever the result is.
 * @param[in,out] err The grammar's error. It is cleared if the result is true. Otherwise it may be
 *     replaced by a better one.
 * @return Whether exactly one entry has that name or address.
 */
bool named_entry_words(struct session *session, NC_DATASTORE source, char *const *words,
                       size_t count, struct line *meant, struct error *err);

#endif
