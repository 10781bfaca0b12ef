/*
 * The rpcs and actions of the null backend. The input of each call says whether the call is to be
 * refused, to fail or to be delayed.
 */
#ifndef NORIA_NULL_OPERATIONS_H
#define NORIA_NULL_OPERATIONS_H

#include "backends/null/internal.h"

/** The operations of noria-null, for struct backend_ops. */
extern const struct backend_operation null_operations[];

/*
 * Defined in steering.c. null_judge() injects a check result in place of a real health check, and
 * null_sum() returns the resulting state of the real server.
 */

void null_judge(struct backend *backend, struct backend_call *call);
void null_sum(struct backend *backend, struct backend_call *call);

/** End the rpcs and actions whose replies are being delayed. Core thread. */
void null_operations_stop(struct null_backend *null);

#endif
