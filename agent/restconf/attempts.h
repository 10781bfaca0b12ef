/*
 * Counts wrong passwords for each pair of address and user. A limit per connection would be
 * useless, since an HTTP client can reconnect for each attempt. The table has no lock of its own,
 * so the caller must serialise access.
 */
#ifndef NORIA_RESTCONF_ATTEMPTS_H
#define NORIA_RESTCONF_ATTEMPTS_H

#include <stdint.h>

/** A count of failed logins is reset this long after the last failure. */
#define ATTEMPTS_SECONDS 10

/**
 * How many pairs of address and user are tracked. A new pair evicts the one with the lowest count.
 */
#define ATTEMPTS_PAIRS 1024

/** The table of counts. Zero-initialise it. */
struct attempts {
    struct attempt {
        uint64_t pair; /**< A hash of address and user. */
        int64_t last;  /**< The time of the last failure, by milliseconds_now(). */
        unsigned count;
    } all[ATTEMPTS_PAIRS];
};

/** Return the number of recent failures of a user from an address. */
unsigned attempts_count(const struct attempts *attempts, const char *host, const char *user,
                        int64_t now);

/** Count a failed login of a user from an address. */
void attempts_add(struct attempts *attempts, const char *host, const char *user, int64_t now);

#endif
