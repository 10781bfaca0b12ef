/*
 * Derives why a server is down from the failed runs of its checks. tests/unit/health_reason.c is
 * the table of cases. The functions are pure. Any thread.
 */
#ifndef NORIA_HEALTH_REASON_H
#define NORIA_HEALTH_REASON_H

#include "agent/steering/steering.h"

/** Why a run or a check has failed. The further down a reason stands, the more clients it costs. */
enum reason : uint8_t {
    REASON_UNTOLD,
    REASON_LOCAL, /**< The failure says nothing of the network, as that of a command. */
    REASON_REFUSED,
    REASON_WRONG_ANSWER,
    REASON_NO_ANSWER, /**< The connection stood, and the run has timed out. */
    REASON_UNREACHED, /**< Nothing has come from the port. */
    REASON_HOST_GONE, /**< The host has no route, or answers no ARP, ping or BFD. */
};

/** The reason of one check. It is all zero while the check passes. */
struct reason_streak {
    enum reason settled;
    enum reason next; /**< The mildest reason of the last `count` runs. */
    uint8_t count;    /**< The number of runs in a row that contradict `settled`. */
};

/**
 * Record a failed run. A reason settles after the check's retries. It changes after as many other
 * runs, but never by a single one.
 * @param was_down The check was down before the run. If it has no reason, as after a restart, any
 *     sign of life settles at once.
 */
void reason_note(struct reason_streak *streak, enum reason run, uint8_t retry, bool was_down);

/** Where a check goes. */
enum reason_aim : uint8_t {
    AIM_ELSEWHERE,
    AIM_HOST, /**< To the server's address, but not to the port of the clients. */
    AIM_PORT, /**< To the address, protocol and port of the clients. */
};

/** What one check knows of its server. */
struct reason_check {
    enum steering_health state;
    enum reason reason;
    enum reason_aim aim;
    bool only_connects; /**< The check expects no answer. */
};

/** Why a server is down, by all its checks. */
struct reason_server {
    enum reason reason; /**< REASON_UNTOLD if no failed check has a reason yet. */
    bool port_is_dead;  /**< See struct steering_verdict. */
    bool is_mute;       /**< A check that expects an answer gets none. */
};

/** Combine the checks of a server that is down. */
[[nodiscard]] struct reason_server reason_of_checks(const struct reason_check *checks,
                                                    size_t count);

/** Return a reason as agent/steering knows it. */
[[nodiscard]] enum steering_failure reason_to_failure(enum reason reason);

#endif
