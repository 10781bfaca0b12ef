#include "backends/health/model/reason.h"

#include <sys/param.h>

/* A host that is off times out in most runs, and is unreachable whenever ARP gives up. */
static bool are_unreached(enum reason one, enum reason other)
{
    return one >= REASON_UNREACHED && other >= REASON_UNREACHED;
}

static enum reason find_milder(enum reason known, enum reason other)
{
    return !known || are_unreached(known, other) ? MAX(known, other) : MIN(known, other);
}

void reason_note(struct reason_streak *streak, enum reason run, uint8_t retry, bool was_down)
{
    if (run == streak->settled || are_unreached(run, streak->settled)) {
        *streak = (struct reason_streak){.settled = MAX(run, streak->settled)};
        return;
    }
    const unsigned allowed = streak->settled                      ? MAX(retry, 1)
                             : was_down && run < REASON_NO_ANSWER ? 0
                                                                  : retry;
    streak->next = find_milder(streak->next, run);
    if (streak->count++ >= allowed)
        *streak = (struct reason_streak){.settled = streak->next};
}

static bool is_connected(enum reason reason)
{
    return reason == REASON_WRONG_ANSWER || reason == REASON_NO_ANSWER;
}

struct reason_server reason_of_checks(const struct reason_check *checks, size_t count)
{
    struct reason_server server = {};
    enum reason own = REASON_UNTOLD, other = REASON_UNTOLD;
    bool port_passes = false, host_is_gone = false, is_local = false;
    for (const struct reason_check *at = checks; at != checks + count; at++) {
        port_passes |= at->aim == AIM_PORT && at->state == STEERING_UP;
        if (at->state != STEERING_DOWN || !at->reason)
            continue;
        if (at->reason == REASON_LOCAL) {
            is_local = true;
            continue;
        }
        server.is_mute |= !at->only_connects && at->reason != REASON_WRONG_ANSWER;
        server.port_is_dead |= at->aim == AIM_PORT && !is_connected(at->reason);
        host_is_gone |= at->aim == AIM_HOST && at->reason == REASON_HOST_GONE;
        enum reason *mildest = at->aim == AIM_PORT ? &own : &other;
        *mildest = find_milder(*mildest, at->reason);
    }
    /* A filter may hide another port. The clients' port then shows that the host is there. */
    const bool is_filtered = port_passes && other >= REASON_UNREACHED;
    server.port_is_dead |= host_is_gone && !own && !port_passes;
    server.reason = own ? own : is_filtered || (!other && is_local) ? REASON_LOCAL : other;
    return server;
}

enum steering_failure reason_to_failure(enum reason reason)
{
    static const enum steering_failure failures[] = {
        [REASON_REFUSED] = STEERING_REFUSED,     [REASON_WRONG_ANSWER] = STEERING_WRONG_ANSWER,
        [REASON_NO_ANSWER] = STEERING_NO_ANSWER, [REASON_UNREACHED] = STEERING_UNREACHED,
        [REASON_HOST_GONE] = STEERING_UNREACHED,
    };
    return failures[reason];
}
