#include "backends/ipvs/sync/tally.h"

/* A note and a datagram can overtake each other, so one note proves nothing. */
#define NOTES_FOR_LOSS 2

/* A surplus comes from a daemon without an agent. It must not hide a later loss. */
#define NOTES_FOR_SURPLUS 5

bool sync_tally_compare(struct sync_tally *tally, uint32_t master, uint32_t sent)
{
    const uint32_t missing = sent - tally->received;
    const int32_t change = (int32_t)(missing - tally->missing);
    if (change > 0)
        tally->streak = tally->streak > 0 ? tally->streak + 1 : 1;
    else if (change < 0)
        tally->streak = tally->streak < 0 ? tally->streak - 1 : -1;
    else
        tally->streak = 0;
    const bool is_lost = master == tally->master && tally->streak == NOTES_FOR_LOSS;
    if (is_lost || master != tally->master || tally->streak == -NOTES_FOR_SURPLUS)
        *tally = (struct sync_tally){tally->received, master, missing, 0};
    return is_lost;
}
