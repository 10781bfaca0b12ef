/*
 * Previews what a commit would do to Heartbeat's resources. A commit restarts each group that it
 * changes. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PREVIEW_H
#define NORIA_CLUSTER_HEARTBEAT_PREVIEW_H

#include "backends/cluster/heartbeat/watch.h"

/**
 * Compute a preview, and call question->done() before returning. This implements `preview` of
 * struct cluster_engine.
 */
void heartbeat_preview(const struct heartbeat_watch *watch,
                       const struct cluster_question *question);

#endif
