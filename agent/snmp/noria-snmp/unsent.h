/*
 * Answers that a connection has not taken yet: its manager reads slowly, or not at all.
 *
 * On the one thread of noria-snmp, which never waits for a manager.
 */
#ifndef NORIA_SNMP_CHILD_UNSENT_H
#define NORIA_SNMP_CHILD_UNSENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** What one connection has not taken. Zero-initialise before use. */
struct unsent {
    char *octets; /**< Owned; NULL: it has taken all. */
    size_t length, sent;
    int64_t since; /**< When it took something last, by moment_now(). */
};

/**
 * Send an answer, behind those that wait; what is not taken at once is kept.
 * @return false if the connection has to end: it is broken, too much waits, or there is no memory.
 */
bool unsent_add(struct unsent *unsent, int socket, const char *octets, size_t length);

/**
 * Send what waits, as far as it is taken.
 * @return false if the connection has to end: it is broken, or has taken nothing for too long.
 */
bool unsent_resume(struct unsent *unsent, int socket);

/** Milliseconds until unsent_resume() is due, whatever the connection takes; -1: nothing waits. */
int unsent_wait(const struct unsent *unsent);

/** Free what waits. */
void unsent_clear(struct unsent *unsent);

#endif
