#include "agent/orders/term.h"

#include <stdlib.h>

#include "agent/orders/starts.h"
#include "base/clock.h"

#define SECOND INT64_C(1000000000)

/* A smaller difference between two nodes may be the time that a message has taken. */
#define TOLERANCE (2 * SECOND)

bool term_is_duration(int64_t since, int64_t until)
{
    return since > 0 && until > since && (until - since) % SECOND == 0 &&
           (until - since) / SECOND <= UINT32_MAX;
}

int64_t term_end(int64_t since, int64_t until)
{
    if (!term_is_duration(since, until))
        return until;
    return order_start(since, until) + (until - since);
}

int64_t term_rest(int64_t since, int64_t until)
{
    if (!until)
        return INT64_MAX;
    const int64_t end = term_end(since, until), now = clock_now();
    return end > now ? end - now : 0;
}

int64_t term_adopt(int64_t since, int64_t until, int64_t rest)
{
    if (!term_is_duration(since, until) || rest < 0 || rest > until - since)
        return until;
    const int64_t now = clock_now(), own = term_end(since, until) - now;
    if (llabs(rest - own) <= TOLERANCE || (!rest && own <= 0))
        return until;
    /* Whole seconds keep it a duration. */
    const int64_t span = (until - since + rest - own + SECOND - 1) / SECOND * SECOND;
    return span ? since + span : now;
}
