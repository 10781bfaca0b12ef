/* The rpc preview-commit. Core thread. */
#ifndef NORIA_PREVIEW_REQUEST_H
#define NORIA_PREVIEW_REQUEST_H

#include <sys/queue.h>

#include "agent/core/backend.h"

/** The requests that wait for answers to their probes. {0} is empty. */
LIST_HEAD(preview_requests, preview_request);

/** Carry out a call, and end it at once or later. An invalid candidate is refused. */
void preview_request_run(struct preview_requests *probing, struct backend_call *call);

/** End the waiting requests with FAILED, because the agent ends. */
void preview_requests_stop(struct preview_requests *probing);

#endif
