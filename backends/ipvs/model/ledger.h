/*
 * The ledger: what the agent has left in the kernel's table, service by service and destination by
 * destination. Whatever the kernel holds otherwise, somebody else has changed. So each path that
 * writes the table can tell its own changes from those that it undoes.
 *
 * A digest stands for the settings of each, 16 octets for both. Core thread.
 */
#ifndef NORIA_IPVS_LEDGER_H
#define NORIA_IPVS_LEDGER_H

#include "backends/ipvs/kernel/plan.h"

/** The ledger of one table. */
struct ipvs_ledger;

/** An empty ledger. @return To be freed with ipvs_ledger_free(); NULL for want of memory. */
struct ipvs_ledger *ipvs_ledger_new(void);

/** Free a ledger; NULL is legal. */
void ipvs_ledger_free(struct ipvs_ledger *ledger);

/** Forget everything: the kernel begins with an empty table. */
void ipvs_ledger_clear(struct ipvs_ledger *ledger);

/** Whether nothing is written down. */
bool ipvs_ledger_is_empty(const struct ipvs_ledger *ledger);

/** Write down that a table was left as it is; without memory, less is noticed. */
void ipvs_ledger_know(struct ipvs_ledger *ledger, const struct ipvs_table *table);

/** Write down an operation that was run, by its result. */
void ipvs_ledger_note(struct ipvs_ledger *ledger, const struct ipvs_operation *operation);

/**
 * Whether an operation undoes, or overwrites, what somebody else has done. To be asked before the
 * operation is noted.
 */
bool ipvs_ledger_undoes(const struct ipvs_ledger *ledger, const struct ipvs_operation *operation);

/**
 * Whether an operation does nothing but undo: its outcome is what the agent had left.
 */
bool ipvs_ledger_only_undoes(const struct ipvs_ledger *ledger,
                             const struct ipvs_operation *operation);

#endif
