/*
 * Wrong passwords, counted for each address and user: a client of HTTP may connect anew for each
 * attempt, so a limit for one connection would be none. A plain value that its owner guards.
 */
#ifndef NORIA_RESTCONF_ATTEMPTS_H
#define NORIA_RESTCONF_ATTEMPTS_H

#include <stdint.h>

/** A count is forgotten so long after its last failure. */
#define ATTEMPTS_SECONDS 10

/** Pairs of address and user that are counted; the lowest count makes room for another. */
#define ATTEMPTS_PAIRS 1024

/** The counts. Zero-initialise it. */
struct attempts {
    struct attempt {
        uint64_t pair; /**< A hash. */
        int64_t last;  /**< By milliseconds_now(). */
        unsigned count;
    } all[ATTEMPTS_PAIRS];
};

/** How many failures count now. */
unsigned attempts_count(const struct attempts *attempts, const char *host, const char *user,
                        int64_t now);

/** Count a failure. */
void attempts_add(struct attempts *attempts, const char *host, const char *user, int64_t now);

#endif
