/*
 * Add messages to the reply of the RPC preview-changes. Core thread.
 */
#ifndef NORIA_CLUSTER_PREVIEW_REPLY_H
#define NORIA_CLUSTER_PREVIEW_REPLY_H

#include "agent/core/backend.h"

/** Add a formatted text to a leaf-list of the reply, unless the leaf-list already has that text. */
void cluster_reply_add(struct backend_call *call, const char *list, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/** Add a warning to the reply that a resource's resource agent is not installed on this node. */
void cluster_reply_warn_of_agent(struct backend_call *call, const char *resource,
                                 const char *agent);

/**
 * Add a warning to the reply if a resource would run on a node that lacks the resource's replicated
 * volume.
 * @param after The running datastore after the commit, with the entries of all members.
 * @param resource The name of the resource, or of an instance of a clone.
 */
enum outcome cluster_reply_check_volume(struct backend_call *call, const struct snapshot *after,
                                        const char *resource, const char *node, struct error *err);

#endif
