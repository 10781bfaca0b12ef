/*
 * The sentences in the reply of a preview. Core thread.
 */
#ifndef NORIA_CLUSTER_PREVIEW_REPLY_H
#define NORIA_CLUSTER_PREVIEW_REPLY_H

#include "agent/core/backend.h"

/** Add a text to a leaf-list of the reply, unless it is there. @return FAILED for no memory. */
enum outcome cluster_reply_add(struct backend_call *call, const char *list, struct error *err,
                               const char *format, ...) __attribute__((format(printf, 4, 5)));

/** Warn that this node lacks the agent of a resource. */
enum outcome cluster_reply_warn_of_agent(struct backend_call *call, const char *resource,
                                         const char *agent, struct error *err);

/**
 * Warn if a resource is to run on a node that lacks its replicated volume.
 * @param after The running datastore after the commit, with all members' entries.
 * @param resource Its name, or that of an instance of a clone.
 */
enum outcome cluster_reply_check_volume(struct backend_call *call, const struct snapshot *after,
                                        const char *resource, const char *node, struct error *err);

#endif
