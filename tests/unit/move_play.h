/*
 * The form of a case of move_progress.c, and the words in which the cases are written.
 */
#ifndef NORIA_TESTS_MOVE_PLAY_H
#define NORIA_TESTS_MOVE_PLAY_H

#include "agent/readiness/move_progress.h"
#include "agent/readiness/outage.h"
#include "tests/unit/given_report.h"

#define LIMIT_S 700 /* A move that still waits then has the result DECISION_WAIT. */
#define ELECTION_S 6
#define HOOK_MS 90000

/* All facts at one time. A deadline is in seconds from the move's begin. */
struct world {
    struct member alpha, bravo;
    struct engine_facts engine, second_engine;
    const char *obstacle;
};

/* The service "s1" of a move. A led one follows the first service. A namesake is called "s0". */
enum second_service { NOTHING, LED_VOLUME, LED_NAMESAKE, LED_ADDRESS, FREE_VOLUME, A_RESOURCE };

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): the rows read best in this order */
struct play {
    const char *name;
    enum decision_step step;
    int second;       /* when the step falls */
    const char *text; /* a part of the reason or of what remains, or NULL if nothing remains */
    enum service_kind kind;
    struct world now;
    int turn_s; /* If not 0, `later` holds from this second. */
    struct world later;
    int last_s; /* If not 0, `last` holds from this second. */
    struct world last;
    bool forced, arrived, rebooted, unguarded, was_dead, drains, serves_in_place;
    bool undoes, was_elsewhere; /* A take-back interrupts a move of a service, or of another one. */
    bool is_alone;              /* alpha is in no group. */
    bool is_under_way;          /* It is for another reason than unserved clients. */
    enum second_service with;
    bool second_was_dead;
    size_t copies;           /* The move has so many further services like the first. */
    size_t clauses;          /* If not 0, how many remain. */
    int rechecks;            /* How often all members are asked to check again. */
    enum move_outage outage; /* at the last second */
    const char *excused[3], *spare;
};

#define SERVES {.serves = true}
#define BROKEN {.serves = true, .readiness = READINESS_NOT}
#define UNFIT {.readiness = READINESS_NOT}
#define STARTS {.serves = true, .readiness = READINESS_NOT_YET}
#define DOWN(...)                                                                                  \
    {                                                                                              \
        .serves = true, .readiness = READINESS_NOT, .down = { __VA_ARGS__ }                        \
    }
#define DOWN_HERE(...)                                                                             \
    {                                                                                              \
        .readiness = READINESS_NOT, .down = { __VA_ARGS__ }                                        \
    }
#define ALL_DOWN(CLIENTS)                                                                          \
    {.serves = true,                                                                               \
     .readiness = READINESS_NOT,                                                                   \
     .down = {"web"},                                                                              \
     .all_down = true,                                                                             \
     .clients = (CLIENTS)}
#define SCRIPT_FAILS {.serves = true, .advisory = true, .readiness = READINESS_NOT}
#define WRONG_ROLE {.serves = true, .failing = "role"}
#define UNCHECKED {.serves = true, .starting = "check"}
#define RESTS {.duty = DUTY_MAINTENANCE}
#define HAS_JOBS {.duty = DUTY_MAINTENANCE, .remaining = "compute"}
#define RESTS_UNFIT(CAUSE)                                                                         \
    {{.readiness = READINESS_NOT, .cause = (CAUSE)}, .duty = DUTY_MAINTENANCE}
#define BROKEN_BY(CAUSE) {.serves = true, .readiness = READINESS_NOT, .cause = (CAUSE)}
#define LACKS_IT {.readiness = READINESS_UNKNOWN}
#define SEES_IT_RUN {{.sight = SIGHT_SERVED}, .duty = DUTY_MAINTENANCE}

#define UNHEARD(SECONDS) .way = {ANSWER_STARTING, {FAULTS_VACANT}, SECONDS}
#define RELEASING .way = {ANSWER_STARTING, {FAULTS_VACANT}, ENGINE_DECIDES, "still releases"}
#define STUCK .way = {ANSWER_FAILED, {FAULTS_VACANT}, 0, "cannot release"}
#define RECALLED .is_recalled = true
#define TRACKED_FAULT .fails_alone = true, .fails_beside_master = true

#define INSTANCE SERVICE_INSTANCE
#define VOLUME SERVICE_VOLUME
#define FORCED .forced = true, .unguarded = true, .was_dead = true
#define DONE_AT DECISION_DONE
#define BACK_AT DECISION_GO_BACK
#define STAYS_OPEN DECISION_WAIT, LIMIT_S
#define SOON .outage = MOVE_UNSERVED_FOR_NOW
#define UNSERVED .outage = MOVE_UNSERVED

#endif
