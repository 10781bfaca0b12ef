/*
 * Waiting for a state of the cluster that a request can be judged by. After a start of the agent
 * there is none yet, and after a change the last one may be out of date. Core thread.
 */
#ifndef NORIA_CLUSTER_WAITING_H
#define NORIA_CLUSTER_WAITING_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

struct cluster;

/** A request that waits. Part of its owner's structure, which lives until proceed() is called. */
struct cluster_waiter {
    /** Whether the present state lets the request pass. If not, the engine is asked once more. */
    bool (*passes)(void *arg);
    /** Called once: when the request passes, a fresh state says no, or the time is over. */
    void (*proceed)(void *arg);
    void *arg;
    bool configures;      /**< It also waits while the engine is busy. */
    unsigned patience_ms; /**< Not 0: it waits so long to pass, whatever a fresh state says. */
    /* For waiting.c alone: */
    uint64_t deadline;
    unsigned reading; /**< The number of the first one that is fresh enough. */
    struct cluster_waiter *next;
};

/** All who wait. */
struct cluster_waiting {
    struct cluster_waiter *first;
    uv_timer_t due;    /**< The backend closes it. */
    unsigned readings; /**< How many the engine has answered. */
    bool asked;        /**< The next one is on its way. */
    uint64_t
        starting; /**< Until when, by uv_now(), a manager that a commit has started may take. */
};

/** Begin. */
void cluster_waiting_open(struct cluster *cluster);

/** Call proceed() at once if the request passes, else later from the loop. */
void cluster_wait(struct cluster *cluster, struct cluster_waiter *waiter);

/** Note that a commit has started the resource manager: requests wait for its first answer. */
void cluster_expect_manager(struct cluster *cluster);

/** Let all proceed, once the engines are closed. */
void cluster_waiting_end(struct cluster *cluster);

#endif
