/*
 * A fingerprint of the YANG modules. Data that were valid under modules with the same fingerprint
 * are still valid.
 *
 * The fingerprint is computed once, with the schema. Any thread may read it.
 */
#ifndef NORIA_DATASTORE_FINGERPRINT_H
#define NORIA_DATASTORE_FINGERPRINT_H

#include <libyang/libyang.h>

#include "agent/schema/modules.h"
#include "base/outcome.h"

/** The size of a fingerprint string: 32 hexadecimal digits and the terminating NUL. */
#define FINGERPRINT_SIZE 33

/**
 * Compute the fingerprint of all modules in a context. It covers their texts, their features,
 * whether they are implemented, and the version of the agent, which interprets them.
 * @return DONE, or FAILED if a module's file can no longer be read.
 */
enum outcome fingerprint_take(const struct ly_ctx *ctx, const struct modules *modules,
                              char text[FINGERPRINT_SIZE], struct error *err);

#endif
