#include "agent/orders/term.h"

#include "base/clock.h"

#define SECOND INT64_C(1000000000)

bool term_is_duration(int64_t since, int64_t until)
{
    return since > 0 && until > since && (until - since) % SECOND == 0 &&
           (until - since) / SECOND <= UINT32_MAX;
}

int64_t term_end(int64_t since, int64_t until)
{
    if (!term_is_duration(since, until))
        return until;
    const int64_t begin = clock_restated(since), now = clock_now();
    return (begin < now ? begin : now) + (until - since);
}

int64_t term_rest(int64_t since, int64_t until)
{
    if (!until)
        return INT64_MAX;
    const int64_t end = term_end(since, until), now = clock_now();
    return end > now ? end - now : 0;
}
