/*
 * The operational state of directors.
 */
#ifndef NORIA_IPVS_DIRECTOR_STATE_H
#define NORIA_IPVS_DIRECTOR_STATE_H

#include "backends/ipvs/director/engine.h"

/** Add the state of the requested directors. Any thread, several at a time. */
enum outcome ipvs_directors_state(struct ipvs_engine *const *engines, size_t count,
                                  const struct state_request *request, struct error *err);

/**
 * Query the size of a director's connection table. Any thread.
 * @return The number of hash buckets, or 0 if the kernel cannot be read or has no table yet.
 */
uint32_t ipvs_connection_table_size(struct ipvs_engine *engine);

#endif
