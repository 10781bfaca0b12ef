/*
 * Stalls: threads and child programs that have work and stand still.
 *
 * A thread marks each job. One observer (agent/watchdog.h) looks at the marked threads. The time
 * in which a thread sleeps counts; the time in which it waits for a processor does not. Any thread.
 */
#ifndef NORIA_STALL_H
#define NORIA_STALL_H

#include <stdbool.h>
#include <stddef.h>

/** So long a thread or a child program has to stand still to count as stalled. */
#define STALL_MS 5000

/** The name of the core thread's job. */
#define STALL_CORE "core"

/** Room for what a thread waits for. */
#define STALL_CAUSE_SIZE 200

/** One thread or child program that stands still. */
struct stall {
    const char *name; /**< Static. */
    bool child;
    unsigned milliseconds;        /**< For how long; of a child, STALL_MS. */
    char cause[STALL_CAUSE_SIZE]; /**< Of a thread: "waits for /srv/flag". */
};

/**
 * The calling thread begins a job in which it should never sleep for seconds. Not nested.
 * @param name Static. It fits into "the agent's NAME thread".
 */
void stall_work_begin(const char *name);

/** The job is over. A thread has to call this before it ends. */
void stall_work_end(void);

/** The job has made progress. */
void stall_progress(void);

/** Say what the calling thread waits for. @param what Borrowed until stall_wait_end(). */
void stall_wait_begin(const char *what);

/** The wait is over, which is progress. */
void stall_wait_end(void);

/** A child program has become silent, or is not silent any more. @param name Static. */
void stall_set_child(const char *name, bool silent);

/** Whether a thread with this job was stalled at the last look, and has not moved since. */
bool stall_stands(const char *name);

/** Have a function called for each change by stall_set_child(). It must not block. NULL: none. */
void stall_observe(void (*changed)(void *arg), void *arg);

/**
 * Look at all threads that have a job. The observer's thread.
 * @param elapsed Milliseconds that the observer has meant to wait since its last look. So a pause
 *        of the whole process does not count.
 * @param[out] stalls For each name, the longest stall, also if it is shorter than STALL_MS.
 * @return Their number.
 */
size_t stall_look(unsigned elapsed, struct stall *stalls, size_t room);

#endif
