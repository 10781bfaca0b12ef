/*
 * The watch on the state folder. It has the folder probed, raises and clears the alarm
 * storage-failed, and lets the journal write what it has deferred. Core thread.
 */
#ifndef NORIA_TRANSACTION_STORAGE_WATCH_H
#define NORIA_TRANSACTION_STORAGE_WATCH_H

struct transactions;

/** Begin, after the conditions. */
void storage_watch_start(struct transactions *queue);

/** Bring the alarm up to date now. */
void storage_watch_judge(struct transactions *queue);

/** End; the loop must run out afterwards. NULL is legal, and so is a watch that has not begun. */
void storage_watch_stop(struct transactions *queue);

#endif
