/*
 * Turns the kernel's errors into messages that say what failed, why, and what to do about it. Any
 * thread.
 */
#ifndef NORIA_IPVS_EXPLAIN_H
#define NORIA_IPVS_EXPLAIN_H

#include "backends/ipvs/kernel/plan.h"
#include "base/outcome.h"

/**
 * Turn the error of an operation into the outcome of a transaction step.
 * @param operation The operation that failed. Its nodes give the error's path.
 * @param error The errno from the kernel.
 * @param more A text to append to the message, beginning with a space, or "".
 * @return FAILED.
 */
enum outcome ipvs_explain(const struct ipvs_operation *operation, int error, const char *more,
                          struct error *err);

/** Return a static message for an errno that makes IPVS unusable, with advice on what to do. */
const char *ipvs_explain_down(int error);

/** Describe an operation, such as "add 10.0.0.1:80 to tcp 10.1.0.1:80". Return `text`. */
const char *ipvs_operation_text(const struct ipvs_operation *operation,
                                char text[3 * IPVS_TEXT_SIZE]);

#endif
