/*
 * Checking configuration against pacemaker's own schemas, before anything is changed. Where a
 * schema is not installed, pacemaker alone is left to check.
 *
 * One thread: a schema is read when it is first needed, and kept.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_SCHEMA_H
#define NORIA_CLUSTER_PACEMAKER_SCHEMA_H

#include <uv.h>

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Have a helper thread read the usual schema, which opens hundreds of files.
 * @return Whether that is done.
 */
bool cib_schema_load(uv_loop_t *loop);

/** Refuse entries that a change adds or alters and that no schema allows. */
enum outcome cib_check(const struct change_set *changes, struct error *err);

/** Refuse such entries with text that a CIB cannot carry. */
enum outcome cib_check_text(const struct change_set *changes, struct error *err);

/** Check what was touched in a CIB against the schema that it names. @return REFUSED with why. */
enum outcome cib_check_touched(const struct cib *cib, struct error *err);

#endif
