/*
 * A survey closes a gap in the records. On a thread of its own, it reads the kernel's list of
 * connections until a pass finds nothing new. It gives up after a limited time. Core thread.
 */
#ifndef NORIA_IPVS_SYNC_SURVEY_H
#define NORIA_IPVS_SYNC_SURVEY_H

#include <stdatomic.h>
#include <uv.h>

#include "backends/ipvs/sync/records.h"

/** A survey. {0} does not run. */
struct sync_survey {
    struct sync_records *records; /**< Borrowed. NULL while there is no thread. */
    _Atomic int64_t deadline;     /**< By milliseconds_now(). It is 0 after the end. */
    uv_thread_t thread;
};

/** Start a survey, unless one runs. It ends as soon as the records are whole. */
void sync_survey_start(struct sync_survey *survey, struct sync_records *records);

/** End a survey, if one runs. */
void sync_survey_stop(struct sync_survey *survey);

#endif
