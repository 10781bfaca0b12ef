/*
 * The values in use of unset leaves whose default depends on other settings. Any thread.
 *
 * YANG cannot state such a default. A read that a client may write back omits these values, even
 * with report-all: once written back, they would no longer follow the other settings.
 */
#ifndef NORIA_RPC_DERIVED_DEFAULTS_H
#define NORIA_RPC_DERIVED_DEFAULTS_H

#include "agent/datastore/snapshot.h"

/**
 * Add the derived defaults to a private copy of an entry, as default nodes.
 * @param settings The configuration that is read. If it lacks the entry, nothing is added.
 * @param node The entry's node in the copy, which has the defaults of the schema already.
 * @return false if out of memory.
 */
bool derived_defaults_add(const struct schema *schema, const struct snapshot *settings,
                          const struct entry *entry, struct lyd_node *node);

#endif
