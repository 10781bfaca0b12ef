/*
 * Send/expect dialogues over TCP, which run step by step. The tcp checker takes its steps from the
 * configuration. The event loop's thread.
 */
#ifndef NORIA_HEALTH_DIALOGUE_H
#define NORIA_HEALTH_DIALOGUE_H

#include "backends/health/io/check.h"
#include "backends/health/io/pattern.h"
#include "backends/health/io/stream.h"

/** One step: data to send, and then a reply to wait for. Both are optional. */
struct dialogue_step {
    char name[32]; /**< Used in messages, such as "step 1". */
    unsigned char *send;
    size_t size;
    struct pattern *expect; /**< The expected reply, or NULL. */
};

/** A send/expect dialogue: its settings, and its steps in the order in which they run. */
struct dialogue {
    size_t max_answer; /**< How many bytes of a reply are examined. */
    size_t count;
    struct dialogue_step steps[];
};

/** The state of a running dialogue. It is stored in job->state. */
struct dialogue_run {
    struct stream stream;
    bool connected;
    size_t step, sent;
    char *answer; /**< The data received since the step began. */
    size_t size;
};

/** Create an empty dialogue with space for `room` steps. */
struct dialogue *dialogue_new(size_t room, size_t max_answer);

/** Implements checker.free_parameters(). The data to send is wiped, as it may hold a password. */
void dialogue_free(void *parameters);

/**
 * Implements checker.start(). job->parameters must be a struct dialogue, and job->state must have
 * room for a struct dialogue_run.
 */
void dialogue_start(struct check_job *job);

/** Implements checker.cancel(). */
void dialogue_cancel(struct check_job *job);

#endif
