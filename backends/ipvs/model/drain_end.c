#include "backends/ipvs/model/drain_end.h"

constexpr uint64_t SECOND = 1'000'000'000;

/* A connection that was on its way when the weight became 0 is established by then. */
constexpr uint64_t LEAST_TIME = SECOND;

/* The last requests of the clients that a drain moves are answered by then. */
constexpr uint64_t MOVING_TIME = 3 * SECOND;

/* The longest pauses of packets. The looks come about once a second. */
constexpr uint64_t CLOSING_PAUSE = 2'900'000'000;
constexpr uint64_t HALF_CLOSED_PAUSE = 10 * SECOND;

/* A new master has counted and reported by then. */
constexpr uint64_t SHARED_TIME = 2'900'000'000;

/* IPVS calls a connection inactive from its first FIN on, although the answer may still flow. */
static uint64_t count_half_closed(const struct drain_look *look, struct drain_memory *memory)
{
    const struct drain_count *count = &look->count;
    const bool has_new_clients = memory->passed && count->accepted != memory->accepted;
    if (!memory->passed || count->packets != memory->packets)
        memory->passed = look->now;
    memory->packets = count->packets;
    memory->accepted = count->accepted;
    const uint64_t pause = look->now - memory->passed;
    if (count->half_closed && pause < HALF_CLOSED_PAUSE)
        return count->half_closed;
    /* Open connections explain the packets, and so do the short ones of sticky clients. */
    return count->closing && !count->open && pause < CLOSING_PAUSE && !has_new_clients;
}

static bool is_empty(const struct drain_look *look, struct drain_memory *memory, uint64_t clients)
{
    const bool is_needed = clients || look->is_unknown || look->is_needed_elsewhere;
    if (is_needed || !memory->needed)
        memory->needed = look->now;
    if (look->master != MASTER_NONE)
        return look->master == MASTER_DRAINED;
    return !is_needed && (!look->is_shared || look->now - memory->needed >= SHARED_TIME) &&
           look->now - look->begun >= (look->count.is_movable ? MOVING_TIME : LEAST_TIME);
}

struct drain_result ipvs_judge_drain(const struct drain_look *look, struct drain_memory *memory)
{
    const struct drain_count *count = &look->count;
    struct drain_result result = {};
    if (!look->is_standby) {
        const uint64_t half_closed = count_half_closed(look, memory);
        result.clients = count->open + half_closed + count->awaited;
        result.loss.cut = count->open + (half_closed ? half_closed : count->half_closed);
        result.loss.moved = count->flows;
    }
    if (is_empty(look, memory, result.clients))
        result.state = DRAIN_IS_EMPTY;
    else if (look->due && look->now >= look->due)
        result.state = DRAIN_TIMED_OUT;
    return result;
}
