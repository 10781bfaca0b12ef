/*
 * The ledger records each service and destination as the agent last wrote it to the kernel's table.
 * Anything that differs in the kernel was changed by somebody else. Code that writes the table can
 * therefore tell whether a write is a new change, or repairs somebody else's change (drift).
 *
 * Each record takes 24 bytes: a hash of the identity, a hash of the settings, and a destination's
 * last weight. Core thread.
 */
#ifndef NORIA_IPVS_LEDGER_H
#define NORIA_IPVS_LEDGER_H

#include "backends/ipvs/kernel/plan.h"

/** The record of what the agent has written to one IPVS table. */
struct ipvs_ledger;

/** Create an empty ledger, to be freed with ipvs_ledger_free(). */
struct ipvs_ledger *ipvs_ledger_new(void);

/** Free a ledger, which may be NULL. */
void ipvs_ledger_free(struct ipvs_ledger *ledger);

/** Remove all records. Call it when the kernel starts again with an empty table. */
void ipvs_ledger_clear(struct ipvs_ledger *ledger);

/** Return whether the ledger has no records. */
bool ipvs_ledger_is_empty(const struct ipvs_ledger *ledger);

/** Record all services and destinations of `table` as written by the agent. */
void ipvs_ledger_know(struct ipvs_ledger *ledger, const struct ipvs_table *table);

/** Update the records for an operation that was sent to the kernel, according to its result. */
void ipvs_ledger_note(struct ipvs_ledger *ledger, const struct ipvs_operation *operation);

/**
 * Return whether the agent has left a destination with the given settings, and `weight` was not its
 * last weight other than 0. If an earlier run of the agent has written the 0, the first call's
 * `weight` is recorded as the last one. So a restart changes nothing in the kernel.
 */
bool ipvs_ledger_lacks_last_weight(struct ipvs_ledger *ledger,
                                   const struct ipvs_service_id *service,
                                   const struct ipvs_destination *destination, uint32_t weight);

/**
 * Return whether an operation undoes or overwrites somebody else's change. Call it before
 * ipvs_ledger_note().
 */
bool ipvs_ledger_undoes(const struct ipvs_ledger *ledger, const struct ipvs_operation *operation);

/**
 * Return whether an operation does nothing but undo somebody else's change, so that it restores
 * what the agent last wrote.
 */
bool ipvs_ledger_only_undoes(const struct ipvs_ledger *ledger,
                             const struct ipvs_operation *operation);

#endif
