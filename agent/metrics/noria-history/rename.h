/*
 * Rename the history files of a configuration entry that has been renamed. For use by one thread
 * only.
 */
#ifndef NORIA_HISTORY_RENAME_H
#define NORIA_HISTORY_RENAME_H

#include "agent/metrics/noria-history/store.h"

/**
 * Rename all resources of one kind whose name has 'from' as its first part, such as "web" in
 * "web+10.0.0.1+80". That part becomes 'to'.
 * @param folder The store's folder.
 */
void rename_resources(struct store *store, const char *folder, const char *kind, const char *from,
                      const char *to);

#endif
