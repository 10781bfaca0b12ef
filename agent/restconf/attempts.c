#include "agent/restconf/attempts.h"

#include <stddef.h>

#include "base/hash_table.h"

static uint64_t hash_pair(const char *host, const char *user)
{
    return hash_text(hash_text(0, host), user);
}

static unsigned count_of(const struct attempt *attempt, int64_t now)
{
    return now - attempt->last < (int64_t)ATTEMPTS_SECONDS * 1000 ? attempt->count : 0;
}

/* Return the index of a pair, or of the slot with the lowest count if the pair is not there. */
static size_t place_of(const struct attempts *attempts, uint64_t pair, int64_t now)
{
    size_t lowest = 0;
    for (size_t i = 0; i < ATTEMPTS_PAIRS; i++) {
        if (attempts->all[i].pair == pair)
            return i;
        if (count_of(&attempts->all[i], now) < count_of(&attempts->all[lowest], now))
            lowest = i;
    }
    return lowest;
}

unsigned attempts_count(const struct attempts *attempts, const char *host, const char *user,
                        int64_t now)
{
    const uint64_t pair = hash_pair(host, user);
    const struct attempt *attempt = &attempts->all[place_of(attempts, pair, now)];
    return attempt->pair == pair ? count_of(attempt, now) : 0;
}

void attempts_add(struct attempts *attempts, const char *host, const char *user, int64_t now)
{
    const uint64_t pair = hash_pair(host, user);
    const unsigned count = attempts_count(attempts, host, user, now);
    attempts->all[place_of(attempts, pair, now)] = (struct attempt){pair, now, count + 1};
}
