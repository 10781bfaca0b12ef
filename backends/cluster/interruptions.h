/*
 * What a commit takes down without the cluster: replicated volumes that serve, and logical volumes
 * that are mounted. The preview names these beside the cluster's actions. Core thread.
 */
#ifndef NORIA_CLUSTER_INTERRUPTIONS_H
#define NORIA_CLUSTER_INTERRUPTIONS_H

#include "agent/core/backend.h"

/** The leaf-list of the preview's reply. */
#define CLUSTER_TAKEN_DOWN "taken-down"

/**
 * Add to the reply of a preview what one change takes down.
 * @param after The configuration after all changes.
 * @param restores The commit is a rollback, which also removes a primary.
 */
enum outcome cluster_interruptions_add(struct backend_call *call, const struct change *change,
                                       const struct snapshot *after, bool restores,
                                       struct error *err);

#endif
