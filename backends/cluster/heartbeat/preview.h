/*
 * What a commit would do to Heartbeat's resources: it restarts each group that differs. Core
 * thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PREVIEW_H
#define NORIA_CLUSTER_HEARTBEAT_PREVIEW_H

#include "backends/cluster/heartbeat/watch.h"

/** Answer a question at once: as preview() of struct cluster_engine. */
void heartbeat_preview(const struct heartbeat_watch *watch,
                       const struct cluster_question *question);

#endif
