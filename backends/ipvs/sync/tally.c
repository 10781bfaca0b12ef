#include "backends/ipvs/sync/tally.h"

/*
 * A note and a datagram can overtake each other, so a change counts only at its second note. A
 * surplus comes from a link that doubles datagrams, or from a daemon without an agent.
 */
bool sync_tally_compare(struct sync_tally *tally, uint32_t master, uint32_t sent)
{
    const uint32_t missing = sent - tally->received;
    const int32_t change = (int32_t)(missing - tally->missing);
    const bool lasts = (int64_t)change * tally->change > 0;
    const bool is_lost = master == tally->master && lasts && change > 0;
    tally->change = change;
    if (lasts || master != tally->master)
        *tally = (struct sync_tally){tally->received, master, missing, 0};
    return is_lost;
}
