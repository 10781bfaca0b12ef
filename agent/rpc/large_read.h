/*
 * Large reads of the state take turns, so that many readers do not multiply the agent's memory. Any
 * thread but the core's.
 */
#ifndef NORIA_RPC_LARGE_READ_H
#define NORIA_RPC_LARGE_READ_H

#include "agent/rpc/selection/filter.h"

/** Whether a filter needs all of a long list, with the whole instances. */
bool is_large_read(const struct filter *filter, const struct snapshot *running);

/**
 * Wait for a turn. Two large reads run at a time.
 * @return DONE, after which the caller must call large_read_end(). REFUSED after a minute.
 */
enum outcome large_read_begin(struct error *err);

/** End the turn. */
void large_read_end(void);

#endif
