/*
 * The files of an entry that is renamed. One thread.
 */
#ifndef NORIA_HISTORY_RENAME_H
#define NORIA_HISTORY_RENAME_H

#include "agent/metrics/noria-history/store.h"

/** Give all resources of a kind that begin with a word another first word. @param folder The
 * store's. */
void rename_resources(struct store *store, const char *folder, const char *kind, const char *from,
                      const char *to);

#endif
