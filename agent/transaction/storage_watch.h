/*
 * Watches the state folder. It periodically tests whether the folder is writable, raises and clears
 * the alarm storage-failed, and triggers the journal writes that were postponed. Core thread.
 */
#ifndef NORIA_TRANSACTION_STORAGE_WATCH_H
#define NORIA_TRANSACTION_STORAGE_WATCH_H

struct transactions;

/** Start watching the state folder. Call it after conditions_start(). */
void storage_watch_start(struct transactions *queue);

/** Update the alarm storage-failed immediately. */
void storage_watch_judge(struct transactions *queue);

/**
 * Stop watching the state folder. The event loop must run to its end afterwards. `queue` may be
 * NULL, and the watch need not have been started.
 */
void storage_watch_stop(struct transactions *queue);

#endif
