/*
 * The resources that all runs of one checker share, such as a raw socket. They are created for the
 * checker's first check. Use them only on the event loop's thread.
 */
#ifndef NORIA_HEALTH_SHARES_H
#define NORIA_HEALTH_SHARES_H

#include "backends/health/io/check.h"

/** The maximum number of checkers. */
#define HEALTH_CHECKERS_MAX 64

/** The shared resources of all checkers. Initialise it with {0}. Used slots come first. */
struct health_shares {
    struct {
        const struct checker *checker;
        void *data; /**< The result of the checker's begin(). */
    } shares[HEALTH_CHECKERS_MAX];
};

/**
 * Get the shared resources of a checker, and create them on first use.
 * @return The value for job->shared, which is NULL if the checker shares nothing.
 */
void *health_shares_get(struct health_shares *shares, const struct checker *checker,
                        struct health_poller *poller, uv_loop_t *loop);

/** Free all shared resources, after all runs have ended. The event loop may close handles later. */
void health_shares_end(struct health_shares *shares);

#endif
