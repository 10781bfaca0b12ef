/*
 * Runs a checker's dialogue on a thread, where a library may block.
 *
 * The event loop keeps the time-out. It ends a late run at once, and shuts the run's socket down,
 * which makes the library return. A check has one thread at most: its next run waits until the last
 * dialogue has returned. So that thread has the check's parameters to itself.
 *
 * The parameters of such a checker begin with the pointer from blocking_new().
 */
#ifndef NORIA_HEALTH_BLOCKING_H
#define NORIA_HEALTH_BLOCKING_H

#include "backends/health/io/check.h"
#include "backends/health/io/tls_settings.h"

struct blocking;

/**
 * A dialogue, which runs on a thread. It ends the run once, by check_end() or its like, but not by
 * check_abort(). Then it has half a second to take its leave of the server.
 * @param job A copy with only `target`, `parameters` and `timeout`, valid during the call.
 */
typedef void blocking_talk(struct check_job *job);

/* On the event loop's thread. */

/**
 * Prepare a check for runs on a thread.
 * @param free_parameters Frees the check's parameters, once no thread uses them.
 * @param tls The settings for each TLS handshake of the dialogue, or NULL. The result owns them.
 */
struct blocking *blocking_new(blocking_talk *talk, void (*free_parameters)(void *parameters),
                              struct tls_settings *tls);

/** Implements checker.start(). If no thread can be had, the run ends with CHECK_UNABLE. */
void blocking_start(struct check_job *job);

/** Implements checker.cancel(). It does not wait for the thread. */
void blocking_cancel(struct check_job *job);

/** Implements checker.free_parameters(). It does not wait for the thread. */
void blocking_free(void *parameters);

/** End the threads, after all checks have been freed. Waits for two seconds at most. */
void blocking_end_threads(void);

/* On the thread of a dialogue. */

/**
 * Name the socket that the library uses from now on. The library keeps its ownership.
 * @param fd The socket, or -1 after the library has closed it.
 * @return false, with errno set, if the descriptors have run out. The dialogue must not wait then.
 */
bool blocking_set_socket(int fd);

/** Say what the run waits for once it is connected, as in check_job.phase. */
void blocking_set_phase(const char *phase);

/** Return whether the dialogue's time is over. */
bool blocking_is_cut(void);

/** Wait for the poll(2) events of the named socket. Return false if the dialogue's time is over. */
bool blocking_wait(short events);

#endif
