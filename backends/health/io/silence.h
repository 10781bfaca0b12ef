/*
 * Decides when the lack of any response (silence) shows that a UDP port is open, for checks that
 * require no reply.
 *
 * A closed port is reported by an ICMP error, which may be missing or late:
 *
 * - After a burst of six, a machine sends each peer only one such error a second (Linux,
 *   icmp_ratelimit). So if many ports of one machine are closed, most send no error. Silence
 *   therefore counts only if the machine has not reported another closed port at about the same
 *   time. A port that is known to be closed is retried only slowly, so that it does not use up all
 *   the errors.
 * - A machine that is off is detected only after three seconds, when ARP has got no reply (arp(7)).
 *   Silence therefore counts only after SILENCE_LEAST_MS without an error, however short the
 *   timeout is.
 *
 * Core thread.
 */
#ifndef NORIA_HEALTH_SILENCE_H
#define NORIA_HEALTH_SILENCE_H

#include <sys/queue.h>

#include "backends/health/io/check.h"

/** How long a UDP port must have sent neither a reply nor an ICMP error to count as open. */
#define SILENCE_LEAST_MS 4000

/** The recent ICMP errors of all machines, shared by all checks. */
struct silences;

/** What is known about one UDP port. It is part of a check's parameters, and starts as all zero. */
struct silence {
    struct silences *all;
    const union socket_address *address;
    uint64_t sent;  /**< When the last datagram was sent (uv_hrtime()). */
    uint64_t since; /**< When the first datagram after the last error was sent, or 0. */
    /**
     * The time that is reserved for the next retry of this closed port, or 0 if none is reserved.
     */
    uint64_t turn;
    bool refused; /**< The last response said that the port is closed. */
    /**
     * The lack of an ICMP error proves nothing: the machine reported another closed port at about
     * the time of the last datagram, and may have hit its rate limit.
     */
    bool doubtful;
    LIST_ENTRY(silence) link; /**< In the list of recently probed ports, if `le_prev` is set. */
};

/** Create the shared state. */
struct silences *silences_new(void);

/** Free the shared state. silence_forget() must have been called for all ports. */
void silences_free(struct silences *all);

/** Record that a machine has reported a closed port. */
void silences_refused(struct silences *all, const union socket_address *address);

/**
 * Return whether a datagram may be sent to the port now.
 * @param[out] wait If not, the number of milliseconds to wait.
 */
bool silence_may_ask(struct silence *silence, uint64_t *wait);

/** Record that a datagram was sent to the port. */
void silence_sent(struct silence *silence);

/** Record that an error or a reply has come from the port. */
void silence_broken(struct silence *silence, bool refused);

/**
 * Return whether the port has been free of ICMP errors for long enough to count as open.
 * @param[out] wait If not, the milliseconds after which a retry is worthwhile. 0 means at the
 *     check's next regular run.
 */
bool silence_counts(const struct silence *silence, uint64_t *wait);

/** Remove a port from the shared state. */
void silence_forget(struct silence *silence);

#endif
