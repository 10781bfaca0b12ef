/*
 * Declarations that the files of the null backend share.
 */
#ifndef NORIA_NULL_INTERNAL_H
#define NORIA_NULL_INTERNAL_H

#include <sys/queue.h>

#include "backends/null/backend.h"

/** A stored key and value. It stands for the state that a real engine would keep. */
struct held {
    char *key;
    char *value;
    struct held *next;
};

struct null_call;

/** The private state of the null backend. */
struct null_backend {
    uv_mutex_t lock; /**< Guards `items`, which other threads read. */
    struct held *items;
    /** The rpcs and actions whose replies are being delayed. Core thread. */
    LIST_HEAD(, null_call) calls;
};

#endif
