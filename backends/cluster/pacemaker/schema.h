/*
 * Validates configuration against pacemaker's own RELAX NG schemas, before anything is changed. If
 * a schema is not installed, the validation is left to pacemaker.
 *
 * Use it from one thread only, because each schema is loaded on first use and then cached.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_SCHEMA_H
#define NORIA_CLUSTER_PACEMAKER_SCHEMA_H

#include <uv.h>

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Start loading the most commonly used schema on a helper thread, because loading it opens hundreds
 * of files.
 * @return Whether the loading has finished.
 */
bool cib_schema_load(uv_loop_t *loop);

/**
 * Reject added or changed configuration items, such as resources, that even pacemaker's most
 * permissive schema does not allow.
 */
enum outcome cib_check(const struct change_set *changes, struct error *err);

/**
 * Reject added or changed configuration items that contain control characters, which a CIB cannot
 * preserve.
 */
enum outcome cib_check_text(const struct change_set *changes, struct error *err);

/**
 * Validate the changed elements of a CIB against the schema that the CIB names.
 * @return REFUSED if an element is invalid. The error then says why.
 */
enum outcome cib_check_touched(const struct cib *cib, struct error *err);

#endif
