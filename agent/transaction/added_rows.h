/*
 * Rows that the agent adds to the effective configuration, such as a deleted real server that still
 * has clients.
 *
 *     running --(this member's values)--> intended --(added rows)--> effective
 *
 * The backends, the state and SNMP get the effective configuration, so an added row needs no code
 * of its own there. No datastore has the row, and the history does not show it. The rows change
 * with a commit, or by a *refresh*: a transaction that changes only the effective configuration.
 *
 * Core thread.
 */
#ifndef NORIA_TRANSACTION_ADDED_ROWS_H
#define NORIA_TRANSACTION_ADDED_ROWS_H

#include <jansson.h>

#include "agent/transaction/transaction.h"

/** The part of the agent that adds rows to the entries of one list. */
struct row_source {
    const struct unit *unit;
    /**
     * Return a reference to `own` with its added rows (entry_extend()), or nullptr if it gets none.
     * @param former The entry in the effective configuration so far, perhaps under another name.
     * @param own The entry in the new intended configuration.
     */
    struct entry *(*extend)(void *arg, const struct entry *former, const struct entry *own);
    /** Called when a refresh has ended. After a failure, the rows are as they were. */
    void (*refreshed)(void *arg);
    void *arg;
};

/**
 * Set the source of the rows, and ask it about some entries. Call it before the backends start.
 * @param source Borrowed until the queue ends, or until a call with nullptr.
 * @param names An object whose keys are the names of those entries. May be nullptr.
 */
void added_rows_begin(struct transactions *queue, const struct row_source *source, json_t *names);

/**
 * Queue a refresh that asks the source about some entries again. No lock, pending commit or watch
 * holds it up.
 * @param names As above. The refresh keeps a reference.
 */
void added_rows_refresh(struct transactions *queue, json_t *names);

#endif
